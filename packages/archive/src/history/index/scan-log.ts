import {
  hasPathList,
  LogFileReader,
  type LogSource,
  transactionBytesMin,
  typeIn,
} from '@meerkat/engine';
import { JuteError, JuteReader, OpCode } from '@meerkat/protocol';
import { ArchiveError } from '../../base/archive-error.ts';
import { archiveLimits } from '../../base/limits.ts';
import { decodeTransaction, readPath } from '../../base/transaction.ts';
import { damageAtEnd, damagedLog, type LogRecord } from '../../source/read-records.ts';
import type { SourceLog } from '../../source/source.ts';

/**
 * Reads a log and returns its index. A record that repeats a zxid is left out, and has no number.
 *
 * @throws ArchiveError when a record cannot be decoded, or the log has too many paths
 */
export function scanLog(log: SourceLog, file: LogSource): ScannedLog {
  const recordsByPath = new Map<string, number[]>();
  const runs: { -readonly [Field in keyof Run]: number }[] = [];
  const offsets: number[] = [];
  const bareCloses: number[] = [];
  const body = new JuteReader();
  let lastOffset = 0;
  const reader = new LogFileReader(file, log.path);
  try {
    for (let record = 0; reader.next(); ) {
      const { zxid } = reader;
      const run = runs.at(-1);
      if (run !== undefined && zxid <= run.lastZxid) continue;
      if (run?.lastZxid === zxid - 1) run.lastZxid = zxid;
      else runs.push({ firstRecord: record, firstZxid: zxid, lastZxid: zxid });
      if (record % recordsPerOffset === 0) offsets.push(reader.offset);
      lastOffset = reader.offset;
      const paths = changedPaths(reader, body);
      if (paths === null) bareCloses.push(record);
      for (const path of paths ?? []) {
        const records = recordsByPath.get(path);
        if (records === undefined) recordsByPath.set(path, [record]);
        else records.push(record);
      }
      if (recordsByPath.size > archiveLimits.indexedPathsMax) throw tooManyPaths(log);
      record++;
    }
    offsets.push(reader.offset);
    const layout = { runs, offsets, lastOffset, bareCloses };
    return { layout, recordsByPath, damage: damageAtEnd(log, file, reader) };
  } catch (error) {
    throw error instanceof JuteError ? damagedLog(log, reader, error.message) : error;
  } finally {
    reader.close();
  }
}

/** The index of a log in memory. */
export interface ScannedLog {
  readonly layout: LogLayout;
  /** The numbers of the records that change a path, ascending. */
  readonly recordsByPath: ReadonlyMap<string, readonly number[]>;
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

/** Returns null for a closeSession without a list of paths. */
function changedPaths({ bytes, start, end }: LogRecord, body: JuteReader): string[] | null {
  const type = typeIn(bytes, start);
  body.reset(bytes, start + transactionBytesMin, end);
  if (typesWithPathFirst.has(type)) return [readPath(body)];
  if (type === OpCode.closeSession && !hasPathList(body)) return null;
  return decodeTransaction(bytes, start, end).changes.map(({ path }) => path);
}

/** The frequent transactions, which need not be decoded. */
const typesWithPathFirst = new Set<number>([
  OpCode.setData,
  OpCode.create,
  OpCode.create2,
  OpCode.delete,
]);

function tooManyPaths(log: SourceLog): ArchiveError {
  return new ArchiveError(
    `Cannot index ${log.path}: it has more than ${archiveLimits.indexedPathsMax} paths. ` +
      'Search it with "meerkat log --path".',
  );
}
