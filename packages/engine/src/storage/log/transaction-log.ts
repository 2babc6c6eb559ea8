import { assert, type JuteWriter, type Zxid } from '@meerkat/protocol';
import {
  type Clock,
  type Disk,
  type DiskDone,
  DiskError,
  type WritableFile,
} from '../../base/ports.ts';
import { LatencySummary, Summary } from '../../base/summary.ts';
import { defaultThresholds, type Thresholds } from '../../base/thresholds.ts';
import { logFileName } from '../files/file-names.ts';
import { fileHeaderBytes, paddingRoomBytes, recordEnd, recordHeadBytes } from './log-format.ts';
import { LogGroup } from './log-group.ts';
import { writeRecordChecksums } from './record-checksums.ts';

/**
 * Writes the transaction log with group commit, and reports when transactions are durable. Any disk
 * failure is final: after a failed fsync the content of the disk is unknown, so nothing more is
 * acknowledged.
 *
 * Records are encoded directly into the forming group. While the disk writes one group, the next
 * one forms in another buffer. When the disk is done, the next group is written at once, and only
 * then the durable one is reported: the disk works while transactions are applied and answered. So
 * the load decides how many transactions share a sync, and none waits for others.
 *
 * A new file begins only when the previous one is durable, so a crash can tear only the newest. Its
 * first group is reported only when the `LogRecorder` has recorded the file.
 *
 * A file is extended like ZooKeeper's (`FilePadding.java`: one byte at the end of the next step),
 * and zeros are written a little ahead of the records, between two groups. A sync is a third faster
 * when its blocks are allocated already. Existing files are never appended to.
 *
 * **With `sync`, a file is extended durably before a group needs the room,** so no crash makes it
 * end within a record. The first extension shares the sync of the first group. It follows that
 * group, because ZooKeeper refuses a file of zeros.
 */
export class TransactionLog {
  readonly #disk: Disk;
  readonly #options: TransactionLogOptions;
  readonly #limits: Thresholds;
  readonly #listener: TransactionLogListener;
  readonly #clock: Clock;

  #forming: LogGroup = new LogGroup();
  /** The group that is being written; empty when there is none. */
  #leaving: LogGroup = new LogGroup();
  /** The durable group that is being reported; empty when there is none. */
  #settling: LogGroup = new LogGroup();
  #flushRequested = false;
  #rollRequested = false;
  #pauses = 0;
  #lastZxid: Zxid;
  /** The last record that the disk has taken. */
  #writtenZxid: Zxid;

  #file: WritableFile | null = null;
  #path = '';
  /** File offset of the next record. */
  #position = 0;
  /** Size of the file including its padding; 0 if it has none. */
  #paddedBytes = 0;
  /** Offset up to which zeros or records were written. */
  #filledBytes = 0;
  #lastGroupBytes = 0;
  /** Whether the zeros have to be checked, once per group. */
  #isFillDue = false;

  #step: Step = 'idle';
  #stepStartMs = 0;
  /** Duration of the last write of a group, ms. */
  #groupMs = 0;
  /** Number of former files that are not closed yet. */
  #retiring = 0;
  /** In the order of their zxids, each of which is the last record that it waits for. */
  readonly #barriers: { readonly zxid: Zxid; readonly done: DiskDone }[] = [];
  #closeDone: DiskDone | null = null;
  #failure: DiskError | null = null;
  /** Time until groups were durable, ms; empty without `sync` (`FileTxnLog`: `fsynctime`). */
  readonly syncTime: LatencySummary = new LatencySummary();
  /** Number of transactions in each written group. */
  readonly groupSizes: Summary = new Summary();

  readonly #onStepDone = (error: DiskError | null): void => this.#endStep(error);

  constructor(
    disk: Disk,
    options: TransactionLogOptions,
    listener: TransactionLogListener,
    clock: Clock,
  ) {
    assert(options.preAllocBytes >= 0, 'preAllocBytes is not negative', options.preAllocBytes);
    assert(options.groupBytesMax > 0, 'groupBytesMax is positive', options.groupBytesMax);
    this.#disk = disk;
    this.#options = options;
    this.#limits = options.limits ?? defaultThresholds;
    this.#listener = listener;
    this.#clock = clock;
    this.#lastZxid = options.lastZxid;
    this.#writtenZxid = options.lastZxid;
  }

  /**
   * The buffer of the forming group. It changes between groups, so read this property for each
   * record.
   */
  get writer(): JuteWriter {
    return this.#forming.writer;
  }

  /** Number of records that are not durable yet. */
  get pendingCount(): number {
    return this.#forming.count + this.#leaving.count + this.#settling.count;
  }

