/**
 * Replays the logs: determines the order of the files, checks that no transaction is missing, and
 * classifies a damaged end of the newest file. Java continues silently when a file ends early, even
 * in the middle of the history; this code refuses to.
 */

import { asZxid, formatZxid, JuteError, shellWord, type Zxid } from '@meerkat/protocol';
import type { Disk } from '../../base/ports.ts';
import type { Thresholds } from '../../base/thresholds.ts';
import type { Chain, ChainLog } from '../chain/chain.ts';
import { logsBetween } from '../chain/verify.ts';
import { type DataFile, listLogs } from '../files/file-names.ts';
import { StorageError } from '../files/storage-error.ts';
import { LogFileReader } from './log-file-reader.ts';
import { fileHeaderBytes } from './log-format.ts';
import { classifyTail } from './log-tail.ts';
import { ReadOrder } from './read-order.ts';

/**
 * Receives the body of a record, `bytes[start, end)`, valid during the call. May throw `JuteError`.
 */
export type RecordSink = (bytes: Uint8Array, start: number, end: number, zxid: Zxid) => void;

/** The remains of a crash at the end of the logs, and their repair. */
export interface LogRepair {
  readonly file: string;
  /** `cut`: the file ends at `offset` afterwards. `removed`: the file had no complete record. */
  readonly action: 'cut' | 'removed';
  readonly offset: number;
  /** Number of bytes from `offset` to the last one that is not zero. */
  readonly droppedBytes: number;
}

/** The result of a replay. */
export interface ReplayedLogs {
  /** The last transaction; `fromZxid` when there is no later one. */
  readonly lastZxid: Zxid;
  /** Number of records passed to the sink. */
  readonly recordCount: number;
  /** Size of their bodies, bytes. */
  readonly recordBytes: number;
  /** The files that were read, oldest first. */
  readonly files: readonly string[];
  /** Those of `files` that have a record, without copies. */
  readonly logs: readonly ReplayedLog[];
  /** The remains of a crash, newest file first. They are not repaired yet. */
  readonly repairs: readonly LogRepair[];
  /** Number of records that were skipped because they had been replayed already. */
  readonly repeatedCount: number;
}

/** A log as a replay has found it. */
export interface ReplayedLog extends ChainLog {
  readonly path: string;
  /** See `LogFileReader`. */
  readonly endsInRecord: boolean;
}

/** Options of a replay. */
export interface ReplayOptions {
  /** The `version-2` directory of `dataLogDir`. */
  readonly directory: string;
  /** The sink gets the transactions after this one. */
  readonly fromZxid: Zxid;
  /**
   * Whether `fromZxid` is the state to continue from, so that the next transaction must follow it
   * directly. If not, the first one can be any.
   */
  readonly anchored: boolean;
  /** How far unsynced writes can reach at the end of the newest file, bytes. */
  readonly tearBytesMax: number;
  /** Default: the files have none. */
  readonly chain?: Chain | null | undefined;
  /** See `unrecordedLogs`. */
  readonly closedZxid?: number | undefined;
  /** Default: `defaultThresholds`. */
  readonly limits?: Thresholds | undefined;
  /** Receives the transactions up to `fromZxid` that are read on the way. */
  readonly skipRecord?: RecordSink | undefined;
}

/**
 * Passes every transaction after `fromZxid` to `sink`, in order, after checking that none is
 * missing. Changes nothing on disk: necessary repairs are returned as `repairs`. A new file is
 * started only after the previous group is durable, so apart from files without any record
 * (ZOOKEEPER-2332), only the newest one can have a torn end.
 *
 * @throws StorageError `logGap`, `logRecordDamaged`, `logHeaderDamaged`
 */
