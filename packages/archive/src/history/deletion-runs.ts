import { isInSubtree, OpCode, PathMap, parentOf } from '@meerkat/protocol';
import type { Stamp } from '../base/point.ts';
import { addEffect, commonAncestor, emptyFold, extendFold, type Fold, foldRoot } from './fold.ts';
import type { Revision } from './revisions.ts';

/**
 * The longest pause within one run of deletions. A program that deletes a subtree waits only for
 * its replies, and this covers an election or a slow disk. A longer pause may be a second decision.
 */
const runPauseMsMax = 2000;

/** Whether two transactions are too far apart for one run. The clocks of leaders can go back. */
export function isPause(a: Stamp, b: Stamp): boolean {
  return Math.abs(a.timeMs - b.timeMs) > runPauseMsMax;
}

/** Fewer deletions below a znode that stays are more useful with their names. */
const neighboursMin = 6;

/** The longest time that so many deletions take without a pause. */
export const joiningMsMax: number = neighboursMin * runPauseMsMax;

/**
 * Finds the runs of deletions by other programs, whose transactions have no tag. A *run* is the
 * deletions of one session in one subtree, without a pause or another write of that session there.
 * It takes revisions newest first.
 */
export class DeletionRuns<Item extends Revision> {
  /** The runs that can still grow, by their sessions. The run that has grown last comes last. */
  readonly #bySession = new Map<string, Run<Item>[]>();
  readonly #byRoot = new PathMap<Run<Item>>();

  /** Whether a run can still grow, or be joined with its neighbours, from a transaction on. */
  isOpen(run: Fold, next: Stamp): boolean {
    const runs = this.#runsOf(run);
    return (
      runs.includes(run as Run<Item>) &&
      !isPause((runs.at(-1) as Fold).first, next) &&
      Math.abs(run.first.timeMs - next.timeMs) <= joiningMsMax
    );
  }

  /** Whether the session of a revision has open runs. */
  hasRunsOf(revision: Revision): boolean {
    return this.#runsOf(revision).length > 0;
  }

  /** Returns the run that has taken a deletion, and the newer runs that have become part of it. */
  addDeletion(deletion: Item): { run: Item & Fold; joined: readonly Fold[] } {
    const { transaction, change } = deletion;
    for (const run of this.#runsOf(deletion))
      if (!this.isOpen(run, transaction) || foldRoot(run) === change.path) this.close(run);
    const known = this.#runsOf(deletion).find((run) => isInSubtree(change.path, foldRoot(run)));
    if (known !== undefined && isPause(known.first, transaction)) {
      this.close(known);
      return this.addDeletion(deletion);
    }
    const run: Run<Item> = known ?? { ...emptyFold(deletion), otherWrites: null };
    extendFold(run, deletion);
    if (known !== undefined && known === this.#runsOf(run).at(-1)) return { run, joined: [] };
    this.#open(run);
    return known === undefined ? this.#joinNeighbours(run) : { run, joined: [] };
  }

  /** Closes the runs that another kind of revision interrupts. */
  addOther(revision: Revision): void {
    const { type, path } = revision.change;
    for (const run of this.#runsOf(revision)) {
      if (isInSubtree(path, foldRoot(run))) this.close(run);
      else noteOtherWrite(run, path);
    }
    if (type !== 'create' || this.#byRoot.size === 0) return;
    // Where znodes are still created, as in a queue, deletions are routine and never end.
    for (let above = path; above !== '/'; above = parentOf(above)) {
      const run = this.#byRoot.get(above);
      if (run !== undefined && (above === path || !run.effects[0]?.withRoot)) this.close(run);
    }
  }

  /** Ends a run. Its deletions are other work for the newer runs of its session. */
  close(run: Fold): void {
    if (!this.#runsOf(run).includes(run as Run<Item>)) return;
    this.#remove(run);
    for (const other of this.#runsOf(run))
      if (other.transaction.zxid >= run.first.zxid) noteOtherWrite(other, foldRoot(run));
  }

  #remove(run: Fold): void {
    const [key, root] = [sessionKey(run), foldRoot(run)];
    const others = this.#runsOf(run).filter((each) => each !== run);
    if (others.length > 0) this.#bySession.set(key, others);
    else this.#bySession.delete(key);
    if (this.#byRoot.get(root) === run) this.#byRoot.delete(root);
  }

  #open(run: Run<Item>): void {
    const others = this.#runsOf(run).filter((each) => each !== run);
    this.#bySession.set(sessionKey(run), [...others, run]);
    this.#byRoot.set(foldRoot(run), run);
    if (others.length >= neighboursMin) this.close(others[0] as Fold);
  }

  /**
   * Joins the runs of a session below the nearest ancestor of `oldest` that has enough of them, or
   * that has joined runs already. Only siblings are joined below `/`.
   */
  #joinNeighbours(oldest: Run<Item>): { run: Run<Item>; joined: readonly Fold[] } {
    const all = this.#runsOf(oldest);
    for (let parent = foldRoot(oldest); parent !== '/' && all.length > 1;) {
      parent = parentOf(parent);
      const runs = all.filter(
        (run) =>
          (parent === '/' ? parentOf(foldRoot(run)) === '/' : isInSubtree(foldRoot(run), parent)) &&
          parent.length > (run.otherWrites?.length ?? 0),
      );
      const hasJoined = parent !== '/' && runs.some(({ effects }) => !effects[0]?.withRoot);
      if (runs.length < (hasJoined ? 2 : neighboursMin) || !runs.includes(oldest)) continue;
      const [run, ...joined] = runs.toSorted(byNewest) as [Run<Item>, ...Run<Item>[]];
      for (const each of runs) this.#remove(each);
      for (const { effects } of joined) for (const effect of effects) addEffect(run, effect);
      run.first = oldest.first;
      this.#open(run);
      return { run, joined };
    }
    return { run: oldest, joined: [] };
  }

  #runsOf(revision: Revision): readonly Run<Item>[] {
    return this.#bySession.get(sessionKey(revision)) ?? [];
  }
}

type Run<Item> = Item &
  Fold & {
    /** The lowest ancestor below which the session has written something else since; or null. */
    otherWrites: string | null;
  };

function noteOtherWrite(run: Run<Revision>, path: string): void {
  const above = commonAncestor(foldRoot(run), path);
  if (above.length > (run.otherWrites?.length ?? 0)) run.otherWrites = above;
}

/** The ephemerals that end with a session are not part of its own deletions. */
function sessionKey({ transaction: { type, session } }: Revision): string {
  return type === OpCode.closeSession ? `end of ${session}` : session;
}

function byNewest(a: Fold, b: Fold): number {
  return b.transaction.zxid - a.transaction.zxid;
}
