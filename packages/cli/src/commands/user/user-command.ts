import { Command } from 'commander';
import { withExitCodes } from '../../base/exit-codes.ts';
import { lazyAction } from '../../base/lazy-action.ts';
import { appendNames, daysOption, withFolderOptions } from '../../folder/folder-options.ts';
import { withTargetOptions } from '../../lookup/target-options.ts';

const help = `
A user has a certificate from the folder of meerkat init, and an entry in the ACL of /. In an ensemble
that came from ZooKeeper, clients keep their own passwords and certificates: meerkat sessions shows
them, and meerkat rules block locks one out.

Examples:
  meerkat user list
`;

const addHelp = `
Admits the users to the running ensemble, and writes their files into clients in the ensemble
folder. That needs the directory authority there. A user that exists stays as it is.

Examples:
  meerkat user add reports --folder cluster
  meerkat user add payment=/payment --folder cluster    may use only this subtree
`;

const removeHelp = `
Blocks the user at once, which closes its connections, and takes it out of the ACL of /. Its znodes
stay. Keep the rule that blocks it until its certificates have expired.

Examples:
  meerkat user remove payment --folder cluster --dry-run
  meerkat user remove payment --folder cluster
`;

const listHelp = `
Examples:
  meerkat user list
  meerkat user list --json
`;

/** `meerkat user`: manages the users of an ensemble of `meerkat init`. */
export function userCommand(): Command {
  const list = new Command('list')
    .description('Show the users of the running ensemble')
    .option('--json', 'print JSON')
    .addHelpText('after', listHelp)
    .action(lazyAction(async () => (await import('./list-users.ts')).listUsers));
  const add = new Command('add')
    .description('Add users, and write their certificates')
    .argument('<name...>', 'a name, or name=/subtree to confine the user there', appendNames)
    .addOption(daysOption())
    .addHelpText('after', addHelp)
    .action(lazyAction(async () => (await import('./change-users.ts')).runAddition));
  const remove = new Command('remove')
    .description('Lock a user out of the running ensemble')
    .argument('<name>', 'as in meerkat user list')
    .addHelpText('after', removeHelp)
    .action(lazyAction(async () => (await import('./change-users.ts')).runRemoval));
  const noun = new Command('user')
    .description('List, add and remove users')
    .addCommand(withExitCodes(withTargetOptions(list)))
    .addCommand(withExitCodes(withFolderOptions(add)))
    .addCommand(withExitCodes(withFolderOptions(remove)))
    .addHelpText('after', help);
  return withExitCodes(noun);
}
