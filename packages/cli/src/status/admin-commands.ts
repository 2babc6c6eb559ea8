import { Command, Option } from 'commander';
import { sessionId, wholeNumber, znodePath } from '../base/argument-parsers.ts';
import { withChangeOptions } from '../base/change.ts';
import { withExitCodes } from '../base/exit-codes.ts';
import { withVerbs } from '../base/verbs.ts';
import { withAdminOptions, withExitStatus } from './admin-options.ts';
import {
  type AdminOptions,
  costGroups,
  type LocksOptions,
  orders,
  type SessionsOptions,
  type StatusOptions,
  sessionOrderOf,
  type TopOptions,
} from './options.ts';
import { rulesCommand } from './rules-command.ts';

/** Returns the commands that ask a member's admin server. */
export function adminCommands(): Command[] {
  const views = [statusCommand(), locksCommand(), sessionsCommand(), topCommand()];
  return [...views, rulesCommand()].map(withExitStatus);
}

const statusHelp = `
Exit status: 0 healthy, 1 a member is missing or slow, a limit is near, a certificate is due, the
backup is too old, or its restore test is overdue, 2 no leader, a limit is critical, a member's
certificate has expired, the backup lacks an hour, or its restore test has failed, 3 no answer.
It asks the admin server. Unless meerkat init or you have opened that, run it on a member.

Examples:
  meerkat status
  meerkat status --server zk1.example:2181 --json
`;

function statusCommand(): Command {
  return withAdminOptions(new Command('status'))
    .description('Show the health of an ensemble, and which members can be stopped')
    .option('--can-stop [member]')
    .option('--no-permit')
    .addOption(new Option('--force').conflicts('permit'))
    .addHelpText('after', statusHelp)
    .action(async (options: StatusOptions, command: Command) => {
      if (options.canStop === undefined && (options.force || !options.permit)) {
        command.error('error: --force and --no-permit need --can-stop');
      }
      const { printAnswer } = await import('./print-report.ts');
      await printAnswer(options, async () =>
        options.canStop === undefined
          ? (await import('./reports.ts')).statusReport(options)
          : (await import('./member-reports.ts')).stopReport(options),
      );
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
  return withAdminOptions(new Command('locks'))
    .description('Show the holders of locks, and the clients that wait')
    .argument('[path]', 'a lock, or a subtree with locks', znodePath)
    .option('-w, --waiting', 'only locks with waiters')
    .option('-n, --limit <count>', 'number of locks', wholeNumber(1, 1000), 200)
    .addHelpText('after', locksHelp)
    .action(async (path: string | undefined, options: LocksOptions) => {
      const { printReport } = await import('./print-report.ts');
      const { locksReport } = await import('./reports.ts');
      await printReport(options, (client) => locksReport(client, path, options));
    });
}

const sessionsHelp = `
Exit status: 0 success, 1 no session matches the id or the filters, 3 no answer or refused.

Examples:
  meerkat sessions --by address -n 10        the clients that cost most
  meerkat sessions --by subtree              the busiest and the largest subtrees
  meerkat sessions --sort bytes
  meerkat sessions --ended
  meerkat sessions 0x1000a2f                 its state, or why it ended
`;

function sessionsCommand(): Command {
  return withVerbs(withAdminOptions(new Command('sessions')), closeCommand())
    .usage('[options] [id] | close <id>')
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
    .option('--close')
    .addHelpText('after', sessionsHelp)
    .action(async (id: string | undefined, options: SessionsOptions, command: Command) => {
      if (id === undefined && options.close) command.error('error: --close needs a session id');
      const { by, sort } = options;
      if (id !== undefined && by !== undefined) command.error('error: --by takes no session id');
      if (by === undefined && sort !== undefined && sessionOrderOf(sort) !== sort) {
        command.error(`error: --sort ${sort} needs --by`);
      }
      const reports = await import('./reports.ts');
      const { printReport } = await import('./print-report.ts');
      await printReport(options, (client) => {
        if (id !== undefined) return reports.sessionReport(client, id, options);
        return (by === undefined ? reports.sessionsReport : reports.costsReport)(client, options);
      });
    });
}

const closeHelp = `
Needs a superuser, or ADMIN on / by name.

Examples:
  meerkat sessions close 0x1000a2f --dry-run
  meerkat sessions close 0x1000a2f
`;

function closeCommand(): Command {
  const command = withChangeOptions(withAdminOptions(new Command('close'), 'change'))
    .description('Close a session: its client loses its ephemerals and locks')
    .argument('<id>', 'a session from meerkat sessions or meerkat locks', sessionId)
    .addHelpText('after', closeHelp)
    .action(async (id: string, options: AdminOptions) => {
      const { printChange, servingClient } = await import('./print-report.ts');
      const { closeReport } = await import('./reports.ts');
      await printChange(options, async () =>
        closeReport(await servingClient(options), id, options),
      );
    });
  return withExitCodes(command, '0 the session has ended, 1 refused or unknown');
}

const topHelp = `
Keys: q quits, s changes the order of the clients, space pauses.
Without a terminal, or with --json, the view is printed once.
Exit status: 0 success, 3 no answer at the start.

Examples:
  meerkat top
  meerkat top --sort bytes --interval 5
`;

function topCommand(): Command {
  return withAdminOptions(new Command('top'))
    .description('Watch members, load, locks and the busiest clients')
    .option('-i, --interval <seconds>', 'time between updates', wholeNumber(1, 3600), 2)
    .addOption(sortOption().default('load'))
    .addHelpText('after', topHelp)
    .action(async (options: TopOptions) => {
      const { runTop } = await import('./run-top.ts');
      await runTop(options);
    });
}

function sortOption(): Option {
  return new Option('--sort <column>', 'largest first').choices(orders);
}
