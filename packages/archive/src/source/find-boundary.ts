import { timeIn } from '@meerkat/engine';
import { formatZxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import { endsUnreadable } from '../base/log-end.ts';
import { isPauseDue, pause } from '../base/pauses.ts';
import { includes, type Point, type Stamp } from '../base/point.ts';
import { findCrossings } from './crossings.ts';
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
 * Finds the logged transactions around a point, even if others are missing between them.
 *
 * @throws AmbiguousTimeError; ArchiveError when a log is damaged at the point
 */
export async function findBoundary(source: Source, point: Point): Promise<Boundary> {
  if (point.kind !== 'time') return boundaryOf(source, point);
  const { first, last, stepMs } = await findCrossings(source, point.timeMs);
  if (stepMs > archiveLimits.clockStepMsMax) {
    const early = await boundaryOf(source, point, first);
    throw new AmbiguousTimeError(source, point.timeMs, early, last);
  }
  return boundaryOf(source, point, first);
}

/**
 * Like `findBoundary`, for one end of a list of changes. If a clock has jumped, the list gets
 * longer: it lacks no change from between its two times.
 */
export async function findListEnd(
  source: Source,
  point: Point,
  end: 'from' | 'to',
): Promise<Boundary> {
  if (point.kind !== 'time') return boundaryOf(source, point);
  const { first, last, stepMs } = await findCrossings(source, point.timeMs);
  if (end === 'from' || stepMs === 0 || last === null) return boundaryOf(source, point, first);
  return boundaryOf(source, { kind: 'zxid', zxid: last.zxid });
}

/** A time names two points of the history, because a clock has jumped. */
export class AmbiguousTimeError extends ArchiveError {
  constructor(source: Source, timeMs: number, { lastIn, firstOut }: Boundary, last: Stamp | null) {
    const names = [
      lastIn ? describeStamp(lastIn) : 'one before its logs',
      last && describeStamp(last),
    ];
    super(
      `Cannot find ${new Date(timeMs).toJSON()} in ${source.name}: a clock has jumped, so that ` +
        `time names two points, ${names.join(' and ')}. Between them is ` +
        `${firstOut && describeStamp(firstOut)}. Pass one of the two zxids in place of the time.`,
    );
  }
}

/** Returns a zxid with its time, for a message. */
export function describeStamp({ zxid, timeMs }: Stamp): string {
  return `${formatZxid(zxid)} (${new Date(timeMs).toJSON()})`;
}

/**
 * Returns the boundary before the first transaction that a point excludes.
 *
 * @param beforeZxid for a time: it includes all transactions before this zxid
 */
async function boundaryOf(source: Source, point: Point, beforeZxid = Infinity): Promise<Boundary> {
  let lastIn: Stamp | null = null;
  let damage: ArchiveError | null = null;
  let tornLogPath: string | null = null;
  const logs = await source.logs();
  const start = await lastLogThrough(logs, point.kind === 'zxid' ? point.zxid : beforeZxid - 1);
  for await (const { log, file, reader } of openLogs(logs.slice(start))) {
    while (reader.next()) {
      if (isPauseDue()) await pause();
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
  if (damage !== null) throw damage;
  return { lastIn, firstOut: null, tornLogPath };
}

/** Returns the index of the last log that has a transaction up to a zxid, or 0. */
async function lastLogThrough(logs: readonly SourceLog[], zxid: number): Promise<number> {
  for (let at = logs.findLastIndex((log) => log.zxid <= zxid); at > 0; at--) {
    const first = await firstStamp(logs.slice(at, at + 1));
    if (first !== null && first.zxid <= zxid) return at;
  }
  return 0;
}

/** Returns the first transaction of some logs; null if they have none. */
export async function firstStamp(logs: readonly SourceLog[]): Promise<Stamp | null> {
  for await (const { reader } of openLogs(logs)) {
    if (reader.next()) return { zxid: reader.zxid, timeMs: timeIn(reader.bytes, reader.start) };
  }
  return null;
}
