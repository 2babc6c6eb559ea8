import { Command, Option } from 'commander';
import { sessionId, wholeNumber, znodePath } from '../base/argument-parsers.ts';
import { withConnectionOptions } from '../connection/connection-options.ts';
import {
  costGroups,
  ExitStatus,
  type LocksOptions,
  orders,
  type SessionsOptions,
  type StatusOptions,
  type StepDownOptions,
  sessionOrderOf,
  type TopOptions,
} from './options.ts';
import { rulesCommand } from './rules-command.ts';

/** Returns the commands that ask a member's admin server. */
export function adminCommands(): Command[] {
  const views = [statusCommand(), locksCommand(), sessionsCommand(), topCommand()];
  return [...views, rulesCommand(), stepDownCommand()].map((command) =>
    withConnectionOptions(command, { url: '-u' })
      .option('--json', 'print the answer of the API')
      // A change includes the wait for other members.
      .option(
        '--timeout <seconds>',
        'time limit of a request',
        wholeNumber(1, 3600),
        views.includes(command) ? 10 : 30,
      )
      // A script must not take a wrong option for the answer "no".
      .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : ExitStatus.noAnswer)),
  );
}

const statusHelp = `
Exit status: 0 healthy, 1 a member is missing or slow, a limit is near, or the backup is too old
or its drill has failed or is overdue, 2 no leader or a limit is critical, 3 no answer.
With --can-stop, which ignores the backup: 0 yes, 1 no, 3 no answer.

A yes of --can-stop is a permit: no other member gets one until this one has restarted and serves.
Stop the member within a minute. From another machine, only a superuser gets a permit.

Examples:
  meerkat status --url zk1
  until meerkat status --can-stop 2; do sleep 1; done
`;

function statusCommand(): Command {
  return new Command('status')
    .description('Show the health of an ensemble, and which members can be stopped')
    .option(
      '--can-stop [member]',
      'ask only that, by id or name; default: that of --url, or of this machine',
    )
    .option('--no-permit', 'with --can-stop: only ask, and keep no other member from stopping')
    .addOption(
      new Option(
        '--force',
        "with --can-stop: ignore another member's permit, and the last observer",
      ).conflicts('permit'),
    )
    .addHelpText('after', statusHelp)
    .action(async (options: StatusOptions, command: Command) => {
      if (options.canStop === undefined && (options.force || !options.permit)) {
        command.error('error: --force and --no-permit need --can-stop');
      }
      const { printAnswer, statusReport } = await import('./reports.ts');
      await printAnswer(options, () => statusReport(options));
    });
}

const locksHelp = `
Shows the locks, semaphores and elections of Curator, kazoo and Meerkat, and the
leaders of Kafka, HBase, Solr and HDFS.
Exit status: 0 success, 1 no lock matches the path or --waiting, 3 no answer.

Examples:
  meerkat locks --waiting
  meerkat locks /app/locks/report      one lock with its queue and fencing tokens
`;

function locksCommand(): Command {
  return new Command('locks')
    .description('Show the holders of locks, and the clients that wait')
    .argument('[path]', 'a lock, or a subtree with locks', znodePath)
    .option('-w, --waiting', 'only locks with waiters')
    .option('-n, --limit <count>', 'number of locks', wholeNumber(1, 1000), 200)
    .addHelpText('after', locksHelp)
    .action(async (path: string | undefined, options: LocksOptions) => {
      const { printReport, locksReport } = await import('./reports.ts');
      await printReport(options, (client) => locksReport(client, path, options));
    });
}

const sessionsHelp = `
Exit status: 0 success, 1 no session matches the id or the filters, 3 no answer or refused.

Examples:
  meerkat sessions --by address -n 10        the clients that cost most
  meerkat sessions --by subtree              the busiest and the largest subtrees
  meerkat sessions --sort bytes --user orders
  meerkat sessions --ended --address 10.0.3.7
  meerkat sessions 0x1000a2f                 its state, or why it ended
`;

function sessionsCommand(): Command {
  return new Command('sessions')
    .description('Show the sessions of clients, and why they ended')
    .argument('[id]', 'an open or ended session', sessionId)
    .option('-e, --ended', 'ended sessions, newest first')
    .option('--address <text>', 'only clients whose address:port contains the text')
    .option('--user <text>', 'only clients with an identity that contains the text')
    .option('--path <path>', 'only owners of ephemerals in this subtree', znodePath)
    .addOption(
      new Option('--by <name>', 'add up the costs, with those of ended sessions')
        .choices(costGroups)
        .conflicts(['ended', 'address', 'user', 'path', 'close']),
    )
    .addOption(sortOption().conflicts('ended'))
    .option('-n, --limit <count>', 'number of sessions', wholeNumber(1, 10_000), 1000)
    .option('--close', 'close the session <id>: its client loses ephemerals and locks')
    .addHelpText('after', sessionsHelp)
    .action(async (id: string | undefined, options: SessionsOptions, command: Command) => {
      if (id === undefined && options.close) command.error('error: --close needs a session id');
      const { by, sort } = options;
      if (id !== undefined && by !== undefined) command.error('error: --by takes no session id');
      if (by === undefined && sort !== undefined && sessionOrderOf(sort) !== sort) {
        command.error(`error: --sort ${sort} needs --by`);
      }
      const reports = await import('./reports.ts');
      await reports.printReport(options, (client) => {
        if (id !== undefined) return reports.sessionReport(client, id, options);
        return (by === undefined ? reports.sessionsReport : reports.costsReport)(client, options);
      });
    });
}

const topHelp = `
Keys: q quits, s changes the order of the clients, space pauses.
Without a terminal, or with --json, the view is printed once.
Exit status: 0 success, 3 no answer at the start.
`;

function topCommand(): Command {
  return new Command('top')
    .description('Watch members, load, locks and the busiest clients')
    .option('-i, --interval <seconds>', 'time between updates', wholeNumber(1, 3600), 2)
    .addOption(sortOption().default('load'))
    .addHelpText('after', topHelp)
    .action(async (options: TopOptions) => {
      const { runTop } = await import('./run-top.ts');
      await runTop(options);
    });
}

const stepDownHelp = `
Needs a superuser. Any member can be asked. The former leader becomes a follower, and the clients
of all members stay connected, unless electionHoldMs is 0.
Exit status: 0 the wanted member leads, or without --to a new one, 1 the members have elected
another one, 3 no answer or refused.

Examples:
  meerkat step-down
  meerkat step-down --to 2 --url zk1
`;

function stepDownCommand(): Command {
  return new Command('step-down')
    .description('Have the leader hand over to a follower, and wait for the new leader')
    .option('--to <member>', 'the next leader, by id or name; default: the first that is ready')
    .addHelpText('after', stepDownHelp)
    .action(async (options: StepDownOptions) => {
      const { printAnswer, stepDownReport } = await import('./reports.ts');
      await printAnswer(options, () => stepDownReport(options));
    });
}

function sortOption(): Option {
  return new Option('-s, --sort <column>', 'largest first').choices(orders);
}