export function replayLogs(disk: Disk, options: ReplayOptions, sink: RecordSink): ReplayedLogs {
  const logs = listLogs(disk, options.directory);
  const repairs: LogRepair[] = [];
  for (let file = logs.at(-1); file !== undefined; file = logs.at(-1)) {
    if (isReplaced(file, options)) break;
    const repair = recordlessFile(disk, file, options.tearBytesMax);
    if (repair === null) break;
    repairs.push(repair);
    logs.pop();
  }
  const files = logsFrom(logs, options.fromZxid);
  const replay = new Replay(options, sink);
  for (const [i, file] of files.entries()) {
    const reader = new LogFileReader(disk, file.path, null, options.limits);
    try {
      replay.readFile(file, reader);
    } finally {
      reader.close();
    }
    if (isReplaced(file, options, reader.zxid)) continue;
    if (reader.ending === 'foreign') throw foreignHeader(file);
    if (i < files.length - 1) {
      if (mayLackEnd(disk, file, reader, options.tearBytesMax)) replay.noteBrokenEnd(file, reader);
      continue;
    }
    const repair = tornFile(disk, file, reader, options.tearBytesMax);
    if (repair !== null) repairs.push(repair);
  }
  const { lastZxid, recordCount, recordBytes, repeatedCount } = replay;
  const paths = files.map((file) => file.path);
  const found = { files: paths, logs: replay.logs, repairs };
  return { lastZxid, recordCount, recordBytes, repeatedCount, ...found };
}

/**
 * Whether the chain shows that a log has nothing to replay, so that damage in it is harmless.
 *
 * @param readZxid the last transaction that was read from it
 */
function isReplaced({ zxid }: DataFile, options: ReplayOptions, readZxid: number = zxid): boolean {
  const { chain, closedZxid = -1, fromZxid } = options;
  if (zxid <= closedZxid) return readZxid <= closedZxid && closedZxid <= fromZxid;
  if (!chain || fromZxid < chain.startZxid || zxid > fromZxid) return false;
  return logsBetween(chain, fromZxid).every(({ firstZxid }) => firstZxid !== zxid);
}

/** Returns null when the file has a record. */
function recordlessFile(disk: Disk, file: DataFile, tearBytesMax: number): LogRepair | null {
  const reader = new LogFileReader(disk, file.path);
  try {
    if (reader.next()) return null;
  } finally {
    reader.close();
  }
  const repair = tornFile(disk, file, reader, tearBytesMax);
  const droppedBytes = repair?.droppedBytes ?? 0;
  return { file: file.path, action: 'removed', offset: 0, droppedBytes };
}

/** Returns the repair for the end of a file that `reader` has read; null when none is needed. */
function tornFile(
  disk: Disk,
  file: DataFile,
  reader: LogFileReader,
  tearBytesMax: number,
): LogRepair | null {
  if (reader.ending === 'foreign') throw foreignHeader(file);
  const offset = reader.ending === 'empty' ? 0 : reader.offset;
  const whole = reader.ending === 'mismatch';
  const { kind, usedBytes } = classifyTail(disk, file.path, offset, whole, tearBytesMax);
  if (kind === 'damaged') throw damagedRecord(file, reader);
  if (kind === 'clean') return null;
  return { file: file.path, action: 'cut', offset, droppedBytes: usedBytes };
}

/**
 * Whether the end of a file is damaged, or more follows after the zeros that seem to end it: a
 * record was written to another place.
 */
function mayLackEnd(
  disk: Disk,
  file: DataFile,
  reader: LogFileReader,
  tearBytesMax: number,
): boolean {
  if (reader.ending !== 'clean') return true;
  return classifyTail(disk, file.path, reader.offset, false, tearBytesMax).kind !== 'clean';
}

/**
 * Returns the logs that may contain transactions after `zxid`: the last one named at or before
 * `zxid + 1`, and all later ones.
 */
export function logsFrom<T extends DataFile>(files: readonly T[], zxid: Zxid): readonly T[] {
  let first = 0;
  for (const [i, file] of files.entries()) if (file.zxid <= zxid + 1) first = i;
  return files.slice(first);
}

class Replay {
  lastZxid: Zxid;
  recordCount = 0;
  recordBytes = 0;
  repeatedCount = 0;
  readonly logs: ReplayedLog[] = [];

  readonly #options: ReplayOptions;
  readonly #sink: RecordSink;
  readonly #order: ReadOrder;
  /** Whether the next transaction must follow `lastZxid`. */
  #anchored: boolean;
  /** An earlier file with a damaged end. Harmless if the next file continues without a gap. */
  #brokenEnd: { file: DataFile; reader: LogFileReader } | null = null;

  constructor(options: ReplayOptions, sink: RecordSink) {
    this.#options = options;
    this.#sink = sink;
    this.lastZxid = options.fromZxid;
    this.#order = new ReadOrder(options.fromZxid, options.chain ?? null);
    this.#anchored = options.anchored;
  }

