import { LogFileReader, type LogSource, logsFrom, typeIn } from '@meerkat/engine';
import { counterOf, formatZxid, JuteError, OpCode, type Zxid } from '@meerkat/protocol';
import type { ArchiveError } from '../base/archive-error.ts';
import { type Election, linkBetween } from '../base/gaps.ts';
import { endingNow, hidesRecords, isTornRecord } from '../base/log-end.ts';
import { isPauseDue, pause } from '../base/pauses.ts';
import { beginPhase } from '../base/phases.ts';
import { IncompleteSourceError, type Source, type SourceLog } from './source.ts';

/** A record of a log. Its body is `bytes[start, end)`, valid until the next record is read. */
export type LogRecord = Readonly<Pick<LogFileReader, 'bytes' | 'start' | 'end' | 'zxid'>>;

/** Consecutive transactions. */
export interface ZxidRange {
  readonly afterZxid: Zxid;
  /** A result of `resolvePoint`. Default: the end of the logs. */
  readonly throughZxid?: Zxid;
}

/**
 * Passes each transaction of a range to `visit`, once and in order.
 *
 * @returns the last transaction; `afterZxid` when there is none
 * @throws ArchiveError when a transaction is missing or damaged
 */
export async function readRecords(
  source: Source,
  range: ZxidRange,
  visit: (record: LogRecord, log: SourceLog) => void,
): Promise<Zxid> {
  return (await replayRecords(source, range, visit)).lastZxid;
}

/** Like `readRecords`, and also returns the elections in the range, for `requireElections`. */
export async function replayRecords(
  source: Source,
  range: ZxidRange,
  visit: (record: LogRecord, log: SourceLog) => void,
): Promise<{ lastZxid: Zxid; elections: Election[] }> {
  const { afterZxid, throughZxid = Number.POSITIVE_INFINITY } = range;
  const elections: Election[] = [];
  if (afterZxid >= throughZxid) return { lastZxid: afterZxid, elections };
  const snapshots = await source.snapshots();
  const later = logsFrom(await source.logs(), afterZxid);
  // The start of an epoch is no transaction. The next one shows whether the logs lead up to it.
  const isEpochStart = range.throughZxid !== undefined && counterOf(range.throughZxid) === 0;
  const count = later.filter(({ zxid }) => zxid <= throughZxid).length + (isEpochStart ? 1 : 0);
  let last = afterZxid;
  // The logs that have ended since `last`. Examining an end takes a buffer of 8 MB, and is not
  // necessary if another log has the very next transaction.
  const ended: OpenLog[] = [];
  for await (const open of openLogs(later.slice(0, count), source.readAhead)) {
    const { log, reader } = open;
    while (reader.next()) {
      open.onRecord();
      if (isPauseDue()) await pause();
      const { zxid } = reader;
      if (zxid <= last) continue;
      if (zxid !== last + 1) {
        requireSoundEnds(ended);
        const link = linkBetween(last, zxid, { snapshots, previousZxid: log.previousZxid });
        if (link === 'gap') throw gapAfter(last, source);
        elections.push({ lastZxid: last, firstZxid: zxid });
      }
      if (zxid > throughZxid) return { lastZxid: last, elections };
      try {
        visit(reader, log);
      } catch (error) {
        throw error instanceof JuteError ? damagedLog(log, reader, error.message) : error;
      }
      if (zxid === throughZxid) return { lastZxid: zxid, elections };
      last = zxid;
      if (ended.length > 0) ended.length = 0;
    }
    ended.unshift(open);
  }
  requireSoundEnds(ended);
  const isComplete =
    range.throughZxid === undefined ||
    (isEpochStart && linkBetween(last, throughZxid + 1, { snapshots }) !== 'gap');
  if (isComplete) return { lastZxid: last, elections };
  throw gapAfter(last, source);
}

/** A failed request changes nothing, and its transaction has no digest. */
export function isSuccess({ bytes, start }: LogRecord): boolean {
  return typeIn(bytes, start) !== OpCode.error;
}

/** Returns the body of a transaction; null if the logs do not have it. */
export async function recordAt(
  logs: readonly SourceLog[],
  zxid: number,
): Promise<Uint8Array | null> {
  const record = await lastRecordThrough(logs, zxid);
  return record?.zxid === zxid ? record.bytes : null;
}

