import { changeMessageLengthMax } from '@meerkat/protocol';
import { Command, InvalidArgumentError, Option } from 'commander';
import { wholeNumber, znodePath } from '../../base/argument-parsers.ts';
import {
  pointHelp,
  sourceOption,
  unverifiedOption,
  withApplyOptions,
  withPointOptions,
} from '../../base/arguments.ts';
import { withExitCodes } from '../../base/exit-codes.ts';
import { runOperation } from '../../base/run-operation.ts';
import { withTargetOptions } from '../../lookup/target-options.ts';
import {
  defaultMaxBuffer,
  type RestoreSubtreeOptions,
} from '../../past/subtree/subtree-options.ts';

const help = `
The default source is the member on this machine, or else the store of the ensemble folder.
${pointHelp}

Examples:
  meerkat undo subtree /billing --before 0x5000a1f14
  meerkat undo subtree /app --at latest --source s3://backups/zk --apply
`;

/** Returns `meerkat undo subtree`. */
export function subtreeCommand(): Command {
  const command = withPointOptions(withTargetOptions(new Command('subtree')))
    .description('Put a subtree back as it was at a zxid or time')
    .argument('<path>', 'its root; / for the whole tree', znodePath)
    .addOption(sourceOption())
    .addOption(unverifiedOption())
    .addHelpText('after', help)
    .action((path: string, options: RestoreSubtreeOptions) => {
      const { at, before, resume, rollBack } = options;
      if (!(at || before || resume || rollBack) || before?.kind === 'latest')
        command.error('error: name the point in time with --at or --before');
      if (options.url !== undefined && options.server === undefined)
        command.error('error: this command writes as a client; name the members with --server');
      const isSourceTyped = command.getOptionValueSource('source') === 'cli';
      return runOperation(options, async () => {
        const { defaultSource } = await import('./default-source.ts');
        const { undoSubtree } = await import('../../past/subtree/run-subtree.ts');
        const found = options.source ? {} : await defaultSource(options);
        return undoSubtree({ ...options, ...found, isSourceTyped, path });
      });
    });
  for (const option of subtreeOptions()) command.addOption(option);
  return withExitCodes(withApplyOptions(command));
}

/** Returns the options that only a subtree has, and `writingOptions`. */
function subtreeOptions(): Option[] {
  return [
    new Option('--acl', 'also restore the ACLs of existing znodes, and ACL versions'),
    new Option('--delete-extra', 'delete the znodes that did not exist then'),
    new Option('--quotas', 'also restore the quotas of the subtree'),
    new Option('--curtain', 'keep the root unreadable until the last part is written'),
    ...writingOptions(),
  ];
}

/** Returns the options of `meerkat undo` and `undo subtree`. */
export function writingOptions(): Option[] {
  return [
    new Option('-m, --message <text>', 'a message for the history').argParser(changeMessage),
    new Option('--resume', 'continue an interrupted run'),
    new Option('--roll-back', 'take an interrupted run back').conflicts('resume'),
    new Option('--no-raise', 'let versions and sequence counters start again'),
    new Option('--max-buffer <bytes>', 'jute.maxbuffer of the servers')
      .argParser(wholeNumber(1024, 2 ** 31 - 1))
      .default(defaultMaxBuffer),
    new Option('--journal <folder>', 'for plans and journals (default: ~/.local/state/meerkat)'),
  ];
}

function changeMessage(text: string): string {
  if (text.length <= changeMessageLengthMax) return text;
  throw new InvalidArgumentError(`Expected at most ${changeMessageLengthMax} characters.`);
}