  readFile(file: DataFile, reader: LogFileReader): void {
    let lastZxid = -1;
    while (reader.next()) {
      this.#takeRecord(file, reader);
      lastZxid = Math.max(lastZxid, reader.zxid);
    }
    const previous = this.logs.at(-1);
    if (previous?.firstZxid === file.zxid && lastZxid > previous.lastZxid) this.logs.pop();
    const { endsInRecord } = reader;
    if (lastZxid >= 0 && this.logs.at(-1)?.firstZxid !== file.zxid)
      this.logs.push({ path: file.path, firstZxid: file.zxid, lastZxid, endsInRecord });
  }

  /** Notes that something may be missing at the end of this file. */
  noteBrokenEnd(file: DataFile, reader: LogFileReader): void {
    this.#brokenEnd = { file, reader };
  }

  #takeRecord(file: DataFile, reader: LogFileReader): void {
    const { zxid } = reader;
    if (zxid <= this.lastZxid) {
      const { fromZxid, skipRecord } = this.#options;
      this.#order.onPassed(zxid);
      if (zxid <= fromZxid) return skipRecord?.(reader.bytes, reader.start, reader.end, zxid);
      // After a damaged end, even a known record may be in the place of a missing one.
      if (this.#brokenEnd !== null || !this.#order.has(zxid)) throw this.#gap(file, reader);
      this.repeatedCount++;
      return;
    }
    if (this.#anchored && !this.#order.isNext(this.lastZxid, zxid, this.#brokenEnd !== null))
      throw this.#gap(file, reader);
    this.#anchored = true;
    this.#brokenEnd = null;
    try {
      this.#sink(reader.bytes, reader.start, reader.end, zxid);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      throw new StorageError(
        'logRecordDamaged',
        { file: file.path, offset: reader.offset, record: reader.record },
        `Cannot apply transaction ${formatZxid(zxid)}, although its checksum is correct: ${error.message}`,
        `Print it with \`meerkat log ${shellWord(file.path)}\`. Start the newer version of ZooKeeper that may have written it, or restore the log.`,
      );
    }
    this.lastZxid = zxid;
    this.#order.onRead(zxid);
    this.recordCount++;
    this.recordBytes += reader.end - reader.start;
  }

  #gap(file: DataFile, reader: LogFileReader): StorageError {
    const broken = this.#brokenEnd;
    if (broken !== null && broken.reader.ending === 'mismatch') {
      return damagedRecord(broken.file, broken.reader);
    }
    const cause =
      broken === null
        ? ''
        : `; ${broken.file.path} ends with an incomplete record at offset ${broken.reader.offset}`;
    return new StorageError(
      'logGap',
      { file: file.path, offset: reader.offset, record: reader.record },
      `Transactions between ${formatZxid(this.lastZxid)} and ${formatZxid(reader.zxid)} ` +
        `are missing${cause}`,
      'Restore the missing log, or a snapshot that is at least as new.',
    );
  }
}

function damagedRecord(file: DataFile, reader: LogFileReader): StorageError {
  return new StorageError(
    'logRecordDamaged',
    { file: file.path, offset: reader.offset, record: reader.record },
    `The transaction after ${formatZxid(reader.zxid)} has a wrong checksum`,
    `Print it with \`meerkat log ${shellWord(file.path)}\`, and restore the log if you have a copy.`,
  );
}

function foreignHeader(file: DataFile): StorageError {
  return new StorageError(
    'logHeaderDamaged',
    { file: file.path, offset: 0 },
    'The log does not start with "ZKLG"',
    `Copy the first ${fileHeaderBytes} bytes from another log file, or move it out of the ` +
      'directory if it is not a ZooKeeper log.',
  );
}

/** Returns the zxid of the last record in the logs; -1 when there is none. */
export function lastLoggedZxid(disk: Disk, directory: string): Zxid {
  const files = listLogs(disk, directory);
  for (let i = files.length - 1; i >= 0; i--) {
    const reader = new LogFileReader(disk, (files[i] as DataFile).path);
    try {
      while (reader.next());
    } finally {
      reader.close();
    }
    if (reader.record > 0) return reader.zxid;
  }
  return asZxid(-1);
}
