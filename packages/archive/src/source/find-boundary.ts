import { timeIn } from '@meerkat/engine';
import { epochOf } from '@meerkat/protocol';
import type { ArchiveError } from '../base/archive-error.ts';
import { endsUnreadable } from '../base/log-end.ts';
import { includes, type Point, type Stamp } from '../base/point.ts';
import { damageAtEnd, openLogs } from './read-records.ts';
import type { Source, SourceLog } from './source.ts';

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
