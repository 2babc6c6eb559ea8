import { Command, Option } from 'commander';
import { javaNumber, sessionId, wholeNumber, znodePath } from '../../base/argument-parsers.ts';
import { placeHelp, pointArgument, pointHelp } from '../../base/arguments.ts';
import { withOneFailureCode } from '../../base/exit-codes.ts';
import { runOperation } from '../../base/run-operation.ts';
import type { CompareOptions } from './compare-snapshots.ts';
import type { SnapshotOptions } from './dump-snapshot.ts';

const snapshotHelp = `
The options -d and -json and the text are those of zkSnapShotToolkit.sh. A directory, zoo.cfg
or store stands for its newest snapshot.
${pointHelp}

Examples:
  meerkat snapshot -d data/version-2/snapshot.100000a2f
  meerkat snapshot --at -1h --path /app --json
`;

const compareHelp = `
Examples:
  meerkat snapshot compare --left s3://backups/zk --right data/version-2/snapshot.100000a2f
`;

const summaryHelp = `
Examples:
  meerkat snapshot summary
  meerkat snapshot summary s3://backups/zk / 2
`;

/** `meerkat snapshot`: prints, compares and summarises snapshots. */
export function snapshotCommand(): Command {
  // Commander has no long options with one hyphen. It reads -json as -j with the value "son".
  const javaJson = new Option('-j <son>').choices(['son']).implies({ ncdu: true }).hideHelp();
  return withOneFailureCode(new Command('snapshot'))
    .description('Print, compare or summarise snapshots')
    .enablePositionalOptions()
    .argument('[file...]', `a snapshot, ${placeHelp}`)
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
      const { filesOr } = await import('../../lookup/this-member.ts');
      const { dumpSnapshots } = await import('./dump-snapshot.ts');
      await runOperation(options, () => dumpSnapshots(filesOr(places), options));
    });
}

function compareCommand(): Command {
  return withOneFailureCode(new Command('compare'))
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
  return withOneFailureCode(new Command('summary'))
    .description('Print the sizes of subtrees, like zkSnapshotRecursiveSummaryToolkit.sh')
    .argument('[file]', `a snapshot, ${placeHelp}`)
    .argument('[path]', 'the subtree', znodePath, '/')
    .argument('[depth]', 'levels to print; 0 means all', wholeNumber(0, 2 ** 31 - 1), 0)
    .option('--json', 'print one object for each parent')
    .addHelpText('after', summaryHelp)
    .action(
      async (place: string | undefined, path: string, depth: number, options: { json?: true }) => {
        const { memberFileOr } = await import('../../lookup/this-member.ts');
        const { summariseSnapshot } = await import('./summarise-snapshot.ts');
        await runOperation(options, () =>
          summariseSnapshot(memberFileOr(place), { ...options, path, depth }),
        );
      },
    );
}
