import { Command, Option } from 'commander';
import { wholeNumber, znodePath } from '../../base/argument-parsers.ts';
import {
  pointHelp,
  sourceOption,
  unverifiedOption,
  withApplyOptions,
  withPointOptions,
} from '../../base/arguments.ts';
import { withOneFailureCode } from '../../base/exit-codes.ts';
import { runOperation } from '../../base/run-operation.ts';
import type { RestoreOptions } from '../../past/restore/restore-options.ts';

const help = `
Stop all members first, and run it on each: the first one prints the command of the others. The
default source is the member's backup.store. After the loss of all disks, use meerkat set-up --restore.
For a part of the tree in a running ensemble, use meerkat undo subtree.
${pointHelp}

Examples:
  meerkat restore --at latest               a dry run, which shows the plan
  meerkat restore --before 0x5000a1f14
`;

/** `meerkat restore`. */
export function restoreCommand(): Command {
  const command = withApplyOptions(withPointOptions(withOneFailureCode(new Command('restore'))))
    .description('Take a stopped member back to a zxid or time')
    .argument('[zoo.cfg]', 'the member whose files are replaced; default: that on this machine')
    .addOption(sourceOption())
    .addOption(unverifiedOption())
    .option('--client-configuration <file>', 'for the TLS of an archiver beside ZooKeeper')
    .addHelpText('after', help)
    .action((argument: string | undefined, options: RestoreOptions) =>
      runOperation(options, async () => {
        const { runRestore } = await import('../../past/restore/run-restore.ts');
        const { asService } = await import('../../machine/as-service.ts');
        const file = (await import('../../lookup/this-member.ts')).memberFileOr(argument);
        await asService(file, () => runRestore(file, options));
      }),
    );
  for (const option of memberOptions()) command.addOption(option);
  return command.option('--path <path>', 'with --clone: only this subtree', znodePath);
}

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
      'raise all of them (default: 1000000 if the old files are lost)',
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
