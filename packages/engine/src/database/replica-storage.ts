import { assert, asZxid, type Zxid } from '@meerkat/protocol';
import type { DiskDone, DiskError, Ports } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  completeFrom,
  type DataDirectories,
  dataDirectoriesOf,
  type Epochs,
  listLogs,
  type SmallFileWriter,
  type StorageError,
  snapshotFileName,
  TransactionLog,
  type TransactionLogListener,
  type WrittenSnapshot,
} from '../storage/index.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { Database } from './database.ts';
import { HistoryReplacement } from './history-replacement.ts';
import { NeededFiles } from './needed-files.ts';
import { passwordFileOf } from './password-file.ts';
import { Recovery } from './recovery.ts';
import { ReplicaSnapshots } from './replica-snapshots.ts';
import { Rescue } from './rescue.ts';
import { StoredHistory } from './stored-history.ts';

/** Receives the events of a replica's disk. */
export interface ReplicaStorageListener extends TransactionLogListener {
  onSnapshotWritten(snapshot: WrittenSnapshot): void;
  onSnapshotFailed(error: DiskError): void;
  /** A member does not trust its files. It has no history until its leader sends a snapshot. */
  onDistrusted(error: StorageError): void;
  /** Files were set aside, removed, lost or accepted. */
  onNotice(kind: string, text: string): void;
  /**
   * Whether the znode of the configuration is older than the history. No replay would repair that.
   */
  isConfigBehind?(): boolean;
  /** The epochs in the memory of a member; null for a standalone server. */
  epochs?(): Epochs | null;
}

