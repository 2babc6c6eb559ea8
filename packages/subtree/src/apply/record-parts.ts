import { multiBytes, type Part, writesBytes } from '../check/parts.ts';
import { compareEdits, type Edit } from '../plan/edit.ts';
import type { LiveTree, Write } from '../tree/live-tree.ts';
import { readBaselines } from './baselines.ts';
import type { Journal, Sentinel } from './journal.ts';

/** Records each part in a journal before it is sent, and after it is answered. */
export class PartRecorder {
  readonly #tree: LiveTree;
  #counter: Sentinel | undefined;

  /** @param counter the version of the progress znode; undefined if the session can have none */
  constructor(tree: LiveTree, counter: Sentinel | undefined) {
    this.#tree = tree;
    this.#counter = counter;
  }

  async send(
    journal: Journal,
    own: readonly Write[],
    { lastEdit, halfEdit }: Part,
  ): ReturnType<LiveTree['write']> {
    const [tree, counter] = [this.#tree, this.#counter];
    const { edits } = journal.plan;
    if (halfEdit !== undefined) {
      const half = edits.findIndex((edit) => compareEdits(edit, halfEdit) === 0);
      journal.save({ ...journal.progress, half });
    }
    const before = journal.progress;
    if (lastEdit === undefined && halfEdit === undefined) return tree.write(own);
    if (lastEdit === undefined) {
      // Until the answer, the zxid of the first half is unknown.
      journal.save({ ...before, zxids: undefined });
      const outcome = await tree.write(own);
      const zxid = 'zxid' in outcome ? [outcome.zxid] : [];
      journal.save({ ...before, zxids: before.zxids?.concat(zxid) });
      return outcome;
    }
    const { writes, sentinel } = withSentinel(tree, own, counter);
    let end = before.written;
    while (end < edits.length && compareEdits(edits[end] as Edit, lastEdit) <= 0) end++;
    const sent = Math.max(before.sent, end);
    // A baseline proves nothing of an edit that an earlier run may have written.
    const unsent = before.sent > before.written ? [] : edits.slice(before.written, end);
    const baselines = sentinel ? undefined : await readBaselines(tree, unsent);
    journal.save({ ...before, sent, sentinel, baselines });
    const outcome = await tree.write(writes);
    if ('code' in outcome) {
      journal.save(before);
      return outcome;
    }
    if (counter?.version !== undefined && sentinel === counter)
      this.#counter = { ...counter, version: counter.version + 1 };
    const zxids = before.zxids && [...before.zxids, outcome.zxid];
    journal.save({ ...before, written: end, sent, zxids });
    return outcome;
  }
}

/** Returns the writes of a part, and the number that they change. A huge value leaves no room. */
function withSentinel(
  { requestBytesMax }: LiveTree,
  own: readonly Write[],
  counter: Sentinel | undefined,
): { writes: readonly Write[]; sentinel?: Sentinel } {
  const [first] = own;
  if (first?.op === 'setAcl') {
    const sentinel = { path: first.path, czxid: first.expect?.czxid, aversion: first.version };
    return { writes: own, sentinel };
  }
  if (counter?.version === undefined) return { writes: own };
  const { path, version } = counter;
  const writes: Write[] = [...own, { op: 'setData', path, data: null, version }];
  const fits = multiBytes + writesBytes(writes) <= requestBytesMax;
  return fits ? { writes, sentinel: counter } : { writes: own };
}
