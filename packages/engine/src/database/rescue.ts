import { type Disk, DiskError } from '../base/ports.ts';
import type { DataDirectories, Epochs } from '../storage/index.ts';
import type { NeededFile, NeededFiles } from './needed-files.ts';
import type { StoredHistory } from './stored-history.ts';

/** The replica whose files are rescued. */
export interface Rescued {
  readonly history: StoredHistory;
  readonly needed: NeededFiles;
  /** The last transaction of the tree. */
  treeZxid(): number;
  /** The epochs in the memory of a member; null for a standalone server. */
  epochs(): Epochs | null;
  /** @throws DiskError */
  storePasswords(): void;
  beginSnapshot(): void;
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

  /**
   * Reports lost files, and creates their directories if those are gone too. A parent that is
   * missing or on another file system is left to the operator: its volume may return with the old
   * files, and hide the new ones.
   *
   * @returns whether a file is lost, and new ones can be written
   */
  prepare(): boolean {
    if (!this.findLoss()) return false;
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
      history.keeper.store();
    });
  }

  /**
   * Begins the snapshot once the tree has all transactions of the former log, or the next log would
   * not continue it. Without a quorum that may never happen, so the next call ends the wait.
   */
  snapshotAfter(loggedZxid: number): void {
    this.#dueZxid = Number.isFinite(this.#dueZxid) ? 0 : loggedZxid;
    this.onCommitted();
  }

  /** Begins the snapshot if it is due. */
  onCommitted(): void {
    const zxid = this.#replica.treeZxid();
    if (zxid < this.#dueZxid) return;
    this.cancel();
    if (!this.#replica.needed.hasSnapshotAt(zxid)) this.#replica.beginSnapshot();
  }

  /** Ends the wait for a transaction. */
  cancel(): void {
    this.#dueZxid = Number.POSITIVE_INFINITY;
  }

  /**
   * Completes the files after a snapshot has replaced lost ones.
   *
   * @param replaced the lost logs that it has replaced. ZooKeeper would refuse their remains.
   */
  finish(replaced: readonly NeededFile[]): void {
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
