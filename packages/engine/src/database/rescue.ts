import { assert } from '@meerkat/protocol';
import { type Disk, type DiskDone, DiskError } from '../base/ports.ts';
import {
  chainFile,
  type DataDirectories,
  type Epochs,
  type TransactionLog,
} from '../storage/index.ts';
import type { NeededFile, NeededFiles } from './needed-files.ts';
import type { ReplicaSnapshots } from './replica-snapshots.ts';
import type { StoredHistory } from './stored-history.ts';

/** The replica whose files are rescued. */
export interface Rescued {
  readonly history: StoredHistory;
  readonly needed: NeededFiles;
  readonly snapshots: ReplicaSnapshots;
  /** The current log; null while it is closed. */
  log(): TransactionLog | null;
  /** The last transaction of the tree. */
  treeZxid(): number;
  /** The epochs in the memory of a member; null for a standalone server. */
  epochs(): Epochs | null;
  /** @throws DiskError */
  storePasswords(): void;
  notice(kind: string, text: string): void;
}

/**
 * Replaces needed files that another program has deleted by a snapshot of the tree. A failure of
 * the disk is only reported, because it must not end the only copy of the tree.
 */
export class Rescue {
  readonly #disk: Disk;
  readonly #directories: DataDirectories;
  readonly #replica: Rescued;
  /** The file systems of `dataDir` and `dataLogDir` at the last recovery. */
  readonly #devices = new Map<string, number | undefined>();
  /** The transaction that the snapshot waits for; Infinity if none is due. */
  #dueZxid = Number.POSITIVE_INFINITY;
  /** Whether the tree was fit for a snapshot when the log was last closed. */
  #wasTreeExact = false;
  /** Ends `saveTree` when its snapshot has ended. */
  #onSaved: (() => void) | null = null;
  /** Continues `beforeCut` when the current snapshot has ended. */
  #onRescued: DiskDone | null = null;
  #isAbandoned = false;

  constructor(disk: Disk, directories: DataDirectories, replica: Rescued) {
    this.#disk = disk;
    this.#directories = directories;
    this.#replica = replica;
  }

  /** Notes the file systems of the directories, after a recovery. */
  noteDevices(): void {
    const { dataDir, dataLogDir } = this.#directories;
    for (const path of [dataDir, dataLogDir]) this.#devices.set(path, this.#disk.deviceOf?.(path));
  }

