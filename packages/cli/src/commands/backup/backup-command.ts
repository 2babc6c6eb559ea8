import { Command, Option } from 'commander';
import { wholeNumber } from '../../base/argument-parsers.ts';
import {
  durationArgument,
  pointArgument,
  pointHelp,
  unverifiedOption,
  withApplyOptions,
} from '../../base/arguments.ts';
import { runChange, withChangeOptions } from '../../base/change.ts';
import { withExitCodes, withOneFailureCode } from '../../base/exit-codes.ts';
import { lazyAction } from '../../base/lazy-action.ts';
import { archiverLimits } from '../../base/limits.ts';
import { type OperationOptions, runOperation } from '../../base/run-operation.ts';
import { storeArgument, withFolderOptions } from '../../folder/folder-options.ts';
import type { InitOptions, JoinOptions, NowOptions } from '../../past/backup/init-backup.ts';
import type { GetOptions } from './get-backup.ts';
import type { StoreOptions } from './own-store.ts';
import type { PruneOptions } from './prune-backups.ts';
import type { RunOptions } from './run-archiver.ts';
import type { DrillOptions } from './run-drill.ts';

/** Returns the command `backup` with its verbs. */
export function backupCommand(): Command {
  const backup = new Command('backup')
    .description('Back up continuously to a folder or S3; list and test the backup')
    .addHelpText('after', help);
  const verbs = [
    enableBackupCommand(),
    withOneFailureCode(list()),
    withExitCodes(drill()),
    ...[now(), get(), prune()].map(withOneFailureCode),
  ];
  for (const verb of verbs) backup.addCommand(verb);
  for (const verb of [init(), join(), run()].map(withOneFailureCode))
    backup.addCommand(verb.helpGroup('For members that run ZooKeeper:'));
  const supervised = withOneFailureCode(new Command('supervised')).action(
    (options: OperationOptions) =>
      runOperation(options, async () => (await import('./run-supervised.ts')).runSupervised()),
  );
  return backup.addCommand(supervised, { hidden: true });
}

const help = `
A Meerkat server with backup.store in its zoo.cfg backs up, tests the restore and prunes by itself.
A backup has all data of the ensemble, including secrets and password hashes.
S3 is configured with AWS_REGION, AWS_ENDPOINT_URL, and keys or a role.

Examples:
  meerkat backup list --store s3://backups/zk
`;

const memberHelp = 'a zoo.cfg or a data directory; default: the member on this machine';
const storeHelp =
  'Without --store, the store is that of the ensemble: from its folder, or its member on this machine.';

/** The options of a verb before `withStore` has found the store. */
type Given<Options> = Omit<Options, 'store'> & StoreOptions;

function init(): Command {
  return withTimelineOption(withMemberOptions(new Command('init')), ['packing', 'onlyFrom'])
    .description('Create a backup store for an ensemble, and add this member to it')
    .argument('[member]', memberHelp)
    .addOption(new Option('--packing <kind>', 'default: gzip').choices(['gzip', 'none']))
    .option(
      '--only-from <id>',
      'the only server that archives',
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
    )
    .addHelpText('after', examples('init --store /mnt/backups --dry-run'))
    .action(timelineAction('initBackup'));
}

function join(): Command {
  return withTimelineOption(withMemberOptions(new Command('join')), [])
    .description('Allow this member to write to the store of its ensemble')
    .argument('[member]', memberHelp)
    .addHelpText('after', examples('join --store s3://backups/zk'))
    .action(timelineAction('joinBackup'));
}

function timelineAction(verb: 'initBackup' | 'joinBackup') {
  return (argument: string | undefined, options: InitOptions & JoinOptions): Promise<void> =>
    onMember(argument, options, (place) =>
      runChange({ ...options, member: place }, async (change) => {
        const backup = await import('../../past/backup/init-backup.ts');
        return backup.asArchiver(place, options, () => backup[verb](place, options, change));
      }),
    );
}

function run(): Command {
  return new Command('run')
    .description('Store the new transactions of this member until the process is stopped')
    .argument('[member]', memberHelp)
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
    .option('--json', 'print JSON')
    .addHelpText('after', examples('run'))
    .action((argument: string | undefined, options: RunOptions) =>
      onMember(argument, options, (place) =>
        runOperation({ ...options, member: place }, async () => {
          const { runArchiver } = await import('./run-archiver.ts');
          const { asService } = await import('../../machine/as-service.ts');
          await asService(place, () => runArchiver(place, options));
        }),
      ),
    );
}

function now(): Command {
  return withMemberOptions(new Command('now'))
    .description('Take one backup of a running server; creates the store if necessary')
    .argument('[member]', memberHelp)
    .addHelpText('after', examples('now'))
    .action((argument: string | undefined, options: NowOptions) =>
      onMember(argument, options, (place) =>
        runOperation({ ...options, member: place }, async () => {
          const { asArchiver, backUpNow } = await import('../../past/backup/init-backup.ts');
          await asArchiver(place, options, () => backUpNow(place, options));
        }),
      ),
    );
}

/**
 * Runs a verb with the zoo.cfg of its member. Its messages repeat that file in their commands. The
 * default is the member beside the `client.properties` in use, or else that of this machine.
 */
async function onMember(
  argument: string | undefined,
  options: OperationOptions,
  run: (place: string) => Promise<void>,
): Promise<void> {
  const { memberBeside, memberFileOr } = await import('../../lookup/this-member.ts');
  const { Target } = await import('../../lookup/target.ts');
  const defaultMember = (): string => {
    const target = new Target({});
    target.refuseFileHere();
    return memberFileOr(undefined, memberBeside(target.source?.file));
  };
  await runOperation(options, async () => {
    await run(argument ?? defaultMember());
    return Number(process.exitCode ?? 0);
  });
}

