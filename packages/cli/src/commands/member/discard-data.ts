import { Command } from 'commander';
import { type ChangeOptions, runChange, withChangeOptions } from '../../base/change.ts';
import { withExitCodes } from '../../base/exit-codes.ts';

const discardHelp = `
Run it on the machine of a member whose log asks for it. The member may be stopped, or running
without a leader. Its files are not deleted: they move to a directory beside version-2.

Examples:
  meerkat member discard-data /etc/meerkat/zoo.cfg --dry-run
`;

/** `meerkat member discard-data`. */
export function discardDataCommand(): Command {
  const command = withChangeOptions(new Command('discard-data'))
    .description('Set the data of a member aside, and take that of the ensemble')
    .argument('<zoo.cfg>', 'that of the member')
    .addHelpText('after', discardHelp)
    .action(async (file: string, options: ChangeOptions) => {
      const { runAcceptLoss } = await import('../../past/run-accept-loss.ts');
      await runChange(options, (change) => runAcceptLoss(file, true, change));
    });
  return withExitCodes(command);
}
