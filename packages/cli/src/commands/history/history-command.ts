import type { Change } from '@meerkat/archive';
import { Command, InvalidArgumentError, Option } from 'commander';
import { sessionId, wholeNumber, znodePath } from '../../base/argument-parsers.ts';
import {
  asksMember,
  pointArgument,
  pointHelp,
  sourceOption,
  storeAsSource,
  withPointOptions,
} from '../../base/arguments.ts';
import { withExitCodes, withOneFailureCode } from '../../base/exit-codes.ts';
import { runOperation } from '../../base/run-operation.ts';
import { withVerbs } from '../../base/verbs.ts';
import { withTargetOptions } from '../../lookup/target-options.ts';
import type { PastOptions } from './open-past.ts';

/** Returns `meerkat history` with its verbs. */
export function historyCommand(): Command {
  const verbs = [diffCommand(), blameCommand(), showCommand()].map((verb) => withExitCodes(verb));
  const examples = [
    '/app/config',
    '-r /billing --since -1h --only delete',
    '/app/config --source s3://backups/zk',
  ];
  return withVerbs(withOneFailureCode(changesCommand('history', examples)), ...verbs)
    .description('List the changes of a znode with their authors; show its past data')
    .usage('[options] <path> | <command> [options] <path>')
    .option('--only <type,...>', `only these changes: ${changeTypes.join(', ')}`, typesArgument)
    .option('--no-fold', 'list each znode of a copy, an undo or a recursive delete')
    .action(pastAction(async () => (await import('./print-changes.ts')).printHistory));
}

function diffCommand(): Command {
  return changesCommand('diff', ['diff /app/config --since -2h'])
    .description('Print how the data of a znode has changed, oldest first')
    .action(pastAction(async () => (await import('./print-changes.ts')).printDiff));
}

function blameCommand(): Command {
  return withPointOptions(pastCommand('blame', ['blame /app/config']))
    .description('Print the last change of each JSON key or line of a znode')
    .action(pastAction(async () => (await import('./print-state.ts')).printBlame));
}

function showCommand(): Command {
  const examples = [
    'show -r /billing --before 0x5000a1f14',
    'show /app/config --raw > config.json',
  ];
  return withPointOptions(pastCommand('show', examples))
    .description('Print a znode or a subtree as it was at a zxid or time')
    .option('-r, --recursive', 'include all descendants')
    .addOption(
      new Option('--raw', 'print only the data, byte for byte').conflicts(['json', 'recursive']),
    )
    .action(pastAction(async () => (await import('./print-state.ts')).printZnodes));
}

function pastAction(load: () => Promise<(path: string, options: PastOptions) => Promise<void>>) {
  return (path: string, options: PastOptions, command: Command): Promise<void> => {
    const isNamed = (options.server ?? options.clientConfiguration ?? options.folder) !== undefined;
    const asksMembers = asksMember(command, isNamed);
    return runOperation(options, async () => {
      const { failWithAdvice } = await import('../../past/past-client.ts');
      await (await load())(path, { ...options, asksMembers }).catch(failWithAdvice);
    });
  };
}

function changesCommand(name: string, examples: readonly string[]): Command {
  return pastCommand(name, examples)
    .option('-r, --recursive', 'include all descendants')
    .option('--since, --from <point>', 'only changes at or after this point in time', pointArgument)
    .option('--until, --to <point>', 'only changes at or before this point in time', pointArgument)
    .option('--session <id>', 'only the changes of this session', sessionId)
    .option('-n, --limit <count>', 'stop after this many changes', wholeNumber(1, 1e9))
    .option('--full', 'print differences completely, also of values over 256 KB');
}

function pastCommand(name: string, examples: readonly string[]): Command {
  const store = "a backup store that adds older logs to a member's files in --source";
  const lines = examples.map((example) => `  meerkat history ${example}\n`);
  return withTargetOptions(new Command(name))
    .argument('<path>', 'a znode, which need not exist any more', znodePath)
    .addOption(sourceOption())
    .addOption(new Option('--store <address>', store).env('MEERKAT_STORE'))
    .hook('preAction', storeAsSource)
    .option('--json', 'print one object in each line')
    .addHelpText('after', `\n${sourceHelp}\n${pointHelp}\n\nExamples:\n${lines.join('')}`);
}

const sourceHelp = `Without --source, the members are asked, as a superuser. If they refuse or do not answer, the files
of the member on this machine are read.`;

const changeTypes: readonly Change['type'][] = ['create', 'set', 'setAcl', 'delete'];

function typesArgument(text: string): Change['type'][] {
  return text.split(',').map((name) => {
    const type = changeTypes.find((each) => each.toLowerCase() === name.toLowerCase());
    if (type !== undefined) return type;
    throw new InvalidArgumentError(`Expected some of ${changeTypes.join(', ')}.`);
  });
}