  /** Replaces needed files that another program has deleted. Call it again while one is lost. */
  checkFiles(): void {
    const { history, snapshots } = this.#replica;
    const log = this.#replica.log();
    if (log === null || !snapshots.canBegin || history.files.isBusy) return;
    if (!this.#prepare()) return;
    log.requestRoll();
    // The barrier records the end of a lost log, which an existing snapshot may replace.
    log.barrier(() => {});
    if (!snapshots.isWriting) this.#snapshotAfter(log.lastZxid);
  }

  /**
   * Replaces lost files by a snapshot of the tree as it is, so that the logs can be cut there. The
   * chain stays until the cut, so a start before that still misses the later proposals.
   *
   * @param done gets the failure of the snapshot; not called after `onClosing`, or a later call
   */
  beforeCut(done: DiskDone): void {
    const { history, needed, snapshots } = this.#replica;
    const finish: DiskDone = (error) => {
      if (error === null) this.#finish(needed.all);
      done(error);
    };
    history.files.whenDurable(() => {
      if (snapshots.isWriting) this.#onRescued = () => this.beforeCut(done);
      else if (!snapshots.canBegin || !this.#prepare()) done(null);
      else if (needed.hasSnapshotAt(this.#replica.treeZxid())) finish(null);
      else {
        this.#onRescued = finish;
        const hasBegun = snapshots.begin();
        assert(hasBegun, 'no other snapshot is being written');
      }
    });
  }

  /** Like `checkFiles`, after the log is closed for good. Calls `done` after the snapshot. */
  saveTree(done: () => void): void {
    const { needed, snapshots } = this.#replica;
    if (this.#replica.log() !== null || !this.#wasTreeExact) return done();
    if (this.#isAbandoned || !this.#prepare()) return done();
    if (needed.hasSnapshotAt(this.#replica.treeZxid())) return done();
    this.#onSaved = done;
    snapshots.beginWithoutLog();
  }

  /** Ends `saveTree` for good, because the directories are no longer this server's. */
  abandon(): void {
    this.#isAbandoned = true;
    this.#replica.history.recorder.abandon();
    if (this.#onSaved === null) return;
    this.#replica.snapshots.abandon();
    this.onSnapshotEnded(null);
  }

  /** Ends all waits. Call it before the log begins to close. */
  onClosing(): void {
    this.#wasTreeExact = this.#replica.snapshots.canBegin;
    this.#dueZxid = Number.POSITIVE_INFINITY;
    this.#onRescued = null;
  }

  onClosed(error: DiskError | null): void {
    this.#wasTreeExact &&= error === null;
  }

  /** A snapshot has made these lost logs unnecessary. */
  onReplaced(replaced: readonly NeededFile[]): void {
    if (!this.#isAbandoned) this.#finish(replaced);
  }

  onSnapshotEnded(error: DiskError | null): void {
    const [onSaved, onRescued] = [this.#onSaved, this.#onRescued];
    this.#onSaved = this.#onRescued = null;
    onSaved?.();
    onRescued?.(error);
  }

  /**
   * Reports lost files, and creates their directories if those are gone too. A parent that is
   * missing or on another file system is left to the operator: its volume may return with the old
   * files, and hide the new ones.
   *
   * @returns whether a file is lost, and new ones can be written
   */
  #prepare(): boolean {
    if (!this.findLoss()) {
      if (this.#replica.needed.isChainLost) this.#rewriteChain();
      return false;
    }
    const [disk, { history }] = [this.#disk, this.#replica];
    return this.#attempt(() => {
      for (const [path, device] of this.#devices) {
        if (disk.sizeBytes(path) < 0) throw new DiskError('ENOENT', path, 'find the directory');
        if (disk.deviceOf?.(path) !== device)
          throw new DiskError('EXDEV', path, 'find the volume of');
      }
      disk.makeDirectory(this.#directories.snapshots);
      disk.makeDirectory(this.#directories.logs);
      const epochs = this.#replica.epochs();
      if (epochs !== null) history.keepPromises(epochs);
      this.#replica.storePasswords();
      // The tree may not have reached the end of the lost logs.
      history.recorder.store();
    });
  }

  #rewriteChain(): void {
    const text = `another program has deleted the file ${chainFile} in ${this.#directories.logs}, which the next start needs. The server writes it again`;
    this.#replica.notice('files lost', text);
    this.#attempt(() => this.#replica.history.recorder.store());
  }

  /**
   * Begins the snapshot once the tree has all transactions of the former log, or the next log would
   * not continue it. Without a quorum that may never happen, so the next call ends the wait.
   */
  #snapshotAfter(loggedZxid: number): void {
    this.#dueZxid = Number.isFinite(this.#dueZxid) ? 0 : loggedZxid;
    this.onCommitted();
  }

  /** Begins the snapshot if it is due. */
  onCommitted(): void {
    const zxid = this.#replica.treeZxid();
    if (zxid < this.#dueZxid) return;
    this.#dueZxid = Number.POSITIVE_INFINITY;
    if (!this.#replica.needed.hasSnapshotAt(zxid)) this.#replica.snapshots.begin();
  }

  /**
   * Completes the files after a snapshot has replaced lost ones.
   *
   * @param replaced the lost logs that it has replaced. ZooKeeper would refuse their remains.
   */
  #finish(replaced: readonly NeededFile[]): void {
    const { history, needed } = this.#replica;
    this.#attempt(() => {
      const remains = replaced.filter(
        (log) => this.#disk.sizeBytes(log.path) >= 0 && needed.isLost(log),
      );
      history.setAside(
        'replaced',
        remains.map(({ path }) => path),
      );
      // Until the files are complete, a directory without its record keeps a start from using them.
      if (!history.files.isBusy && !this.findLoss()) history.rewrite();
    });
  }

  /** Reports that the files stay incomplete. */
  onFailed({ message }: DiskError): void {
    const text = `the lost files are not replaced, so a restart would lose data. ${message}. Repair that while the server runs; it tries again`;
    this.#replica.notice('files not replaced', text);
  }

  /** Looks at the needed files, reports new losses, and returns whether one is lost. */
  findLoss(): boolean {
    const { needed } = this.#replica;
    const lost = needed.check();
    if (lost.length > 0) this.#replica.notice('files lost', lostText(lost));
    return needed.hasLoss;
  }

  #attempt(step: () => void): boolean {
    try {
      step();
      return true;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.onFailed(error);
      return false;
    }
  }
}

function lostText([first, ...others]: readonly string[]): string {
  const more = others.length > 0 ? `, and ${others.length} more` : '';
  return (
    `another program has deleted or changed a file that the next start needs: ${first}${more}. The ` +
    'server writes its tree again. The files in version-2 are its data; leave them to autopurge'
  );
}