  /** Size of the records that are not durable yet, bytes. */
  get pendingBytes(): number {
    return this.#forming.pendingBytes + this.#leaving.pendingBytes + this.#settling.pendingBytes;
  }

  /** Time for which the disk has worked on the current operation, ms; 0 when there is none. */
  get busyMs(): number {
    return this.#step === 'idle' ? 0 : this.#clock.monotonicMs() - this.#stepStartMs;
  }

  /** The zxid of the last appended record, durable or not. */
  get lastZxid(): Zxid {
    return this.#lastZxid;
  }

  /** Path of the current file; empty before the first group. */
  get path(): string {
    return this.#path;
  }

  /** Size of the current file without its padding, bytes. */
  get fileBytes(): number {
    return this.#position;
  }

  /**
   * Starts a record: leaves room for its checksum and length. The caller writes TxnHeader, txn and
   * digest into `writer`, then calls `endRecord` or `cancelRecord` before any other method.
   *
   * @returns the argument for `endRecord` and `cancelRecord`
   */
  beginRecord(): number {
    return this.#forming.writer.reserve(recordHeadBytes);
  }

  /**
   * Ends the record that started at `start`: fills in its length. The checksum follows with its
   * group.
   *
   * @param zxid zxid of the record, larger than all before
   */
  endRecord(start: number, zxid: Zxid): void {
    assert(zxid > this.#lastZxid, 'zxids in the log increase', this.#lastZxid, zxid);
    const group = this.#forming;
    const writer = group.writer;
    const bodyStart = start + recordHeadBytes;
    const bodyEnd = writer.length;
    assert(bodyEnd > bodyStart, 'a log record has a body', start, bodyEnd);
    writer.view.setInt32(start, 0);
    writer.view.setInt32(start + 8, bodyEnd - bodyStart);
    writer.writeByte(recordEnd);
    this.#lastZxid = zxid;
    group.add(zxid, this.#options.groupBytesMax);
    const { openBytes } = group;
    if (this.#step === 'idle' && (openBytes === 0 || openBytes >= this.#limits.logEarlyGroupBytes))
      this.flush();
  }

  /** Removes everything written since `beginRecord`. */
  cancelRecord(start: number): void {
    const writer = this.#forming.writer;
    assert(start + recordHeadBytes <= writer.length, 'a log record is cancelled once', start);
    writer.length = start;
  }

  /** Ends a turn: writes the formed group as soon as the disk is free. */
  flush(): void {
    if (this.#forming.count === 0) return;
    this.#flushRequested = true;
    this.#startNextStep();
  }

  get isPaused(): boolean {
    return this.#pauses > 0;
  }

  /**
   * Begins no disk operation until another file is written. Call the result then. After an error,
   * the log drops its records, as after one of its own.
   */
  pause(): DiskDone {
    this.#pauses++;
    return (error) => {
      this.#pauses--;
      this.#failure ??= error;
      this.#startNextStep();
    };
  }

  /** Starts a new file with the next group. */
  requestRoll(): void {
    this.#rollRequested = true;
  }

  /**
   * Calls `done` when all records appended so far are durable, even if `sync` is off. Snapshots
   * need that before they get their names. Later records do not delay it, since a busy log is never
   * empty. `done` can be called immediately.
   */
  barrier(done: DiskDone): void {
    this.#barriers.push({ zxid: this.#lastZxid, done });
    this.#flushRequested = true;
    this.#startNextStep();
  }

  /**
   * Writes and syncs all pending records, and closes the file. No record may follow. `done` can be
   * called immediately.
   */
  close(done: DiskDone): void {
    assert(this.#closeDone === null, 'a log is closed once');
    this.#closeDone = done;
    this.#flushRequested = true;
    this.#startNextStep();
  }

  /** Starts the next disk operation, if the disk is free. */
  #startNextStep(): void {
    if (this.#failure !== null) return this.#refuse(this.#failure);
    if (this.#step !== 'idle' || this.isPaused) return;
    if (this.#isFillDue && this.#fill()) return;
    if (this.#isBarrierReached) return this.#passBarriers();
    if (this.#leaving.count === 0 && this.#flushRequested) this.#swap();
    if (this.#leaving.count > 0) return this.#writePart();
    if (this.#settling.count > 0) return;
    if (this.#closeDone !== null && this.#retiring === 0) this.#closeFile();
  }

  #swap(): void {
    this.#flushRequested = false;
    if (this.#forming.count === 0) return;
    const formed = this.#forming;
    this.#forming = this.#leaving;
    this.#leaving = formed;
    formed.seal();
  }

  #writePart(): void {
    const group = this.#leaving;
    if (this.#rollRequested && !this.#retireFile()) return;
    if (this.#file === null && !this.#createFile(group.partFirstZxid)) return;
    const file = this.#file;
    assert(file !== null, 'a log that is written has a file');
    const newFile = this.#position === 0;
    if (this.#paddedBytes > 0 && this.#neededBytes >= this.#paddedBytes) return this.#extend(file);
    assert(
      !newFile || group.partStart >= fileHeaderBytes,
      'there is room for a header',
      group.partStart,
    );
    let start = group.partStart;
    writeRecordChecksums(group.writer, start, group.partEnd);
    if (newFile) {
      start -= fileHeaderBytes;
      group.putHeader(start);
    }
    const bytes = group.writer.bytes;
    const isExtendedNext = newFile && this.#options.preAllocBytes > 0;
    this.#begin(isExtendedNext ? 'firstGroup' : 'group');
    const sync = this.#needsSync && !isExtendedNext;
    file.write(bytes, start, group.partEnd, this.#position, sync, this.#onStepDone);
  }

  /** A recorded file has to outlast a power failure, also without `sync`. */
  get #needsSync(): boolean {
    return this.#options.sync || (this.#position === 0 && this.#options.recorder !== undefined);
  }

  /** The size that the file has to exceed for the next group. */
  get #neededBytes(): number {
    const { partStart, partEnd } = this.#leaving;
    return (this.#position || fileHeaderBytes) + partEnd - partStart + paddingRoomBytes;
  }

  #extend(file: WritableFile): void {
    const { preAllocBytes, sync } = this.#options;
    const { partStart, partEnd } = this.#leaving;
    const isLong = this.#position > 0 && partEnd - partStart > paddingRoomBytes;
    const aheadBytes = isLong ? groupsPerExtension * (partEnd - partStart) : 0;
    const steps =
      Math.floor((this.#neededBytes + aheadBytes - fileHeaderBytes) / preAllocBytes) + 1;
    this.#paddedBytes = fileHeaderBytes + steps * preAllocBytes;
    this.#begin('extend');
    file.write(zeros, 0, 1, this.#paddedBytes - 1, sync && this.#position > 0, this.#onStepDone);
  }

  /** A full disk may refuse the padding, and still take records. They go to a file without one. */
  #onExtended(file: WritableFile, isRefused: boolean): void {
    if (isRefused) this.#paddedBytes = 0;
    if (this.#position > 0) {
      this.#rollRequested ||= isRefused;
      return this.#resume();
    }
    this.#begin('group');
    if (this.#needsSync) file.sync(this.#onStepDone);
    else this.#onGroupWritten();
  }

  /** The header and the first group are written together, so that no file has a header only. */
  #createFile(firstZxid: Zxid): boolean {
    this.#path = `${this.#options.directory}/${logFileName(firstZxid)}`;
    this.#position = 0;
    this.#paddedBytes = 0;
    this.#filledBytes = 0;
    try {
      this.#file = this.#disk.create(this.#path, { compression: 'none', replace: false });
      return true;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#file = null;
      this.#fail(error);
      return false;
    }
  }

  /**
   * Prepares to close the current file. Returns false when it has to be synced first: if a later
   * file survived a crash and the end of this one did not, there would be a gap.
   */
  #retireFile(): boolean {
    this.#rollRequested = false;
    const file = this.#file;
    if (file === null) return true;
    this.#file = null;
    this.#retiring++;
    const closed: DiskDone = () => {
      this.#retiring--;
      this.#startNextStep();
    };
    if (this.#options.sync) {
      file.close(closed);
      return true;
    }
    this.#begin('retire');
    file.sync((error) => {
      file.close(closed);
      this.#onStepDone(error);
    });
    return false;
  }

  #begin(step: Step): void {
    this.#step = step;
    this.#stepStartMs = this.#clock.monotonicMs();
  }

  #endStep(error: DiskError | null): void {
    const step = this.#step;
    assert(step !== 'idle', 'only a running disk operation ends');
    if ((step === 'group' || step === 'firstGroup') && error !== null) this.#cutFailedGroup();
    if (this.#failure !== null) {
      this.#step = 'idle';
      return this.#refuse(this.#failure);
    }
    // A full disk can refuse to extend a file, and still have room in allocated blocks.
    const harmless = (step === 'extend' || step === 'fill') && error?.code === 'ENOSPC';
    // Without its recorded end, a log is recovered as after a crash.
    if (error !== null && !harmless && step !== 'recordEnd') {
      this.#step = 'idle';
      return this.#fail(error);
    }
    const file = this.#file;
    if (step === 'firstGroup' && file !== null) return this.#extend(file);
    if (step === 'extend' && file !== null) return this.#onExtended(file, harmless);
    if (step === 'group') return this.#onGroupWritten();
    if (step === 'recordBegin') return this.#endGroup();
    if (step === 'barrier') this.#releaseBarriers(null);
    if (harmless) this.#filledBytes = Number.POSITIVE_INFINITY;
    this.#resume();
  }

  /**
   * Removes a group that did not reach the disk. After a failed fsync, Linux keeps its bytes in the
   * cache and calls them clean: the next process would recover and acknowledge them, and a power
   * failure would leave a hole.
   */
  #cutFailedGroup(): void {
    try {
      this.#disk.truncate(this.#path, this.#position);
    } catch (error) {
      // The first failure is the one that is reported.
      if (!(error instanceof DiskError)) throw error;
    }
  }

  /** No operation is running: starts the next one. */
  #resume(): void {
    this.#step = 'idle';
    this.#flushRequested = true;
    this.#startNextStep();
  }

  #onGroupWritten(): void {
    const { recorder } = this.#options;
    this.#groupMs = this.#clock.monotonicMs() - this.#stepStartMs;
    if (this.#position > 0 || recorder === undefined) return this.#endGroup();
    this.#begin('recordBegin');
    const isPadded = this.#options.sync && this.#paddedBytes > 0;
    recorder.recordBegin(this.#leaving.partFirstZxid, isPadded, this.#onStepDone);
  }

  #endGroup(): void {
    const group = this.#leaving;
    const elapsedMs = this.#groupMs;
    if (this.#options.sync) this.syncTime.add(elapsedMs);
    this.groupSizes.add(group.partCount);
    const written = group.partEnd - group.partStart;
    this.#position += this.#position === 0 ? written + fileHeaderBytes : written;
    this.#writtenZxid = group.partLastZxid;
    this.#options.onWritten?.(this.#path, this.#position, this.#writtenZxid);
    this.#lastGroupBytes = written;
    this.#filledBytes = Math.max(this.#filledBytes, this.#position);
    this.#isFillDue = true;
    const limit = this.#options.sizeLimitBytes;
    if (limit > 0 && this.#position > limit) this.#rollRequested = true;
    if (elapsedMs > this.#options.fsyncWarningMs) this.#listener.onSlowSync(elapsedMs);
    this.#report(group);
  }

  /** Starts the next disk operation, then reports the next part of `group` as durable. */
  #report(group: LogGroup): void {
    const { partStart, partEnd, partCount, partLastZxid } = group;
    const isWhole = partCount === group.count;
    if (isWhole) {
      assert(this.#settling.count === 0, 'one log group is reported at a time');
      this.#leaving = this.#settling;
      this.#settling = group;
      this.#resume();
      if (this.#failure !== null) return;
    }
    // While a group has further parts, their header may be written into this one.
    const { bytes } = group.writer;
    this.#listener.onGroupDurable(bytes, partStart, partEnd, partCount, partLastZxid);
    group.dropPart(this.#options.groupBytesMax);
    if (!isWhole) return this.#resume();
    this.#flushRequested = true;
    this.#startNextStep();
  }

  /** Writes zeros ahead of the records. Returns true when an operation was started. */
  #fill(): boolean {
    const file = this.#file;
    this.#isFillDue = false;
    if (file === null || this.#rollRequested) return false;
    const ahead = this.#filledBytes - this.#position;
    // A large group hardly benefits from allocated blocks, and zeros would double the written data.
    if (this.#lastGroupBytes > this.#limits.logLongGroupBytes) return false;
    const zerosBytes = Math.min(this.#limits.logZerosBytes, zeros.length);
    if (ahead >= zerosBytes / 2 || this.#filledBytes >= this.#paddedBytes) return false;
    const start = this.#filledBytes;
    const end = Math.min(start + zerosBytes, this.#paddedBytes);
    this.#filledBytes = end;
    this.#begin('fill');
    file.write(zeros, 0, end - start, start, false, this.#onStepDone);
    return true;
  }

  get #isBarrierReached(): boolean {
    const first = this.#barriers.at(0);
    return first !== undefined && first.zxid <= this.#writtenZxid;
  }

  #passBarriers(): void {
    // Barriers are released after their records were reported.
    if (this.#settling.count > 0) return;
    // A snapshot replaces a log only if the end of that log is recorded.
    if (this.#rollRequested && !this.#retireFile()) return;
    const { recorder } = this.#options;
    if (this.#file === null && recorder?.isEndDue === true) {
      this.#begin('recordEnd');
      return recorder.recordEnd(this.#onStepDone);
    }
    if (this.#options.sync || this.#file === null) {
      this.#releaseBarriers(null);
      return this.#startNextStep();
    }
    this.#begin('barrier');
    this.#file.sync(this.#onStepDone);
  }

  /** Releases the barriers whose records are written; all after an error. */
  #releaseBarriers(error: DiskError | null): void {
    const reached = this.#barriers.filter(
      ({ zxid }) => error !== null || zxid <= this.#writtenZxid,
    );
    for (const { done } of this.#barriers.splice(0, reached.length)) done(error);
  }

  #closeFile(): void {
    const file = this.#file;
    this.#file = null;
    const done = this.#closeDone;
    assert(done !== null, 'a log that closes has a callback');
    const { recorder, sync } = this.#options;
    if (file === null && recorder?.isEndDue !== true) return done(null);
    const closed: DiskDone = (error) => {
      if (error === null && recorder?.isEndDue === true) recorder.recordEnd(() => done(null));
      else done(error);
    };
    this.#begin('close');
    if (file === null) closed(null);
    else if (sync) file.close(closed);
    else file.sync((error) => file.close((closeError) => closed(error ?? closeError)));
  }

  #fail(error: DiskError): void {
    if (this.#failure !== null) return;
    this.#failure = error;
    this.#listener.onLogFailed(error);
    this.#refuse(error);
  }

  /** Drops records that come after a failure, so that they do not accumulate. */
  #refuse(error: DiskError): void {
    this.#forming.clear();
    this.#releaseBarriers(error);
    const file = this.#file;
    const done = this.#closeDone;
    if (done === null || this.#step !== 'idle') return;
    this.#closeDone = () => undefined;
    this.#file = null;
    this.#step = 'close';
    if (file === null) done(error);
    else file.close(() => done(error));
  }
}

/** Options of a `TransactionLog`. */
export interface TransactionLogOptions {
  /** The existing `version-2` directory of `dataLogDir`. */
  readonly directory: string;
  /** The last transaction in the logs or the snapshot. The first record is later. */
  readonly lastZxid: Zxid;
  /** Step in which a file is extended, bytes; 0 for none. `preAllocSize` is in KB. */
  readonly preAllocBytes: number;
  /** Whether groups are synced before they are reported. `forceSync`. */
  readonly sync: boolean;
  /**
   * Size of a file after which a new one is started, without padding, bytes; 0 or less for no
   * limit.
   */
  readonly sizeLimitBytes: number;
  /** Limit for one write, bytes. A single record can be longer. */
  readonly groupBytesMax: number;
  /** Duration of a group that is reported as slow, ms. `fsync.warningthresholdms`. */
  readonly fsyncWarningMs: number;
  /** Default: `defaultThresholds`. */
  readonly limits?: Thresholds;
  /** Called when a file has grown to `sizeBytes` without its padding, and ends with `lastZxid`. */
  readonly onWritten?: (path: string, sizeBytes: number, lastZxid: Zxid) => void;
  /** Default: the files are not recorded. */
  readonly recorder?: LogRecorder;
}

/** Records the files of a log durably. The log makes one call at a time. */
export interface LogRecorder {
  /** Whether the record lacks the end of the last file. */
  readonly isEndDue: boolean;
  /** The first group of a new file is durable, and so are all earlier files. */
  recordBegin(firstZxid: Zxid, isPadded: boolean, done: DiskDone): void;
  /** All files are durable, and none of them will grow. */
  recordEnd(done: DiskDone): void;
}

/** Receives the events of the log. */
export interface TransactionLogListener {
  /**
   * A group is on disk: `count` complete records as in the file, in order. The bytes are valid
   * during the call. Records may be appended during the call.
   */
  onGroupDurable(
    bytes: Uint8Array,
    start: number,
    end: number,
    count: number,
    lastZxid: Zxid,
  ): void;
  /** The disk has failed. Called once; no group is reported after it. */
  onLogFailed(error: DiskError): void;
  /** A group took longer than `fsyncWarningMs`. */
  onSlowSync(elapsedMs: number): void;
}

/** The current disk operation of the log. */
type Step =
  | 'idle'
  | 'firstGroup'
  | 'group'
  | 'recordBegin'
  | 'recordEnd'
  | 'extend'
  | 'fill'
  | 'retire'
  | 'barrier'
  | 'close';

const zeros = new Uint8Array(defaultThresholds.logZerosBytes);

/**
 * The extension for a long group makes room for so many more. Each extension takes a sync, so with
 * a small `preAllocSize`, long groups would otherwise take two syncs each.
 */
const groupsPerExtension = 16;
