import { counted } from '@meerkat/api/text';
import type { ZooKeeper } from '@meerkat/client';
import { errorName, formatChangeId, formatZxid } from '@meerkat/protocol';
import {
  ChangedSeriesError,
  type EditConflict,
  RefusedPartError,
  type Written,
} from '@meerkat/subtree';
import { ApiError } from '../base/api-error.ts';
import { hex } from '../znodes/stats.ts';
import { codedError, writeError } from './write-errors.ts';

/** Returns the error for the conflict that keeps a plan from being written. */
export function conflictError({ path, reason, code }: EditConflict): ApiError {
  const name = code === undefined ? 'BADARGUMENTS' : errorName(code);
  return codedError(name, `${path} ${reason}.`, { path });
}

/**
 * Returns the error of a plan that has stopped. It says what is written, and how to take that back.
 *
 * @param details further fields of the answer
 * @param subject that of a series
 */
export async function stoppedError(
  error: unknown,
  written: Written,
  zk: ZooKeeper,
  details: Record<string, number> = {},
  subject?: Subject,
): Promise<unknown> {
  const cause = apiErrorOf(error, subject);
  if (!(cause instanceof ApiError)) return cause;
  const { zxids, editCount, isUnanswered } = written;
  const id = await written.changeId(zk);
  const change = id && formatChangeId(id);
  const next = isUnanswered ? ', and perhaps a further one' : '';
  const edits = editCount > 0 ? `${counted(editCount, 'change')} in ` : '';
  const outcome = id
    ? `It has written ${edits}${counted(zxids.length, 'transaction')}${next}. \`meerkat undo ${change}\` takes ${id.isWhole ? 'that' : 'the known ones'} back.`
    : isUnanswered
      ? ''
      : 'Nothing is written.';
  const [from, to] = [id?.firstZxid ?? 0, id?.lastZxid ?? 0].map(formatZxid);
  const fields = id && { change, written: { from, to, session: hex(zk.sessionId) } };
  return new ApiError(cause.code, cause.message, `${outcome} ${cause.hint}`.trim(), {
    status: cause.status,
    details: { ...cause.details, ...details, ...fields },
  });
}

/** Returns the field of an answer with the id of its change; no field if nothing is written. */
export async function changeField(written: Written, zk: ZooKeeper): Promise<{ change?: string }> {
  const id = await written.changeId(zk);
  return id === null ? {} : { change: formatChangeId(id) };
}

function apiErrorOf(error: unknown, subject?: Subject): unknown {
  if (error instanceof ChangedSeriesError) {
    const { message, path, isComplete } = error;
    return changedError(message, path ?? subject?.path, subject?.canAccept, isComplete);
  }
  if (!(error instanceof RefusedPartError)) return writeError(error, {});
  const { code, message, path, isChanged } = error;
  if (!isChanged) return codedError(errorName(code), message, { path });
  const { details, hint } = changedError(message, path, subject?.canAccept);
  return codedError(errorName(code), message, { path, ...details }, hint);
}

/** Returns the error for a plan that is no longer the one of its preview. */
export function changedError(
  message: string,
  changedPath: string | undefined,
  canAccept = false,
  isComplete = false,
): ApiError {
  const hint = canAccept
    ? 'Stop its writers and look at a new preview, or add acceptChanges.'
    : 'Look at a new preview.';
  const details = {
    changedPath,
    ...(canAccept && { canAccept }),
    ...(isComplete && { isComplete }),
  };
  return new ApiError('BADVERSION', message, hint, { details });
}

/** The subtree that a request reads or changes. */
export interface Subject {
  readonly path: string;
  /** Whether the request could go on with `acceptChanges`. */
  readonly canAccept: boolean;
}
