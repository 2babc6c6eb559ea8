import { Command } from 'commander';
import { type ChangeOptions, runChange, withChangeOptions } from '../../base/change.ts';
import { withOneFailureCode } from '../../base/exit-codes.ts';

const acceptHelp = `
Run it on the machine of a server whose log asks for it. The server may be running or stopped.

The data of this server is declared good enough: it is trusted although transactions may be
missing, and voters that have lost their data count in the next election. Writes that only absent
members have are lost. See docs/guides/recovery.md#a-majority-has-lost-its-disks.

Of incomplete or damaged files, the server keeps all that it can read, and sets the originals aside.
The command says which transactions that gives up, and the server accepts no other loss. A member
that was stopped waits for all voters first. While the backup has the writes, the command refuses.

Examples:
  meerkat accept-loss --dry-run
`;

/** `meerkat accept-loss`: ends a wait that protects acknowledged writes. */
export function acceptLossCommand(): Command {
  return withChangeOptions(withOneFailureCode(new Command('accept-loss')))
    .description('Let a server continue although acknowledged writes may be lost')
    .argument('[file]', 'a zoo.cfg or a data directory; default: the member on this machine')
    .option('--despite-backup', 'also give up writes that the backup has')
    .addHelpText('after', acceptHelp)
    .action(async (file: string | undefined, options: ChangeOptions & { despiteBackup?: true }) => {
      const { runAcceptLoss } = await import('../../past/run-accept-loss.ts');
      await runChange(options, (change) =>
        runAcceptLoss(file, false, change, options.despiteBackup),
      );
    });
}
