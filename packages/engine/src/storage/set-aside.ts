/**
 * Keeps what a leader's history replaces, because it may be the last copy of a write. The files go
 * to a numbered directory beside the `version-2` that they come from, where no server reads them.
 */
import type { Zxid } from '@meerkat/protocol';
import type { Limits } from '../base/limits.ts';
import type { Disk, DiskChanger } from '../base/ports.ts';
import type { DataDirectories } from './files/data-directories.ts';
import { listLogs, logFileName, versionDirectory } from './files/file-names.ts';
import { LogFileReader } from './log/log-file-reader.ts';
import { fileHeaderBytes } from './log/log-format.ts';

/**
 * `cut`: the end of a history that the leader does not have. A leader that fails usually leaves
 * one. `replaced`: all files of a history that differed or was damaged.
 */
export type SetAsideKind = 'cut' | 'replaced';

/** The files that were set aside at one time. */
export interface SetAsideFiles {
  readonly kind: SetAsideKind;
  /** Later ones have higher numbers. */
  readonly number: number;
  /** One, or one in each data directory. */
  readonly directories: readonly string[];
  readonly files: readonly string[];
  readonly sizeBytes: number;
}

type Parents = Pick<DataDirectories, 'dataDir' | 'dataLogDir'>;

/** Fills one directory, which is created with its first file. */
export class SetAside {
  readonly #disk: Disk;
  readonly #changer: DiskChanger;
  readonly #name: string;

  constructor(disk: Disk, kind: SetAsideKind, parents: Parents, changer: DiskChanger = disk) {
    this.#disk = disk;
    this.#changer = changer;
    const number = (listSetAside(disk, parents).at(-1)?.number ?? 0) + 1;
    this.#name = `${versionDirectory}.${kind}-${number}`;
  }

  /** Moves a file of a `version-2` directory. */
  move(path: string, name: string = path.slice(path.lastIndexOf('/') + 1)): void {
    this.#changer.rename(path, this.#placeFor(path, name));
  }

  /**
   * Copies the transactions of a log after `zxid` to a log of their own.
   *
   * @returns the offset of the first one, or null; the last zxid before it, or -1
   */
  copyAfter(path: string, zxid: Zxid): { offset: number | null; keptZxid: number } {
    const disk = this.#disk;
    const reader = new LogFileReader(disk, path);
    let first: { readonly zxid: Zxid; readonly offset: number } | null = null;
    let keptZxid = -1;
    try {
      while (reader.next()) {
        if (reader.zxid > zxid) first ??= { zxid: reader.zxid, offset: reader.offset };
        else if (first === null) keptZxid = Math.max(keptZxid, reader.zxid);
      }
    } finally {
      reader.close();
    }
    if (first === null) return { offset: null, keptZxid };
    const { offset } = first;
    const bytes = disk.readRange(
      path,
      offset - fileHeaderBytes,
      fileHeaderBytes + reader.offset - offset,
    );
    bytes.set(disk.readRange(path, 0, fileHeaderBytes));
    this.#changer.replaceSmallFile(this.#placeFor(path, logFileName(first.zxid)), bytes);
    return { offset, keptZxid };
  }

  /**
   * Cuts the logs of a directory after `zxid`, newest first, so that a crash leaves no gap.
   *
   * @returns the last transaction of the newest log that stays; -1 if there is none
   */
  cutLogs(directory: string, zxid: Zxid): number {
    for (const { path, zxid: firstZxid } of listLogs(this.#disk, directory).reverse()) {
      if (firstZxid > zxid) {
        this.move(path);
        continue;
      }
      const { offset, keptZxid } = this.copyAfter(path, zxid);
      if (offset !== null) this.#changer.truncate(path, offset);
      return keptZxid;
    }
    return -1;
  }

  #placeFor(path: string, name: string): string {
    const directory = `${parentOf(parentOf(path))}/${this.#name}`;
    this.#changer.makeDirectory(directory);
    return `${directory}/${name}`;
  }
}

/** Returns the directory that contains a file or directory. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

/** Returns all files that are set aside, oldest first. */
export function listSetAside(disk: Disk, { dataDir, dataLogDir }: Parents): SetAsideFiles[] {
  const parents = [...new Set([dataDir, dataLogDir])];
  const all: SetAsideFiles[] = [];
  for (const name of new Set(parents.flatMap((parent) => disk.list(parent)))) {
    const [, kind, number] = namePattern.exec(name) ?? [];
    if (number === undefined) continue;
    const directories = parents
      .map((parent) => `${parent}/${name}`)
      .filter((path) => disk.sizeBytes(path) >= 0);
    const files = directories.flatMap((each) => disk.list(each).map((file) => `${each}/${file}`));
    const sizeBytes = files.reduce((sum, file) => sum + disk.sizeBytes(file), 0);
    all.push({ kind: kind as SetAsideKind, number: Number(number), directories, files, sizeBytes });
  }
  return all.sort((a, b) => a.number - b.number);
}

/**
 * Removes directories beyond the limits: cuts first, and of each kind the oldest first. The newest
 * of each kind always stays, so that routine cuts cannot push out a replaced history.
 *
 * @returns what was removed
 */
export function trimSetAside(
  disk: Disk,
  parents: Parents,
  limits: Limits,
  changer: DiskChanger = disk,
): SetAsideFiles[] {
  const { setAsideMax, setAsideBytesMax } = limits;
  const all = listSetAside(disk, parents);
  const older = (kind: SetAsideKind): SetAsideFiles[] =>
    all.filter((each) => each.kind === kind).slice(0, -1);
  let sizeBytes = all.reduce((sum, each) => sum + each.sizeBytes, 0);
  const removed: SetAsideFiles[] = [];
  for (const each of [...older('cut'), ...older('replaced')]) {
    const count = all.length - removed.length;
    if (count <= setAsideMax && sizeBytes <= setAsideBytesMax) break;
    for (const directory of each.directories) changer.removeDirectory(directory);
    sizeBytes -= each.sizeBytes;
    removed.push(each);
  }
  return removed;
}

/**
 * Whether there is more than the snapshot of a new database. Before the first transaction of an
 * ensemble, a leader replaces that of a learner that has the snapshot of an epoch's start.
 */
export function isWorthReporting({ files }: SetAsideFiles): boolean {
  return files.some((path) => !/\/snapshot\.0\.old[^/]*$/.test(path));
}

/** Says where files are and how to read them, for the log and the doctor. */
export function setAsideText({ kind, directories }: SetAsideFiles): string {
  const place = directories.join(' and ');
  return kind === 'cut'
    ? `transactions that the leader may not have are kept in ${place}. Print them with ` +
        '`meerkat log <file>`. Unless a voter has lost data, no client was told that they succeeded'
    : `files of another history, or damaged ones, are kept in ${place}. Print them with ` +
        '`meerkat log <file>` and `meerkat snapshot <file>`';
}

const namePattern = /^version-2\.(cut|replaced)-(\d{1,15})$/;
