import { Command } from 'commander';
import { wholeNumber } from '../base/argument-parsers.ts';
import type { SetUpOptions } from './run-set-up.ts';

const help = `
Run it as root on the member's machine, with a copy of its directory from meerkat init or meerkat
member. It copies the files to /var/lib/meerkat for the user zookeeper, installs the unit of systemd
unless a package has, and enables and starts the service.

Repeat it to apply new certificates or a changed zoo.cfg. It keeps the member's data and its list
of members, and refuses the directory of another member or ensemble. Only changed settings cause a
restart, which waits until the other voters are a quorum. Run it on one machine at a time.

Examples:
  meerkat set-up zk1
  meerkat set-up zk1 --no-start      before meerkat restore
`;

/** `meerkat set-up`: makes this machine a member. */
export function setUpCommand(): Command {
  return new Command('set-up')
    .description("Install a member's directory as the service of this machine, or update it")
    .argument('<directory>', 'such as zk1')
    .option('--no-start', 'neither enable the service, nor start it if it is stopped')
    .option('--wait <seconds>', 'time limit of each wait', wholeNumber(0, 86_400), 600)
    .addHelpText('after', help)
    .action(async (directory: string, options: SetUpOptions) => {
      const { runSetUp } = await import('./run-set-up.ts');
      await runSetUp(directory, options);
    });
}
