import { assert, asZxid, type Zxid } from '@meerkat/protocol';
import { type DiskDone, DiskError, type Ports } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  announceAdoption,
  type DataDirectories,
  finishAdoption,
  openDataDirectories,
  type RecoveryReport,
  recover,
  recoveryOptionsOf,
  removeLeftovers,
  StorageError,
  snapshotBytes,
  snapshotFileName,
  TransactionLog,
  type TransactionLogListener,
  truncateLog,
  type WrittenSnapshot,
} from '../storage/index.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { Database } from './database.ts';
import { SnapshotSchedule } from './snapshot-schedule.ts';

/** Receives the events of a replica's disk. */
export interface ReplicaStorageListener extends TransactionLogListener {
  onSnapshotWritten(snapshot: WrittenSnapshot): void;
  onSnapshotFailed(error: DiskError): void;
  /** A member does not trust its files. It has no history until its leader sends a snapshot. */
  onDistrusted(error: StorageError): void;
}

/**
 * The files of a replica: recovery, the current log, snapshots, and their replacement by a leader's
 * history. The log is closed while the history is cut or replaced.
 */
export class ReplicaStorage {
  readonly #ports: Ports;
  readonly #config: ReplicaConfig;
  readonly #state: ReplicaState;
  readonly #database: Database;
  readonly #listener: ReplicaStorageListener;
  #log: TransactionLog | null = null;
  #snapshots: SnapshotSchedule | null = null;
  #directories: DataDirectories | null = null;
  #isDistrusted = false;
  /** Callbacks that wait until log and snapshots are closed; null when they are not closing. */
  #closing: DiskDone[] | null = null;
  #adoption: DiskDone | null = null;
  #unbrokenFrom: Zxid = asZxid(0);
  #areFilesBehind = false;

  constructor(
    ports: Ports,
    config: ReplicaConfig,
    state: ReplicaState,
    database: Database,
    listener: ReplicaStorageListener,
  ) {
    this.#ports = ports;
    this.#config = config;
    this.#state = state;
    this.#database = database;
    this.#listener = listener;
  }

  /** The current log; null while it is closed. */
  get log(): TransactionLog | null {
    return this.#log;
  }

  /**
   * The zxid from which on the logs are complete. Before it there may be a gap that zxids do not
   * show.
   */
  get unbrokenFrom(): Zxid {
    return this.#unbrokenFrom;
  }

  /** Whether log and snapshots are closing. Nothing else can be waited for meanwhile. */
  get isClosing(): boolean {
    return this.#closing !== null;
  }

  /**
   * Whether memory is ahead of the files, so that they have to be read again before the next role.
   */
  get areFilesBehind(): boolean {
    return this.#areFilesBehind;
  }

