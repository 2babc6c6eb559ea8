import { assert, JuteWriter, type Zxid } from '@meerkat/protocol';
import { adler32, adler32Seed } from '../../base/checksums.ts';
import type {
  Clock,
  Compression,
  Disk,
  DiskDone,
  TimerListener,
  WritableFile,
} from '../../base/ports.ts';
import { DiskError } from '../../base/ports.ts';
import { defaultThresholds } from '../../base/thresholds.ts';
import { snapshotFileName, unfinishedSnapshotFileName } from '../files/file-names.ts';
import {
  beginTables,
  type SnapshotCursor,
  type SnapshotDigest,
  type SnapshotSource,
  type WritePart,
  writeSnapshotHeader,
} from './snapshot-format.ts';

/**
 * Writes snapshots in slices while the replica serves, one snapshot at a time. A failure is
 * reported and does not stop the replica: older snapshots and the logs still contain everything.
 *
 * A slice is serialized and written, followed by a pause three times as long, so that requests get
 * at least three quarters of the time. The next slice starts only after the disk has taken the last
 * one. Until the file is durable, it has a name that no server reads; then it is renamed. So a
 * damaged snapshot was damaged later, and is not the remains of a crash. Java's own snapshots do
 * not allow that distinction.
 */
export class SnapshotWriter implements TimerListener {
  readonly #disk: Disk;
  readonly #clock: Clock;
  readonly #options: SnapshotWriterOptions;
  readonly #listener: SnapshotListener;
  #slice: JuteWriter = new JuteWriter();

  #run: SnapshotRun | null = null;
  /** Size of the last snapshot, bytes. */
  #lastBytes = 0;
  #hasPauses = true;
  #closeDone: DiskDone | null = null;
  #isAbandoned = false;

  readonly #onSliceWritten = (error: DiskError | null): void => this.#endSlice(error);
  readonly #onLogDurable = (error: DiskError | null): void => this.#syncFile(error);
  readonly #onSynced = (error: DiskError | null): void => this.#closeFile(error);
  readonly #onClosed = (error: DiskError | null): void => this.#rename(error);
  readonly #onRenamed = (error: DiskError | null): void => this.#finish(error);

  constructor(
    disk: Disk,
    clock: Clock,
    options: SnapshotWriterOptions,
    listener: SnapshotListener,
  ) {
    assert(options.sliceBytes > 0 && options.sliceMs > 0, 'a snapshot slice has a positive size');
    this.#disk = disk;
    this.#clock = clock;
    this.#options = options;
    this.#listener = listener;
  }

  /** Whether a snapshot is being written. */
  get busy(): boolean {
    return this.#run !== null;
  }

