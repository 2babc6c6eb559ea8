import { Command } from 'commander';
import { withChangeOptions } from '../../base/change.ts';
import { withOneFailureCode } from '../../base/exit-codes.ts';
import { appendNames, daysOption, storeArgument } from '../../folder/folder-options.ts';
import { defaultFolder } from '../../lookup/target-options.ts';
import type { InitOptions } from './run-init.ts';

const help = `
Writes the ensemble folder, with a directory for each member and each user. All ports require TLS
and a certificate, only the users can access /, and the audit log is on. The user admin is the
superuser. An existing folder is never overwritten. Next, run meerkat set-up on each machine: see
docs/guides/production.md. For an ensemble that runs already, use meerkat adopt.

A user is a name, or name=/subtree to confine it there. A member is a host, or
host:clientPort:quorumPort:electionPort[:adminPort] (default 2281:2888:3888:8080). With --observers,
the files of the applications name only the observers.

Examples:
  meerkat init --members zk1.example,zk2.example,zk3.example --user orders
  meerkat init --members zk1,zk2,zk3 --observers zk4,zk5 --backup s3://backups/zk --folder prod
`;

/** `meerkat init`: creates the folder of a secure ensemble. */
export function initCommand(): Command {
  const command = withOneFailureCode(new Command('init'))
    .description('Create the files of a new, secure ensemble')
    .argument('[folder]', 'the same as --folder')
    .option('-f, --folder <folder>', 'the new ensemble folder', defaultFolder)
    .option('-m, --members <host,...>', 'hosts of the members', '127.0.0.1,127.0.0.1,127.0.0.1')
    .option(
      '--observers <host,...>',
      'hosts of members that serve the applications and do not vote',
    )
    .option('--backup <store>', 'back up to this folder of all members, or S3 URL', storeArgument)
    .option('--name <text>', 'name in the console and the shell; default: that of the folder')
    .option('--user <name,...>', 'users of the new ensemble; may be repeated', appendNames)
    .addOption(daysOption())
    .addHelpText('after', help)
    .action(async (folder: string | undefined, options: InitOptions) => {
      const { runInit } = await import('./run-init.ts');
      await runInit({ ...options, folder: folder ?? options.folder });
    });
  return withChangeOptions(command);
}
