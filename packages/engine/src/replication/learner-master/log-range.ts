import { assert, asZxid, counterOf, formatZxid, type Zxid } from '@meerkat/protocol';
import { defaultLimits } from '../../base/limits.ts';
import { type Disk, DiskError } from '../../base/ports.ts';
import { defaultThresholds, type Thresholds } from '../../base/thresholds.ts';
import type { Chain } from '../../storage/chain/chain.ts';
import { type DataFile, listLogs } from '../../storage/files/file-names.ts';
import { StorageError, type StorageErrorPlace } from '../../storage/files/storage-error.ts';
import { isZero, LogFileReader } from '../../storage/log/log-file-reader.ts';
import { logsFrom, type RecordSink } from '../../storage/log/log-replay.ts';
import { classifyTail } from '../../storage/log/log-tail.ts';
import { ReadOrder } from '../../storage/log/read-order.ts';
import { digestIn, type RecordedDigest } from '../../transactions/transaction-bytes.ts';

/**
 * The transactions that a learner lacks, read from the logs on disk while the newest log is being
 * written (`FileTxnLog.FileTxnIterator`, `LearnerHandler.queueCommittedProposals`). Checks that
 * they continue the learner's history without a gap (ZOOKEEPER-2418). The caller decides up to
 * which transaction they are committed.
 *
 * Call `find` until it returns true; the other members may be used after that. An incomplete record
 * ends the newest file, because it is being written. Every call reads a bounded number of bytes. A
 * purge may remove a file that is still needed: `DiskError`.
 */
export class LogRange {
  /** The last record before the range; -1 when there is none. Set when the start was found. */
  beforeZxid: Zxid = asZxid(-1);
  /** The digest of the tree at the learner's last transaction. */
  afterDigest: RecordedDigest = 'unknown';
  /** The record that contains this digest; -1 when there is none. */
  digestZxid: Zxid = asZxid(-1);
  /** The last record that was passed to a sink; `afterZxid` before the first. */
  lastZxid: Zxid;

  readonly #disk: Disk;
  readonly #limits: Thresholds;
  readonly #directory: string;
  readonly #recorder: { readonly chain: Chain };
  readonly #afterZxid: Zxid;
  readonly #throughZxid: Zxid;
  readonly #files: readonly DataFile[];
  #order: ReadOrder;
  /** Index of the file that `#reader` reads. */
  #index = -1;
  #reader: LogFileReader | null = null;
  /** Whether the reader is at the next record of the range. */
  #isFound = false;
  #isEnded = false;
  #isJoined = false;

  /**
   * Reads the names of the files only.
   *
   * @param directory the `version-2` directory of `dataLogDir`
   * @param recorder has the present chain of the logs
   * @param afterZxid the learner's last transaction
   * @param throughZxid the last transaction of the range; it must be durable and committed
   */
  constructor(
    disk: Disk,
    directory: string,
    recorder: { readonly chain: Chain },
    afterZxid: Zxid,
    throughZxid: Zxid = asZxid(Number.MAX_SAFE_INTEGER),
    limits: Thresholds = defaultThresholds,
  ) {
    this.#limits = limits;
    this.#disk = disk;
    this.#directory = directory;
    this.#recorder = recorder;
    this.#afterZxid = afterZxid;
    this.#throughZxid = throughZxid;
    this.lastZxid = afterZxid;
    this.#order = new ReadOrder(afterZxid, recorder.chain);
    this.#files = logsFrom(listLogs(disk, directory), afterZxid);
  }

