import { Command } from 'commander';
import { asArgument } from '../base/argument-parsers.ts';
import { runOperation } from '../base/run-operation.ts';
import { clientConfigurationOption, signInHelp } from '../connection/connection-options.ts';
import { parseHosts } from '../connection/dial.ts';
import type { DoctorOptions } from './run-doctor.ts';

const help = `
Changes nothing. The checks of disks, data and backups need the zoo.cfg of a member on this
machine. Exit status: 0 no findings, 1 warnings, 2 act now. See docs/reference/log-messages.md#the-doctor.
${signInHelp}

Examples:
  meerkat doctor /etc/meerkat/zoo.cfg
  meerkat doctor zk1:2181 --json
`;

/** `meerkat doctor`: examines a member and its ensemble. */
export function doctorCommand(): Command {
  return new Command('doctor')
    .description('Check disks, data, members, clocks and backups, and say what to do')
    .argument('[file-or-address]', 'a zoo.cfg, or the host:port of a member', 'localhost:2181')
    .option(
      '-s, --server <host:port,...>',
      'client addresses of all members, in the order of their ids',
      asArgument(parseHosts),
    )
    .addOption(clientConfigurationOption())
    .option('--json', 'print one object for each finding')
    .addHelpText('after', help)
    .action(async (_: string, options: DoctorOptions, { args: [target] }: Command) => {
      const { runDoctor } = await import('./run-doctor.ts');
      await runOperation(options, () => runDoctor(target, options));
    });
}