  /**
   * Continues in memory only, until the log is opened again.
   *
   * @returns false while a snapshot is being written, which needs the log
   */
  detachFiles(): boolean {
    if (this.#snapshots?.isBusy === true) return false;
    this.#areFilesBehind = true;
    return true;
  }

  /** The data directories; null before the first recovery. */
  get directories(): DataDirectories | null {
    return this.#directories;
  }

  /** Whether the files are not trusted, so that only a snapshot from a leader helps. */
  get isDistrusted(): boolean {
    return this.#isDistrusted;
  }

  /**
   * Recovers the database from disk. A member whose data cannot be trusted has no history then
   * (`lastZxid` -1), and its vote does not count until its leader has sent a snapshot.
   *
   * @throws StorageError when the data of a standalone replica cannot be trusted
   * @throws DiskError when it cannot be read
   */
  recover(): RecoveryReport {
    // Also needed when the directory of a member is started as a standalone server.
    finishAdoption(this.#ports.disk, this.#config.dataDir, this.#config.dataLogDir);
    if (this.#config.ensemble === null) return this.#recover();
    try {
      return this.#recover();
    } catch (error) {
      if (!(error instanceof StorageError) || !isDamage(error)) throw error;
      return this.#distrust(error);
    }
  }

  #distrust(error: StorageError): RecoveryReport {
    const { dataDir, dataLogDir, snapshot } = this.#config;
    const { disk } = this.#ports;
    const directories = openDataDirectories(disk, dataDir, dataLogDir, snapshot.datadirAutocreate);
    this.#directories = directories;
    this.#isDistrusted = true;
    // Otherwise an incomplete snapshot would stay until the next start.
    removeLeftovers(disk, directories);
    this.#database.reset();
    this.#state.lastProcessedZxid = -1;
    this.#listener.onDistrusted(error);
    return {
      directories,
      lastZxid: asZxid(-1),
      fresh: false,
      snapshot: null,
      skippedSnapshots: [],
      replay: null,
      repairs: [],
      files: [],
    };
  }

  #recover(): RecoveryReport {
    const { disk } = this.#ports;
    const config = this.#config;
    const report = recover(disk, recoveryOptionsOf(config), this.#database);
    this.#directories = report.directories;
    this.#unbrokenFrom = asZxid(report.snapshot?.zxid ?? 0);
    this.#state.lastProcessedZxid = report.lastZxid;
    return report;
  }

  /** Opens a log after the last transaction of the database. */
  open(): TransactionLog {
    assert(
      this.#log === null && this.#directories !== null,
      'a log is opened once, after recovery',
    );
    const { txnLog, limits } = this.#config;
    this.#areFilesBehind = false;
    this.#log = new TransactionLog(
      this.#ports.disk,
      {
        directory: this.#directories.logs,
        lastZxid: asZxid(this.#state.lastProcessedZxid),
        preAllocBytes: txnLog.preAllocSizeKb * 1024,
        sync: txnLog.forceSync,
        sizeLimitBytes: txnLog.txnLogSizeLimitKb * 1024,
        groupBytesMax: limits.logGroupBytesMax,
        fsyncWarningMs: txnLog.fsyncWarningThresholdMs,
        limits,
      },
      this.#listener,
      this.#ports.clock,
    );
    this.#snapshots ??= this.#newSchedule(this.#directories);
    return this.#log;
  }

  /** Creates an empty database. Its first snapshot is on disk before its first transaction. */
  createDatabase(): void {
    const { snapshots } = this.#mustHaveDirectories();
    assert(this.#state.lastProcessedZxid <= 0, 'a new database has no transactions');
    this.#state.lastProcessedZxid = 0;
    const path = `${snapshots}/${snapshotFileName(asZxid(0), 'none')}`;
    const { serializeLastProcessedZxid } = this.#config.snapshot;
    this.#ports.disk.replaceSmallFile(
      path,
      snapshotBytes(this.#database, serializeLastProcessedZxid),
    );
  }

  /** Writes the log at the end of a turn. */
  flush(): void {
    this.#log?.flush();
  }

  /**
   * Counts committed transactions for the snapshot schedule.
   *
   * @param bytes their size in the log
   */
  onCommitted(count: number, bytes: number): void {
    if (this.#canSnapshot) this.#snapshots?.onCommitted(count, bytes);
  }

  get isWritingSnapshot(): boolean {
    return this.#snapshots?.isBusy === true;
  }

  /** Starts a snapshot. Returns false when one is being written. */
  beginSnapshot(): boolean {
    return this.#canSnapshot && (this.#snapshots?.begin() ?? false);
  }

  /**
   * A snapshot is complete only together with the log of the time in which it was written. For a
   * fuzzy tree it is unknown up to which transaction the log is needed.
   */
  get #canSnapshot(): boolean {
    const isLogging = this.#log !== null && this.#closing === null && !this.#areFilesBehind;
    return isLogging && !this.#database.isFuzzy;
  }

  /** Calls `done` when the log is durable; at once when it is closed. */
  barrier(done: DiskDone): void {
    if (this.#log === null) done(null);
    else this.#log.barrier(done);
  }

  /**
   * Cancels a snapshot, makes the log durable and closes it. The database can be replaced
   * afterwards.
   */
  close(done: DiskDone): void {
    if (this.#closing !== null) {
      this.#closing.push(done);
      return;
    }
    this.#closing = [done];
    // Cancelling a snapshot also cancels the replacement of the old files by it.
    this.#adoption = null;
    const closed: DiskDone = (error) => {
      const waiters = this.#closing ?? [];
      this.#log = null;
      this.#closing = null;
      for (const waiter of waiters) waiter(error);
    };
    const closeLog = (): void => {
      if (this.#log === null) closed(null);
      else this.#log.close(closed);
    };
    if (this.#snapshots === null) closeLog();
    else this.#snapshots.close(closeLog);
  }

  /**
   * Cuts the log after `zxid` and recovers the state at that point. The log is closed before, and
   * open afterwards. If it cannot be cut there, the member has no history any more.
   */
  truncate(zxid: Zxid): void {
    assert(this.#log === null, 'a log is closed before it is cut');
    const { snapshots, logs } = this.#mustHaveDirectories();
    try {
      truncateLog(this.#ports.disk, snapshots, logs, zxid);
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      // A stale history must not return to the ensemble [ZOOKEEPER-3701].
      this.#distrust(error);
      this.open();
      return;
    }
    this.reload();
  }

  /** Recovers the database from disk, replacing the state in memory, and opens the log. */
  reload(): void {
    this.recover();
    this.open();
  }

  /**
   * Replaces all files by the database in memory: writes a snapshot and removes newer files. The
   * log is closed before, and open afterwards.
   *
   * @throws StorageError, DiskError when it cannot start
   */
  adopt(done: DiskDone): void {
    assert(this.#log === null, 'a log is closed before it is replaced');
    const { disk } = this.#ports;
    const { dataDir, dataLogDir } = this.#config;
    const directories = this.#mustHaveDirectories();
    const snapshots = this.#snapshots ?? this.#newSchedule(directories);
    this.#snapshots = snapshots;
    const zxid = asZxid(this.#state.lastProcessedZxid);
    announceAdoption(disk, directories, zxid, this.#isDistrusted);
    this.#adoption = (error) => {
      if (error !== null) return done(error);
      try {
        finishAdoption(disk, dataDir, dataLogDir);
        this.#isDistrusted = false;
      } catch (cause) {
        if (!(cause instanceof DiskError)) throw cause;
        return done(cause);
      }
      this.#unbrokenFrom = asZxid(this.#state.lastProcessedZxid);
      this.open();
      done(null);
    };
    const hasBegun = snapshots.beginWithoutLog();
    assert(hasBegun, 'no other snapshot is being written');
  }

  #newSchedule(directories: DataDirectories): SnapshotSchedule {
    const { disk, clock, random } = this.#ports;
    return new SnapshotSchedule({
      disk,
      clock,
      random,
      config: this.#config,
      log: {
        requestRoll: () => this.#log?.requestRoll(),
        barrier: (done) => this.barrier(done),
      },
      database: this.#database,
      directory: directories.snapshots,
      listener: {
        onSnapshotWritten: (snapshot) => {
          this.#listener.onSnapshotWritten(snapshot);
          this.#endAdoption(null);
        },
        onSnapshotFailed: (error) => {
          this.#listener.onSnapshotFailed(error);
          this.#endAdoption(error);
        },
      },
    });
  }

  #endAdoption(error: DiskError | null): void {
    const done = this.#adoption;
    this.#adoption = null;
    done?.(error);
  }

  #mustHaveDirectories(): DataDirectories {
    assert(this.#directories !== null, 'the directories are known after recovery');
    return this.#directories;
  }
}

/**
 * Whether an error means that the files have changed since they were written, not that the server
 * is configured wrongly.
 */
function isDamage({ kind }: StorageError): boolean {
  return kind !== 'directoryMissing' && kind !== 'misplacedFiles';
}

/** A standalone server cannot get its state from a leader. */
export function databaseMissing(directories: DataDirectories): StorageError {
  return new StorageError(
    'databaseMissing',
    { file: directories.snapshots },
    'There is no database, and db.autocreate is false',
    'Restore the data. For a new database, create an empty file named initialize beside version-2, as ' +
      'zkServer-initialize.sh does.',
  );
}
