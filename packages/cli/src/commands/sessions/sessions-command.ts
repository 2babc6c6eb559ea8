import { Command, Option } from 'commander';
import {
  type AdminOptions,
  costGroups,
  type SessionsOptions,
  sessionOrderOf,
} from '../../admin/options.ts';
import { sessionId, wholeNumber, znodePath } from '../../base/argument-parsers.ts';
import { withChangeOptions } from '../../base/change.ts';
import { withExitCodes } from '../../base/exit-codes.ts';
import { withVerbs } from '../../base/verbs.ts';
import { printReport, sortOption, withAdminOptions } from '../../lookup/admin-options.ts';

const sessionsHelp = `
Exit status: 0 success, 1 no session matches the id or the filters, 3 no answer or refused.

Examples:
  meerkat sessions --by address -n 10        the clients that cost most
  meerkat sessions --by subtree              the busiest and the largest subtrees
  meerkat sessions --sort bytes
  meerkat sessions --ended
  meerkat sessions 0x1000a2f                 its state, or why it ended
`;

/** `meerkat sessions`. */
export function sessionsCommand(): Command {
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
        .conflicts(['ended', 'address', 'user', 'path']),
    )
    .addOption(sortOption().conflicts('ended'))
    .option('-n, --limit <count>', 'number of sessions', wholeNumber(1, 10_000), 1000)
    .addHelpText('after', sessionsHelp)
    .action(async (id: string | undefined, options: SessionsOptions, command: Command) => {
      const { by, sort } = options;
      if (id !== undefined && by !== undefined) command.error('error: --by takes no session id');
      if (by === undefined && sort !== undefined && sessionOrderOf(sort) !== sort) {
        command.error(`error: --sort ${sort} needs --by`);
      }
      await printReport(options, (client, reports) => {
        if (id !== undefined) return reports.sessionReport(client, id);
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
      const { printChange } = await import('../../admin/print-report.ts');
      const { servingClient } = await import('../../lookup/find-admin.ts');
      const { closeReport } = await import('../../admin/reports.ts');
      await printChange(options, async () =>
        closeReport(await servingClient(options, 'change'), id, options),
      );
    });
  return withExitCodes(command, '0 the session has ended, 1 refused or unknown');
}
