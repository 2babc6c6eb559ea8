/** Finds the beginning of a recursive delete by another program, which the log does not record. */
import {
  asZxid,
  type ChangeId,
  formatChangeId,
  formatZxid,
  isInSubtree,
  OpCode,
  PathSet,
} from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Change, Transaction } from '../base/transaction.ts';
import { isOfChange, type UndoRequest } from '../base/undo-request.ts';
import { resolvePoint } from '../source/resolve-point.ts';
import { IncompleteSourceError, type Source } from '../source/source.ts';
import { subtreeAt } from '../source/subtree.ts';
import { isStartOfHistory } from './begins-empty.ts';
import { isPause } from './deletion-runs.ts';
import { selectSubtree } from './index/path-selection.ts';
import { isGap, type LogSearch } from './log-search.ts';
import { pathTransactions } from './path-transactions.ts';

/** The transactions that a deletion may consist of. */
export interface Reading extends Required<UndoRequest> {
  readonly path: string;
  /** The time of the first transaction. */
  readonly timeMs: number;
  /** Number of deletions. */
  readonly count: number;
  /** Number of other writes of the session in the subtree, which go back with the deletions. */
  readonly otherCount: number;
}

/** The log does not tell where a deletion has begun. */
export class AmbiguousDeletionError extends ArchiveError {
  readonly readings: readonly [short: Reading, long: Reading];

  constructor(short: Reading, long: Reading) {
    super(
      `Cannot tell where the deletion of ${short.path} has begun: its session had deleted other znodes there before a pause, or before another write.`,
    );
    this.readings = [short, long];
  }
}

/** Returns the fields of a reading for users. */
export function describeReading(reading: Reading): {
  change: string;
  path: string;
  time: number;
  count: number;
  otherCount: number;
} {
  const { path, timeMs, count, otherCount } = reading;
  return { change: formatChangeId(reading), path, time: timeMs, count, otherCount };
}

/**
 * Returns the deletion that ends with that of a root: the last run of deletions of its session
 * there. The writes of other sessions do not matter, however many they are.
 *
 * @throws AmbiguousDeletionError if the session has earlier runs; IncompleteSourceError
 */
export async function deletionEndingWith(
  source: Source,
  search: LogSearch,
  path: string,
  last: Transaction,
): Promise<UndoRequest> {
  const { session, zxid, timeMs } = last;
  const end = {
    path,
    sessions: [session],
    firstZxid: zxid,
    lastZxid: zxid,
    timeMs,
    count: 0,
    otherCount: 0,
  };
  const short = await lastRun(source, search, extended(end, last));
  const long = await withEarlierRuns(search, short);
  const earlier = { ...long, lastZxid: asZxid(short.firstZxid - 1) };
  if (long !== short && !(await deletesOnlyEphemerals(source, search, earlier)))
    throw new AmbiguousDeletionError(short, long);
  const { firstZxid, lastZxid, sessions } = short;
  return { firstZxid, lastZxid, sessions, path };
}

/** Extends a reading back to a pause, or to another write of its session anywhere in the tree. */
async function lastRun(source: Source, search: LogSearch, end: Reading): Promise<Reading> {
  let run = end;
  const query = { paths: selectSubtree('/'), throughZxid: end.firstZxid - 1, newestFirst: true };
  for await (const result of search.find(query)) {
    const first = { zxid: run.firstZxid, timeMs: run.timeMs };
    if (isGap(result)) {
      if (await isStartOfHistory(result, source)) break;
      if (isPause(first, await search.read(result.beforeZxid))) break;
      throw new IncompleteSourceError(
        `The deletion of ${end.path} may have begun before ${formatZxid(result.beforeZxid)}, where ${source.name} starts.`,
      );
    }
    if (isPause(first, result) || creates(result, end.path)) break;
    if (!isOwn(run, result)) continue;
    // A tagged change is another one, unless ZooKeeper has taken the lead in the middle of it.
    if (result.tag !== undefined) break;
    const longer = extended(run, result);
    if (longer === run && result.changes.some(isOtherWork)) break;
    run = longer;
  }
  return run;
}

/** Extends a reading by all deletions of its session since its root was created. */
async function withEarlierRuns(search: LogSearch, run: Reading): Promise<Reading> {
  let reading = run;
  let otherCount = 0;
  const query = {
    paths: selectSubtree(run.path),
    throughZxid: run.firstZxid - 1,
    newestFirst: true,
  };
  for await (const result of search.find(query)) {
    if (isGap(result) || reading.timeMs - result.timeMs > horizonMs) break;
    if (creates(result, run.path)) break;
    if (!isOwn(run, result)) continue;
    const longer = extended({ ...reading, otherCount: reading.otherCount + otherCount }, result);
    if (longer.count === reading.count) otherCount += result.changes.filter(isOtherWork).length;
    else [reading, otherCount] = [longer, 0];
  }
  return reading;
}

/** Returns a reading that begins with a transaction; the same one if that deletes nothing there. */
function extended(reading: Reading, { zxid, timeMs, changes }: Transaction): Reading {
  const own = changes.filter(({ path }) => isInSubtree(path, reading.path));
  const count = reading.count + own.filter(({ type }) => type === 'delete').length;
  const otherCount = reading.otherCount + own.filter(isOtherWork).length;
  return count === reading.count
    ? reading
    : { ...reading, firstZxid: zxid, timeMs, count, otherCount };
}

function isOwn(reading: Reading, transaction: Transaction): boolean {
  return isOfChange(reading, transaction) && transaction.type !== OpCode.closeSession;
}

function creates({ changes }: Transaction, root: string): boolean {
  return changes.some(({ type, path }) => type === 'create' && path === root);
}

/** Another thread of the program may take and release locks, or delete a second subtree. */
function isOtherWork(change: Change): boolean {
  return change.type === 'create' ? change.kind !== 'ephemeral' : change.type !== 'delete';
}

/**
 * Earlier deletions are no part of a recursive delete if the session has rested for this time. It
 * is far more than the pause of a script that spares the servers, and it keeps the search from
 * reading all logs.
 */
const horizonMs = 600_000;

/** Whether all znodes that some transactions have deleted in a subtree were ephemeral. */
export async function deletesOnlyEphemerals(
  source: Source,
  search: LogSearch,
  range: ChangeId & { readonly path: string },
): Promise<boolean> {
  const [afterZxid, throughZxid] = [asZxid(range.firstZxid - 1), range.lastZxid];
  const query = { paths: selectSubtree(range.path), afterZxid, throughZxid, newestFirst: true };
  // The log has the kind of a znode only at its creation. An older znode is looked up afterwards.
  const unknown = new PathSet();
  for await (const result of pathTransactions(search, query)) {
    if (isGap(result)) return false;
    for (const change of result.changes.toReversed()) {
      if (change.type === 'delete' && isOfChange(range, result)) unknown.add(change.path);
      if (change.type === 'create' && unknown.delete(change.path) && change.kind !== 'ephemeral')
        return false;
    }
    if (unknown.size > ephemeralsMax) return false;
  }
  if (unknown.size === 0) return true;
  const { zxid } = await resolvePoint(source, { kind: 'zxid', zxid: afterZxid });
  const before = await subtreeAt(source, range.path, zxid, { paths: new Set(unknown) });
  return [...unknown].every((path) => before.get(path)?.kind === 'ephemeral');
}

/** A session cannot own more: the transaction that ends it has to list them in 1 MB. */
const ephemeralsMax = 200_000;
