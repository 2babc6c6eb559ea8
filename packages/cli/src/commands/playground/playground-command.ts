import { Command, Option } from 'commander';
import { wholeNumber } from '../../base/argument-parsers.ts';
import type { PlaygroundOptions } from './run-playground.ts';

const help = `
The ensemble runs inside the page. This command only serves its files on 127.0.0.1 until you press
Ctrl-C. It needs no network and connects to no server. The variable BROWSER names the program that
opens the page.

Exit status: 0 stopped by a signal, 1 the page cannot be served.

Examples:
  meerkat playground                     twelve lessons, a free mode and the fault lab
  meerkat playground --seed 7            replay a seed of the simulator
  meerkat playground --link lesson=6     open a lesson, or a link from another machine
`;

/** `meerkat playground`: serves the playground and opens it. */
export function playgroundCommand(): Command {
  return new Command('playground')
    .description('Learn ZooKeeper with an ensemble that runs in your browser')
    .option('--seed <number>', 'replay this seed of the simulator', wholeNumber(0, 2 ** 32 - 1))
    .addOption(
      new Option('-l, --link <link>', 'a shared link, or its part after #').conflicts('seed'),
    )
    .option('-p, --port <port>', 'HTTP port; 0 chooses a free one', wholeNumber(0, 65_535), 0)
    .option('--no-open', 'only print the address')
    .addHelpText('after', help)
    .action(async (options: PlaygroundOptions) => {
      const { runPlayground } = await import('./run-playground.ts');
      process.exit(await runPlayground(options));
    });
}
