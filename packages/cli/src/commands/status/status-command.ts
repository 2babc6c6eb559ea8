import { Command } from 'commander';
import type { AdminOptions } from '../../admin/options.ts';
import { withAdminOptions } from '../../lookup/admin-options.ts';

const statusHelp = `
Exit status: 0 healthy, 1 a member is missing or slow, a limit is near or has just refused a client,
a certificate is due, the backup fails or is too old, or its restore test is overdue, 2 no leader, a
limit is critical, a member's certificate has expired, the backup is an hour behind, or its restore
test has failed, 3 no answer.
It asks the admin server. Unless meerkat init or you have opened that, run it on a member.

Examples:
  meerkat status
  meerkat status --server zk1.example:2181 --json
`;

/** `meerkat status`. */
export function statusCommand(): Command {
  return withAdminOptions(new Command('status'))
    .description('Show the health of an ensemble, and which members can be stopped')
    .addHelpText('after', statusHelp)
    .action(async (options: AdminOptions) => {
      const { printView } = await import('../../admin/print-report.ts');
      const { statusReport } = await import('../../admin/reports.ts');
      const { findAdmin } = await import('../../lookup/find-admin.ts');
      await printView(options, async () => statusReport(await findAdmin(options)));
    });
}
