import { asZxid, type Zxid } from '@meerkat/protocol';
import { type Disk, DiskError } from '../base/ports.ts';
import {
  type Chain,
  chainFile,
  logFileName,
  logsBetween,
  type RecoveryReport,
  snapshotFileName,
} from '../storage/index.ts';

/** A file that the next recovery will read. */
export interface NeededFile {
  readonly path: string;
  /**
   * The offset of the last byte that this process has logged there; 0 for other files. Neither that
   * byte nor the first one is zero, unless the file was emptied or replaced by an earlier copy.
   */
  readonly lastOffset: number;
}

interface Recorder {
  readonly chain: Chain;
  readonly isStored: boolean;
}

/**
 * Knows the files that the next recovery needs, the newest snapshot and the logs of the chain after
 * it, and finds those that another program has taken away. The system reports no error for writes
 * to a deleted file. No purge removes any of these.
 *
 * Files are checked by name and content. Link counts and inode numbers would miss a file that is
 * moved or emptied, and NFS keeps a deleted file under another name while it is open.
 */
export class NeededFiles {
  readonly #disk: Disk;
  readonly #logDirectory: string;
  readonly #recorder: Recorder;
  #snapshot: { readonly path: string; readonly zxid: Zxid } | null = null;
  /** The recovered logs by their first zxid. Their names may have a suffix. */
  #recoveredPaths = new Map<number, string>();
  readonly #lastOffsets = new Map<string, number>();
  /** The paths that the last check has missed. */
  #lost: readonly string[] = [];

  constructor(disk: Disk, logDirectory: string, recorder: Recorder) {
    this.#disk = disk;
    this.#logDirectory = logDirectory;
    this.#recorder = recorder;
  }

  /** The files to watch. */
  get watched(): readonly NeededFile[] {
    return [...this.all, ...this.#chainFile];
  }

  /** Whether the file of the chain is gone. Unlike the others, it needs no snapshot to return. */
  get isChainLost(): boolean {
    return this.#chainFile.some((file) => this.isLost(file));
  }

  /** The snapshot and the logs. */
  get all(): readonly NeededFile[] {
    const path = this.#snapshot?.path;
    return path === undefined ? this.#logs : [{ path, lastOffset: 0 }, ...this.#logs];
  }

  /** Whether the last check has missed a file that is still needed. */
  get hasLoss(): boolean {
    return this.#lost.length > 0 && this.all.some(({ path }) => this.#lost.includes(path));
  }

  /** Whether the snapshot is there, and has everything up to `zxid`. */
  hasSnapshotAt(zxid: number): boolean {
    const snapshot = this.#snapshot;
    return snapshot !== null && snapshot.zxid >= zxid && !this.#lost.includes(snapshot.path);
  }

  /** Begins with the files of a recovery. */
  onRecovered({ snapshot, replay, files, fresh, directories }: RecoveryReport): void {
    this.#recoveredPaths = new Map(replay?.logs.map(({ firstZxid, path }) => [firstZxid, path]));
    this.#lastOffsets.clear();
    this.#lost = [];
    this.#snapshot = snapshot && { path: files[0] as string, zxid: snapshot.zxid };
    const zxid = asZxid(0);
    if (fresh) this.onSnapshot(`${directories.snapshots}/${snapshotFileName(zxid, 'none')}`, zxid);
  }

  /** Notes that a log has grown to `sizeBytes`. */
  onLogged(path: string, sizeBytes: number): void {
    this.#lastOffsets.set(path, sizeBytes - 1);
  }

  /** Notes that logs may have become shorter. */
  onCut(): void {
    this.#lastOffsets.clear();
  }

  /** @returns the lost logs that the snapshot makes unnecessary */
  onSnapshot(path: string, zxid: Zxid): NeededFile[] {
    const before = this.#logs;
    this.#snapshot = { path, zxid };
    const replaced = before.slice(0, Math.max(0, before.length - this.#logs.length));
    for (const log of replaced) this.#lastOffsets.delete(log.path);
    this.#lost = this.#lost.filter((each) => each !== path);
    return replaced.filter((log) => this.#lost.includes(log.path));
  }

  /**
   * Looks at each file.
   * @returns the paths of those that are lost since the last check
   */
  check(): string[] {
    const known = this.#lost;
    this.#lost = this.all.filter((file) => this.isLost(file)).map(({ path }) => path);
    return this.#lost.filter((path) => !known.includes(path));
  }

  /** A file that cannot be read at the moment is not lost. */
  isLost({ path, lastOffset }: NeededFile): boolean {
    try {
      return [0, lastOffset].some((offset) => !this.#disk.readRange(path, offset, 1)[0]);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return error.code === 'ENOENT';
    }
  }

  get #chainFile(): NeededFile[] {
    const path = `${this.#logDirectory}/${chainFile}`;
    return this.#recorder.isStored ? [{ path, lastOffset: 0 }] : [];
  }

  get #logs(): NeededFile[] {
    const logs = logsBetween(this.#recorder.chain, this.#snapshot?.zxid ?? 0);
    return logs.map(({ firstZxid }) => {
      const path =
        this.#recoveredPaths.get(firstZxid) ??
        `${this.#logDirectory}/${logFileName(asZxid(firstZxid))}`;
      return { path, lastOffset: this.#lastOffsets.get(path) ?? 0 };
    });
  }
}