/** Opens and closes the log of a replica, and connects it with the owners of its other files. */
export class ReplicaStorage {
  readonly history: StoredHistory;
  readonly needed: NeededFiles;
  readonly recovery: Recovery;
  readonly snapshots: ReplicaSnapshots;
  readonly rescue: Rescue;
  readonly replacement: HistoryReplacement;
  readonly #ports: Ports;
  readonly #config: ReplicaConfig;
  readonly #state: ReplicaState;
  readonly #listener: ReplicaStorageListener;
  #log: TransactionLog | null = null;
  /** Callbacks that wait until log and snapshots are closed; null when they are not closing. */
  #closing: DiskDone[] | null = null;
  #openedZxid = 0;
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
    this.#listener = listener;
    const notice = (kind: string, text: string): void => listener.onNotice(kind, text);
    const directories = dataDirectoriesOf(config);
    this.history = new StoredHistory(ports, config, notice);
    this.needed = new NeededFiles(ports.disk, directories.logs, this.history.recorder);
    const { history, needed } = this;
    this.recovery = new Recovery(ports, config, state, database, {
      history,
      needed,
      onDirectoriesOpened: () => this.rescue.noteDevices(),
      onDistrusted: (error) => listener.onDistrusted(error),
    });
    this.snapshots = this.#newSnapshots(database);
    this.rescue = new Rescue(ports.disk, directories, {
      history,
      needed,
      snapshots: this.snapshots,
      log: () => this.#log,
      treeZxid: () => state.lastProcessedZxid,
      epochs: () => listener.epochs?.() ?? null,
      storePasswords: () => this.storePasswords(),
      notice,
    });
    this.replacement = new HistoryReplacement(ports.disk, config, state, database, this);
  }

  /** The current log; null while it is closed. */
  get log(): TransactionLog | null {
    return this.#log;
  }

  /** See `StoredHistory`. */
  get files(): SmallFileWriter {
    return this.history.files;
  }

  /** The time for which the log or a small file has waited for the disk, ms. */
  get busyMs(): number {
    return Math.max(this.#log?.busyMs ?? 0, this.files.busyMs);
  }

  /** Returns the zxid after which no log of the chain is deleted or emptied. */
  findCompleteZxid(): number {
    const { disk } = this.#ports;
    const files = listLogs(disk, this.recovery.mustHaveDirectories().logs);
    const paths = new Map<number, string>(files.map(({ zxid, path }) => [zxid, path]));
    return completeFrom(this.history.recorder.chain, ({ firstZxid }) => {
      const path = paths.get(firstZxid);
      return path !== undefined && disk.sizeBytes(path) > 0;
    });
  }

  /** The zxid after which the current log began. */
  get openedZxid(): number {
    return this.#openedZxid;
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
    if (this.snapshots.isWriting) return false;
    this.#areFilesBehind = true;
    return true;
  }

  /** The data directories; null before the first recovery. */
  get directories(): DataDirectories | null {
    return this.recovery.directories;
  }

  /** Whether the files are not trusted, so that only a snapshot from a leader helps. */
  get isDistrusted(): boolean {
    return this.history.doubt !== null;
  }

  /** Why the files are not trusted; null when they are. */
  get doubt(): StorageError | null {
    return this.history.doubt;
  }

  /** Opens a log after the last transaction of the files, by default that of the database. */
  open(lastZxid: Zxid = asZxid(this.#state.lastProcessedZxid)): TransactionLog {
    assert(this.#log === null, 'a log is opened once');
    const directories = this.recovery.mustHaveDirectories();
    const { txnLog, limits } = this.#config;
    const { recorder } = this.history;
    this.#areFilesBehind = false;
    this.#openedZxid = lastZxid;
    this.#log = new TransactionLog(
      this.#ports.disk,
      {
        directory: directories.logs,
        lastZxid,
        preAllocBytes: txnLog.preAllocSizeKb * 1024,
        sync: txnLog.forceSync,
        sizeLimitBytes: txnLog.txnLogSizeLimitKb * 1024,
        groupBytesMax: limits.logGroupBytesMax,
        fsyncWarningMs: txnLog.fsyncWarningThresholdMs,
        limits,
        recorder,
        onWritten: (path, sizeBytes, zxid) => {
          recorder.onLogged(zxid);
          this.needed.onLogged(path, sizeBytes);
        },
      },
      this.#listener,
      this.#ports.clock,
    );
    this.snapshots.prepare(directories);
    return this.#log;
  }

  /** Writes the state of the session passwords unless its file has it. @throws DiskError */
  storePasswords(): void {
    const { state } = this.#state.passwords;
    if (state.secret === null) return;
    const { path, bytes } = passwordFileOf(this.recovery.mustHaveDirectories().snapshots, state);
    const { disk } = this.#ports;
    if (disk.readSmallFile(path)?.join() !== bytes.join()) disk.replaceSmallFile(path, bytes);
  }

  /** Writes a changed state through `files`, so before the epoch that a member enters next. */
  storePasswordsLater(): void {
    const { snapshots } = this.recovery.mustHaveDirectories();
    this.history.updateLater(null, passwordFileOf(snapshots, this.#state.passwords.state));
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
    this.snapshots.onCommitted(count, bytes);
    this.rescue.onCommitted();
  }

  /** Calls `done` when the log is durable; at once when it is closed. */
  barrier(done: DiskDone): void {
    if (this.#log === null) done(null);
    else this.#log.barrier(done);
  }

  /**
   * Cancels a snapshot, makes the small files and the log durable, and closes the log. The database
   * can be replaced afterwards.
   */
  close(done: DiskDone): void {
    if (this.#closing !== null) {
      this.#closing.push(done);
      return;
    }
    this.rescue.onClosing();
    this.#closing = [done];
    this.replacement.cancelAdoption();
    const closed: DiskDone = (error) =>
      this.files.whenDurable(() => {
        const waiters = this.#closing ?? [];
        this.rescue.onClosed(error);
        this.#log = null;
        this.#closing = null;
        for (const waiter of waiters) waiter(error);
      });
    const closeLog = (): void =>
      this.files.whenDurable(() => (this.#log === null ? closed(null) : this.#log.close(closed)));
    this.snapshots.close(closeLog);
  }

  #newSnapshots(database: Database): ReplicaSnapshots {
    return new ReplicaSnapshots(this.#ports, this.#config, this.#state, database, {
      isLogging: () => this.#log !== null && this.#closing === null && !this.#areFilesBehind,
      isConfigBehind: () => this.#listener.isConfigBehind?.() === true,
      log: {
        requestRoll: () => this.#log?.requestRoll(),
        barrier: (done) => this.barrier(done),
      },
      listener: {
        onSnapshotWritten: (snapshot) => {
          this.#recordSnapshot(snapshot.zxid);
          this.#listener.onSnapshotWritten(snapshot);
          this.#onSnapshotEnded(null);
        },
        onSnapshotFailed: (error) => {
          this.#listener.onSnapshotFailed(error);
          if (this.needed.hasLoss) this.rescue.onFailed(error);
          this.#onSnapshotEnded(error);
        },
      },
    });
  }

  #recordSnapshot(zxid: Zxid): void {
    const { snapshot, limits } = this.#config;
    const { snapshots } = this.recovery.mustHaveDirectories();
    const path = `${snapshots}/${snapshotFileName(zxid, snapshot.compression)}`;
    const { hasLoss } = this.needed;
    const replaced = this.needed.onSnapshot(path, zxid);
    this.history.recorder.onSnapshot(zxid, limits.chainReplacedLogsMax);
    // An adoption sets files aside itself.
    if (hasLoss && !this.replacement.isAdopting) this.rescue.onReplaced(replaced);
  }

  #onSnapshotEnded(error: DiskError | null): void {
    this.replacement.continueAdoption(error);
    this.rescue.onSnapshotEnded(error);
  }
}
