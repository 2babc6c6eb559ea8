import { type Command, Option } from 'commander';
import type { AdminClient } from '../admin/admin-client.ts';
import { type AdminOptions, ExitStatus, orders } from '../admin/options.ts';
import type { Report } from '../admin/print-report.ts';
import type * as Reports from '../admin/reports.ts';
import { wholeNumber } from '../base/argument-parsers.ts';
import type { Use } from './find-target.ts';
import { withTargetOptions } from './target-options.ts';

/** Adds the options of a command that asks admin servers. */
export function withAdminOptions(command: Command, kind: keyof typeof timeouts = 'view'): Command {
  return withTargetOptions(command)
    .option('--json', 'print the answer as JSON')
    .option('--timeout <seconds>', 'time limit of a request', wholeNumber(1, 3600), timeouts[kind]);
}

/** Gives a wrong command line the status 3: a script must not take it for the answer "no". */
export function withExitStatus(command: Command): Command {
  return command.exitOverride(({ exitCode }) =>
    process.exit(exitCode === 0 ? 0 : ExitStatus.noAnswer),
  );
}

/** Returns `--sort`. */
export function sortOption(): Option {
  return new Option('--sort <column>', 'largest first').choices(orders);
}

/** In seconds. A change includes the wait for other members. */
const timeouts = { view: 10, change: 30 };

/** Prints the report of a member that serves, or the failure, with the statuses of `ExitStatus`. */
export async function printReport(
  options: AdminOptions,
  ask: (client: AdminClient, reports: typeof Reports) => Promise<Report>,
  use: Use = 'read',
): Promise<void> {
  const { printView } = await import('../admin/print-report.ts');
  const reports = await import('../admin/reports.ts');
  const { servingClient } = await import('./find-admin.ts');
  await printView(options, async () => ask(await servingClient(options, use), reports));
}
