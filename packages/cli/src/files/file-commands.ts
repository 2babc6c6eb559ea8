import { Command, InvalidArgumentError, Option } from 'commander';
import { sessionId, wholeNumber, znodePath } from '../base/argument-parsers.ts';
import { pointArgument, pointHelp } from '../base/arguments.ts';
import { runOperation } from '../base/run-operation.ts';
import type { CompareOptions } from './compare-snapshots.ts';
import type { SnapshotOptions } from './dump-snapshot.ts';
import type { LogOptions } from './run-log.ts';

const logHelp = `
The short options and the text are those of zkTxnLogToolkit.sh. A log is never changed.
-r and -c write their copy beside it, where a server reads both: move one of them out.
${pointHelp}

Examples:
  meerkat log data/version-2/log.100000001
  meerkat log /etc/meerkat/zoo.cfg --path /billing --op delete --from -1h --json
  meerkat log -c -z 0x5000a1f14 data/version-2/log.100000001
`;

/** `meerkat log`: prints, repairs and shortens transaction logs. */
export function logCommand(): Command {
  const printing = ['json', 'path', 'session', 'from', 'to', 'op'];
  return new Command('log')
    .description('Print transaction logs, or write a repaired or shortened copy')
    .argument('<file...>', 'a log, a data directory, a zoo.cfg or a backup store')
    .option('-d, --dump', 'print the transactions (default)')
    .option('--json', 'print one object for each transaction')
    .option('--path <path>', 'only transactions that change this subtree', znodePath)
    .option('--session <id>', 'only those of this session', sessionId)
    .option('--from <point>', 'only those at or after this point', pointArgument)
    .option('--to <point>', 'only those at or before this point', pointArgument)
    .option('--op <name,...>', 'only these operations, as in create,delete', (text) =>
      text.split(','),
    )
    .addOption(
      new Option('-r, --recover', 'write a copy with correct checksums').conflicts(printing),
    )
    .option('-v, --verbose', 'with -r: print all transactions')
    .option('-y, --yes', 'with -r: correct all checksums without asking')
    .addOption(
      new Option('-c, --chop', 'write a copy that ends at --zxid').conflicts([
        ...printing,
        'recover',
      ]),
    )
    .option('-z, --zxid <zxid>', 'with -c: the last transaction of the copy', javaNumber)
    .addHelpText('after', logHelp)
    .action(async (places: string[], options: LogOptions, command: Command) => {
      if ((options.chop === undefined) !== (options.zxid === undefined)) {
        command.error('error: --chop and --zxid need each other');
      }
      const { runLog } = await import('./run-log.ts');
      await runOperation(options, () => runLog(places, options));
    });
}

const snapshotHelp = `
The options -d and -json and the text are those of zkSnapShotToolkit.sh. A directory, zoo.cfg
or store stands for its newest snapshot.
${pointHelp}

Examples:
  meerkat snapshot -d data/version-2/snapshot.100000a2f
  meerkat snapshot /etc/meerkat/zoo.cfg --at -1h --path /app --json
`;

const compareHelp = `
Examples:
  meerkat snapshot compare --left s3://backups/zk --right /etc/meerkat/zoo.cfg
`;

const summaryHelp = `
Examples:
  meerkat snapshot summary /etc/meerkat/zoo.cfg / 2
`;

/** `meerkat snapshot`: prints, compares and summarises snapshots. */
export function snapshotCommand(): Command {
  // Commander has no long options with one hyphen. It reads -json as -j with the value "son".
  const javaJson = new Option('-j <son>').choices(['son']).implies({ ncdu: true }).hideHelp();
  return new Command('snapshot')
    .description('Print, compare or summarise snapshots')
    .enablePositionalOptions()
    .argument('<file...>', 'a snapshot, a data directory, a zoo.cfg or a backup store')
    .option('-d, --data', 'print the data in Base64 instead of its length')
    .option('--json', 'print one object for each znode, with data and ACL')
    .addOption(
      new Option('--ncdu', 'or -json: print sizes for ncdu -f').conflicts(['data', 'json']),
    )
    .addOption(javaJson)
    .option('--path <path>', 'only this subtree', znodePath, '/')
    .addOption(
      new Option('--session <id>', 'only its ephemerals').argParser(sessionId).conflicts('ncdu'),
    )
    .option('--at <point>', 'apply the logs to get the exact tree at this point', pointArgument)
    .addHelpText('after', snapshotHelp)
    .addCommand(compareCommand())
    .addCommand(summaryCommand())
    .action(async (places: string[], options: SnapshotOptions) => {
      const { dumpSnapshots } = await import('./dump-snapshot.ts');
      await runOperation(options, () => dumpSnapshots(places, options));
    });
}

function compareCommand(): Command {
  return new Command('compare')
    .description('Compare the sizes of subtrees, like zkSnapshotComparer.sh')
    .requiredOption('-l, --left <file>', 'the first snapshot')
    .requiredOption('-r, --right <file>', 'the second snapshot')
    .option('-b, --bytes <count>', 'print differences of more bytes than this', javaNumber, 0)
    .option('-n, --nodes <count>', 'or of more descendants than this', javaNumber, 0)
    .option('-d, --debug', 'print every comparison')
    .option('-i, --interactive', 'ask for the depth or path to compare')
    .addOption(
      new Option('--json', 'print one object for each difference').conflicts([
        'debug',
        'interactive',
      ]),
    )
    .addHelpText('after', compareHelp)
    .action(async (options: CompareOptions) => {
      const { compareSnapshots } = await import('./compare-snapshots.ts');
      await runOperation(options, () => compareSnapshots(options));
    });
}

function summaryCommand(): Command {
  return new Command('summary')
    .description('Print the sizes of subtrees, like zkSnapshotRecursiveSummaryToolkit.sh')
    .argument('<file>', 'a snapshot, a data directory, a zoo.cfg or a backup store')
    .argument('[path]', 'the subtree', znodePath, '/')
    .argument('[depth]', 'levels to print; 0 means all', wholeNumber(0, 2 ** 31 - 1), 0)
    .option('--json', 'print one object for each parent')
    .addHelpText('after', summaryHelp)
    .action(async (place: string, path: string, depth: number, options: { json?: true }) => {
      const { summariseSnapshot } = await import('./summarise-snapshot.ts');
      await runOperation(options, () => summariseSnapshot(place, { ...options, path, depth }));
    });
}

/** Leading zeros are refused, because Java would read an octal number. */
function javaNumber(text: string): number {
  const value = Number(text);
  if (/^(0|-?[1-9]\d*|0x[\da-f]+)$/i.test(text) && Number.isSafeInteger(value)) return value;
  throw new InvalidArgumentError('Expected a decimal number, or a hexadecimal one after 0x.');
}
