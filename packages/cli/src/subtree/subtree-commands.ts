import type { Zxid } from '@meerkat/protocol';
import { Command, InvalidArgumentError, Option } from 'commander';
import { sessionId, wholeNumber, znodePath } from '../base/argument-parsers.ts';
import {
  sourceOption,
  unverifiedOption,
  withStoreOption,
  zxidArgument,
} from '../base/arguments.ts';
import { runOperation } from '../base/run-operation.ts';
import {
  clientConfigurationOption,
  dropUntypedAddresses,
  signInHelp,
} from '../connection/connection-options.ts';
import { defaultMaxBuffer, type UndoOptions } from './subtree-options.ts';

/** Returns `meerkat undo`. */
export function undoCommand(): Command {
  const command = withStoreOption(new Command('undo'))
    .description('Take transactions back in a running ensemble')
    .argument('<zxid[..zxid]>', 'a transaction or a range, from meerkat history', zxidRange)
    .addOption(sourceOption())
    .hook('preAction', dropUntypedAddresses)
    .option('--server <host:port,...>', 'the ensemble to write to', 'localhost:2181')
    .option('--path <path>', 'only the changes in this subtree', znodePath)
    .option('--session <id>', 'only the transactions of this session', sessionId)
    .addOption(unverifiedOption())
    .option('--apply', 'write; without it, only the plan is shown')
    .option('--json', 'print the plan and the result as JSON')
    .addHelpText('after', `\n${signInHelp}`)
    .action((range: [Zxid, Zxid], options: UndoOptions) =>
      runOperation(options, async () => {
        const { Connection } = await import('../connection/connection.ts');
        const server = new Connection(options).server ?? 'localhost:2181';
        return (await import('./run-subtree.ts')).undo(range, { ...options, server });
      }),
    );
  for (const option of writingOptions()) command.addOption(option);
  return command;
}

/** Returns the options of `meerkat restore` for a running ensemble. */
export function subtreeOptions(): Option[] {
  return [
    new Option('--server <host:port,...>', 'the ensemble to write --path to'),
    new Option('--acl', 'also restore the ACLs of existing znodes, and ACL versions'),
    new Option('--delete-extra', 'delete the znodes that did not exist then'),
    new Option('--quotas', 'also restore the quotas of the subtree'),
    new Option('--curtain', 'keep the root unreadable until the last part is written'),
    ...writingOptions(),
  ];
}

function writingOptions(): Option[] {
  return [
    clientConfigurationOption(),
    new Option('--resume', 'continue an interrupted run'),
    new Option('--roll-back', 'take an interrupted run back').conflicts('resume'),
    new Option('--no-raise', 'let versions and sequence counters start again'),
    new Option('--max-buffer <bytes>', 'jute.maxbuffer of the servers')
      .argParser(wholeNumber(1024, 2 ** 31 - 1))
      .default(defaultMaxBuffer),
    new Option('--journal <folder>', 'for plans and journals (default: ~/.local/state/meerkat)'),
  ];
}

function zxidRange(text: string): [Zxid, Zxid] {
  const [first, last = first, ...rest] = text.split('..').map(zxidArgument) as [Zxid, ...Zxid[]];
  if (rest.length === 0 && first > 0 && first <= last) return [first, last];
  throw new InvalidArgumentError('Expected a zxid above 0, or the first and the last: 0x5a..0x7f.');
}
