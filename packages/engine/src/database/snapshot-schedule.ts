import type { Clock, Disk, DiskDone, DiskError, Random } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import { type SnapshotSource, SnapshotWriter, type WrittenSnapshot } from '../storage/index.ts';

/** Options of `SnapshotSchedule`. */
export interface SnapshotScheduleOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly config: ReplicaConfig;
  /**
   * The current log. It starts a new file with each snapshot, which waits for the log to be
   * durable.
   */
  readonly log: { requestRoll(): void; barrier(done: DiskDone): void };
  readonly database: SnapshotSource;
  /** The `version-2` directory of `dataDir`. */
  readonly directory: string;
  readonly listener: {
    onSnapshotWritten(snapshot: WrittenSnapshot): void;
    onSnapshotFailed(error: DiskError): void;
  };
}

/**
 * Decides when to take a snapshot: after a number of transactions or bytes, drawn from [n/2, n)
 * each time, so that the members of an ensemble do not write at the same time
 * (`SyncRequestProcessor.java`). A snapshot that is due while another one is being written is
 * skipped.
 */
export class SnapshotSchedule {
  readonly #options: SnapshotScheduleOptions;
  readonly #writer: SnapshotWriter;
  #transactions = 0;
  #bytes = 0;
  #transactionsMax = 0;
  #bytesMax = 0;
  #stopped = false;

  constructor(options: SnapshotScheduleOptions) {
    this.#options = options;
    const { config, listener } = options;
    this.#writer = new SnapshotWriter(
      options.disk,
      options.clock,
      {
        directory: options.directory,
        compression: config.snapshot.compression,
        withLastZxid: config.snapshot.serializeLastProcessedZxid,
        sliceMs: config.limits.sliceMs,
        sliceBytes: config.limits.snapshotSliceBytes,
        unsyncedBytesMax: config.limits.snapshotUnsyncedBytesMax,
        beforeNaming: (done: DiskDone) => options.log.barrier(done),
      },
      {
        onSnapshotWritten: (snapshot) => listener.onSnapshotWritten(snapshot),
        onSnapshotFailed: (_zxid, error) => listener.onSnapshotFailed(error),
      },
    );
    this.#draw();
  }

  /** Whether a snapshot is being written. */
  get isBusy(): boolean {
    return this.#writer.busy;
  }

  /**
   * Counts committed transactions.
   *
   * @param bytes their size in the log
   */
  onCommitted(count: number, bytes: number): void {
    this.#transactions += count;
    this.#bytes += bytes;
    if (this.#transactions > this.#transactionsMax || this.#bytes > this.#bytesMax) this.begin();
  }

  /**
   * Starts a new log file and a snapshot. Returns false when one is being written, and after
   * `close`.
   */
  begin(): boolean {
    if (this.#stopped) return false;
    this.#draw();
    this.#options.log.requestRoll();
    if (this.#writer.busy) return false;
    return this.#writer.start(this.#options.database);
  }

  /**
   * Starts a snapshot while the log is closed, so that no client is served. Returns false when one
   * is being written.
   */
  beginWithoutLog(source: SnapshotSource): boolean {
    return !this.#writer.busy && this.#writer.start(source, false);
  }

  /** Cancels the current snapshot. No other one starts before `done`. */
  close(done: () => void): void {
    this.#stopped = true;
    this.#writer.close(() => {
      this.#stopped = false;
      done();
    });
  }

  /** See `SnapshotWriter`. */
  abandon(): void {
    this.#writer.abandon();
  }

  #draw(): void {
    const { snapCount, snapSizeLimitKb } = this.#options.config.txnLog;
    this.#transactions = 0;
    this.#bytes = 0;
    this.#transactionsMax = this.#jitter(Math.max(2, snapCount));
    const bytes = snapSizeLimitKb * 1024;
    this.#bytesMax = bytes > 0 ? this.#jitter(bytes) : Number.POSITIVE_INFINITY;
  }

  #jitter(count: number): number {
    const half = Math.floor(count / 2);
    // The port returns 32 random bits, which is precise enough for a fraction of a size.
    return half + Math.floor((this.#options.random.below(drawsMax) / drawsMax) * half);
  }
}

const drawsMax = 1 << 30;
