import { Command } from 'commander';
import { withChangeOptions } from '../../base/change.ts';
import { withOneFailureCode } from '../../base/exit-codes.ts';
import { lazyAction } from '../../base/lazy-action.ts';
import { appendNames, waitOption } from '../../folder/folder-options.ts';

const help = `
Run it as root on the member's machine, with a copy of its directory from the ensemble folder. It
checks the machine, prints its plan, and applies it: it copies the files to /var/lib/meerkat for the
user of the service, installs the unit of systemd unless there is one, and starts the service.

Repeat it to apply new certificates or a changed zoo.cfg. It keeps the member's data and its list
of members. It refuses the directory of another member or ensemble, and a zoo.cfg that lacks a key or
has an older value than the member. Only changed settings cause a restart. That waits for the restart
permit, so you can run the command on all machines at once.

Exit code 0 means that the whole plan is applied, and that the member serves. The last lines name an
exception: it waits for voters that do not run yet, it is new and waits for reconfig to add it, or
--no-start has left it stopped.

Examples:
  meerkat set-up zk1
  meerkat set-up zk1 --dry-run
  meerkat set-up zk1 --restore       on each machine, after all have lost their data
`;

/** `meerkat set-up`: makes this machine a member. */
export function setUpCommand(): Command {
  const command = withOneFailureCode(new Command('set-up'))
    .description("Install or update a member's directory on this machine")
    .argument('<directory>', 'such as zk1')
    .option('--remove <key,...>', 'accept that the zoo.cfg no longer has these keys', appendNames)
    .option(
      '--revert <key,...>',
      'accept that it has older values of these keys than the member',
      appendNames,
    )
    .option('--open-reconfig', 'accept settings with which every client can change the members')
    .option('--restore', 'give a member without data the latest state in backup.store')
    .option(
      '--force',
      "restart in spite of another member's permit or an expired certificate, or as the last observer",
    )
    .option('--no-start', 'neither enable the service, nor start it if it is stopped')
    .addOption(waitOption('time limit of each wait', 1200))
    .addHelpText('after', help)
    .action(lazyAction(async () => (await import('./run-set-up.ts')).runSetUp));
  return withChangeOptions(command);
}
