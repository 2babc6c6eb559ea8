import { Command } from 'commander';
import { withExitCodes } from '../../base/exit-codes.ts';
import { type FolderOptions, withFolderOptions } from '../../folder/folder-options.ts';

const help = `
The running ensemble records its members, users and settings. Each command that changes the folder
first updates it from that record. Run this one before you edit a zoo.cfg in the folder; then apply
the change with meerkat set-up on each machine. The record has no private keys.

Examples:
  meerkat folder update --folder cluster
`;

/** `meerkat folder`: maintains the ensemble folder. */
export function folderCommand(): Command {
  const update = new Command('update')
    .description('Take over the members, users and settings that others have changed')
    .argument('[folder]', 'the same as --folder')
    .addHelpText('after', help)
    .action(async (folder: string | undefined, options: FolderOptions) => {
      const { runUpdate } = await import('./run-update.ts');
      await runUpdate({ ...options, folder: folder ?? options.folder });
    });
  const noun = new Command('folder')
    .description('Update the ensemble folder, which has the settings')
    .addCommand(withExitCodes(withFolderOptions(update)))
    .addHelpText('after', help);
  return withExitCodes(noun);
}
