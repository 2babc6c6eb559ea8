import { isInSubtree, OpCode, parentOf } from '@meerkat/protocol';
import { archiveLimits } from '../base/limits.ts';
import type { Stamp } from '../base/point.ts';
import { type Gap, isGap } from './log-search.ts';
import type { Revision } from './revisions.ts';

/**
 * Joins the deletion of a znode with the deletions below it that the same session has made before,
 * as a recursive delete does. Many deletions below a znode that stays are joined too. Other changes
 * in between follow the fold: applications keep writing while their znodes disappear.
 *
 * @param results newest first
 */
export async function* foldDeletions<Item extends Revision>(
  results: AsyncIterable<Item | Gap>,
): AsyncGenerator<Item | (Item & Fold) | Gap> {
  const open: OpenFolds = new Map();
  // The open folds, and the results that wait behind them.
  const waiting = new Set<Item | (Item & Fold) | Gap>();
  for await (const result of results) {
    if (isGap(result)) {
      open.clear();
      waiting.add(result);
    } else if (extendFolds(open, result)) continue;
    else if (result.change.type === 'delete') {
      const { zxid, timeMs } = result.transaction;
      const fold = { ...result, descendants: 0, first: { zxid, timeMs }, parent: null };
      open.set(fold, slowPauseMsMax);
      waiting.add(fold);
      for (const joined of joinNeighbours(open, fold)) waiting.delete(joined as Item & Fold);
    } else waiting.add(result);
    for (const next of waiting) {
      if ('first' in next) {
        if (open.has(next) && waiting.size <= archiveLimits.foldBacklogMax) break;
        open.delete(next);
      }
      waiting.delete(next);
      yield next;
    }
  }
  yield* waiting;
}

/** Deletions of one session. The revision is the newest of them. */
export interface Fold extends Revision {
  /** Number of deleted znodes below `foldRoot`. */
  descendants: number;
  /** The oldest of the transactions. */
  first: Stamp;
  /** The znode below which they were, if that is not deleted with them. */
  parent: string | null;
}

/** Returns the top of the subtree in which a fold has deleted. */
export function foldRoot({ parent, change }: Fold): string {
  return parent ?? change.path;
}

/** A longer pause between two deletions shows that they are not one operation. */
export const slowPauseMsMax = 600_000;
/** The same for a subtree that gets new znodes, such as a queue. Deletions are routine there. */
const pauseMsMax = 10_000;
/** Fewer deletions below a znode that stays are more useful with their names. */
const neighboursMin = 6;

/** The folds that can still grow, newest first, each with the longest pause that it bridges. */
type OpenFolds = Map<Fold, number>;

/** Closes the folds that a revision interrupts. Returns whether one has taken it in. */
function extendFolds(open: OpenFolds, { change, transaction }: Revision): boolean {
  for (const [fold, pauseMs] of open) {
    if (fold.first.timeMs - transaction.timeMs > pauseMs) open.delete(fold);
    if (!open.has(fold) || !isInSubtree(change.path, foldRoot(fold))) continue;
    if (change.type === 'delete' && hasSameCause(transaction, fold.transaction)) {
      fold.descendants++;
      fold.first = transaction;
      return true;
    }
    if (transaction.session === fold.transaction.session || change.path === fold.change.path) {
      open.delete(fold);
    } else if (change.type === 'create' && change.kind !== 'ephemeral') {
      if (fold.parent === null) open.set(fold, pauseMsMax);
      else open.delete(fold);
    }
  }
  return false;
}

/**
 * Joins the open folds of a session below the nearest ancestor of `oldest` that has enough of them.
 * Only siblings are joined below `/`. Returns the folds that the newest one has taken in.
 */
function joinNeighbours(open: OpenFolds, oldest: Fold): Fold[] {
  const own = [...open.keys()].filter(({ transaction }) =>
    hasSameCause(transaction, oldest.transaction),
  );
  for (let parent = parentOf(oldest.change.path); ; parent = parentOf(parent)) {
    const folds = own.filter((fold) =>
      parent === '/' ? parentOf(foldRoot(fold)) === '/' : isInSubtree(foldRoot(fold), parent),
    );
    const [newest, ...others] = folds;
    if (newest !== undefined && folds.length >= neighboursMin) {
      newest.descendants = folds.reduce((sum, fold) => sum + deletedCount(fold), 0);
      newest.first = oldest.first;
      newest.parent = parent;
      for (const fold of others) open.delete(fold);
      return others;
    }
    if (parentOf(parent) === '/') return [];
  }
}

/** The ephemerals that end with a session are not part of its own deletions. */
function hasSameCause(a: Revision['transaction'], b: Revision['transaction']): boolean {
  const isEnd = a.type === OpCode.closeSession || b.type === OpCode.closeSession;
  return isEnd ? a.zxid === b.zxid : a.session === b.session;
}

function deletedCount({ descendants, parent }: Fold): number {
  return descendants + (parent === null ? 1 : 0);
}