/** Returns the newest readable transaction up to a zxid that is wanted; null if there is none. */
export async function lastRecordThrough(
  logs: readonly SourceLog[],
  throughZxid: number,
  isWanted: (record: LogRecord) => boolean = () => true,
): Promise<{ zxid: Zxid; bytes: Uint8Array } | null> {
  const older = logs.filter(({ zxid }) => zxid <= throughZxid).reverse();
  for await (const { log, file, reader } of openLogs(older)) {
    let offset = -1;
    while (reader.next() && reader.zxid <= throughZxid) {
      if (isPauseDue()) await pause();
      if (!isWanted(reader)) continue;
      offset = reader.offset;
      if (reader.zxid === throughZxid) return copyOf(reader);
    }
    if (offset < 0) continue;
    const again = new LogFileReader(file, log.path, { offset, record: 1 });
    try {
      if (again.next()) return copyOf(again);
    } finally {
      again.close();
    }
  }
  return null;
}

function copyOf({ zxid, bytes, start, end }: LogRecord): { zxid: Zxid; bytes: Uint8Array } {
  return { zxid, bytes: new Uint8Array(bytes.subarray(start, end)) };
}

/** A log and its reader. */
export interface OpenLog {
  readonly log: SourceLog;
  readonly file: LogSource;
  readonly reader: LogFileReader;
  /** Tells the observer of the phases that the work goes on. */
  readonly onRecord: () => void;
}

/** Yields a reader for each log, and closes it afterwards. */
export async function* openLogs(
  logs: readonly SourceLog[],
  readAhead = 0,
): AsyncGenerator<OpenLog> {
  for await (const { log, file, onRecord } of openAhead(logs, readAhead)) {
    const reader = new LogFileReader(file, log.path);
    try {
      yield { log, file, reader, onRecord };
    } finally {
      reader.close();
    }
  }
}

/** Opens logs in the given order, and fetches the next `readAhead` ones meanwhile. */
export async function* openAhead(
  logs: readonly SourceLog[],
  readAhead = 0,
): AsyncGenerator<Omit<OpenLog, 'reader'>> {
  const ahead: Promise<LogSource>[] = [];
  const advance = beginPhase({
    name: 'Reading the log',
    unit: 'file',
    total: logs.length,
    isLoading: true,
  });
  for (const [i, log] of logs.entries()) {
    const current = ahead.shift() ?? log.open();
    for (const later of logs.slice(i + 1 + ahead.length, i + 1 + readAhead)) {
      const opening = later.open();
      // A failure is reported when its log is needed.
      opening.catch(() => {});
      ahead.push(opening);
    }
    if (isPauseDue()) await pause();
    yield { log, file: await current, onRecord: () => advance(0) };
    advance(1);
  }
}

/**
 * Returns the error for a log that cannot be read to its end. A last record that is torn, or that a
 * server is writing, is no error.
 */
export function damageAtEnd(
  log: SourceLog,
  file: LogSource,
  reader: LogFileReader,
): ArchiveError | null {
  if (reader.ending === 'foreign') return damagedLog(log, reader, 'it does not start with "ZKLG"');
  if (hidesRecords(file, log.path, reader)) {
    const place = reader.record === 0 ? 'at its start' : `after ${formatZxid(reader.zxid)}`;
    return damagedLog(log, reader, `it is damaged ${place}, and has later transactions`);
  }
  if (reader.ending !== 'mismatch') return null;
  if (log.isNewest && isTornRecord(file, log.path, reader)) return null;
  const isWrong = endingNow(file, log.path, reader) === 'mismatch';
  return isWrong ? damagedLog(log, reader, 'the checksum is wrong') : null;
}

/** Returns the error for the current record of a reader. */
export function damagedLog(log: SourceLog, reader: LogFileReader, reason: string): ArchiveError {
  return new IncompleteSourceError(
    `Cannot read ${log.path} at offset ${reader.offset}: ${reason}. ` +
      'Use a backup or the files of another member.',
  );
}

function requireSoundEnds(logs: readonly OpenLog[]): void {
  for (const { log, file, reader } of logs) {
    const damage = damageAtEnd(log, file, reader);
    if (damage !== null) throw damage;
  }
}

function gapAfter(zxid: Zxid, source: Source): ArchiveError {
  return new IncompleteSourceError(
    `${source.name} lacks the transactions after ${formatZxid(zxid)}. ` +
      'Choose another zxid or time, or another source.',
  );
}