  /**
   * Starts a snapshot of `source`, named after its last transaction. Returns false when one is
   * being written; the request is dropped then, as in Java.
   *
   * @param hasPauses false when no client is served meanwhile
   */
  start(source: SnapshotSource, hasPauses = true): boolean {
    if (this.#run !== null) return false;
    const zxid = source.lastZxid();
    const { directory, compression } = this.#options;
    const path = `${directory}/${unfinishedSnapshotFileName(zxid, compression)}`;
    let file: WritableFile;
    try {
      // A snapshot that does not fit would fill the disk, and make the log fail as well.
      if (this.#disk.freeBytes(directory) < this.#lastBytes) {
        throw new DiskError('ENOSPC', path, 'write');
      }
      file = this.#disk.create(path, { compression, replace: true });
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#listener.onSnapshotFailed(zxid, error);
      return true;
    }
    const startMs = this.#clock.monotonicMs();
    this.#run = new SnapshotRun(zxid, source, path, file, startMs);
    this.#hasPauses = hasPauses;
    // The slices of a received snapshot may have made the last buffer large.
    this.#slice = new JuteWriter();
    this.#run.writeHead(this.#slice);
    this.#writeSlice(this.#run, startMs);
    return true;
  }

  /** Cancels the current snapshot, if there is one. `done` can be called immediately. */
  close(done: DiskDone): void {
    assert(this.#closeDone === null, 'a snapshot writer is closed once');
    if (this.#run === null) return done(null);
    this.#closeDone = done;
  }

  /** Like `close`, but for good, and a snapshot that is already complete gets no name either. */
  abandon(): void {
    this.#isAbandoned = true;
    this.close(() => {});
  }

  /** Continues after the pause between two slices. */
  onTimer(): void {
    const run = this.#run;
    assert(run !== null, 'a pause is part of a snapshot');
    if (this.#closeDone !== null) return this.#discard(run, null);
    this.#slice.clear();
    this.#writeSlice(run, this.#clock.monotonicMs());
  }

  #writeSlice(run: SnapshotRun, startMs: number): void {
    run.fillSlice(this.#slice, this.#clock, startMs, this.#options);
    const length = this.#slice.length;
    if (length === 0) {
      // The leader has sent nothing since the last slice.
      this.#clock.startTimer(1, this, 0);
      return;
    }
    const start = run.position;
    run.position += length;
    run.unsyncedBytes += length;
    const { unsyncedBytesMax = defaultThresholds.snapshotUnsyncedBytesMax } = this.#options;
    // Data that accumulates in the system's cache delays the next sync of the log.
    const sync = run.unsyncedBytes >= unsyncedBytesMax;
    if (sync) run.unsyncedBytes = 0;
    run.restMs = Math.max(1, Math.ceil(pauseFactor * (this.#clock.monotonicMs() - startMs)));
    run.file.write(this.#slice.bytes, 0, length, start, sync, this.#onSliceWritten);
  }

  #endSlice(error: DiskError | null): void {
    const run = this.#current();
    if (error !== null || this.#closeDone !== null) return this.#discard(run, error);
    if (!run.ended && this.#hasPauses) this.#clock.startTimer(run.restMs, this, 0);
    else if (!run.ended) this.onTimer();
    else this.#options.beforeNaming(this.#onLogDurable);
  }

  #syncFile(error: DiskError | null): void {
    const run = this.#current();
    if (error !== null || this.#closeDone !== null) return this.#discard(run, error);
    run.file.sync(this.#onSynced);
  }

  #closeFile(error: DiskError | null): void {
    const run = this.#current();
    if (error !== null) return this.#discard(run, error);
    run.file.close(this.#onClosed);
  }

  /** A compressed file gets its last bytes on closing, so it needs another sync. */
  #rename(error: DiskError | null): void {
    const run = this.#current();
    const path = `${this.#options.directory}/${snapshotFileName(run.zxid, this.#options.compression)}`;
    const rename: DiskDone = (failure) => {
      if (failure !== null || this.#isAbandoned) this.#remove(run, failure);
      else this.#disk.renameLater(run.path, path, this.#onRenamed);
    };
    if (error !== null || this.#options.compression === 'none') rename(error);
    else this.#disk.changeLater({ kind: 'syncFile', path: run.path }, rename);
  }

  #finish(error: DiskError | null): void {
    const run = this.#current();
    if (error !== null) return this.#remove(run, error);
    this.#run = null;
    this.#lastBytes = run.position;
    const elapsedMs = this.#clock.monotonicMs() - run.startMs;
    const { zxid, position } = run;
    const { nodeCount = run.nodeCount } = run.cursor;
    this.#listener.onSnapshotWritten({ zxid, bytes: position, nodeCount, elapsedMs });
    this.#finishClosing();
  }

  #discard(run: SnapshotRun, error: DiskError | null): void {
    run.cursor.close();
    run.file.close(() => this.#remove(run, error));
  }

  #remove(run: SnapshotRun, error: DiskError | null): void {
    this.#disk.removeLater(run.path, () => {
      this.#run = null;
      if (error !== null) this.#listener.onSnapshotFailed(run.zxid, error);
      this.#finishClosing();
    });
  }

  #finishClosing(): void {
    const done = this.#closeDone;
    this.#closeDone = null;
    done?.(null);
  }

  #current(): SnapshotRun {
    assert(this.#run !== null, 'a disk operation belongs to a snapshot');
    return this.#run;
  }
}

/**
 * Returns a complete snapshot of `source` as bytes. For small trees only, like that of a new
 * database, whose first snapshot must be on disk before its first transaction.
 */
export function snapshotBytes(source: SnapshotSource, withLastZxid: boolean): Uint8Array {
  const writer = new JuteWriter();
  const run = new SnapshotRun(source.lastZxid(), source, '', noFile, 0);
  run.writeHead(writer);
  run.writeNodesAndTail(writer, withLastZxid);
  return writer.toBytes();
}

/** Yields a snapshot of a source that does not change meanwhile, in parts of about a megabyte. */
export function* snapshotChunks(
  source: SnapshotSource,
  withLastZxid: boolean,
): Generator<Uint8Array> {
  const writer = new JuteWriter();
  const run = new SnapshotRun(source.lastZxid(), source, '', noFile, 0);
  const options = { sliceBytes: 1024 * 1024, sliceMs: Infinity, withLastZxid };
  for (run.writeHead(writer); !run.ended; writer.clear()) {
    run.fillSlice(writer, { monotonicMs: () => 0 }, 0, options);
    yield writer.toBytes();
  }
}

/** Options of a `SnapshotWriter`. */
export interface SnapshotWriterOptions {
  /** The existing `version-2` directory of `dataDir`. */
  readonly directory: string;
  /** `snapshot.compression.method`. */
  readonly compression: Compression;
  /**
   * Adds the section that ZooKeeper 3.9 reads by default and 3.8 ignores.
   * `serializeLastProcessedZxid.enabled`.
   */
  readonly withLastZxid: boolean;
  /** Time for serializing a slice, ms. */
  readonly sliceMs: number;
  /** Size of a slice, bytes. */
  readonly sliceBytes: number;
  /** See `Thresholds.snapshotUnsyncedBytesMax`, which is the default. */
  readonly unsyncedBytesMax?: number;
  /**
   * Called when everything is written, before the snapshot gets its name. Calls `done` when every
   * transaction that may be in the snapshot is in a durable log (`TransactionLog.barrier`).
   */
  beforeNaming(done: DiskDone): void;
}

/** Receives the result of a snapshot. */
export interface SnapshotListener {
  onSnapshotWritten(snapshot: WrittenSnapshot): void;
  /** The disk has failed or is full. Older snapshots are unchanged. */
  onSnapshotFailed(zxid: Zxid, error: DiskError): void;
}

/** A durable snapshot that has its name. */
export interface WrittenSnapshot {
  readonly zxid: Zxid;
  readonly bytes: number;
  readonly nodeCount: number;
  readonly elapsedMs: number;
}

/**
 * Length of a pause, in slices. When many znodes are created, a snapshot is being written most of
 * the time.
 */
const pauseFactor = 3;

/** Number of znodes between two readings of the clock. */
const nodesPerClockCheck = 32;

/** A snapshot that is being written. */
class SnapshotRun {
  readonly zxid: Zxid;
  readonly path: string;
  readonly file: WritableFile;
  readonly startMs: number;
  readonly cursor: SnapshotCursor;
  position = 0;
  unsyncedBytes = 0;
  restMs = 0;
  nodeCount = 0;
  /** Whether the slice contains the last byte. */
  ended = false;

  readonly #source: SnapshotSource;
  #checksum: number = adler32Seed;
  /** Offset in the slice up to which the checksum was computed. */
  #summed = 0;
  /** Null once all ACLs are written. */
  #writeAcls: WritePart | null = null;

  constructor(
    zxid: Zxid,
    source: SnapshotSource,
    path: string,
    file: WritableFile,
    startMs: number,
  ) {
    this.zxid = zxid;
    this.path = path;
    this.file = file;
    this.startMs = startMs;
    this.#source = source;
    this.cursor = source.openCursor();
  }

  writeHead(writer: JuteWriter): void {
    writeSnapshotHeader(writer);
    this.#writeAcls = beginTables(this.#source, writer);
  }

  fillSlice(
    writer: JuteWriter,
    clock: Pick<Clock, 'monotonicMs'>,
    startMs: number,
    options: Pick<SnapshotWriterOptions, 'sliceBytes' | 'sliceMs' | 'withLastZxid'>,
  ): void {
    this.#fillWithAcls(writer, options.sliceBytes);
    let more = true;
    for (let looked = 0; more && writer.length < options.sliceBytes; looked++) {
      if (looked % nodesPerClockCheck === nodesPerClockCheck - 1) {
        if (clock.monotonicMs() - startMs >= options.sliceMs) break;
      }
      const { length } = writer;
      more = this.cursor.writeNext(writer);
      if (writer.length === length) break;
      this.nodeCount++;
    }
    if (!more) this.#writeTail(writer, options.withLastZxid);
    this.#sum(writer);
    this.#summed = 0;
  }

  writeNodesAndTail(writer: JuteWriter, withLastZxid: boolean): void {
    this.#fillWithAcls(writer, Infinity);
    while (this.cursor.writeNext(writer)) this.nodeCount++;
    this.#writeTail(writer, withLastZxid);
  }

  #fillWithAcls(writer: JuteWriter, sliceBytes: number): void {
    while (this.#writeAcls !== null && writer.length < sliceBytes) {
      if (!this.#writeAcls(writer)) this.#writeAcls = null;
    }
  }

  #writeTail(writer: JuteWriter, withLastZxid: boolean): void {
    this.ended = true;
    this.cursor.close();
    writer.writeString('/');
    this.#seal(writer);
    const digest = this.#source.digest();
    if (digest !== null) {
      writeDigest(writer, digest);
      this.#seal(writer);
    }
    if (!withLastZxid) return;
    writer.writeLongFromDouble(this.#source.lastZxid());
    this.#seal(writer);
  }

  #seal(writer: JuteWriter): void {
    this.#sum(writer);
    writer.writeLong(0, this.#checksum | 0);
    writer.writeString('/');
  }

  #sum(writer: JuteWriter): void {
    this.#checksum = adler32(writer.bytes, this.#summed, writer.length, this.#checksum);
    this.#summed = writer.length;
  }
}

function writeDigest(writer: JuteWriter, digest: SnapshotDigest): void {
  writer.writeLongFromDouble(digest.zxid);
  writer.writeInt(digest.version);
  writer.writeLong(digest.digestHi, digest.digestLo);
}

/** The file of a snapshot that is only returned as bytes. */
const noFile: WritableFile = {
  write: () => undefined,
  sync: () => undefined,
  close: () => undefined,
};
