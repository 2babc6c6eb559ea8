import { Command } from 'commander';
import { runChange, withChangeOptions } from '../../base/change.ts';
import type { AcceptLossOptions } from '../../past/run-accept-loss.ts';

const acceptHelp = `
Run it on the machine of a server whose log asks for it. The server may be running or stopped.

The data of this server is declared good enough: it is trusted although transactions may be
missing, and voters that have lost their data count in the next election. Writes that only absent
members have are lost. See docs/guides/recovery.md#a-majority-has-lost-its-disks.

Of incomplete or damaged files, the server keeps all that it can read, and sets the originals aside.
The command says which transactions that gives up.

Examples:
  meerkat accept-loss /etc/meerkat/zoo.cfg --dry-run
`;

/** `meerkat accept-loss`: ends a wait that protects acknowledged writes. */
export function acceptLossCommand(): Command {
  return withChangeOptions(new Command('accept-loss'))
    .description('Let a server continue although acknowledged writes may be lost')
    .argument('<file>', "the server's zoo.cfg, or the data directory of a server without one")
    .option('--discard')
    .addHelpText('after', acceptHelp)
    .action(decide);
}

async function decide(file: string, options: AcceptLossOptions): Promise<void> {
  const { runAcceptLoss } = await import('../../past/run-accept-loss.ts');
  await runChange(options, (change) => runAcceptLoss(file, options.discard === true, change));
}