  /**
   * Opens the same range with another end, including records written since the search. Closes this
   * one.
   *
   * @param throughZxid the last transaction of the new range
   * @throws StorageError, DiskError
   */
  reopened(throughZxid: Zxid): LogRange {
    const range = new LogRange(
      this.#disk,
      this.#directory,
      this.#recorder,
      this.#afterZxid,
      throughZxid,
      this.#limits,
    );
    const found = this.#reader;
    const path = this.#path();
    this.close();
    range.#order = this.#order;
    range.#order.chain = this.#recorder.chain;
    range.beforeZxid = this.beforeZxid;
    range.afterDigest = this.afterDigest;
    range.digestZxid = this.digestZxid;
    range.#index = range.#files.findIndex((file) => file.path === path);
    if (found !== null && range.#index >= 0) {
      range.#reader = new LogFileReader(this.#disk, path, found, this.#limits);
      range.#openNextFile();
    }
    range.#endSearch();
    // The search did not see later records, or the file is gone.
    if (range.#reader === null && throughZxid > this.#afterZxid) range.#isJoined = false;
    return range;
  }

  /**
   * Searches the next `maxBytes` for the first record after `afterZxid`.
   *
   * @returns whether the search is over
   * @throws StorageError, DiskError
   */
  find(maxBytes: number): boolean {
    for (let bytes = 0; !this.#isFound; bytes += this.#recordBytes()) {
      if (bytes >= maxBytes) return false;
      const isChecked = false;
      const hasRecord = this.#openNextFile(isChecked);
      const zxid = this.#nextZxid();
      if (hasRecord && zxid <= this.#afterZxid) {
        this.#order.onPassed(zxid);
        if (zxid > this.beforeZxid) this.#skipTo(zxid);
      } else if (this.#reader?.isSound !== false) {
        this.#endSearch();
      } else {
        // The file ends here, as for every reader that checks records.
        this.#order.onUnreadable();
        this.#reader.close();
        this.#reader = null;
      }
    }
    return true;
  }

  /**
   * Whether the range continues the learner's history without a gap. It does when the learner's
   * last transaction is in the logs, or directly before them. A zxid with counter 0 is the start of
   * an epoch, not a transaction: then the logs have to begin before it. Also false when the learner
   * has a transaction that this member lacks. Ends the search, if it is still running.
   */
  get isJoined(): boolean {
    this.find(Number.POSITIVE_INFINITY);
    return this.#isJoined;
  }

  /**
   * Approximate size of the range, bytes, without the zeros at the end of the files. Ends the
   * search, if it is still running.
   */
  get sizeBytes(): number {
    this.find(Number.POSITIVE_INFINITY);
    if (this.#reader === null) return 0;
    let bytes = -this.#reader.offset;
    for (const { path } of this.#files.slice(this.#index)) bytes += usedBytes(this.#disk, path);
    return Math.max(0, bytes);
  }

  /** Lower bound of `sizeBytes` before the search: the size of all files but the first. */
  get sizeBytesMin(): number {
    let bytes = 0;
    for (const { path } of this.#files.slice(1)) bytes += usedBytes(this.#disk, path);
    return bytes;
  }

  /**
   * Passes the next records to `sink`, at least `maxBytes` of them if there are so many.
   *
   * @returns false at the end of the range; `lastZxid` tells how far it went
   * @throws StorageError when a record is missing; all records before it were correct
   * @throws DiskError
   */
  next(maxBytes: number, sink: RecordSink): boolean {
    assert(
      this.isJoined,
      'the range continues the history of the learner',
      this.#afterZxid,
      this.beforeZxid,
    );
    let bytes = 0;
    while (bytes < maxBytes && !this.#isEnded) {
      const reader = this.#reader;
      assert(reader !== null, 'a record is read from an open file');
      bytes += this.#recordBytes();
      // A record that was logged twice is passed once, as in a replay.
      if (reader.zxid > this.lastZxid) this.#give(reader, sink);
      else if (reader.zxid > this.#afterZxid && !this.#order.has(reader.zxid)) {
        throw gapError(this.#placeOf(reader), this.lastZxid, reader.zxid);
      } else this.#order.onPassed(reader.zxid);
      this.#isEnded = !this.#openNextFile() || this.#nextZxid() > this.#throughZxid;
    }
    return !this.#isEnded;
  }

  /**
   * Checks that `next` directly follows the range.
   *
   * @throws StorageError when a transaction is missing before `next`
   */
  checkJoins(next: Zxid): void {
    assert(this.#isEnded, 'the reader is at the end of the log', this.lastZxid, next);
    // The range may have ended at a later record that is in the place of another one.
    if (this.#reader !== null && this.#reader.zxid !== next) this.#order.onUnreadable();
    if (this.#order.isNext(this.lastZxid, next)) return;
    throw gapError({ file: this.#path() }, this.lastZxid, next);
  }

  /** Closes the current file. May be called again. */
  close(): void {
    this.#reader?.close();
    this.#reader = null;
    this.#isFound = true;
    this.#isEnded = true;
  }

  #skipTo(zxid: Zxid): void {
    this.beforeZxid = zxid;
    const reader = this.#reader;
    const digest = reader === null ? 'unknown' : digestIn(reader.bytes, reader.start, reader.end);
    if (digest === 'unknown') return;
    this.afterDigest = digest;
    this.digestZxid = zxid;
  }

  #give(reader: LogFileReader, sink: RecordSink): void {
    const { zxid } = reader;
    if (!this.#order.isNext(this.beforeZxid, zxid) && zxid !== this.lastZxid + 1) {
      throw gapError(this.#placeOf(reader), this.beforeZxid, zxid);
    }
    sink(reader.bytes, reader.start, reader.end, zxid);
    this.beforeZxid = zxid;
    this.lastZxid = zxid;
    this.#order.onRead(zxid);
  }

  #placeOf({ offset, record }: LogFileReader): StorageErrorPlace {
    return { file: this.#path(), offset, record };
  }

  #endSearch(): void {
    this.#isFound = true;
    const after = this.#afterZxid;
    const before = this.beforeZxid;
    const next = this.#nextZxid();
    if (next < 0 || next > this.#throughZxid) this.#isEnded = true;
    const isPassed = before === after || (counterOf(after) === 0 && before >= 0);
    this.#isJoined =
      next === after + 1 || (isPassed && (next < 0 || this.#order.isNext(before, next)));
  }

  /** The record at the reader's position; -1 when there is none. */
  #nextZxid(): Zxid {
    return this.#reader?.zxid ?? asZxid(-1);
  }

  #recordBytes(): number {
    return this.#reader === null ? 0 : this.#reader.end - this.#reader.start;
  }

  /**
   * Moves the reader to the next record, in the next file if necessary.
   * @returns false when there is none
   */
  #openNextFile(isChecked = true): boolean {
    for (;;) {
      if (this.#reader?.next(isChecked) === true) return true;
      if (this.#reader?.ending === 'foreign') throw this.#foreignHeader();
      if (this.#reader !== null && this.#endsEarly(this.#reader)) this.#order.onUnreadable();
      this.#reader?.close();
      this.#reader = null;
      const file = this.#files[this.#index + 1];
      if (file === undefined) return false;
      this.#index++;
      this.#reader = new LogFileReader(this.#disk, file.path, null, this.#limits);
    }
  }

  /** Whether more follows the last record that was read, if only one that is being written. */
  #endsEarly({ offset }: LogFileReader): boolean {
    const { logGroupBytesMax } = defaultLimits;
    return classifyTail(this.#disk, this.#path(), offset, false, logGroupBytesMax).kind !== 'clean';
  }

  #foreignHeader(): StorageError {
    return new StorageError(
      'logHeaderDamaged',
      { file: this.#path(), offset: 0 },
      'Cannot send a log that does not start with "ZKLG"',
      'The learner gets a snapshot instead. If the file is not a ZooKeeper log, move it out of the directory.',
    );
  }

  #path(): string {
    return this.#files[this.#index]?.path ?? '';
  }
}

/**
 * Whether `error` was thrown by a `LogRange` because of damaged or missing logs. The server can
 * continue.
 */
export function isUnreadableLog(error: unknown): error is StorageError | DiskError {
  return error instanceof StorageError || error instanceof DiskError;
}

function gapError(place: StorageErrorPlace, before: Zxid, next: Zxid): StorageError {
  return new StorageError(
    'logGap',
    place,
    `Cannot send the logs from transaction ${formatZxid(before)} to ${formatZxid(next)}: ` +
      'transactions between them are missing',
    'The learner gets a snapshot instead.',
  );
}

/** Size of the step in which records are distinguished from the zeros after them, bytes. */
const probeBytes = 4096;

/**
 * Estimates the bytes of a file before the zeros at its end, rounded up to `probeBytes`. Records
 * that contain as many zeros make the result smaller.
 */
function usedBytes(disk: Disk, path: string): number {
  const isUsed = (chunk: number): boolean => {
    const bytes = disk.readRange(path, chunk * probeBytes, probeBytes);
    return !isZero(bytes, 0, bytes.length);
  };
  const fileBytes = Math.max(0, disk.sizeBytes(path));
  let low = 0;
  let high = Math.ceil(fileBytes / probeBytes);
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (isUsed(middle)) low = middle + 1;
    else high = middle;
  }
  return Math.min(fileBytes, low * probeBytes);
}
