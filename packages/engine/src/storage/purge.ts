import type { Disk } from '../base/ports.ts';
import { DiskError } from '../base/ports.ts';
import { listLogs, listSnapshots } from './files/file-names.ts';
import { looksWhole } from './snapshot/snapshot-reader.ts';

/** Smallest number of snapshots to keep (`DatadirCleanupManager.java`). */
export const retainCountMin = 3;

/**
 * Returns the files that a purge removes (`PurgeTxnLog.java`). It keeps the newest `retainCount`
 * valid snapshots, and the logs from the last one that starts at or before the oldest of them.
 * Invalid snapshots stay while they are newer. The files are in an order that leaves a usable
 * directory if the purge is interrupted: oldest first, snapshots before the logs that they need.
 *
 * @param retainCount `autopurge.snapRetainCount`, at least 3
 * @param damaged the snapshots that a recovery could not use. Most of these look valid.
 */
export function filesToPurge(
  disk: Disk,
  snapshotDirectory: string,
  logDirectory: string,
  retainCount: number,
  damaged: readonly string[] = [],
): string[] {
  const snapshots = listSnapshots(disk, snapshotDirectory);
  const keep = Math.max(retainCountMin, retainCount);
  let whole = 0;
  let oldest = null;
  for (const snapshot of [...snapshots].reverse()) {
    if (whole === keep) break;
    if (damaged.includes(snapshot.path) || !looksWhole(disk, snapshot)) continue;
    oldest = snapshot;
    whole++;
  }
  if (oldest === null) return [];
  const { zxid } = oldest;
  const logs = listLogs(disk, logDirectory);
  const firstKept = logs.findLast((log) => log.zxid <= zxid)?.zxid ?? zxid;
  return [
    ...snapshots.filter((snapshot) => snapshot.zxid < zxid),
    ...logs.filter((log) => log.zxid < firstKept),
  ].map((file) => file.path);
}

/**
 * Removes files one after the other in the background. A file that cannot be removed is reported
 * and left to the next purge.
 */
export class Purge {
  readonly #disk: Disk;
  readonly #listener: PurgeListener;
  #files: readonly string[] = [];
  #next = 0;
  #removed = 0;

  readonly #onRemoved = (error: DiskError | null): void => {
    const path = this.#files[this.#next++] as string;
    if (error === null) this.#removed++;
    else this.#listener.onPurgeFailed(path, error);
    this.#removeNext();
  };

  constructor(disk: Disk, listener: PurgeListener) {
    this.#disk = disk;
    this.#listener = listener;
  }

  /** Whether a purge is running. */
  get busy(): boolean {
    return this.#next < this.#files.length;
  }

  /** Starts to remove the files of `filesToPurge`. Returns false when a purge is running. */
  start(
    snapshotDirectory: string,
    logDirectory: string,
    retainCount: number,
    damaged: readonly string[] = [],
  ): boolean {
    if (this.busy) return false;
    try {
      this.#files = filesToPurge(this.#disk, snapshotDirectory, logDirectory, retainCount, damaged);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#listener.onPurgeFailed(error.path, error);
      return true;
    }
    this.#next = 0;
    this.#removed = 0;
    this.#removeNext();
    return true;
  }

  #removeNext(): void {
    const path = this.#files[this.#next];
    if (path !== undefined) this.#disk.removeLater(path, this.#onRemoved);
    else this.#listener.onPurged(this.#removed);
  }
}

/** Receives the results of a purge. */
export interface PurgeListener {
  /** The purge has ended after removing `count` files. */
  onPurged(count: number): void;
  /** A file could not be removed. */
  onPurgeFailed(path: string, error: DiskError): void;
}
