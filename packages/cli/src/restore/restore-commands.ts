import { Command, Option } from 'commander';
import { wholeNumber, znodePath } from '../base/argument-parsers.ts';
import {
  pointArgument,
  pointHelp,
  sourceOption,
  unverifiedOption,
  withStoreOption,
} from '../base/arguments.ts';
import { runOperation } from '../base/run-operation.ts';
import { signInHelp } from '../connection/connection-options.ts';
import { subtreeOptions } from '../subtree/subtree-commands.ts';
import type { RestoreSubtreeOptions } from '../subtree/subtree-options.ts';
import type { DrillCommandOptions, RestoreOptions } from './restore-options.ts';

/** Returns `meerkat restore`. */
export function restoreCommand(): Command {
  const command = withStoreOption(new Command('restore'))
    .description('Bring back the state at a zxid or time')
    .argument('[zoo.cfg]', 'the stopped member whose files are replaced')
    .addOption(sourceOption())
    .option('--at <point>', 'the last transaction or time to include', pointArgument)
    .addOption(
      new Option('--before <point>', 'the first one to leave out')
        .argParser(pointArgument)
        .conflicts('at'),
    )
    .option('--path <path>', 'only this subtree', znodePath)
    .addOption(unverifiedOption())
    .option('--apply', 'write; without it, only the plan is shown')
    .option('--json', 'print the plan and the result as JSON')
    .addHelpText('after', `\n${pointHelp}\n${signInHelp}`)
    .action((file: string | undefined, options: RestoreOptions | RestoreSubtreeOptions) =>
      runOperation(options, async () => {
        if (file === undefined) await useDefaultServer(command);
        checkMode(command, file, 'server' in options);
        if ('server' in options)
          return (await import('../subtree/run-subtree.ts')).restoreSubtree(options);
        const { runRestore } = await import('./run-restore.ts');
        const { asService } = await import('../service/as-service.ts');
        await asService(file, () => runRestore(file, options));
        return 0;
      }),
    );
  for (const option of subtreeOptions())
    command.addOption(option.helpGroup('For a running ensemble:'));
  for (const option of memberOptions())
    command.addOption(option.helpGroup('For a stopped member:').conflicts('server'));
  return command;
}

/** Returns `meerkat drill`. */
export function drillCommand(): Command {
  return withStoreOption(new Command('drill'))
    .description('Restore the newest backup in memory, verify it, and store it as a full backup')
    .addOption(new Option('--source <store>', 'the same as --store').env('MEERKAT_STORE'))
    .option('--member <zoo.cfg>', "compare with this member's files if the log has no digests")
    .addOption(unverifiedOption())
    .option('--no-save', 'write nothing to the store')
    .option('--json', 'print the result as JSON')
    .action((options: DrillCommandOptions) =>
      runOperation(options, async () => (await import('./run-drill.ts')).runDrill(options)),
    );
}

/** Sets `--server` from the environment or a file, if the options are those for a subtree. */
async function useDefaultServer(command: Command): Promise<void> {
  const options = command.opts();
  const isForMember = memberOptions().some((option) => option.attributeName() in options);
  if (isForMember || !('path' in options)) return;
  const { Connection } = await import('../connection/connection.ts');
  const { server } = new Connection(options);
  if (server !== undefined) command.setOptionValue('server', server);
}

/** An option that is ignored could make an operator replace the whole tree instead of a part. */
function checkMode(command: Command, file: string | undefined, hasServer: boolean): void {
  if (hasServer && file === undefined) return;
  const given = subtreeOptions().find(
    (option) =>
      option.long !== '--client-configuration' &&
      command.getOptionValueSource(option.attributeName()) === 'cli',
  );
  if (given === undefined) return;
  throw new Error(
    `Cannot restore: ${given.long} is for a running ensemble. Pass --path and --server, and no zoo.cfg.`,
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
