import { follows, LogFileReader, type LogSource, logsFrom } from '@meerkat/engine';
import { counterOf, formatZxid, JuteError, type Zxid } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import { endingNow, hidesRecords, isTornRecord } from '../base/log-end.ts';
import type { Source, SourceLog, SourceSnapshot } from './source.ts';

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
  const { afterZxid, throughZxid = Number.POSITIVE_INFINITY } = range;
  if (afterZxid >= throughZxid) return afterZxid;
  const snapshots = await source.snapshots();
  const logs = logsFrom(await source.logs(), afterZxid).filter(({ zxid }) => zxid <= throughZxid);
  let last = afterZxid;
  // The logs that have ended since `last`. Examining an end takes a buffer of 8 MB, and is not
  // necessary if another log has the very next transaction.
  const ended: OpenLog[] = [];
  for await (const { log, file, reader } of openLogs(logs, source.readAhead)) {
    while (reader.next()) {
      const { zxid } = reader;
      if (zxid <= last) continue;
      if (zxid !== last + 1) {
        requireSoundEnds(ended);
        if (!isNext(last, zxid, log, snapshots)) throw gapAfter(last, source);
      }
      if (zxid > throughZxid) return last;
      try {
        visit(reader, log);
      } catch (error) {
        throw error instanceof JuteError ? damagedLog(log, reader, error.message) : error;
      }
      if (zxid === throughZxid) return zxid;
      last = zxid;
      if (ended.length > 0) ended.length = 0;
    }
    ended.unshift({ log, file, reader });
  }
  requireSoundEnds(ended);
  // A zxid with the counter 0 is the start of an epoch, not a transaction.
  if (range.throughZxid === undefined || counterOf(range.throughZxid) === 0) return last;
  throw gapAfter(last, source);
}

/** A log and its reader. */
export interface OpenLog {
  readonly log: SourceLog;
  readonly file: LogSource;
  readonly reader: LogFileReader;
}

/** Yields a reader for each log, and closes it afterwards. */
export async function* openLogs(
  logs: readonly SourceLog[],
  readAhead = 0,
): AsyncGenerator<OpenLog> {
  for await (const { log, file } of openAhead(logs, readAhead)) {
    const reader = new LogFileReader(file, log.path);
    try {
      yield { log, file, reader };
    } finally {
      reader.close();
    }
  }
}

/** Opens logs in the given order, and fetches the next `readAhead` ones meanwhile. */
export async function* openAhead(
  logs: readonly SourceLog[],
  readAhead = 0,
): AsyncGenerator<{ log: SourceLog; file: LogSource }> {
  const ahead: Promise<LogSource>[] = [];
  for (const [i, log] of logs.entries()) {
    const current = ahead.shift() ?? log.open();
    for (const later of logs.slice(i + 1 + ahead.length, i + 1 + readAhead)) {
      const opening = later.open();
      // A failure is reported when its log is needed.
      opening.catch(() => {});
      ahead.push(opening);
    }
    yield { log, file: await current };
  }
}

/**
 * Whether `next`, a transaction in `log`, directly follows `last`. The start of an epoch fits every
 * earlier zxid, but a snapshot between the two may have replaced transactions.
 */
export function isNext(
  last: Zxid,
  next: Zxid,
  log: SourceLog,
  snapshots: readonly SourceSnapshot[],
): boolean {
  if (next === last + 1) return true;
  if (!follows(last, next) || last < (log.previousZxid ?? 0)) return false;
  return !snapshots.some(({ zxid }) => zxid > last && zxid < next);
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
  return new ArchiveError(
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
  return new ArchiveError(
    `${source.name} lacks the transactions after ${formatZxid(zxid)}. ` +
      'Choose another zxid or time, or another source.',
  );
}
