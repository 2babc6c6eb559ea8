import { Command } from 'commander';
import { wholeNumber } from '../base/argument-parsers.ts';
import type { SetUpOptions } from './planner.ts';

const help = `
Run it as root on the member's machine, with a copy of its directory from meerkat init or meerkat
member. It checks the machine, prints its plan, and applies it: it copies the files to
/var/lib/meerkat for the user of the service, installs the unit of systemd unless there is one, and
enables and starts the service.

Exit code 0 means that the whole plan is applied, and that the member serves. The last lines name an
exception: it waits for voters that do not run yet, it is new and waits for reconfig to add it, or
--no-start has left it stopped. A member that was removed is refused.

Repeat it to apply new certificates or a changed zoo.cfg. It keeps the member's data and its list
of members. It refuses the directory of another member or ensemble, and a zoo.cfg that lacks a key or
would take a later change back. Only changed settings cause a restart. That waits for the permit of
the ensemble, so you can run the command on all machines at once.

Examples:
  meerkat set-up zk1
  meerkat set-up zk1 --dry-run
  meerkat set-up zk1 --restore       on each machine, after all have lost their data
`;

/** `meerkat set-up`: makes this machine a member. */
export function setUpCommand(): Command {
  return new Command('set-up')
    .description("Install a member's directory as the service of this machine, or update it")
    .argument('<directory>', 'such as zk1')
    .option('--dry-run', 'make the checks and print the plan, but do not apply it')
    .option('--remove <key,...>', 'let the zoo.cfg remove these keys', appendKeys)
    .option('--revert <key,...>', 'let it take later changes of these keys back', appendKeys)
    .option('--open-reconfig', 'let it allow reconfig to every client, as with skipACL=yes')
    .option('--restore', 'give a member without data the latest state in backup.store')
    .option('--force', "restart in spite of another member's permit, or as the last observer")
    .option('--no-start', 'neither enable the service, nor start it if it is stopped')
    .option('--wait <seconds>', 'time limit of each wait', wholeNumber(0, 86_400), 600)
    .addHelpText('after', help)
    .action(async (directory: string, options: SetUpOptions) => {
      const { runSetUp } = await import('./run-set-up.ts');
      await runSetUp(directory, options);
    });
}

function appendKeys(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, ...text.split(',')];
}
