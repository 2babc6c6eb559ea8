import { Command } from 'commander';
import { runOperation } from '../base/run-operation.ts';
import type { AcceptLossOptions } from './run-accept-loss.ts';

const help = `
Run it on the machine of a server whose log asks for it. The server may be running or stopped.

Without --discard, the data of this server is declared good enough: it is trusted although
transactions may be missing, and voters that have lost their data count in the next election.
Writes that only absent members have are lost. See docs/guides/recovery.md#a-majority-has-lost-its-disks.

Examples:
  meerkat accept-loss /etc/meerkat/zoo.cfg
  meerkat accept-loss /etc/meerkat/zoo.cfg --discard
`;

/** `meerkat accept-loss`: ends a wait that protects acknowledged writes. */
export function acceptLossCommand(): Command {
  return new Command('accept-loss')
    .description('Let a server continue although acknowledged writes may be lost')
    .argument('<file>', "the server's zoo.cfg, or the data directory of a server without one")
    .option('--discard', 'set the data of this member aside, and take that of the ensemble')
    .addHelpText('after', help)
    .action(async (file: string, options: AcceptLossOptions) => {
      const { runAcceptLoss } = await import('./run-accept-loss.ts');
      await runOperation({}, () => runAcceptLoss(file, options));
    });
}
