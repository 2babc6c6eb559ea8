import type { Change } from '@meerkat/archive';
import { Command, InvalidArgumentError, Option } from 'commander';
import { sessionId, wholeNumber, znodePath } from '../base/argument-parsers.ts';
import {
  asksMember,
  pointArgument,
  pointHelp,
  sourceOption,
  storeAsSource,
} from '../base/arguments.ts';
import { runOperation } from '../base/run-operation.ts';
import { withConnectionOptions } from '../connection/connection-options.ts';
import type { PastOptions } from './open-past.ts';

/** Returns `meerkat history`, `diff`, `blame` and `show`. */
export function historyCommands(): Command[] {
  return [historyCommand(), diffCommand(), blameCommand(), showCommand()];
}

function historyCommand(): Command {
  return changesCommand('history', '-r /billing --since -1h --only delete')
    .description('List the changes of a znode with their authors, newest first')
    .option('--only <type,...>', `only these changes: ${changeTypes.join(', ')}`, typesArgument)
    .option('--no-fold', 'list each znode of a recursive delete')
    .action(pastAction(async () => (await import('./print-changes.ts')).printHistory));
}

function diffCommand(): Command {
  return changesCommand('diff', '/app/config --from -2h')
    .description('Print how the data of a znode has changed, oldest first')
    .action(pastAction(async () => (await import('./print-changes.ts')).printDiff));
}

function blameCommand(): Command {
  return stateCommand('blame', '/app/config')
    .description('Print the last change of each JSON key or line of a znode')
    .action(pastAction(async () => (await import('./print-state.ts')).printBlame));
}

function showCommand(): Command {
  return stateCommand('show', '/app/config --at -1d --raw > config.json')
    .description('Print a znode or a subtree as it was at a zxid or time')
    .option('-r, --recursive', 'include all descendants')
    .addOption(
      new Option('--raw', 'print only the data, byte for byte').conflicts(['json', 'recursive']),
    )
    .action(pastAction(async () => (await import('./print-state.ts')).printZnodes));
}

function pastAction(load: () => Promise<(path: string, options: PastOptions) => Promise<void>>) {
  return (path: string, options: PastOptions, command: Command): Promise<void> => {
    const isNamed = (options.server ?? options.clientConfiguration) !== undefined;
    const asksMembers = asksMember(command, isNamed);
    return runOperation(options, async () => {
      const { failWithAdvice } = await import('../status/past-client.ts');
      await (await load())(path, { ...options, asksMembers }).catch(failWithAdvice);
    });
  };
}

function changesCommand(name: string, example: string): Command {
  return pastCommand(name, example)
    .option('-r, --recursive', 'include all descendants')
    .option('--since, --from <point>', 'only changes at or after this point', pointArgument)
    .option('--until, --to <point>', 'only changes at or before this point', pointArgument)
    .option('--session <id>', 'only the changes of this session', sessionId)
    .option('-n, --limit <count>', 'stop after this many changes', wholeNumber(1, 1e9))
    .option('--full', 'print differences completely, also of values over 256 KB');
}

function stateCommand(name: string, example: string): Command {
  return pastCommand(name, example)
    .option('--at <point>', 'the state after this point (default: latest)', pointArgument)
    .addOption(
      new Option('--before <point>', 'the state just before this point')
        .argParser(pointArgument)
        .conflicts('at'),
    );
}

function pastCommand(name: string, example: string): Command {
  const store = "a backup store; with a member's files as --source, it adds older logs and authors";
  return withConnectionOptions(new Command(name))
    .argument('<path>', 'a znode, which need not exist any more', znodePath)
    .addOption(sourceOption())
    .addOption(new Option('--store <address>', store).env('MEERKAT_STORE'))
    .hook('preAction', storeAsSource)
    .option('--json', 'print one object in each line')
    .addHelpText('after', `\n${pointHelp}\n\nExample:\n  meerkat ${name} ${example}\n`);
}

const changeTypes: readonly Change['type'][] = ['create', 'set', 'setAcl', 'delete'];

function typesArgument(text: string): Change['type'][] {
  return text.split(',').map((name) => {
    const type = changeTypes.find((each) => each.toLowerCase() === name.toLowerCase());
    if (type !== undefined) return type;
    throw new InvalidArgumentError(`Expected some of ${changeTypes.join(', ')}.`);
  });
}
