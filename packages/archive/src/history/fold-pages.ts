/**
 * Lists the rows of the history in pages. A page has each of its folds whole, even one that reaches
 * into the next page. So the next page has to leave out the revisions of that fold.
 */
import { type ChangeId, isInSubtree } from '@meerkat/protocol';
import { isOfChange } from '../base/undo-request.ts';
import { changeIdOf, type Fold, foldRoot, hasSeveral, isFold } from './fold.ts';
import { foldChanges } from './fold-changes.ts';
import { type Gap, isGap } from './log-search.ts';
import type { Revision } from './revisions.ts';

/** A fold of an earlier page. */
export interface ListedFold extends ChangeId {
  /** The root of a run of deletions. Null for a tagged change, which has all its transactions. */
  readonly path: string | null;
}

/** Returns the fold that a row stands for, or nothing. */
export function asListedFold(row: Revision | Fold): ListedFold[] {
  if (!isFold(row) || !(row.tag || hasSeveral(row))) return [];
  return [{ ...changeIdOf(row), path: row.tag === undefined ? foldRoot(row) : null }];
}

/** Whether an earlier page has listed a revision within a fold. */
export function isInFolds(
  folds: readonly ListedFold[],
  { transaction, change }: Revision,
): boolean {
  return folds.some(
    (fold) =>
      transaction.zxid >= fold.firstZxid &&
      isOfChange(fold, transaction) &&
      (fold.path === null || (change.type === 'delete' && isInSubtree(change.path, fold.path))),
  );
}

/**
 * Yields all rows of a history. The rows behind a fold wait until the fold is complete. If they get
 * too many for the memory, it ends the page, and reads them again afterwards.
 *
 * @param read yields the revisions from a zxid on, newest first
 */
export async function* allRows(
  read: (throughZxid: number) => AsyncIterable<Revision | Gap>,
  isListed: (revision: Revision) => boolean,
): AsyncGenerator<Revision | Fold | Gap> {
  let earlier: ListedFold[] = [];
  for (let nextZxid: number | null = Infinity; nextZxid !== null;) {
    const results = read(nextZxid);
    let [listed, yielded, lastZxid] = [earlier, 0, Infinity];
    nextZxid = null;
    const endsBefore = ({ transaction: { zxid } }: Revision, rows: number): boolean => {
      if (rows - yielded >= waitingRowsMax && zxid < lastZxid) nextZxid = zxid;
      lastZxid = zxid;
      return nextZxid !== null;
    };
    const isSkipped = (revision: Revision): boolean => isInFolds(earlier, revision);
    for await (const row of foldChanges(results, { isListed, isSkipped, endsBefore })) {
      yield row;
      if (isGap(row)) continue;
      yielded++;
      if (nextZxid !== null) listed = [...listed, ...asListedFold(row)];
    }
    earlier = listed.filter(({ firstZxid }) => firstZxid <= (nextZxid ?? 0));
  }
}

/** The rows that may wait, with their values. Their number changes no result. */
const waitingRowsMax = 1000;
