import { counted } from '@meerkat/api/text';
import { errorOf } from '@meerkat/client';
import { ErrorCode } from '@meerkat/protocol';
import { CliError, type CommandContext, liveTreeOf } from '@meerkat/shell';
import {
  ChangedSeriesError,
  checkSeries,
  type EditConflict,
  inexactText,
  type Preview,
  RefusedPartError,
  type Series,
  type Written,
} from '@meerkat/subtree';
import { hasStatusLine } from '../../../../base/terminal/status-line.ts';
import { accessAdvice, plainError } from './plain-error.ts';
import { undoOffer } from './undo-offer.ts';

/** The words for the result of a series. */
export interface SeriesWords {
  /** As in `Nothing was moved`. */
  readonly verb: string;
  /** How to go on after a stop. */
  readonly rest?: string;
}

/**
 * Checks a series, and writes it unless this is a dry run.
 *
 * @throws CliError with the conflicts, or with what was written before a failure
 */
export async function runSeries(
  context: CommandContext,
  series: Series,
  written: Written,
  { verb, rest = '' }: SeriesWords,
  isDryRun = false,
): Promise<Preview> {
  const { preview, apply } = await checkSeries(liveTreeOf(context), series, isDryRun);
  if (preview.conflictCount > 0) {
    const lines = preview.conflicts.map((conflict) => `  ${conflictText(conflict)}`);
    const head = `Nothing was ${verb} because of ${counted(preview.conflictCount, 'conflict')}:`;
    throw new CliError([head, ...lines].join('\n'));
  }
  if (!preview.isExact) context.err(inexactText);
  for (const text of preview.noteTexts) context.err(text);
  if (isDryRun) return preview;
  const changedPath = await apply(written).catch(async (error: unknown) => {
    if (error instanceof ChangedSeriesError && error.path !== null) {
      const next = error.isComplete ? await undoOffer(context, written) : 'Nothing was copied.';
      throw new CliError(`${error.message}\n${next}\n${acceptText}`);
    }
    const exitCode = error instanceof CliError ? error.exitCode : 1;
    const isNothing = written.editCount === 0 && !written.isUnanswered;
    const count = counted(written.editCount, 'znode');
    const lines = isNothing
      ? [`Nothing was ${verb}. ${failureText(error)}`]
      : [
          failureText(error),
          `Stopped after writing ${count}. ${await undoOffer(context, written)}`,
          rest,
        ];
    throw new CliError(
      lines
        .map((line) => line.trim())
        .join('\n')
        .trim(),
      exitCode,
    );
  });
  if (changedPath !== null) context.err(`${changedPath} has changed during the copy.`);
  return preview;
}

const acceptText = 'Stop the writers of the source, or accept their changes with cp -accept.';

/**
 * The number of znodes in a subtree. ZooKeeper has to walk it, so it is asked only for a terminal.
 */
export async function totalOf(
  { client }: CommandContext,
  root: string,
): Promise<number | undefined> {
  return hasStatusLine() ? 1 + (await client.getAllChildrenNumber(root)) : undefined;
}

function conflictText({ path, reason, name, code }: EditConflict): string {
  if (name === 'sourceChanged') return `${path} ${reason}. Accept that with import -accept`;
  if (name === 'differs') return `${path} ${reason}, which import -f replaces`;
  return `${path} ${reason}${code === ErrorCode.noAuth ? ', because of an ACL or a rule' : ''}`;
}

function failureText(error: unknown): string {
  if (!(error instanceof RefusedPartError)) return plainError(error);
  const { path, code } = error;
  if (error.isChanged) return `Another client has just changed ${path}. Try again.`;
  if (code === ErrorCode.noAuth)
    return `The ACL of ${path} or of its parent, or a rule, does not allow this. ${accessAdvice()}`;
  return code === ErrorCode.quotaExceeded ? plainError(errorOf(code, { path })) : error.message;
}
