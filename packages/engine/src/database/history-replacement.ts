import { assert, asZxid, counterOf, type Zxid } from '@meerkat/protocol';
import { type Disk, type DiskDone, DiskError } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  announceAdoption,
  chainAt,
  cutPoint,
  finishAdoption,
  type SmallFileWriter,
  type SnapshotSource,
  StorageError,
  snapshotBytes,
  snapshotFileName,
  type TransactionLog,
  truncateLog,
} from '../storage/index.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import type { Database } from './database.ts';
import type { NeededFiles } from './needed-files.ts';
import type { Recovery } from './recovery.ts';
import type { ReplicaSnapshots } from './replica-snapshots.ts';
import type { Rescue } from './rescue.ts';
import type { StoredHistory } from './stored-history.ts';

/** The storage whose history is replaced. */
export interface ReplacedStorage {
  readonly history: StoredHistory;
  readonly needed: NeededFiles;
  readonly files: SmallFileWriter;
  readonly recovery: Recovery;
  readonly rescue: Rescue;
  readonly snapshots: ReplicaSnapshots;
  /** Null while the log is closed. */
  readonly log: TransactionLog | null;
  open(): void;
}

/**
 * Gives the files of a member the history of its leader: creates an empty database, cuts the log,
 * or adopts a snapshot. The log is closed while the history is cut or replaced.
 */
export class HistoryReplacement {
  readonly #disk: Disk;
  readonly #config: ReplicaConfig;
  readonly #state: ReplicaState;
  readonly #database: Database;
  readonly #storage: ReplacedStorage;
  /** The next step of an adoption; null without one. */
  #adoption: DiskDone | null = null;

  constructor(
    disk: Disk,
    config: ReplicaConfig,
    state: ReplicaState,
    database: Database,
    storage: ReplacedStorage,
  ) {
    this.#disk = disk;
    this.#config = config;
    this.#state = state;
    this.#database = database;
    this.#storage = storage;
  }

  get isAdopting(): boolean {
    return this.#adoption !== null;
  }

  /** Creates an empty database. Log no transaction until `files` has stored its snapshot. */
  createDatabase(): void {
    const { history, needed, files, recovery } = this.#storage;
    const { snapshots } = recovery.mustHaveDirectories();
    assert(this.#state.lastProcessedZxid <= 0, 'a new database has no transactions');
    this.#state.lastProcessedZxid = 0;
    const path = `${snapshots}/${snapshotFileName(asZxid(0), 'none')}`;
    const { serializeLastProcessedZxid } = this.#config.snapshot;
    const bytes = snapshotBytes(this.#database, serializeLastProcessedZxid);
    history.updateLater(null, { path, bytes });
    history.recorder.begin(chainAt(0));
    history.recorder.storeLater(files);
    needed.onSnapshot(path, asZxid(0));
  }

  /**
   * Begins to cut the closed log after `zxid`. When `files` is idle, call `reload`, or open the
   * log if the database has nothing that is cut.
   *
   * @param keepsTree whether the tree has nothing that is cut
   * @returns why it cannot be cut there, for `giveUp`; else null
   */
  truncate(zxid: Zxid, keepsTree: boolean): StorageError | null {
    assert(this.#storage.log === null, 'a log is closed before it is cut');
    const { history, needed, files, recovery } = this.#storage;
    const disk = this.#disk;
    const { snapshots, logs } = recovery.mustHaveDirectories();
    // The tree of a former leader can be at the start of its epoch. A snapshot of it stays, because
    // the older ones may be lost.
    const treeZxid = this.#state.lastProcessedZxid;
    const isSaved = keepsTree && treeZxid > zxid && needed.hasSnapshotAt(treeZxid);
    assert(!isSaved || counterOf(asZxid(treeZxid)) === 0, 'no applied transaction is cut', zxid);
    try {
      const point = isSaved ? asZxid(treeZxid) : cutPoint(disk, snapshots, logs, zxid);
      const endZxid = isSaved ? Math.max(zxid, history.recorder.chain.startZxid) : point;
      history.beforeCut(zxid);
      history.changeLater((changer) => {
        truncateLog(disk, snapshots, logs, point, changer, isSaved);
        // `files` gets the changes of this action afterwards, and none if the log cannot be cut.
        history.recorder.beforeCut(asZxid(endZxid), files);
      });
      needed.onCut();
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
    this.#storage.recovery.distrust(error);
    this.#storage.open();
  }

  /** Recovers the database from disk, replacing the state in memory, and opens the log. */
  reload(): void {
    this.#storage.recovery.recover();
    this.#storage.open();
  }

  /**
   * Starts to write a leader's snapshot, under a name that no server reads. The log is closed.
   *
   * @param onFailed called, possibly at once, if the disk fails before `adopt`
   */
  receive(source: SnapshotSource, onFailed: DiskDone): void {
    const { recovery, snapshots } = this.#storage;
    snapshots.prepare(recovery.mustHaveDirectories());
    this.#adoption = onFailed;
    snapshots.beginWithoutLog(source);
  }

  /**
   * Replaces all files by the snapshot of `receive`, whose source may end when `files` is idle.
   * Sets newer files aside, and opens the log. After `done`, log nothing until `files` is idle.
   *
   * @param sharedZxid the last transaction of the files that the new history has too: 0 if they are
   *   another history; null if they are not known to differ
   * @throws StorageError, DiskError when it cannot start
   */
  adopt(sharedZxid: Zxid | null, done: DiskDone): void {
    assert(this.#storage.log === null, 'a log is closed before it is replaced');
    const { history, needed, files, recovery, rescue } = this.#storage;
    const disk = this.#disk;
    const { dataDir, dataLogDir } = this.#config;
    const directories = recovery.mustHaveDirectories();
    const zxid = asZxid(this.#state.lastProcessedZxid);
    // The chain of incomplete files stays until they are replaced, so that a start misses the rest.
    const isOther = history.doubt !== null || sharedZxid === 0 || rescue.findLoss();
    if (!isOther) history.beforeCut(zxid);
    history.changeLater((changer) => {
      const cutZxid = announceAdoption(disk, directories, zxid, isOther, sharedZxid, changer);
      // `files` gets the changes of this action afterwards.
      if (!isOther) history.recorder.beforeAdoption(cutZxid, files);
    });
    const finish: DiskDone = (error) => {
      if (error !== null) return done(error);
      recovery.onReplaced();
      history.recorder.begin(chainAt(zxid));
      history.recorder.storeLater(files);
      needed.onCut();
      this.#storage.open();
      done(null);
    };
    this.#adoption = (error) => {
      if (error !== null) return done(error);
      try {
        history.changeLater((changer) => finishAdoption(disk, dataDir, dataLogDir, changer));
      } catch (cause) {
        if (!(cause instanceof DiskError)) throw cause;
        return done(cause);
      }
      this.#adoption = finish;
      files.afterSuccess(() => this.continueAdoption(null));
    };
  }

  /** Takes the next step of an adoption, if there is one. Call it when a snapshot has ended. */
  continueAdoption(error: DiskError | null): void {
    const next = this.#adoption;
    this.#adoption = null;
    next?.(error);
  }

  /** Leaves the old files in place, because the snapshot of `receive` is cancelled. */
  cancelAdoption(): void {
    this.#adoption = null;
  }
}
