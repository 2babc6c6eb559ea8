import { Command, Option } from 'commander';
import { wholeNumber, znodePath } from '../../base/argument-parsers.ts';
import {
  pointHelp,
  sourceOption,
  unverifiedOption,
  withApplyOptions,
  withPointOptions,
  withStoreOption,
} from '../../base/arguments.ts';
import { runOperation } from '../../base/run-operation.ts';
import type { RestoreOptions } from '../../past/restore/restore-options.ts';
import type { RestoreSubtreeOptions } from '../../past/subtree/subtree-options.ts';
import { subtreeOptions } from '../undo/subtree-command.ts';

const help = `
Stop all members first, and run it on each: the first one prints the command of the others. The
default source is the member's backup.store. After the loss of all disks, use meerkat set-up --restore.
For a part of the tree in a running ensemble, use meerkat undo subtree.
${pointHelp}

Examples:
  meerkat restore /etc/meerkat/zoo.cfg --at latest               a dry run, which shows the plan
  meerkat restore /etc/meerkat/zoo.cfg --before 0x5000a1f14
`;

/**
 * Returns `meerkat restore`. With `--server` or without a zoo.cfg, it is `meerkat undo subtree`.
 */
export function restoreCommand(): Command {
  const command = withApplyOptions(withPointOptions(withStoreOption(new Command('restore'))))
    .description('Take a stopped member back to a zxid or time')
    .usage('[options] <zoo.cfg>')
    .argument('[zoo.cfg]', 'the member whose files are replaced')
    .addOption(sourceOption())
    .addOption(unverifiedOption())
    .option('--client-configuration <file>', 'for the TLS of an archiver beside ZooKeeper')
    .option('--server <host:port,...>')
    .addHelpText('after', help)
    .action((file: string | undefined, options: RestoreOptions | RestoreSubtreeOptions) =>
      runOperation(options, async () => {
        const isSubtree =
          'server' in options || (file === undefined && (await hasEnsemble(command)));
        checkMode(command, file, isSubtree);
        if (isSubtree) {
          const { undoSubtree } = await import('../../past/subtree/run-subtree.ts');
          return undoSubtree(options as RestoreSubtreeOptions);
        }
        const { runRestore } = await import('../../past/restore/run-restore.ts');
        const { asService } = await import('../../machine/as-service.ts');
        await asService(file, () => runRestore(file, options));
        return 0;
      }),
    );
  for (const option of subtreeOptions()) command.addOption(option);
  for (const option of memberOptions()) command.addOption(option.conflicts('server'));
  return command.option('--path <path>', 'with --clone: only this subtree', znodePath);
}

/** Whether the options are those for a subtree, and a variable or a file names the ensemble. */
async function hasEnsemble(command: Command): Promise<boolean> {
  const options = command.opts();
  const isForMember = memberOptions().some((option) => option.attributeName() in options);
  if (isForMember || !('path' in options)) return false;
  const { Connection } = await import('../../target/connection.ts');
  return new Connection(options).server !== undefined;
}

/** An option that is ignored could make an operator replace the whole tree instead of a part. */
function checkMode(command: Command, file: string | undefined, isSubtree: boolean): void {
  if (isSubtree && file === undefined) return;
  const given = [new Option('--server'), ...subtreeOptions()].find(
    (option) => command.getOptionValueSource(option.attributeName()) === 'cli',
  );
  if (given === undefined) return;
  throw new Error(
    `Cannot restore: ${given.long} is for a running ensemble. Use meerkat undo subtree <path>, without a zoo.cfg.`,
  );
}

/** Returns the options that apply only together with a zoo.cfg. */
function memberOptions(): Option[] {
  const ofFirstMember = [
    new Option('--back', 'return to the files that the last restore has moved aside').conflicts([
      'at',
      'before',
    ]),
    new Option('--new-members', 'these servers replace the members in the backup'),
    new Option('--exact', 'do not raise versions and sequence counters'),
    new Option(
      '--skip-ahead <count>',
      'raise all of them (default: 1000 if the old files are lost)',
    )
      .argParser(wholeNumber(0, 1_000_000_000))
      .conflicts(['exact', 'clone']),
    new Option('--epoch <number>', 'the epoch to restore into').argParser(
      wholeNumber(1, 2_000_000),
    ),
    new Option('--open-acl', 'give every client all permissions'),
    new Option('--renew-ttl', 'start the time of TTL znodes again'),
    new Option('--fuzzy-is-fine', 'accept a snapshot without its log'),
  ];
  return [
    new Option('--as <name|file>', 'take the snapshot that the first member has made').conflicts([
      'at',
      'before',
      'path',
    ]),
    new Option('--clone', 'make an exact copy for tests, and write nothing to the store'),
    ...ofFirstMember.map((option) => option.conflicts('as')),
    new Option('--ignore-clock', 'accept a clock that is behind the last transaction'),
    new Option('--ignore-running', 'do not look for running members; for ports behind a proxy'),
  ];
}
