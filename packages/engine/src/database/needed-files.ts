import { asZxid, type Zxid } from '@meerkat/protocol';
import { type Disk, DiskError } from '../base/ports.ts';
import { listLogs, type RecoveryReport, StorageError, snapshotFileName } from '../storage/index.ts';

/** A file that the next recovery will read. */
export interface NeededFile {
  readonly path: string;
  /**
   * The offset of the last byte that this process has logged there; 0 for other files. Neither that
   * byte nor the first one is zero, unless the file was emptied or replaced by an earlier copy.
   */
  readonly lastOffset: number;
}

interface Entry extends NeededFile {
  lastOffset: number;
  /** That of a snapshot, or one that no transaction of a log exceeds. */
  zxid: Zxid;
  /** The result of the last check. */
  isLost: boolean;
}

/**
 * Knows the files that the next recovery needs, the newest snapshot and the logs with later
 * transactions, and finds those that another program has taken away. The system reports no error
 * for writes to a deleted file. No purge removes any of these.
 *
 * Files are checked by name and content. Link counts and inode numbers would miss a file that is
 * moved or emptied, and NFS keeps a deleted file under another name while it is open.
 */
export class NeededFiles {
  readonly #disk: Disk;
  #snapshot: Entry | null = null;
  /** Oldest first. */
  #logs: Entry[] = [];
  /** The last log that the snapshot has replaced. A recovery still reads it to its end. */
  #replacedLog: string | undefined;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /** The files to watch. */
  get all(): readonly NeededFile[] {
    const path = this.#replacedLog;
    return path === undefined ? [...this.#entries] : [...this.#entries, { path, lastOffset: 0 }];
  }

  /** Whether the last check has missed a file that is still needed. */
  get hasLoss(): boolean {
    return this.#entries.some(({ isLost }) => isLost);
  }

  /** Whether one of those is a log. */
  get hasLostLog(): boolean {
    return this.#logs.some(({ isLost }) => isLost);
  }

  /** The end of the last lost log; -1 for none. */
  get lostZxid(): number {
    return this.#logs.findLast(({ isLost }) => isLost)?.zxid ?? -1;
  }

  /** Returns the zxid of the snapshot if the last log that it has replaced is lost; else null. */
  findReplacedLoss(): Zxid | null {
    const path = this.#replacedLog;
    const isLost = path !== undefined && this.isLost({ path, lastOffset: 0 });
    return isLost ? (this.#snapshot?.zxid ?? null) : null;
  }

  /**
   * Removes the emptied logs that come last before the snapshot at `zxid`, because a recovery would
   * take one for a gap before the next epoch. The intact log before them is watched from now on.
   * Call this only while no needed file is lost.
   *
   * @returns a warning if that has failed; else null
   */
  removeEmptiedLogs(directory: string, zxid: Zxid): string | null {
    const needed = this.#logs.map(pathOf);
    this.#replacedLog = undefined;
    try {
      for (const { path, zxid: firstZxid } of listLogs(this.#disk, directory).reverse()) {
        if (firstZxid > zxid || needed.includes(path)) continue;
        if (!this.isLost({ path, lastOffset: 0 })) this.#replacedLog = path;
        if (this.#disk.sizeBytes(path) !== 0) break;
        this.#disk.remove(path);
      }
      return null;
    } catch (error) {
      if (!(error instanceof DiskError) && !(error instanceof StorageError)) throw error;
      return `an emptied log is not removed, so the next start may report a gap. ${error.message}. Delete the logs of 0 bytes`;
    }
  }

  /** Whether the snapshot is there, and has everything up to `zxid`. */
  hasSnapshotAt(zxid: number): boolean {
    return this.#snapshot?.isLost === false && this.#snapshot.zxid >= zxid;
  }

  /** Begins with the files of a recovery. */
  onRecovered({ snapshot, replay, files, fresh, lastZxid, directories }: RecoveryReport): void {
    const hasReplayed = replay !== null && replay.recordCount > 0;
    this.#logs = hasReplayed ? replay.files.map((path) => entryOf(path, lastZxid)) : [];
    this.#replacedLog = hasReplayed ? undefined : replay?.files.at(-1);
    this.#snapshot = snapshot && entryOf(files[0] as string, snapshot.zxid);
    const zxid = asZxid(0);
    if (fresh) this.onSnapshot(`${directories.snapshots}/${snapshotFileName(zxid, 'none')}`, zxid);
  }

  /** Notes that a log has grown to `sizeBytes`, and ends with `zxid`. */
  onLogged(path: string, sizeBytes: number, zxid: Zxid): void {
    let log = this.#logs.at(-1);
    if (log?.path !== path) {
      log = entryOf(path, zxid);
      this.#logs.push(log);
    }
    log.lastOffset = sizeBytes - 1;
    log.zxid = zxid;
  }

  /** @returns the lost logs that the snapshot makes unnecessary */
  onSnapshot(path: string, zxid: Zxid): NeededFile[] {
    const replaced = this.#logs.filter((log) => log.isLost && log.zxid <= zxid);
    this.#snapshot = entryOf(path, zxid);
    this.#replacedLog = this.#logs.findLast((log) => log.zxid <= zxid)?.path ?? this.#replacedLog;
    this.#logs = this.#logs.filter((log) => log.zxid > zxid);
    return replaced;
  }

  /** Notes that the logs are cut after `zxid`, and that only those in `kept` remain. */
  onCut(zxid: Zxid, kept: readonly string[]): void {
    const cut = (log: Entry): Entry[] => {
      if (log.zxid <= zxid) return [log];
      return log.isLost || kept.includes(log.path) ? [{ ...log, lastOffset: 0, zxid }] : [];
    };
    this.#logs = this.#logs.flatMap(cut);
  }

  /** Notes that the snapshot of a leader has replaced all logs. */
  onAdopted(): void {
    this.#logs = [];
    this.#replacedLog = undefined;
  }

  /**
   * Looks at each file.
   * @returns the paths of those that are lost since the last check
   */
  check(): string[] {
    const known = this.#entries.filter(({ isLost }) => isLost);
    for (const entry of this.#entries) entry.isLost = this.isLost(entry);
    return this.#entries.filter((each) => each.isLost && !known.includes(each)).map(pathOf);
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

  get #entries(): Entry[] {
    return this.#snapshot === null ? this.#logs : [this.#snapshot, ...this.#logs];
  }
}

/** The warning about lost files. */
export function lostText([first, ...others]: readonly string[]): string {
  const more = others.length > 0 ? `, and ${others.length} more` : '';
  return (
    `another program has deleted or changed a file that the next start needs: ${first}${more}. The ` +
    'server writes its tree again. The files in version-2 are its data; leave them to autopurge'
  );
}

function entryOf(path: string, zxid: Zxid): Entry {
  return { path, lastOffset: 0, zxid, isLost: false };
}

function pathOf({ path }: NeededFile): string {
  return path;
}
