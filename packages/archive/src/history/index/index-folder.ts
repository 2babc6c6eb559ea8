import {
  adler32,
  type Disk,
  DiskError,
  historyDirectory,
  indexFileName,
  type LogSource,
  recordHeadBytes,
  transactionBytesMin,
  versionDirectory,
} from '@meerkat/engine';
import { JuteError } from '@meerkat/protocol';
import { archiveLimits } from '../../base/limits.ts';
import type { LogTimes, SourceIndexes, SourceLog } from '../../source/source.ts';
import type { PathVisitor } from './changed-paths.ts';
import { IndexBuilder, IndexFile } from './index-file.ts';
import { type LogLayout, type ScannedLog, scanLog } from './scan-log.ts';

/**
 * The index files in `<dataLogDir>/history`. They are derived from the logs, so one that is
 * missing, damaged or outdated, or that cannot be written, only makes a query slower.
 */
export class IndexFolder implements SourceIndexes {
  readonly #disk: IndexDisk;
  readonly #dataLogDir: string;
  readonly #folder: string;
  readonly #isWritable: boolean;

  constructor(disk: IndexDisk, dataLogDir: string, access: 'read' | 'write') {
    this.#disk = disk;
    this.#dataLogDir = dataLogDir;
    this.#folder = `${dataLogDir}/${historyDirectory}`;
    this.#isWritable = access === 'write';
  }

  /** Whether there is a file for a log, valid or not. */
  has(log: SourceLog): boolean {
    const exists = () => this.#disk.sizeBytes(this.#pathOf(log)) >= 0;
    return this.#isLocal(log) && unlessUnusable(exists) === true;
  }

  /** Returns the index of a log, if there is one for its present content. */
  load(log: SourceLog, file: LogSource): IndexFile | undefined {
    if (!this.has(log)) return undefined;
    return unlessUnusable(() => {
      const index = new IndexFile(this.#disk, this.#pathOf(log));
      return index.fingerprint === fingerprintOf(log, file, index.layout) ? index : undefined;
    });
  }

  timesOf(log: SourceLog, file: LogSource): LogTimes | undefined {
    return this.load(log, file)?.times;
  }

  /** Like `scanLog`, for a closed log. Also writes its index, if that is possible. */
  async scan(log: SourceLog, file: LogSource, visit: PathVisitor): Promise<ScannedLog> {
    if (!this.#canWrite(log)) return scanLog(log, file, visit);
    const builder = new IndexBuilder();
    const scanned = await scanLog(log, file, (bytes, start, length, record) => {
      builder.add(bytes, start, length, record);
      visit(bytes, start, length, record);
    });
    if (scanned.damage !== null) return scanned;
    unlessUnusable(() => {
      const bytes = builder.finish(scanned, fingerprintOf(log, file, scanned.layout));
      if (bytes === null) return;
      this.#disk.makeDirectory(this.#folder);
      this.#disk.replaceSmallFile(this.#pathOf(log), bytes);
    });
    return scanned;
  }

  /**
   * Writes the index of a closed log, if that is possible.
   *
   * @throws ArchiveError or DiskError when the log cannot be read
   */
  async build(log: SourceLog): Promise<void> {
    if (this.#canWrite(log)) await this.scan(log, await log.open(), () => {});
  }

  /** Removes the files of all other logs. The purge of a Java server leaves them behind. */
  keepOnly(logs: readonly SourceLog[]): void {
    if (!this.#isWritable) return;
    const kept = new Set(
      logs.filter((log) => this.#isLocal(log)).map(({ zxid }) => indexFileName(zxid)),
    );
    unlessUnusable(() => {
      for (const name of this.#disk.list(this.#folder)) {
        const index = /^index\.[0-9a-f]+/.exec(name)?.[0];
        if (index !== undefined && !kept.has(index)) this.#disk.remove(`${this.#folder}/${name}`);
      }
    });
  }

  /** The last space of a disk is for the log. */
  #canWrite(log: SourceLog): boolean {
    if (!this.#isWritable || !this.#isLocal(log)) return false;
    const freeBytes = unlessUnusable(() => this.#disk.freeBytes(this.#dataLogDir)) ?? 0;
    return freeBytes >= archiveLimits.indexDiskFreeBytesMin;
  }

  /** The path of a store may start with `dataLogDir` too. */
  #isLocal({ path }: SourceLog): boolean {
    const parent = this.#dataLogDir;
    return path.startsWith(parent) && path.startsWith(versionDirectory, parent.length + 1);
  }

  #pathOf(log: SourceLog): string {
    return `${this.#folder}/${indexFileName(log.zxid)}`;
  }
}

/** The methods of a disk that index files need. */
export type IndexDisk = LogSource &
  Pick<Disk, 'list' | 'freeBytes' | 'makeDirectory' | 'replaceSmallFile' | 'remove'>;

/** Runs an action on an index file. Returns undefined if the disk fails or the file is damaged. */
export function unlessUnusable<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch (error) {
    if (error instanceof DiskError || error instanceof JuteError) return undefined;
    throw error;
  }
}

/**
 * Sums the checksum, zxid and time of the last record, and the bytes after it. They change when a
 * log is truncated, continued, or replaced by one of the same name.
 */
function fingerprintOf(log: SourceLog, file: LogSource, layout: LogLayout): number {
  const bytes = Uint8Array.of(
    ...file.readRange(log.path, layout.lastOffset, recordHeadBytes + transactionBytesMin),
    ...file.readRange(log.path, layout.offsets.at(-1) ?? 0, recordHeadBytes),
  );
  return adler32(bytes, 0, bytes.length);
}
