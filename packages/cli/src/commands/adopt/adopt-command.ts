import { Command } from 'commander';
import { withChangeOptions } from '../../base/change.ts';
import { withExitCodes } from '../../base/exit-codes.ts';
import { lazyAction } from '../../base/lazy-action.ts';
import { daysOption } from '../../folder/folder-options.ts';
import { defaultFolder } from '../../lookup/target-options.ts';

const help = `
Run it once, as root on a member of an ensemble that meerkat init has not created, such as one that
came from ZooKeeper. It writes the ensemble folder, which meerkat member add, remove and replace
need. The members change only when you run meerkat set-up with their directories. From then on,
you change their settings in the folder. See docs/guides/migrating.md#adopt-the-ensemble.

If the ensemble has a superuser, sign in as that, with MEERKAT_AUTH='digest user:password' or
--client-configuration. Otherwise the folder gets one. The command also rebuilds a lost folder.

Examples:
  meerkat adopt --folder adopted --dry-run
  meerkat adopt --folder adopted
`;

/** `meerkat adopt`: writes the folder of a running ensemble. */
export function adoptCommand(): Command {
  const command = new Command('adopt')
    .description('Write the ensemble folder for a running ensemble')
    .argument('[zoo.cfg]', "this member's settings; default: those of the service meerkat")
    .option('-f, --folder <folder>', 'the new ensemble folder', defaultFolder)
    .option('--client-configuration <file>', 'the client.properties of a superuser')
    .addOption(daysOption())
    .addHelpText('after', help)
    .action(lazyAction(async () => (await import('./run-adopt.ts')).runAdopt));
  return withExitCodes(withChangeOptions(command));
}
