import { ErrorCode, errorName, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Journal } from './journal.ts';
import type { LiveTree, Refusal } from './live-tree.ts';
import type { Part } from './parts.ts';

/**
 * Writes parts one after the other, and returns their zxids.
 *
 * @param journal records each part before it is sent, and after it is answered
 * @throws RefusedPartError; after any other error, the last part may have been written
 */
export async function writeParts(
  tree: LiveTree,
  parts: readonly Part[],
  journal: Journal | null,
): Promise<Zxid[]> {
  const zxids: Zxid[] = [];
  for (const part of parts) {
    const outcome = await (journal === null
      ? tree.write(part.writes)
      : writeRecorded(tree, part, journal));
    if ('code' in outcome) throw new RefusedPartError(outcome, zxids.length);
    zxids.push(outcome.zxid);
  }
  return zxids;
}

/** The servers have refused a part, and written nothing of it. */
export class RefusedPartError extends ArchiveError {
  override readonly name: string = 'RefusedPartError';
  /** Number of parts that were written before. */
  readonly writtenParts: number;

  constructor({ code, write }: Refusal, writtenParts: number) {
    const reason = changeCodes.has(code)
      ? 'it has changed since the plan'
      : 'the servers refuse it';
    super(`Cannot write ${write.path}: ${reason} (${errorName(code)}).`);
    this.writtenParts = writtenParts;
  }
}

async function writeRecorded(tree: LiveTree, { writes, lastEdit }: Part, journal: Journal) {
  if (lastEdit === undefined) return tree.write(writes);
  const before = journal.progress;
  const end = journal.plan.edits.indexOf(lastEdit, before.written) + 1;
  journal.save({ ...before, sent: Math.max(before.sent, end) });
  const outcome = await tree.write(writes);
  journal.save('code' in outcome ? before : { ...journal.progress, written: end });
  return outcome;
}

const changeCodes: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.badVersion,
  ErrorCode.noNode,
  ErrorCode.nodeExists,
  ErrorCode.notEmpty,
]);
