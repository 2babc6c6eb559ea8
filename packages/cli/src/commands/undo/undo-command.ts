import { parseChangeId } from '@meerkat/protocol';
import { Command, InvalidArgumentError } from 'commander';
import { sessionId, znodePath } from '../../base/argument-parsers.ts';
import {
  asksMember,
  sourceOption,
  unverifiedOption,
  withApplyOptions,
} from '../../base/arguments.ts';
import { withOneFailureCode } from '../../base/exit-codes.ts';
import { runOperation } from '../../base/run-operation.ts';
import { withVerbs } from '../../base/verbs.ts';
import { withTargetOptions } from '../../lookup/target-options.ts';
import { storeCommand } from '../../past/store-commands.ts';
import type { UndoOptions, UndoSubject } from '../../past/subtree/subtree-options.ts';
import { subtreeCommand, writingOptions } from './subtree-command.ts';

const help = `
A path stands for the latest deletion or change of that znode; a recursive delete is one change.
A change is zxid[..zxid][@session]. A range without a session has the writes of all clients.
Without --source, a member plans and writes the undo, for a superuser.

Examples:
  meerkat undo /billing            a dry run, which shows the plan
  meerkat undo 0x5000a1f14 --source s3://backups/zk
  meerkat undo /billing --apply    writes it
`;

/** Returns `meerkat undo` with its verb. */
export function undoCommand(): Command {
  const command = withTargetOptions(withOneFailureCode(new Command('undo')))
    .description('Take a deletion or other changes back in a running ensemble')
    .usage('[options] <path|change> | subtree [options] <path>')
    .argument('<path|change>', 'a znode, or a change from meerkat history', undoSubject)
    .addOption(sourceOption())
    .option('--path <path>', 'with a change: only its part in this subtree', znodePath)
    .option('--session <id>', 'with zxids: only the transactions of this session', sessionId)
    .addOption(unverifiedOption())
    .addHelpText('after', help)
    .action((subject: UndoSubject, options: UndoOptions) => {
      if (typeof subject === 'string' && (options.path ?? options.session) !== undefined)
        command.error('error: --path and --session limit zxids, and cannot be used with a path');
      if (typeof subject !== 'string' && subject.sessions && options.session !== undefined)
        command.error('error: the change names its sessions after @, so leave --session out');
      if (options.url !== undefined && (options.resume || options.rollBack))
        command.error("error: option '--url' cannot be used with --resume or --roll-back");
      // A store lags behind, so the latest change of a path in it may not be the latest one.
      const isAsked = asksMember(command, typeof subject === 'string');
      const run = async (): Promise<number> => {
        let { source } = options;
        if (isAsked && !options.resume && !options.rollBack) {
          const { failWithAdvice } = await import('../../past/past-client.ts');
          const { askUndo } = await import('./ask-undo.ts');
          source = await askUndo(subject, options).catch(failWithAdvice);
          if (source === undefined) return 0;
        }
        const { undo } = await import('../../past/subtree/run-subtree.ts');
        const isSourceTyped = command.getOptionValueSource('source') === 'cli';
        return undo(subject, { ...options, isSourceTyped, ...(source && { source }) });
      };
      return runOperation(options, () =>
        run().catch((error: unknown) => {
          if (error instanceof Error && typeof subject === 'string' && !isAsked)
            error.message = withSource(error.message, subject, options);
          throw error;
        }),
      );
    });
  for (const option of writingOptions()) command.addOption(option);
  return withVerbs(withApplyOptions(command), subtreeCommand());
}

/** Completes the undo that a refusal advises. Its author does not know the source. */
function withSource(text: string, path: string, { source }: UndoOptions): string {
  return text.replace(/(?<=`)meerkat undo (0x\w+) --path .*(?=`)/, (_, zxid: string) =>
    storeCommand(['undo', zxid], { path, source }),
  );
}

function undoSubject(text: string): UndoSubject {
  if (text.startsWith('/')) return znodePath(text);
  const id = parseChangeId(text);
  if (id !== null) return id;
  throw new InvalidArgumentError(
    /^0x/i.test(text)
      ? 'Expected a zxid above 0, the first and the last as in 0x5a..0x7f, or a change as in 0x5a..0x7f@0x1000a2f.'
      : 'Expected a path that starts with /, or a zxid as in 0x5000a1f14.',
  );
}
