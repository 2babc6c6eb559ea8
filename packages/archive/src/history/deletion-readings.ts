/** Finds the beginning of a recursive delete by another program, which the log does not record. */
import {
  asZxid,
  type ChangeId,
  formatChangeId,
  formatZxid,
  OpCode,
  PathSet,
} from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Stamp } from '../base/point.ts';
import type { Transaction } from '../base/transaction.ts';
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
} {
  const { path, timeMs, count } = reading;
  return { change: formatChangeId(reading), path, time: timeMs, count };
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
  const { session, zxid: lastZxid, timeMs } = last;
  let long: Reading = {
    path,
    sessions: [session],
    firstZxid: lastZxid,
    lastZxid,
    timeMs,
    count: 0,
  };
  let short: Reading | undefined;
  const query = { paths: selectSubtree(path), throughZxid: lastZxid, newestFirst: true };
  for await (const result of pathTransactions(search, query)) {
    const first = { zxid: long.firstZxid, timeMs: long.timeMs };
    if (isGap(result)) {
      if (short === undefined && !(await isStartOfHistory(result, source)))
        requireQuietStart(source, path, first, await search.read(result.beforeZxid));
      break;
    }
    const isOwn = result.session === session && result.type !== OpCode.closeSession;
    if (first.timeMs - result.timeMs > horizonMs) break;
    if (
      result.zxid < lastZxid &&
      result.changes.some((each) => each.path === path && each.type === 'create')
    )
      break;
    const isLock = result.changes.every((each) => 'kind' in each && each.kind === 'ephemeral');
    if (!isOwn || isLock) continue;
    const count = result.changes.filter(({ type }) => type === 'delete').length;
    // A tagged change is another one, unless ZooKeeper has taken the lead in the middle of it.
    if (isPause(first, result) || count === 0 || result.tag !== undefined) short ??= long;
    if (count > 0)
      long = { ...long, firstZxid: result.zxid, timeMs: result.timeMs, count: long.count + count };
  }
  if (short === undefined || short === long) return requestOf(long);
  const earlier = { ...long, lastZxid: asZxid(short.firstZxid - 1) };
  if (await deletesOnlyEphemerals(source, search, earlier)) return requestOf(short);
  throw new AmbiguousDeletionError(short, long);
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

function requireQuietStart(source: Source, path: string, first: Stamp, start: Stamp): void {
  if (isPause(first, start)) return;
  throw new IncompleteSourceError(
    `The deletion of ${path} may have begun before ${formatZxid(start.zxid)}, where ${source.name} starts.`,
  );
}

function requestOf({ firstZxid, lastZxid, sessions, path }: Reading): UndoRequest {
  return { firstZxid, lastZxid, sessions, path };
}
