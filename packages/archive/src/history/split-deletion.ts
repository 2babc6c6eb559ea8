import { asZxid, type Zxid } from '@meerkat/protocol';
import type { EditPlan } from '@meerkat/subtree';
import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import type { Transaction } from '../base/transaction.ts';
import { findBoundary, firstStamp } from '../source/find-boundary.ts';
import type { Source, SourceLog } from '../source/source.ts';
import type { UndoRequest } from '../subtree/plan-undo.ts';
import { type Fold, foldDeletions, slowPauseMsMax } from './fold-deletions.ts';
import { selectSubtree } from './index/path-selection.ts';
import { type Gap, isGap, LogSearch } from './log-search.ts';
import { type Revision, revisions, withoutData } from './revisions.ts';

/**
 * Finds a deletion in a subtree that has begun at `zxid`, and goes on after it. Returns null if the
 * source shows none. Damage is no error: the plan that asks does not depend on the answer.
 */
export function findSplitDeletion(source: Source, root: string, zxid: Zxid): Promise<Fold | null> {
  return find({ ...source, onUnverified: () => {} }, root, zxid).catch((error: unknown) => {
    if (error instanceof ArchiveError) return null;
    throw error;
  });
}

/** Like `findSplitDeletion`, for the deletion of which an undo would bring back only the end. */
export async function splitByUndo(
  source: Source,
  { path, firstZxid }: UndoRequest,
  { edits }: EditPlan,
): Promise<Fold | null> {
  const returning = edits.find(({ type }) => type === 'create')?.path;
  if (returning === undefined) return null;
  return findSplitDeletion(source, path ?? `/${returning.split('/')[1]}`, asZxid(firstZxid - 1));
}

async function find(source: Source, root: string, zxid: Zxid): Promise<Fold | null> {
  const { firstOut } = await findBoundary(source, { kind: 'zxid', zxid });
  if (firstOut === null) return null;
  const search = await LogSearch.open(source);
  const paths = selectSubtree(root);
  const logs = await source.logs();
  const [earlier, later] = [
    logs.filter((log) => log.zxid <= zxid),
    logs.filter((log) => log.zxid > zxid),
  ];
  const firstLog = await firstLogBeyond(earlier.reverse(), firstOut.timeMs, lookBackMs);
  const before = { paths, afterZxid: (firstLog?.zxid ?? 1) - 1, newestFirst: true };
  if (!(await endsWithDeletion(search.find({ ...before, throughZxid: zxid })))) return null;
  const endLog = await firstLogBeyond(later, firstOut.timeMs, slowPauseMsMax);
  const after = { paths, afterZxid: zxid, throughZxid: (endLog?.zxid ?? Infinity) - 1 };
  let throughZxid: number = zxid;
  let count = 0;
  for await (const result of search.find(after)) {
    if (isGap(result) || ++count > archiveLimits.foldBacklogMax) break;
    if (result.timeMs > firstOut.timeMs + slowPauseMsMax) break;
    if (result.changes.some(({ type }) => type === 'delete')) throughZxid = result.zxid;
  }
  if (throughZxid === zxid) return null;
  const all = revisions(search, { ...before, throughZxid });
  return earliestFoldAcross(foldDeletions(withoutData(all, () => true)), zxid);
}

/**
 * Returns a log that begins further than `distanceMs` from a time: the first, unless a clock has
 * jumped. It only bounds a search, which goes by zxids.
 */
async function firstLogBeyond(
  logs: readonly SourceLog[],
  timeMs: number,
  distanceMs: number,
): Promise<SourceLog | undefined> {
  let [low, high] = [0, logs.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const first = await firstStamp(logs.slice(middle, middle + 1));
    if (first !== null && Math.abs(first.timeMs - timeMs) > distanceMs) high = middle;
    else low = middle + 1;
  }
  return logs[low];
}

/** Whether a deletion is among the newest changes, as far back as a fold can reach. */
async function endsWithDeletion(results: AsyncIterable<Transaction | Gap>): Promise<boolean> {
  let count = 0;
  for await (const result of results) {
    if (isGap(result)) break;
    if (result.changes.some(({ type }) => type === 'delete')) return true;
    count += result.changes.length;
    if (count > archiveLimits.foldBacklogMax) break;
  }
  return false;
}

/**
 * Of the folds that have begun at `zxid` and end after it, returns the one that begins first.
 *
 * @param results newest first
 */
export async function earliestFoldAcross(
  results: AsyncIterable<Revision | Fold | Gap>,
  zxid: number,
): Promise<Fold | null> {
  let earliest: Fold | null = null;
  let beforeZxid = zxid + 1;
  for await (const result of results) {
    if (isGap(result) || result.transaction.zxid <= zxid) break;
    if (!('first' in result) || result.first.zxid >= beforeZxid) continue;
    earliest = result;
    beforeZxid = result.first.zxid;
  }
  return earliest;
}

/** Bounds the search in a quiet subtree. For a longer deletion, the next plan warns again. */
const lookBackMs = 3_600_000;
