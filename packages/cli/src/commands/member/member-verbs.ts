/** The verbs of `meerkat member` that ask an admin server. */
import { Command } from 'commander';
import type { AdminOptions, StepDownOptions } from '../../admin/options.ts';
import { withChangeOptions } from '../../base/change.ts';
import { withExitCodes } from '../../base/exit-codes.ts';
import { withAdminOptions } from '../../lookup/admin-options.ts';

/** Returns `can-stop`, `take-permit` and `step-down`. */
export function memberVerbs(): Command[] {
  return [
    withExitCodes(canStopCommand(), '0 yes, 1 no'),
    withExitCodes(takePermitCommand(), '0 the member may stop, 1 it must not, or refused'),
    withExitCodes(stepDownCommand(), '0 the wanted member leads, 1 refused or another one leads'),
  ];
}

const memberHelp = 'its id or name; default: that of --url, or of this machine';

const canStopHelp = `
Changes nothing, so two members can get a yes at once. To restart a member, use meerkat restart.

Examples:
  meerkat member can-stop 2
`;

function canStopCommand(): Command {
  return withAdminOptions(new Command('can-stop'))
    .description('Ask whether the ensemble can do without a member now')
    .argument('[member]', memberHelp)
    .addHelpText('after', canStopHelp)
    .action(async (member: string | undefined, options: AdminOptions) => {
      const { printAnswer } = await import('../../admin/print-report.ts');
      const { stopReport } = await import('./member-reports.ts');
      await printAnswer(options, () => stopReport(options, { member, permit: false }));
    });
}

const takePermitHelp = `
For scripts that stop a member themselves; meerkat restart takes the permit by itself. Stop the
member within a minute. No other member gets a permit until this one has restarted and serves.
From another machine, it needs a superuser. Its dry run is meerkat member can-stop.

Examples:
  meerkat member take-permit 2
`;

function takePermitCommand(): Command {
  return withAdminOptions(new Command('take-permit'))
    .description('Get the permit to stop a member, which one member has at a time')
    .argument('[member]', memberHelp)
    .option(
      '--force',
      "ignore another member's permit, expired certificates, and the last observer",
    )
    .addHelpText('after', takePermitHelp)
    .action(async (member: string | undefined, options: AdminOptions & { force?: true }) => {
      const { printChange } = await import('../../admin/print-report.ts');
      const { stopReport } = await import('./member-reports.ts');
      await printChange(options, () =>
        stopReport(options, { member, permit: true, needsPermit: true, force: options.force }),
      );
    });
}

const stepDownHelp = `
Needs a superuser. Any member can be asked. The former leader becomes a follower, and the clients
of all members stay connected, unless electionHoldMs is 0.

Examples:
  meerkat member step-down
  meerkat member step-down --to 2 --dry-run
`;

function stepDownCommand(): Command {
  return withChangeOptions(withAdminOptions(new Command('step-down'), 'change'))
    .description('Have the leader hand over to a follower, and wait for the new leader')
    .option('--to <member>', 'the next leader, by id or name; default: the first that is ready')
    .addHelpText('after', stepDownHelp)
    .action(async (options: StepDownOptions) => {
      const { printChange } = await import('../../admin/print-report.ts');
      const { stepDownReport } = await import('./member-reports.ts');
      await printChange(options, () => stepDownReport(options));
    });
}
