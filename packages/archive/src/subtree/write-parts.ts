import { ErrorCode, errorName, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { beginPhase } from '../base/phases.ts';
import { compareEdits, type Edit } from './edit.ts';
import type { Journal } from './journal.ts';
import type { LiveTree, LiveZnode, Refusal } from './live-tree.ts';
import { type Mark, readMarks } from './marks.ts';
import type { Part } from './parts.ts';

/**
 * Writes parts one after the other, and returns their zxids.
 *
 * @param journal records each part before it is sent, and after it is answered
 * @param planned the znodes of the plan. One that was deleted and created again may have the
 * version that a write expects, so each part is compared with them right before it is sent
 * @throws RefusedPartError; after any other error, the last part may have been written
 */
export async function writeParts(
  tree: LiveTree,
  parts: readonly Part[],
  journal: Journal | null,
  planned: ReadonlyMap<string, LiveZnode> = new Map(),
): Promise<Zxid[]> {
  const zxids: Zxid[] = [];
  const created = new Map<string, Zxid>();
  const total = parts.reduce((sum, { writes }) => sum + writes.length, 0);
  const advance = beginPhase({ name: 'Writing to the ensemble', unit: 'change', total });
  for (const part of parts) {
    const { writes, lastEdit } = part;
    const isRecorded = journal !== null && lastEdit !== undefined;
    const marks = await readMarks(tree, writes, isRecorded);
    const replaced = writes.find(({ op, path }) => {
      const [czxid, mark] = [created.get(path) ?? planned.get(path)?.czxid, marks.get(path)];
      return op !== 'create' && czxid !== undefined && mark !== undefined && mark.czxid !== czxid;
    });
    if (replaced !== undefined)
      throw new RefusedPartError({ code: ErrorCode.badVersion, write: replaced }, zxids.length);
    const outcome = await (isRecorded
      ? writeRecorded(tree, { writes, lastEdit, marks }, journal)
      : tree.write(writes));
    if ('code' in outcome) throw new RefusedPartError(outcome, zxids.length);
    zxids.push(outcome.zxid);
    advance(writes.length);
    for (const { op, path } of writes) if (op === 'create') created.set(path, outcome.zxid);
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

async function writeRecorded(
  tree: LiveTree,
  { writes, lastEdit, marks }: Part & { lastEdit: Edit; marks: ReadonlyMap<string, Mark> },
  journal: Journal,
) {
  const before = journal.progress;
  const { edits, curtain } = journal.plan;
  let end = before.written;
  while (end < edits.length && compareEdits(edits[end] as Edit, lastEdit) <= 0) end++;
  const sent = Math.max(before.sent, end);
  journal.save({ ...before, sent, marks });
  const outcome = await tree.write(writes);
  if ('code' in outcome) {
    journal.save(before);
    return outcome;
  }
  const createsRoot = writes.some(({ op, path }) => op === 'create' && path === curtain?.path);
  const rootZxid = createsRoot ? outcome.zxid : before.rootZxid;
  journal.save({ ...before, written: end, sent, marks: undefined, rootZxid });
  return outcome;
}

const changeCodes: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.badVersion,
  ErrorCode.noNode,
  ErrorCode.nodeExists,
  ErrorCode.notEmpty,
]);
