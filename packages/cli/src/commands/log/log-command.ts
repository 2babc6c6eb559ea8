import { Command, Option } from 'commander';
import { javaNumber, sessionId, znodePath } from '../../base/argument-parsers.ts';
import { placeHelp, pointArgument, pointHelp } from '../../base/arguments.ts';
import { withOneFailureCode } from '../../base/exit-codes.ts';
import { runOperation } from '../../base/run-operation.ts';
import type { LogOptions } from './run-log.ts';

const logHelp = `
The short options and the text are those of zkTxnLogToolkit.sh. A log is never changed.
-r and -c write their copy beside it, where a server reads both: move one of them out.
${pointHelp}

Examples:
  meerkat log data/version-2/log.100000001
  meerkat log --path /billing --op delete --from -1h --json
  meerkat log -c -z 0x5000a1f14 data/version-2/log.100000001
`;

/** `meerkat log`: prints, repairs and shortens transaction logs. */
export function logCommand(): Command {
  const printing = ['json', 'path', 'session', 'from', 'to', 'op'];
  return withOneFailureCode(new Command('log'))
    .description('Print transaction logs, or write a repaired or shortened copy')
    .argument('[file...]', `a log, ${placeHelp}`)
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
      const { filesOr } = await import('../../lookup/this-member.ts');
      const { runLog } = await import('./run-log.ts');
      await runOperation(options, () => runLog(filesOr(places), options));
    });
}
