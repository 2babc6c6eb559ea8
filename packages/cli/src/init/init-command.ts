import { Command, InvalidArgumentError, Option } from 'commander';
import { asArgument, wholeNumber } from '../base/argument-parsers.ts';
import { parseHosts } from '../connection/dial.ts';
import type { InitOptions } from './run-init.ts';

const help = `
Writes a directory for each member and each user. All ports require TLS and a certificate, only
the users can access /, and the audit log is on. The user admin is the superuser. An existing
folder is never overwritten. See docs/guides/production.md.

A user is a name, or name=/subtree to confine it there. --remove-user blocks it at once.

A member is a host, or host:clientPort:quorumPort:electionPort[:adminPort] (default
2281:2888:3888:8080). With --observers, the files of the applications name only the observers.
--backup also works on an existing folder. Next, run meerkat set-up on each machine.

meerkat member changes the members. --add-member and --remove-member change only files, and print
the command that changes the running ensemble. A host that has a voter needs its ports named.

--new-authority takes three runs: trust both authorities, use the new one, forget the old one.
Each run waits until all members have loaded their files. It also replaces a lost authority.

The running ensemble has the record of members, users and settings. Each command first updates
the folder from it; --update does only that. On a member's machine, --adopt rebuilds a lost folder,
or writes one for an ensemble that never had one, such as one from ZooKeeper.

Examples:
  meerkat init --members zk1.example,zk2.example,zk3.example --user orders --folder cluster
  meerkat init --members zk1,zk2,zk3 --observers zk4,zk5 --backup s3://backups/zk
  meerkat init --add-user billing=/billing cluster
  meerkat init --remove-user billing cluster
  meerkat init --adopt /etc/meerkat/zoo.cfg --folder cluster
  meerkat init --renew cluster
  meerkat init --renew --new-authority cluster
`;

const layout = ['members', 'observers', 'user', 'name'];
const creation = [...layout, 'backup'];
const notRenewal = [...creation, 'addUser', 'removeUser', 'addMember', 'removeMember'];

/** `meerkat init`: creates a secure ensemble and maintains its certificates. */
export function initCommand(): Command {
  return new Command('init')
    .description(
      'Create the files of a secure ensemble, change users and members, renew certificates',
    )
    .argument('[folder]', 'the same as --folder')
    .option('-f, --folder <folder>', 'directory of all files', 'cluster')
    .option('-m, --members <host,...>', 'hosts of the members', '127.0.0.1,127.0.0.1,127.0.0.1')
    .option(
      '--observers <host,...>',
      'hosts of members that serve the applications and do not vote',
    )
    .option('--backup <store>', 'back up to this folder of all members, or S3 URL', checkStore)
    .option('--name <text>', 'name in the console and the shell; default: that of the folder')
    .option('-u, --user <name,...>', 'users of the new ensemble; may be repeated', appendNames)
    .option('--days <count>', 'lifetime of new certificates', wholeNumber(1, 3650), 365)
    .addOption(
      new Option('--add-user <name,...>', 'add users to the running ensemble')
        .argParser(appendNames)
        .conflicts(creation),
    )
    .addOption(
      new Option('--remove-user <name>', 'lock a user out of the running ensemble').conflicts([
        ...creation,
        'addUser',
        'addMember',
        'removeMember',
      ]),
    )
    .addOption(
      new Option('--add-member <host,...>', 'write the directories of further members').conflicts([
        ...creation,
        'addUser',
      ]),
    )
    .addOption(
      new Option('--remove-member <id>', 'take a member out of the files')
        .argParser(wholeNumber(1, 254))
        .conflicts([...creation, 'addUser', 'addMember']),
    )
    .addOption(
      new Option(
        '--adopt <zoo.cfg>',
        "write the folder of this member's running ensemble",
      ).conflicts([...notRenewal, 'renew', 'newAuthority', 'update', 'server']),
    )
    .option('--client-configuration <file>', 'with --adopt: the client.properties of a superuser')
    .addOption(
      new Option('--update', 'take over the changes of other operators').conflicts([
        ...notRenewal,
        'renew',
        'newAuthority',
      ]),
    )
    .addOption(new Option('--renew', 'replace all keys and certificates').conflicts(notRenewal))
    .addOption(new Option('--new-authority', 'replace the authorities too').conflicts(notRenewal))
    .option(
      '-s, --server <host:port,...>',
      'addresses of the running members in order, if not those of --members',
      asArgument(checkHosts),
    )
    .option('--wait <seconds>', 'time limit of a step', wholeNumber(0, 86_400), 600)
    .addHelpText('after', help)
    .action(async (folder: string | undefined, options: InitOptions, command: Command) => {
      const { runInit } = await import('./run-init.ts');
      const hasLayout = layout.some((name) => command.getOptionValueSource(name) === 'cli');
      process.exitCode = await runInit({ ...options, folder: folder ?? options.folder, hasLayout });
    });
}

function appendNames(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, ...text.split(',')];
}

/** A relative path would name another folder on the members. */
function checkStore(text: string): string {
  if (/^(\/|s3:\/\/[\w.-]+(\/|$))/.test(text) && !/["']$|\s#/.test(text)) return text;
  throw new InvalidArgumentError(
    'Expected an absolute path or s3://bucket/folder, without quotes or a comment.',
  );
}

function checkHosts(text: string): string {
  parseHosts(text);
  return text;
}
