import { Command } from 'commander';
import { withChangeOptions } from '../../base/change.ts';
import { withExitCodes } from '../../base/exit-codes.ts';
import { lazyAction } from '../../base/lazy-action.ts';
import { waitOption } from '../../folder/folder-options.ts';

const help = `
Run it as root on the member's machine. It checks the zoo.cfg, waits for the restart permit,
restarts the service meerkat, and waits until the member serves. The ensemble gives the permit to one
member at a time, and only if the others are a quorum, so you can run it on all machines at once.
A stopped service is started. Without systemd, use meerkat member take-permit.

Examples:
  meerkat restart --dry-run    would it get the permit?
  meerkat restart
`;

/** `meerkat restart`: restarts the member of this machine. */
export function restartCommand(): Command {
  const command = new Command('restart')
    .description("Restart this machine's member without losing the quorum")
    .option(
      '--force',
      "in spite of another member's permit or an expired certificate, or as the last observer",
    )
    .addOption(waitOption('time limit of each wait', 1200))
    .option('--client-configuration <file>', 'identity; default: client.properties beside zoo.cfg')
    .addHelpText('after', help)
    .action(lazyAction(async () => (await import('./run-restart.ts')).runRestart));
  return withExitCodes(withChangeOptions(command), '0 it serves again, 1 refused or failed');
}
