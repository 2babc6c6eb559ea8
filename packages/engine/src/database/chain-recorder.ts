import { assert, decodeUtf8, utf8, type Zxid } from '@meerkat/protocol';
import { type Disk, type DiskDone, DiskError, type SmallFile } from '../base/ports.ts';
import {
  type Chain,
  chainAt,
  chainEnd,
  chainFile,
  chainText,
  type DataDirectories,
  type LogRecorder,
  logsBetween,
  readChainFile,
  type SmallFileWriter,
  withCut,
  withEnd,
  withLog,
  withoutOldest,
} from '../storage/index.ts';

/**
 * Records the chain of a replica, in memory and in its file. The log writes the file while it is
 * open, and a recovery, a cut or an adoption while it is closed, so that no two writes overlap.
 */
export class ChainRecorder implements LogRecorder {
  /** Whether this process has stored the chain, or will have before the next record in `files`. */
  isStored = false;
  readonly #disk: Disk;
  readonly #directories: DataDirectories;
  /** Null while the replica has no history. The file then stays, as evidence of what is missing. */
  #chain: Chain | null = null;
  /** The end of the open log. */
  #writtenZxid = 0;
  #isEndDue = false;
  #isWriting = false;
  #isAbandoned = false;
  /** See `ChainContent`. */
  #moves = 0;
  /** Whether the file in `dataDir` has yet to name a separate `dataLogDir`. */
  #isDirectoryDue = false;

  constructor(disk: Disk, directories: DataDirectories) {
    this.#disk = disk;
    this.#directories = directories;
  }

