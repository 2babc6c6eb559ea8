import { asZxid, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Stamp } from '../base/point.ts';
import { decodeTransaction, type Transaction } from '../base/transaction.ts';
import { isOfChange, type UndoRequest } from '../base/undo-request.ts';
import { findBoundary } from '../source/find-boundary.ts';
import { recordAt } from '../source/read-records.ts';
import type { Source } from '../source/source.ts';
import { deletesOnlyEphemerals } from './deletion-readings.ts';
import { isPause, joiningMsMax } from './deletion-runs.ts';
import { changeIdOf, type Fold, foldRoot, isFold } from './fold.ts';
import { foldChanges } from './fold-changes.ts';
import { selectSubtree } from './index/path-selection.ts';
import { type Gap, isGap, LogSearch } from './log-search.ts';
import { type Revision, revisions, withoutData } from './revisions.ts';

/**
 * Finds a row of the history of a subtree that deletes znodes, has begun at `zxid`, and goes on
 * after it. Returns null if the source shows none. Damage is no error: the plan that asks does not
 * depend on the answer.
 *
 * @param isWanted leaves out the rows that the plan has nothing to do with
 */
export function findSplitDeletion(
  source: Source,
  root: string,
  zxid: Zxid,
  isWanted: (transaction: Revision['transaction']) => boolean = () => true,
): Promise<Fold | null> {
  const quiet = { ...source, onUnverified: () => {} };
  return find(quiet, root, zxid, isWanted).catch((error: unknown) => {
    if (error instanceof ArchiveError) return null;
    throw error;
  });
}

/** Like `findSplitDeletion`, for the deletion of which an undo would bring back only the end. */
export async function splitByUndo(source: Source, request: UndoRequest): Promise<Fold | null> {
  const { path = '/', firstZxid, lastZxid } = request;
  const record =
    request.sessions?.length === 1 ? await recordAt(await source.logs(), firstZxid) : null;
  const first = record && decodeTransaction(record, 0, record.length);
  // The id that a tool has printed begins with its change, so the log needs no search.
  if (first?.tag?.firstZxid === firstZxid && isOfChange(request, first)) return null;
  const isUndone = (transaction: Revision['transaction']) =>
    transaction.zxid <= lastZxid && isOfChange(request, transaction);
  return findSplitDeletion(source, path, asZxid(firstZxid - 1), isUndone);
}

async function find(
  source: Source,
  root: string,
  zxid: Zxid,
  isWanted: (transaction: Revision['transaction']) => boolean,
): Promise<Fold | null> {
  const { firstOut } = await findBoundary(source, { kind: 'zxid', zxid });
  if (firstOut === null) return null;
  const search = await LogSearch.open(source);
  const paths = selectSubtree(root);
  const isListed = ({ change, transaction }: Revision) =>
    change.type === 'delete' && transaction.zxid > zxid && isWanted(transaction);
  const mayBeInRun = await endsWithDeletion(
    search.find({ paths, throughZxid: zxid, newestFirst: true }),
    firstOut,
  );
  // By then, a run has reached the deletion of its root, or has enough deletions without it.
  const endMs = firstOut.timeMs + joiningMsMax;
  let throughZxid: number = zxid;
  for await (const result of search.find({ paths, afterZxid: zxid })) {
    if (isGap(result) || result.timeMs > endMs) break;
    const mayHaveBegun = result.tag === undefined ? mayBeInRun : result.tag.firstZxid <= zxid;
    if (mayHaveBegun && hasDeletion(result)) throughZxid = result.zxid;
  }
  if (throughZxid === zxid) return null;
  const all = withoutData(revisions(search, { paths, throughZxid, newestFirst: true }), () => true);
  const endsBefore = ({ transaction }: Revision) => transaction.zxid <= zxid;
  const folds = await foldsAcross(foldChanges(all, { isListed, endsBefore }), zxid);
  for (const fold of folds) {
    const before = { ...changeIdOf(fold), lastZxid: zxid, path: foldRoot(fold) };
    if (fold.tag || !(await deletesOnlyEphemerals(source, search, before))) return fold;
  }
  return null;
}

/** Whether there is a deletion without a pause before `next`. @param results newest first */
async function endsWithDeletion(
  results: AsyncIterable<Transaction | Gap>,
  next: Stamp,
): Promise<boolean> {
  for await (const result of results) {
    if (isGap(result) || isPause(result, next)) break;
    if (hasDeletion(result)) return true;
  }
  return false;
}

function hasDeletion({ changes }: Transaction): boolean {
  return changes.some(({ type }) => type === 'delete');
}

/** Returns the folds that have begun at `zxid`, those that begin first at the front. */
async function foldsAcross(rows: AsyncIterable<Revision | Gap>, zxid: number): Promise<Fold[]> {
  const folds: Fold[] = [];
  for await (const row of rows) if (isFold(row) && row.first.zxid <= zxid) folds.push(row);
  return folds.sort((a, b) => a.first.zxid - b.first.zxid);
}
