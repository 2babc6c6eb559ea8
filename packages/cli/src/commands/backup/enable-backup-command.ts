import { Command } from 'commander';
import { withExitCodes } from '../../base/exit-codes.ts';
import {
  type FolderOptions,
  storeArgument,
  withFolderOptions,
} from '../../folder/folder-options.ts';

const help = `
Writes backup.store into each zoo.cfg of the ensemble folder. The backup begins when meerkat set-up
has applied that on the members. Without a folder, add the line to the zoo.cfg of each member, and
run meerkat restart there. The user of the service must be able to write to a folder that is the store.
See docs/guides/backup.md.

Examples:
  meerkat backup enable s3://backups/zk --folder cluster
`;

/** `meerkat backup enable`: changes only the ensemble folder. */
export function enableBackupCommand(): Command {
  const command = new Command('enable')
    .description('Turn the continuous backup of an ensemble on')
    .argument('<store>', 'a folder that all members share, or s3://bucket/folder', storeArgument)
    .addHelpText('after', help)
    .action(async (store: string, options: FolderOptions) => {
      await (await import('./enable-backup.ts')).enableBackup(store, options);
    });
  return withExitCodes(withFolderOptions(command));
}
