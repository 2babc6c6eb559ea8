import { Command, Option } from 'commander';
import { wholeNumber } from '../base/argument-parsers.ts';
import { durationArgument, pointArgument, pointHelp, unverifiedOption } from '../base/arguments.ts';
import { archiverLimits } from '../base/limits.ts';
import { runOperation } from '../base/run-operation.ts';
import { enableBackupCommand } from '../folder/enable-backup-command.ts';
import type { GetOptions } from './get-backup.ts';
import type { InitOptions, JoinOptions, NowOptions } from './init-backup.ts';
import type { ListOptions } from './list-backups.ts';
import type { PruneOptions } from './prune-backups.ts';
import type { RunOptions } from './run-archiver.ts';

/** Returns the command `backup` with its subcommands. */
export function backupCommand(): Command {
  const backup = new Command('backup')
    .description('Back up a Meerkat or ZooKeeper server continuously, to a folder or S3')
    .addHelpText('after', help);
  backup.addCommand(enableBackupCommand());
  const commands = [init(), join(), run(), now(), list(), get(), prune()];
  for (const command of commands) backup.addCommand(command.option('--json', 'print JSON'));
  const supervised = new Command('supervised').action(() =>
    runOperation({}, async () => (await import('./run-supervised.ts')).runSupervised()),
  );
  return backup.addCommand(supervised, { hidden: true });
}

const help = `
A Meerkat server with backup.store in its zoo.cfg needs none of init, join, run and prune.
A backup has all data of the ensemble, including secrets and password hashes.
S3 is configured with AWS_REGION, AWS_ENDPOINT_URL, and keys or a role.

Examples, for members that run ZooKeeper:
  meerkat backup init zoo.cfg --store s3://backups/zk    on the first member
  meerkat backup join zoo.cfg --store s3://backups/zk    on each other member
  meerkat backup run zoo.cfg                             on all members, as a service
  meerkat backup list --store s3://backups/zk
`;

const memberHelp = 'the zoo.cfg or the data directory of a server on this machine';

function init(): Command {
  return withMemberOptions(new Command('init'))
    .description('Create a backup store for an ensemble, and add this member to it')
    .argument('<member>', memberHelp)
    .addOption(new Option('--packing <kind>', 'default: gzip').choices(['gzip', 'none']))
    .option(
      '--only-from <id>',
      'the only server that archives',
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
    )
    .addOption(
      new Option(
        '--new-line',
        'continue in an existing store after the history has forked',
      ).conflicts(['packing', 'onlyFrom']),
    )
    .action((place: string, options: InitOptions) =>
      runOperation({ ...options, member: place }, async () => {
        const { asArchiver, initBackup } = await import('./init-backup.ts');
        await asArchiver(place, options, () => initBackup(place, options));
      }),
    );
}

function join(): Command {
  return withMemberOptions(new Command('join'))
    .description('Allow this member to write to the store of its ensemble')
    .argument('<member>', memberHelp)
    .option('--new-line', 'make the history of this member the latest one in the store')
    .action((place: string, options: JoinOptions) =>
      runOperation({ ...options, member: place }, async () => {
        const { asArchiver, joinBackup } = await import('./init-backup.ts');
        await asArchiver(place, options, () => joinBackup(place, options));
      }),
    );
}

function run(): Command {
  return new Command('run')
    .description('Store the new transactions of this member until the process is stopped')
    .argument('<member>', memberHelp)
    .addOption(
      new Option('--interval <duration>', 'the time between two uploads')
        .argParser(durationArgument)
        .default(10_000, '10s'),
    )
    .option('--spool <folder>', 'keeps transactions while the store is down; default: in dataDir')
    .option(
      '--spool-mb <size>',
      'the limit of the spool',
      wholeNumber(0, 1e6),
      archiverLimits.spoolMbMax,
    )
    .action((place: string, options: RunOptions) =>
      runOperation({ ...options, member: place }, async () =>
        (await import('./run-archiver.ts')).runArchiver(place, options),
      ),
    );
}

function now(): Command {
  return withMemberOptions(new Command('now'))
    .description('Take one backup of a running server; creates the store if necessary')
    .argument('[member]', memberHelp)
    .option('--source <member>', 'the same as the argument')
    .action((place: string | undefined, options: NowOptions) =>
      runOperation({ ...options, member: place ?? options.source }, async () => {
        const { asArchiver, backUpNow } = await import('./init-backup.ts');
        await asArchiver(place ?? options.source, options, () => backUpNow(place, options));
      }),
    );
}

function list(): Command {
  return withStoreOptions(new Command('list'), true)
    .description('Show the full backups, the restorable ranges and the gaps')
    .action((options: ListOptions) =>
      runOperation(options, async () => (await import('./list-backups.ts')).listBackups(options)),
    );
}

function get(): Command {
  return withStoreOptions(new Command('get'), true)
    .description('Write a plain data directory, which Meerkat and ZooKeeper can read')
    .argument('<folder>', 'the new data directory')
    .option('--at <point>', 'the last transaction; default: latest', pointArgument)
    .addOption(unverifiedOption())
    .addHelpText('after', `\n${pointHelp}\n`)
    .action((folder: string, options: GetOptions) =>
      runOperation(options, async () =>
        (await import('./get-backup.ts')).getBackup(folder, options),
      ),
    );
}

function prune(): Command {
  return withStoreOptions(new Command('prune'), true)
    .description('Remove old backups; keeps at least two that were drilled')
    .requiredOption('--keep <duration>', 'the period that stays restorable: 35d', durationArgument)
    .option('--apply', 'remove the objects; without it, only the plan is shown')
    .action((options: PruneOptions) =>
      runOperation(options, async () => (await import('./prune-backups.ts')).pruneBackups(options)),
    );
}

function withMemberOptions(command: Command): Command {
  return withStoreOptions(command, false)
    .option('--server <host:port>', "this member's client port; default: that in zoo.cfg, or 2181")
    .option('--client-configuration <file>', 'for TLS; default: client.properties beside zoo.cfg');
}

function withStoreOptions(command: Command, isRequired: boolean): Command {
  const store = new Option('--store <address>', 'a folder, or s3://bucket/folder');
  const keyFile = new Option('--key-file <file>', 'the key of an encrypted store');
  return command
    .addOption(store.env('MEERKAT_STORE').makeOptionMandatory(isRequired))
    .addOption(keyFile.env('MEERKAT_KEY_FILE'));
}
