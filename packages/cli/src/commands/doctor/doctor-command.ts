import { Command } from 'commander';
import { withOneFailureCode } from '../../base/exit-codes.ts';
import { runOperation } from '../../base/run-operation.ts';
import { withTargetOptions } from '../../lookup/target-options.ts';
import type { DoctorOptions } from './run-doctor.ts';

const help = `
Changes nothing. The checks of disks, data and backups need a member on this machine.
Exit status: 0 no findings, 1 warnings, 2 act now. See docs/guides/monitoring.md#the-doctor.
If the server.N lines have no client addresses, list all members in --server, in the order of their ids.

Examples:
  meerkat doctor
  meerkat doctor --server zk1.example:2181 --json
`;

/** `meerkat doctor`: examines a member and its ensemble. */
export function doctorCommand(): Command {
  return withTargetOptions(withOneFailureCode(new Command('doctor')))
    .description('Check disks, data, members, clocks and backups, and say what to do')
    .argument('[file-or-address]', 'a zoo.cfg, or a host:port; default: the member on this machine')
    .option('--json', 'print one object for each finding')
    .addHelpText('after', help)
    .action(async (target: string | undefined, options: DoctorOptions) => {
      const { runDoctor } = await import('./run-doctor.ts');
      await runOperation(options, () => runDoctor(target, options));
    });
}