function list(): Command {
  return withFoundStore(new Command('list'))
    .description('Show the timelines with their full backups, restorable ranges and gaps')
    .addHelpText('after', `\n${storeHelp}\n${examples('list --store s3://backups/zk')}`)
    .action((options: StoreOptions) =>
      runOperation(options, async () => {
        const { withStore } = await import('./own-store.ts');
        await withStore(options, (await import('../../past/backup/list-backups.ts')).listBackups);
      }),
    );
}

function drill(): Command {
  return withChangeOptions(withFoundStore(new Command('drill')))
    .description('Run a restore test: restore the backup in memory, and verify it')
    .option('--member <zoo.cfg>', "compare with this member's files if the log has no digests")
    .addOption(unverifiedOption())
    .addHelpText('after', drillHelp)
    .action((options: Given<DrillOptions>) =>
      runOperation(options, async () => {
        const { withStore } = await import('./own-store.ts');
        return withStore(options, (await import('./run-drill.ts')).runDrill);
      }),
    );
}

const drillHelp = `
It stores the result, and the verified tree as a full backup; --dry-run writes nothing to the store.
It fails if the backup has a new gap.
${storeHelp}
${examples('drill --store s3://backups/zk --dry-run')}`;

function get(): Command {
  return withFoundStore(new Command('get'))
    .description('Write a plain data directory, which Meerkat and ZooKeeper can read')
    .argument('<directory>', 'the new data directory')
    .option('--at <point>', 'the state at this point in time; default: latest', pointArgument)
    .addOption(unverifiedOption())
    .addHelpText('after', getHelp)
    .action((directory: string, options: Given<GetOptions>) =>
      runOperation(options, async () => {
        const { withStore } = await import('./own-store.ts');
        const { getBackup } = await import('./get-backup.ts');
        await withStore(options, (found) => getBackup(directory, found));
      }),
    );
}

const getHelp = `
${storeHelp}
With the store of the member, root writes as the user of the service.
${pointHelp}
${examples('get copy --store s3://backups/zk')}`;

function prune(): Command {
  return withApplyOptions(withFoundStore(new Command('prune')))
    .description('Remove old backups; keeps at least two that have passed a restore test')
    .requiredOption('--keep <duration>', 'the period that stays restorable: 35d', durationArgument)
    .addHelpText('after', pruneHelp)
    .action((options: Given<PruneOptions>, command: Command) => {
      const isNamed = (options.store ?? options.folder) !== undefined;
      // Nothing brings removed backups back, and the store here may be that of another ensemble.
      if (options.apply && !isNamed)
        command.error('error: --apply needs --store or --folder. A dry run names the store');
      return runOperation(options, async () => {
        const { withStore } = await import('./own-store.ts');
        const { pruneBackups } = await import('./prune-backups.ts');
        await withStore(options, (found) => pruneBackups(found, isNamed));
      });
    });
}

const pruneHelp = `
${storeHelp}
A dry run can use the default store. --apply needs --store or --folder.
${examples('prune --store s3://backups/zk --keep 35d --apply')}`;

function withMemberOptions(command: Command): Command {
  return withStoreOptions(command)
    .option('--server <host:port>', "this member's client port; default: that in zoo.cfg, or 2181")
    .option('--client-configuration <file>', 'for TLS; default: client.properties beside zoo.cfg');
}

function withTimelineOption(command: Command, conflicts: string[]): Command {
  const text = "make this member's data the latest state of an existing store, as after a fork";
  return withChangeOptions(command).addOption(
    new Option('--new-timeline', text).conflicts(conflicts),
  );
}

function withFoundStore(command: Command): Command {
  return withStoreOptions(command)
    .option('-f, --folder <folder>', 'use the store of this ensemble folder')
    .hook('preAction', () => {
      if (command.getOptionValue('folder') === undefined) return;
      if (command.getOptionValueSource('store') === 'cli')
        command.error("error: option '--folder' cannot be used with option '--store'");
      // As everywhere, an option prevails over a variable.
      command.setOptionValue('store', undefined);
    });
}

function withStoreOptions(command: Command): Command {
  const store = new Option('--store <address>', 'a folder, or s3://bucket/folder');
  const keyFile = new Option('--key-file <file>', 'the key of an encrypted store');
  return command
    .addOption(store.env('MEERKAT_STORE'))
    .addOption(keyFile.env('MEERKAT_KEY_FILE'))
    .option('--json', 'print JSON');
}

function examples(words: string): string {
  return `\nExamples:\n  meerkat backup ${words}\n`;
}

const enableHelp = `
Writes backup.store into each zoo.cfg of the ensemble folder. The backup begins when meerkat set-up
has applied that on the members. Without a folder, add the line to the zoo.cfg of each member, and
run meerkat restart there. The user of the service must be able to write to a folder that is the store.
See docs/guides/backup.md.

Examples:
  meerkat backup enable s3://backups/zk --folder cluster
`;

/** `meerkat backup enable`: changes only the ensemble folder. */
function enableBackupCommand(): Command {
  const command = new Command('enable')
    .description('Turn the continuous backup of an ensemble on')
    .argument('<store>', 'a folder that all members share, or s3://bucket/folder', storeArgument)
    .addHelpText('after', enableHelp)
    .action(lazyAction(async () => (await import('./enable-backup.ts')).enableBackup));
  return withExitCodes(withFolderOptions(command));
}
