import { Command, Option } from 'commander';
import type { StatusOptions } from '../../admin/options.ts';
import { withAdminOptions } from '../../target/admin-options.ts';

const statusHelp = `
Exit status: 0 healthy, 1 a member is missing or slow, a limit is near, a certificate is due, the
backup is too old, or its restore test is overdue, 2 no leader, a limit is critical, a member's
certificate has expired, the backup lacks an hour, or its restore test has failed, 3 no answer.
It asks the admin server. Unless meerkat init or you have opened that, run it on a member.

Examples:
  meerkat status
  meerkat status --server zk1.example:2181 --json
`;

/** `meerkat status`. */
export function statusCommand(): Command {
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
      const { printAnswer } = await import('../../admin/print-report.ts');
      await printAnswer(options, async () =>
        options.canStop === undefined
          ? (await import('../../admin/reports.ts')).statusReport(options)
          : (await import('../member/member-reports.ts')).stopReport(options),
      );
    });
}
