import { assert, asZxid, counterOf, type Zxid } from '@meerkat/protocol';
import { type DiskDone, DiskError, type Ports } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  announceAdoption,
  chainAt,
  completeFrom,
  cutPoint,
  type DataDirectories,
  dataDirectoriesOf,
  type Epochs,
  finishAdoption,
  listLogs,
  openDataDirectories,
  type RecoveryReport,
  removeLeftovers,
  type SmallFileWriter,
  type SnapshotSource,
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
import { isDamage } from './history-proof.ts';
import { NeededFiles } from './needed-files.ts';
import { passwordFileOf } from './password-file.ts';
import { Rescue } from './rescue.ts';
import { SnapshotSchedule } from './snapshot-schedule.ts';
import { StoredHistory } from './stored-history.ts';

/** Keeps a member from trusting its files, for a reason that they cannot show. */
export interface Veto {
  /** Is read again for each message, so it may change. */
  readonly reason: StorageError;
  /** A leader's snapshot has replaced the files. */
  onEnded(): void;
}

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

/**
 * The files of a replica: recovery, the current log, snapshots, and their replacement by a leader's
 * history. The log is closed while the history is cut or replaced.
 */
export class ReplicaStorage {
  readonly history: StoredHistory;
  readonly needed: NeededFiles;
  readonly #ports: Ports;
  readonly #config: ReplicaConfig;
  readonly #state: ReplicaState;
  readonly #database: Database;
  readonly #listener: ReplicaStorageListener;
  readonly #rescue: Rescue;
  #veto: Veto | null = null;
  #log: TransactionLog | null = null;
  #snapshots: SnapshotSchedule | null = null;
  #directories: DataDirectories | null = null;
  /** Callbacks that wait until log and snapshots are closed; null when they are not closing. */
  #closing: DiskDone[] | null = null;
  #adoption: DiskDone | null = null;
  #openedZxid = 0;
  #damagedSnapshots: readonly string[] = [];
  #areFilesBehind = false;
  /** Whether the tree was fit for a snapshot when the log was last closed. */
  #wasTreeExact = false;
  #onSaved: (() => void) | null = null;
  /** Continues `rescueBeforeCut` when the current snapshot has ended. */
  #onRescued: DiskDone | null = null;
  #isAbandoned = false;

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
    const notice = (kind: string, text: string): void => listener.onNotice(kind, text);
    const directories = dataDirectoriesOf(config);
    this.history = new StoredHistory(ports, config, notice);
    this.needed = new NeededFiles(ports.disk, directories.logs, this.history.keeper);
    this.#rescue = new Rescue(ports.disk, directories, {
      history: this.history,
      needed: this.needed,
      treeZxid: () => state.lastProcessedZxid,
      epochs: () => listener.epochs?.() ?? null,
      storePasswords: () => this.storePasswords(),
      beginSnapshot: () => this.beginSnapshot(),
      notice,
    });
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
    const files = listLogs(disk, this.#mustHaveDirectories().logs);
    const paths = new Map<number, string>(files.map(({ zxid, path }) => [zxid, path]));
    return completeFrom(this.history.keeper.chain, ({ firstZxid }) => {
      const path = paths.get(firstZxid);
      return path !== undefined && disk.sizeBytes(path) > 0;
    });
  }

  /** The paths of the snapshots that the last recovery could not use. */
  get damagedSnapshots(): readonly string[] {
    return this.#damagedSnapshots;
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
    if (this.#snapshots?.isBusy === true) return false;
    this.#areFilesBehind = true;
    return true;
  }

  /** The data directories; null before the first recovery. */
  get directories(): DataDirectories | null {
    return this.#directories;
  }

  /** See `Veto`; null when there is none any more. */
  get veto(): StorageError | null {
    return this.#veto?.reason ?? null;
  }

  /** Whether the files are not trusted, so that only a snapshot from a leader helps. */
  get isDistrusted(): boolean {
    return this.history.doubt !== null;
  }

  /** Why the files are not trusted; null when they are. */
  get doubt(): StorageError | null {
    return this.history.doubt;
  }

  /**
   * Recovers the database from disk. A member whose data cannot be trusted has no history then
   * (`lastZxid` -1), and its vote does not count until its leader has sent a snapshot.
   *
   * @throws StorageError when the data of a standalone replica cannot be trusted
   * @throws DiskError when it cannot be read
   */
  recover(veto: Veto | null = this.#veto): RecoveryReport {
    this.#veto = veto;
    if (this.#config.ensemble === null) return this.#recover();
    if (veto !== null) return this.#distrust(veto.reason);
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
    this.#rescue.noteDevices();
    this.history.doubt = error;
    this.history.keeper.forget();
    // Otherwise an incomplete snapshot would stay until the next start.
    removeLeftovers(disk, directories);
    this.#database.reset();
    this.#state.lastProcessedZxid = -1;
    this.#listener.onDistrusted(error);
    const report: RecoveryReport = {
      directories,
      lastZxid: asZxid(-1),
      fresh: false,
      snapshot: null,
      chain: null,
      skippedSnapshots: [],
      replay: null,
      repairs: [],
      files: [],
    };
    this.needed.onRecovered(report);
    return report;
  }

  #recover(): RecoveryReport {
    const report = this.history.recover(this.#database);
    this.#directories = report.directories;
    this.#rescue.noteDevices();
    this.needed.onRecovered(report);
    this.#damagedSnapshots = report.skippedSnapshots.map(({ file }) => file);
    const snapshotZxid = report.snapshot?.zxid ?? 0;
    const acceptedZxid = this.history.record?.acceptedZxid ?? -1;
    // A learner that got these transactions would not get this tree.
    if (acceptedZxid >= snapshotZxid) this.#database.disownLog();
    this.#state.lastProcessedZxid = report.lastZxid;
    return report;
  }

  /** Opens a log after the last transaction of the files, by default that of the database. */
  open(lastZxid: Zxid = asZxid(this.#state.lastProcessedZxid)): TransactionLog {
    assert(
      this.#log === null && this.#directories !== null,
      'a log is opened once, after recovery',
    );
    const { txnLog, limits } = this.#config;
    const { keeper } = this.history;
    this.#areFilesBehind = false;
    this.#openedZxid = lastZxid;
    this.#log = new TransactionLog(
      this.#ports.disk,
      {
        directory: this.#directories.logs,
        lastZxid,
        preAllocBytes: txnLog.preAllocSizeKb * 1024,
        sync: txnLog.forceSync,
        sizeLimitBytes: txnLog.txnLogSizeLimitKb * 1024,
        groupBytesMax: limits.logGroupBytesMax,
        fsyncWarningMs: txnLog.fsyncWarningThresholdMs,
        limits,
        recorder: keeper,
        onWritten: (path, sizeBytes, zxid) => {
          keeper.onLogged(zxid);
          this.needed.onLogged(path, sizeBytes);
        },
      },
      this.#listener,
      this.#ports.clock,
    );
    this.#snapshots ??= this.#newSchedule(this.#directories);
    return this.#log;
  }

  /** Creates an empty database. Log no transaction until `files` has stored its snapshot. */
  createDatabase(): void {
    const { snapshots } = this.#mustHaveDirectories();
    assert(this.#state.lastProcessedZxid <= 0, 'a new database has no transactions');
    this.#state.lastProcessedZxid = 0;
    const path = `${snapshots}/${snapshotFileName(asZxid(0), 'none')}`;
    const { serializeLastProcessedZxid } = this.#config.snapshot;
    const bytes = snapshotBytes(this.#database, serializeLastProcessedZxid);
    this.history.updateLater(null, { path, bytes });
    this.history.keeper.begin(chainAt(0));
    this.needed.onSnapshot(path, asZxid(0));
  }

  /** Writes the state of the session passwords unless its file has it. @throws DiskError */
  storePasswords(): void {
    const { state } = this.#state.passwords;
    if (state.secret === null) return;
    const { path, bytes } = passwordFileOf(this.#mustHaveDirectories().snapshots, state);
    const { disk } = this.#ports;
    if (disk.readSmallFile(path)?.join() !== bytes.join()) disk.replaceSmallFile(path, bytes);
  }

  /** Writes a changed state through `files`, so before the epoch that a member enters next. */
  storePasswordsLater(): void {
    const { snapshots } = this.#mustHaveDirectories();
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
    if (this.#canSnapshot) this.#snapshots?.onCommitted(count, bytes);
    this.#rescue.onCommitted();
  }

  /** Replaces needed files that another program has deleted. Call it again while one is lost. */
  checkFiles(): void {
    if (this.#log === null || !this.#canSnapshot || this.files.isBusy) return;
    if (!this.#rescue.prepare()) return;
    this.#log.requestRoll();
    // The barrier records the end of a lost log, which an existing snapshot may replace.
    this.#log.barrier(() => {});
    if (!this.isWritingSnapshot) this.#rescue.snapshotAfter(this.#log.lastZxid);
  }

  /** Whether another program has taken a needed file away. Looks at each of them. */
  findLoss(): boolean {
    return this.#rescue.findLoss();
  }

  /**
   * Replaces lost files by a snapshot of the tree as it is, so that the logs can be cut there. The
   * chain stays until the cut, so a start before that still misses the later proposals.
   *
   * @param done gets the failure of the snapshot; not called after `close`, or a later call
   */
  rescueBeforeCut(done: DiskDone): void {
    const finish: DiskDone = (error) => {
      if (error === null) this.#rescue.finish(this.needed.all);
      done(error);
    };
    this.files.whenDurable(() => {
      if (this.isWritingSnapshot) this.#onRescued = () => this.rescueBeforeCut(done);
      else if (!this.#canSnapshot || !this.#rescue.prepare()) done(null);
      else if (this.needed.hasSnapshotAt(this.#state.lastProcessedZxid)) finish(null);
      else {
        this.#onRescued = finish;
        const hasBegun = this.beginSnapshot();
        assert(hasBegun, 'no other snapshot is being written');
      }
    });
  }

  /** Like `checkFiles`, after the last `close`. Calls `done` when the snapshot has ended. */
  saveTree(done: () => void): void {
    const snapshots = this.#snapshots;
    if (snapshots === null || this.#log !== null || !this.#wasTreeExact) return done();
    if (this.#isAbandoned || !this.#rescue.prepare()) return done();
    if (this.needed.hasSnapshotAt(this.#state.lastProcessedZxid)) return done();
    this.#onSaved = done;
    const hasBegun = snapshots.beginWithoutLog(this.#database);
    assert(hasBegun, 'no other snapshot is being written');
  }

  /** Ends `saveTree` for good, because the directories are no longer this server's. */
  abandon(): void {
    this.#isAbandoned = true;
    this.history.keeper.abandon();
    if (this.#onSaved === null) return;
    this.#snapshots?.abandon();
    this.#endSnapshot(null);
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
    const isExact = !this.#database.isFuzzy && this.#listener.isConfigBehind?.() !== true;
    return isLogging && isExact && this.#state.lastProcessedZxid >= 0;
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
    this.#wasTreeExact = this.#canSnapshot;
    this.#rescue.cancel();
    this.#closing = [done];
    // Cancelling a snapshot also cancels the replacement of the old files by it.
    this.#adoption = this.#onRescued = null;
    const closed: DiskDone = (error) =>
      this.files.whenDurable(() => {
        const waiters = this.#closing ?? [];
        this.#wasTreeExact &&= error === null;
        this.#log = null;
        this.#closing = null;
        for (const waiter of waiters) waiter(error);
      });
    const closeLog = (): void =>
      this.files.whenDurable(() => (this.#log === null ? closed(null) : this.#log.close(closed)));
    if (this.#snapshots === null) closeLog();
    else this.#snapshots.close(closeLog);
  }

  /**
   * Begins to cut the closed log after `zxid`. When `files` is idle, call `reload`, or `open` if
   * the database has nothing that is cut.
   *
   * @param keepsTree whether the tree has nothing that is cut
   * @returns why it cannot be cut there, for `giveUp`; else null
   */
  truncate(zxid: Zxid, keepsTree: boolean): StorageError | null {
    assert(this.#log === null, 'a log is closed before it is cut');
    const { disk } = this.#ports;
    const { snapshots, logs } = this.#mustHaveDirectories();
    // The tree of a former leader can be at the start of its epoch. A snapshot of it stays, because
    // the older ones may be lost.
    const treeZxid = this.#state.lastProcessedZxid;
    const isSaved = keepsTree && treeZxid > zxid && this.needed.hasSnapshotAt(treeZxid);
    assert(!isSaved || counterOf(asZxid(treeZxid)) === 0, 'no applied transaction is cut', zxid);
    try {
      const point = isSaved ? asZxid(treeZxid) : cutPoint(disk, snapshots, logs, zxid);
      const endZxid = isSaved ? Math.max(zxid, this.history.keeper.chain.startZxid) : point;
      this.history.beforeCut(zxid);
      this.history.changeLater((changer) => {
        truncateLog(disk, snapshots, logs, point, changer, isSaved);
        // `files` gets the changes of this action afterwards, and none if the log cannot be cut.
        this.history.keeper.beforeCut(asZxid(endZxid), this.files);
      });
      this.needed.onCut();
      return null;
    } catch (error) {
      if (!(error instanceof StorageError)) throw error;
      return error;
    }
  }

  /**
   * Continues without a history, and opens the log. One that cannot be cut must not return to the
   * ensemble [ZOOKEEPER-3701].
   */
  giveUp(error: StorageError): void {
    this.#distrust(error);
    this.open();
  }

  /** Recovers the database from disk, replacing the state in memory, and opens the log. */
  reload(): void {
    this.recover();
    this.open();
  }

  /**
   * Starts to write a leader's snapshot, under a name that no server reads. The log is closed.
   *
   * @param onFailed called, possibly at once, if the disk fails before `adopt`
   */
  receive(source: SnapshotSource, onFailed: DiskDone): void {
    this.#snapshots ??= this.#newSchedule(this.#mustHaveDirectories());
    this.#adoption = onFailed;
    const hasBegun = this.#snapshots.beginWithoutLog(source);
    assert(hasBegun, 'no other snapshot is being written');
  }

  /**
   * Replaces all files by the snapshot of `receive`, whose source may end when `files` is idle.
   * Sets newer files aside, and opens the log.
   *
   * @param sharedZxid the last transaction of the files that the new history has too: 0 if they are
   *   another history; null if they are not known to differ
   * @throws StorageError, DiskError when it cannot start
   */
  adopt(sharedZxid: Zxid | null, done: DiskDone): void {
    assert(this.#log === null, 'a log is closed before it is replaced');
    const { disk } = this.#ports;
    const { dataDir, dataLogDir } = this.#config;
    const directories = this.#mustHaveDirectories();
    const zxid = asZxid(this.#state.lastProcessedZxid);
    // The chain of incomplete files stays until they are replaced, so that a start misses the rest.
    const isOther = this.isDistrusted || sharedZxid === 0 || this.findLoss();
    if (!isOther) {
      this.history.beforeCut(zxid);
      this.history.keeper.beforeAdoption(this.files);
    }
    this.history.changeLater((changer) =>
      announceAdoption(disk, directories, zxid, isOther, sharedZxid, changer),
    );
    const finish: DiskDone = (error) => {
      if (error !== null) return done(error);
      this.#veto?.onEnded();
      this.#veto = this.history.doubt = null;
      this.history.keeper.begin(chainAt(zxid));
      this.needed.onCut();
      this.open();
      done(null);
    };
    this.#adoption = (error) => {
      if (error !== null) return done(error);
      try {
        this.history.changeLater((changer) => finishAdoption(disk, dataDir, dataLogDir, changer));
      } catch (cause) {
        if (!(cause instanceof DiskError)) throw cause;
        return done(cause);
      }
      this.#adoption = finish;
      this.files.afterSuccess(() => this.#endAdoption(null));
    };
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
          this.#onSnapshotWritten(snapshot.zxid);
          this.#listener.onSnapshotWritten(snapshot);
          this.#endSnapshot(null);
        },
        onSnapshotFailed: (error) => {
          this.#listener.onSnapshotFailed(error);
          if (this.needed.hasLoss) this.#rescue.onFailed(error);
          this.#endSnapshot(error);
        },
      },
    });
  }

  #onSnapshotWritten(zxid: Zxid): void {
    const { snapshot, limits } = this.#config;
    const path = `${this.#mustHaveDirectories().snapshots}/${snapshotFileName(zxid, snapshot.compression)}`;
    const { hasLoss } = this.needed;
    const replaced = this.needed.onSnapshot(path, zxid);
    this.history.keeper.onSnapshot(zxid, limits.chainReplacedLogsMax);
    // An adoption sets files aside itself.
    if (hasLoss && this.#adoption === null && !this.#isAbandoned) this.#rescue.finish(replaced);
  }

  #endSnapshot(error: DiskError | null): void {
    const [onSaved, onRescued] = [this.#onSaved, this.#onRescued];
    this.#onSaved = this.#onRescued = null;
    onSaved?.();
    this.#endAdoption(error);
    onRescued?.(error);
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
