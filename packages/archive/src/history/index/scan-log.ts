import { LogFileReader, type LogSource, timeIn } from '@meerkat/engine';
import { JuteError } from '@meerkat/protocol';
import type { ArchiveError } from '../../base/archive-error.ts';
import { isPauseDue, pause } from '../../base/pauses.ts';
import { beginPhase } from '../../base/phases.ts';
import { damageAtEnd, damagedLog } from '../../source/read-records.ts';
import type { LogTimes, SourceLog } from '../../source/source.ts';
import { type PathVisitor, visitPaths } from './changed-paths.ts';

/**
 * Passes each changed path of a log to `visit`, and keeps none. A record that repeats a zxid is
 * left out, and has no number.
 *
 * @throws ArchiveError when a record cannot be decoded
 */
export async function scanLog(
  log: SourceLog,
  file: LogSource,
  visit: PathVisitor,
): Promise<ScannedLog> {
  const runs: { -readonly [Field in keyof Run]: number }[] = [];
  const offsets: number[] = [];
  const bareCloses: number[] = [];
  let [lastOffset, earliestMs, latestMs] = [0, Infinity, -Infinity];
  const advance = beginPhase({ name: `Searching ${log.name}`, unit: 'transaction' });
  const reader = new LogFileReader(file, log.path);
  try {
    for (let record = 0; reader.next();) {
      const { zxid } = reader;
      const run = runs.at(-1);
      if (run !== undefined && zxid <= run.lastZxid) continue;
      if (run?.lastZxid === zxid - 1) run.lastZxid = zxid;
      else runs.push({ firstRecord: record, firstZxid: zxid, lastZxid: zxid });
      if (record % recordsPerOffset === 0) offsets.push(reader.offset);
      lastOffset = reader.offset;
      const timeMs = timeIn(reader.bytes, reader.start);
      earliestMs = Math.min(earliestMs, timeMs);
      latestMs = Math.max(latestMs, timeMs);
      if (!visitPaths(reader, record, visit)) bareCloses.push(record);
      if (++record % recordsPerOffset === 0) advance(recordsPerOffset);
      if (isPauseDue()) await pause();
    }
    offsets.push(reader.offset);
    const layout = { runs, offsets, lastOffset, bareCloses };
    return { layout, times: { earliestMs, latestMs }, damage: damageAtEnd(log, file, reader) };
  } catch (error) {
    throw error instanceof JuteError ? damagedLog(log, reader, error.message) : error;
  } finally {
    reader.close();
  }
}

/** The facts about a log, apart from its paths. */
export interface ScannedLog {
  readonly layout: LogLayout;
  readonly times: LogTimes;
  /** The reason why the rest of the log cannot be read. */
  readonly damage: ArchiveError | null;
}

/** The zxids and places of the records of a log, which are numbered from 0. */
export interface LogLayout {
  readonly runs: readonly Run[];
  /** The file offset of one in `recordsPerOffset` records, then the end of the last record. */
  readonly offsets: readonly number[];
  /** The file offset of the last record. */
  readonly lastOffset: number;
  /** The records that close a session without listing its ephemerals. */
  readonly bareCloses: readonly number[];
}

/** Records with consecutive zxids. */
export interface Run {
  readonly firstRecord: number;
  readonly firstZxid: number;
  readonly lastZxid: number;
}

/** Part of the format of index files. */
export const recordsPerOffset = 64;
