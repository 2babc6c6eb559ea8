import { timeIn } from '@meerkat/engine';
import { counterOf, epochOf, formatZxid, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { endsUnreadable } from '../base/log-end.ts';
import type { Point, Stamp } from '../base/point.ts';
import { damageAtEnd, isNext, openLogs } from './read-records.ts';
import { earlierLineHint, type Source, type SourceLog } from './source.ts';

/** The logged transactions on both sides of a point. */
export interface Boundary {
  /** The last one that the point includes; null when the logs start later. */
  readonly lastIn: Stamp | null;
  /** The first one that it excludes; null at the end of the logs. */
  readonly firstOut: Stamp | null;
  /**
   * The path of the last log, if the point is at its end and an unreadable record follows. A crash
   * leaves one, but so does a disk that has lost a sector of a committed transaction.
   */
  readonly tornLogPath: string | null;
}

/** A point in the history of a source. */
export interface ResolvedPoint extends Boundary {
  /** The zxid of `lastIn`, or that of a snapshot if `lastIn` is null. */
  readonly zxid: Zxid;
}

/**
 * Finds the state that a point refers to. A time after the last transaction refers to the end.
 *
 * @throws ArchiveError when the point is before the history, in a gap, or a zxid after its end
 */
export async function resolvePoint(source: Source, point: Point): Promise<ResolvedPoint> {
  const snapshots = await source.snapshots();
  const { lastIn, firstOut, tornLogPath } = await findBoundary(source, point);
  const snapshot = snapshots.findLast(
    (file) =>
      file.zxid > (lastIn?.zxid ?? -1) &&
      (firstOut === null || file.zxid < firstOut.zxid) &&
      includes(point, file),
  );
  const zxid = (snapshot ?? lastIn)?.zxid;
  const missing = (reason: string, hint = '') =>
    new ArchiveError(
      `Cannot find ${describePoint(point)} in ${source.name}: ${reason}. ` +
        `Choose another zxid or time, or another source.${hint}`,
    );
  if (zxid === undefined) {
    const first = firstOut ?? snapshots[0];
    const reason = first ? `it starts at ${describeStamp(first)}` : 'it has no snapshot or log';
    throw missing(reason, earlierLineHint(source));
  }
  const resolved =
    snapshot === undefined
      ? { zxid, lastIn, firstOut, tornLogPath }
      : { zxid, lastIn: null, firstOut, tornLogPath: null };
  if (point.kind === 'zxid' && point.zxid === zxid) return resolved;
  const gap = (end: Stamp) =>
    missing(`it has a gap between ${formatZxid(zxid)} and ${describeStamp(end)}`);
  if (firstOut === null) {
    const later = snapshots.find((file) => file.zxid > zxid && counterOf(file.zxid) !== 0);
    if (later !== undefined) throw gap(later);
    if (point.kind === 'zxid') throw missing(`it ends at ${formatZxid(zxid)}`);
    return resolved;
  }
  const log = (await source.logs()).findLast((file) => file.zxid <= firstOut.zxid);
  if (log !== undefined && isNext(zxid, firstOut.zxid, log, snapshots)) return resolved;
  throw gap(firstOut);
}

/**
 * Finds the logged transactions around a point, even if others are missing between them. Times can
 * go back when the leader changes: the first transaction after a time excludes all later ones.
 *
 * @throws ArchiveError when a log is damaged at the point
 */
export async function findBoundary(source: Source, point: Point): Promise<Boundary> {
  let lastIn: Stamp | null = null;
  let damage: ArchiveError | null = null;
  let tornLogPath: string | null = null;
  for (const run of orderedRuns(await source.logs(), point)) {
    for await (const { log, file, reader } of openLogs(
      run.slice(await lastIncludedLog(run, point)),
    )) {
      while (reader.next()) {
        if (lastIn !== null && reader.zxid <= lastIn.zxid) continue;
        const stamp = { zxid: reader.zxid, timeMs: timeIn(reader.bytes, reader.start) };
        if (!includes(point, stamp)) {
          if (damage !== null && stamp.zxid - 1 !== lastIn?.zxid) throw damage;
          return { lastIn, firstOut: stamp, tornLogPath: null };
        }
        lastIn = stamp;
        damage = null;
      }
      const isExact = point.kind === 'zxid' && point.zxid === lastIn?.zxid;
      if (!isExact) damage ??= damageAtEnd(log, file, reader);
      tornLogPath = endsUnreadable(file, log.path, reader) ? log.path : null;
    }
  }
  if (damage !== null) throw damage;
  return { lastIn, firstOut: null, tornLogPath };
}

/** Splits logs into runs that allow a binary search: times are in order only under one leader. */
function orderedRuns(logs: readonly SourceLog[], point: Point): (readonly SourceLog[])[] {
  if (point.kind !== 'time') return [logs];
  const epochs = new Set(logs.map(({ zxid }) => epochOf(zxid)));
  return [...epochs].map((epoch) => logs.filter(({ zxid }) => epochOf(zxid) === epoch));
}

/** Returns the index of the last log whose first transaction the point includes, or 0. */
async function lastIncludedLog(logs: readonly SourceLog[], point: Point): Promise<number> {
  let low = 0;
  let high = logs.findLastIndex(({ zxid }) => point.kind !== 'zxid' || zxid <= point.zxid);
  // The last log is tried first, because it is the answer for all but a time within this run.
  for (let probe = high; low < high; probe = Math.ceil((low + high) / 2)) {
    const first = await firstStamp(logs.slice(probe, high + 1));
    if (first !== null && includes(point, first)) low = probe;
    else high = probe - 1;
  }
  return low;
}

async function firstStamp(logs: readonly SourceLog[]): Promise<Stamp | null> {
  for await (const { reader } of openLogs(logs)) {
    if (reader.next()) return { zxid: reader.zxid, timeMs: timeIn(reader.bytes, reader.start) };
  }
  return null;
}

function includes(point: Point, { zxid, timeMs }: Stamp): boolean {
  if (point.kind === 'latest') return true;
  return point.kind === 'zxid' ? zxid <= point.zxid : timeMs <= point.timeMs;
}

function describePoint(point: Point): string {
  if (point.kind === 'latest') return 'the latest state';
  if (point.kind === 'zxid' && point.zxid < 0) return 'a state before 0x0';
  return point.kind === 'zxid' ? formatZxid(point.zxid) : new Date(point.timeMs).toJSON();
}

function describeStamp({ zxid, timeMs }: Stamp): string {
  return `${formatZxid(zxid)} (${new Date(timeMs).toJSON()})`;
}
