import { Command } from 'commander';
import { withExitCodes } from '../../base/exit-codes.ts';
import { lazyAction } from '../../base/lazy-action.ts';
import { daysOption, waitOption, withFolderOptions } from '../../folder/folder-options.ts';

const help = `
These commands need the folder of meerkat init. In an adopted ensemble, you keep issuing the
certificates yourself. meerkat status warns before they expire.
See docs/guides/maintenance.md#users-and-certificates.

Examples:
  meerkat certificates renew --folder cluster --dry-run
`;

const renewHelp = `
Needs the directory authority in the ensemble folder. Afterwards, run meerkat set-up on each machine,
which needs no restart, and give each user its files. The old certificates stay valid.

Examples:
  meerkat certificates renew --folder cluster
`;

const replaceHelp = `
Makes all earlier certificates invalid, and also replaces a lost authority. Run it three times: to
trust both authorities, to use the new ones, and to forget the old ones. Each run waits until
meerkat set-up has given all members their files. Between the runs, give each user its files.

Examples:
  meerkat certificates replace-authorities --folder cluster --dry-run    shows the next step
`;

/** `meerkat certificates`: maintains the certificates of an ensemble of `meerkat init`. */
export function certificatesCommand(): Command {
  const renew = new Command('renew')
    .description('Give all members and users new keys and certificates')
    .addOption(daysOption())
    .addHelpText('after', renewHelp)
    .action(lazyAction(async () => (await import('./run-certificates.ts')).runRenewal));
  const replace = new Command('replace-authorities')
    .description('Replace the authorities and all certificates, in three runs')
    .addOption(daysOption())
    .addOption(waitOption('time for the members to load their files'))
    .addHelpText('after', replaceHelp)
    .action(lazyAction(async () => (await import('./run-certificates.ts')).runRotation));
  const noun = new Command('certificates')
    .description('Renew the certificates, or replace their authorities')
    .addCommand(withExitCodes(withFolderOptions(renew)))
    .addCommand(withExitCodes(withFolderOptions(replace)))
    .addHelpText('after', help);
  return withExitCodes(noun);
}
