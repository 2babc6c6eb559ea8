import { multiBytes, type Part, writesBytes } from '../check/parts.ts';
import { compareEdits, type Edit } from '../plan/edit.ts';
import type { LiveTree, Write } from '../tree/live-tree.ts';
import type { Journal, Witness } from './journal.ts';
import { readMarks } from './marks.ts';

/** Records each part in a journal before it is sent, and after it is answered. */
export class PartRecorder {
  readonly #tree: LiveTree;
  #counter: Witness | undefined;

  /** @param counter the version of the progress znode; undefined if the session can have none */
  constructor(tree: LiveTree, counter: Witness | undefined) {
    this.#tree = tree;
    this.#counter = counter;
  }

  async send(
    journal: Journal,
    own: readonly Write[],
    { lastEdit }: Part,
  ): ReturnType<LiveTree['write']> {
    const [tree, counter] = [this.#tree, this.#counter];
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
    if (counter?.version !== undefined && witness === counter)
      this.#counter = { ...counter, version: counter.version + 1 };
    const zxids = before.zxids && [...before.zxids, outcome.zxid];
    journal.save({ ...before, written: end, sent, zxids });
    return outcome;
  }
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
