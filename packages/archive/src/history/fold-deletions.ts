import { isInSubtree } from '@meerkat/protocol';
import { archiveLimits } from '../base/limits.ts';
import type { Stamp } from '../base/point.ts';
import { type Gap, isGap } from './log-search.ts';
import type { Revision } from './revisions.ts';

/**
 * Joins the deletion of a znode with the deletions below it that the same session has made just
 * before, as a recursive delete does. Other changes in between follow the fold:
 * applications keep writing while their znodes disappear.
 *
 * @param results newest first
 */
export async function* foldDeletions(
  results: AsyncIterable<Revision | Gap>,
): AsyncGenerator<Revision | Fold | Gap> {
  // Folds that can still grow, and the results that wait behind them.
  const open = new Set<Fold>();
  const waiting: (Revision | Fold | Gap)[] = [];
  for await (const result of results) {
    if (isGap(result)) {
      open.clear();
      waiting.push(result);
    } else if (!extendFolds(open, result)) {
      const { zxid, timeMs } = result.transaction;
      const fold = { ...result, descendants: 0, first: { zxid, timeMs } };
      if (result.change.type === 'delete') open.add(fold);
      waiting.push(open.has(fold) ? fold : result);
    }
    for (let [next] = waiting; next !== undefined; [next] = waiting) {
      if ('first' in next) {
        if (open.has(next) && waiting.length <= archiveLimits.foldBacklogMax) break;
        open.delete(next);
      }
      waiting.shift();
      yield next;
    }
  }
  yield* waiting;
}

/** The deletion of a znode and of its descendants. */
export interface Fold extends Revision {
  descendants: number;
  /** The oldest of the transactions. */
  first: Stamp;
}

/** A longer pause between two deletions shows that they are not one operation. */
const pauseMsMax = 10_000;

/** Closes the folds that a revision interrupts. Returns whether one has taken it in. */
function extendFolds(open: Set<Fold>, { change, transaction }: Revision): boolean {
  for (const fold of open) {
    if (fold.first.timeMs - transaction.timeMs > pauseMsMax) open.delete(fold);
    if (!open.has(fold) || !isInSubtree(change.path, fold.change.path)) continue;
    if (transaction.session !== fold.transaction.session && change.path !== fold.change.path)
      continue;
    if (change.type === 'delete') {
      fold.descendants++;
      fold.first = transaction;
      return true;
    }
    open.delete(fold);
  }
  return false;
}