  /** The chain with all transactions that the disk has taken. */
  get chain(): Chain {
    const chain = this.#chain ?? chainAt(0);
    return chain.isOpen ? withEnd(chain, this.#writtenZxid, true) : chain;
  }

  get isEndDue(): boolean {
    return this.#isEndDue && !this.#isAbandoned;
  }

  /** Forgets the chain of files that are being proved, or are not trusted. */
  forget(): void {
    this.#chain = null;
    this.#isEndDue = this.isStored = false;
  }

  /**
   * Reads `moves` before a replacement of the history can remove the files. With a lower number
   * afterwards, an older copy of `dataLogDir` would pass for one that is ahead.
   */
  keepMoves(): void {
    const { snapshots, logs } = this.#directories;
    if (logs === snapshots) return;
    const numbers = [snapshots, logs].map((each) => readChainFile(this.#disk, each)?.moves ?? 0);
    this.#moves = Math.max(this.#moves, ...numbers);
  }

  /** Writes nothing any more, because the directories are no longer this server's. */
  abandon(): void {
    this.#isAbandoned = true;
  }

  /** Takes the chain of a recovery, a new database or a leader's snapshot, without writing it. */
  begin(chain: Chain): void {
    const { snapshots, logs, dataLogDir } = this.#directories;
    const [ofData, ofLogs] = [snapshots, logs].map((each) => readChainFile(this.#disk, each));
    const hasMoved = (ofData?.directory ?? null) !== (logs === snapshots ? null : dataLogDir);
    const known = Math.max(this.#moves, ofData?.moves ?? 0, ofLogs?.moves ?? 0);
    // A crash while a history is replaced loses both files. A zxid is above the numbers they had.
    const isLost = known === 0 && logs !== snapshots && ofData === null;
    this.#moves = (isLost ? chainEnd(chain) : known) + Number(hasMoved);
    this.#isDirectoryDue = logs !== snapshots && ofData?.moves !== this.#moves;
    this.#chain = chain;
    this.#isEndDue = true;
  }

  /**
   * Writes the files that differ from memory, and waits for the disk. A full disk is no failure,
   * because the purge of a running server may free it. The next log is recorded in any case.
   *
   * @throws DiskError
   */
  store(): void {
    if (this.#chain === null || this.#isWriting || this.#isAbandoned) return;
    const { snapshots, logs } = this.#directories;
    try {
      for (const { path, bytes } of this.#files(logs !== snapshots)) {
        if (textOf(this.#disk.readSmallFile(path)) !== textOf(bytes))
          this.#disk.replaceSmallFile(path, bytes);
      }
      this.#isDirectoryDue = false;
      this.#isEndDue = this.#chain.isOpen;
      this.isStored = true;
    } catch (error) {
      if (!(error instanceof DiskError) || error.code !== 'ENOSPC') throw error;
    }
  }

  /** Notes that the open log ends with `zxid`. */
  onLogged(zxid: Zxid): void {
    this.#writtenZxid = zxid;
  }

  recordBegin(firstZxid: Zxid, isPadded: boolean, done: DiskDone): void {
    this.#chain = withLog(this.#closed(), firstZxid, isPadded);
    this.#writtenZxid = firstZxid;
    this.#isEndDue = true;
    this.#write(done);
  }

  recordEnd(done: DiskDone): void {
    this.#chain = this.#closed();
    this.#isEndDue = false;
    this.#write(done);
  }

  /** Takes the transactions after `zxid` out of the file, before `files` cuts the logs. */
  beforeCut(zxid: Zxid, files: SmallFileWriter): void {
    if (this.#chain !== null) this.#replace(withCut(this.#closed(), zxid), files);
  }

  /**
   * Prepares the file before `files` adopts a leader's snapshot. The old files are the history
   * until that snapshot has its name, so the chain keeps all that stays of them. A separate
   * `dataLogDir` gets a higher `moves` than `dataDir`, or it would then pass for an older copy.
   *
   * @param cutZxid the end of the old files after their cut; null if they stay whole
   */
  beforeAdoption(cutZxid: Zxid | null, files: SmallFileWriter): void {
    if (this.#chain === null) return;
    const { snapshots, logs } = this.#directories;
    if (this.#isDirectoryDue) this.storeLater(files);
    if (logs !== snapshots) this.#moves++;
    const chain = this.#closed();
    if (cutZxid !== null)
      this.#replace(cutZxid < chain.startZxid ? chainAt(cutZxid) : withCut(chain, cutZxid), files);
    else if (logs !== snapshots) this.#replace(chain, files);
  }

  /** Writes a closed chain through `files`. Log no transaction until that is idle. */
  storeLater(files: SmallFileWriter): void {
    if (this.#isAbandoned) return;
    this.#isEndDue = false;
    this.isStored = true;
    files.replace(this.#steps(), () => {
      this.#isDirectoryDue = false;
    });
  }

  /**
   * Bounds the logs that a snapshot has replaced. Half of them go at a time, so that the file is
   * rarely written as a whole.
   */
  onSnapshot(zxid: Zxid, replacedLogsMax: number): void {
    if (this.#chain === null) return;
    const count = this.#chain.logs.length - logsBetween(this.#chain, zxid).length;
    if (count > replacedLogsMax)
      this.#chain = withoutOldest(this.#chain, count - (replacedLogsMax >> 1));
  }

  #closed(): Chain {
    assert(this.#chain !== null, 'a replica that logs has a history');
    return this.#chain.isOpen ? withEnd(this.#chain, this.#writtenZxid) : this.#chain;
  }

  #replace(chain: Chain, files: SmallFileWriter): void {
    this.#chain = chain;
    if (!this.#isAbandoned) files.replace([this.#files(false)]);
  }

  #write(done: DiskDone): void {
    if (this.#isAbandoned) return done(null);
    this.#isWriting = true;
    this.#disk.replaceSmallFilesLater(this.#steps(), (error) => {
      this.#isWriting = false;
      if (error === null) this.#isDirectoryDue = false;
      done(error);
    });
  }

  #steps(): SmallFile[][] {
    return this.#files(this.#isDirectoryDue).map((file) => [file]);
  }

  /** The chain comes first: with a lower `moves` than `dataDir` has, it would be refused. */
  #files(withDirectory: boolean): SmallFile[] {
    const { snapshots, logs, dataLogDir } = this.#directories;
    const fileOf = (parent: string, chain: Chain | null, directory: string | null): SmallFile => ({
      path: `${parent}/${chainFile}`,
      bytes: utf8(chainText({ moves: this.#moves, chain, directory })),
      mayGrow: true,
    });
    const ofLogs = fileOf(logs, this.#chain, null);
    return withDirectory ? [ofLogs, fileOf(snapshots, null, dataLogDir)] : [ofLogs];
  }
}

function textOf(bytes: Uint8Array | null): string | null {
  return bytes && decodeUtf8(bytes, 0, bytes.length);
}
