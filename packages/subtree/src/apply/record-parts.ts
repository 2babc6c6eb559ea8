import { multiBytes, writesBytes } from '../check/parts.ts';
import { compareEdits, type Edit } from '../plan/edit.ts';
import type { LiveTree, Write } from '../tree/live-tree.ts';
import type { Journal, Witness } from './journal.ts';
import { readMarks } from './marks.ts';
import { openProgressZnode, type ProgressPlace } from './progress-znode.ts';
import type { PartSender } from './write-parts.ts';

/**
 * Returns a sender that records each part in a journal before it is sent, and after it is answered.
 *
 * @param place that of the progress znode; undefined if the session can have none
 */
export async function recordingSender(
  tree: LiveTree,
  journal: Journal,
  place: ProgressPlace | undefined,
): Promise<PartSender> {
  const znode = place && (await openProgressZnode(tree, place));
  let counter = place && znode && { path: place.path, czxid: znode.czxid, version: znode.version };
  return async (own, { lastEdit }) => {
    if (lastEdit === undefined) return tree.write(own);
    const { writes, witness } = witnessed(tree, own, counter);
    const before = journal.progress;
    const { edits } = journal.plan;
    let end = before.written;
    while (end < edits.length && compareEdits(edits[end] as Edit, lastEdit) <= 0) end++;
    const sent = Math.max(before.sent, end);
    // A mark proves nothing of an edit that an earlier run may have written.
    const unsent = before.sent > before.written ? [] : edits.slice(before.written, end);
    const marks = witness ? undefined : await readMarks(tree, unsent);
    journal.save({ ...before, sent, witness, marks });
    const outcome = await tree.write(writes);
    if ('code' in outcome) {
      journal.save(before);
      return outcome;
    }
    if (counter && witness === counter) counter = { ...counter, version: counter.version + 1 };
    const zxids = before.zxids && [...before.zxids, outcome.zxid];
    journal.save({ ...before, written: end, sent, zxids });
    return outcome;
  };
}

/** Returns the writes of a part, and the number that they change. A huge value leaves no room. */
function witnessed(
  { requestBytesMax }: LiveTree,
  own: readonly Write[],
  counter: Witness | undefined,
): { writes: readonly Write[]; witness?: Witness } {
  const [first] = own;
  if (first?.op === 'setAcl') {
    const witness = { path: first.path, czxid: first.expect?.czxid, aversion: first.version };
    return { writes: own, witness };
  }
  if (counter?.version === undefined) return { writes: own };
  const { path, version } = counter;
  const writes: Write[] = [...own, { op: 'setData', path, data: null, version }];
  const fits = multiBytes + writesBytes(writes) <= requestBytesMax;
  return fits ? { writes, witness: counter } : { writes: own };
}
