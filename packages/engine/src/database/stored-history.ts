/**
 * Keeps the record (`historyId`) and the chain of a replica's files, and reports the files that are
 * set aside.
 */
import { assert, decodeUtf8, utf8 } from '@meerkat/protocol';
import type { Disk, DiskChanger, Ports, SmallFile } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  areMixed,
  chainFile,
  type DataDirectories,
  dataDirectoriesOf,
  type Epochs,
  epochFile,
  type HistoryRecord,
  historyFiles,
  historyIdFile,
  historyText,
  isWorthReporting,
  laterEpoch,
  listLogs,
  listSetAside,
  listSnapshots,
  noRecord,
  readHistoryRecord,
  SetAside,
  type SetAsideKind,
  SmallFileWriter,
  type StorageError,
  setAsideText,
  trimSetAside,
  updatedHistoryText,
  writeHistoryRecord,
} from '../storage/index.ts';
import { ChainRecorder } from './chain-recorder.ts';

type Change = (changer: DiskChanger) => void;

export class StoredHistory {
  /** Why the files are not trusted; null when they are. */
  doubt: StorageError | null = null;
  /** Changes the files while a role runs. */
  readonly files: SmallFileWriter;
  readonly recorder: ChainRecorder;
  /** Receives events that an operator has to know of. */
  readonly notice: (kind: string, text: string) => void;
  readonly #disk: Disk;
  readonly #config: ReplicaConfig;
  readonly #directories: DataDirectories;
  #record: HistoryRecord | null = null;
  /** The last record before those that are being written. */
  #stored: HistoryRecord | null = null;
  /** The file with `#record` in both directories, once `files` has ended; null if one lacks it. */
  #text: string | null = null;

  constructor(ports: Ports, config: ReplicaConfig, notice: (kind: string, text: string) => void) {
    this.#disk = ports.disk;
    this.files = new SmallFileWriter(ports.disk, ports.clock);
    this.#config = config;
    this.#directories = dataDirectoriesOf(config);
    this.recorder = new ChainRecorder(ports.disk, this.#directories);
    this.notice = notice;
  }

  /** Null for files that this release has never served from. */
  get record(): HistoryRecord | null {
    return this.#record;
  }

  /** The record that a power failure would leave. */
  get stored(): HistoryRecord | null {
    return this.files.isBusy ? this.#stored : this.#record;
  }

  /**
   * Changes the record, durably, and drops the updates of its file. Writes nothing if that stays
   * the same, or while the files are not trusted: a record beside them would make the next start
   * trust them. The change then stays in memory, and is written with the first one after they are
   * replaced.
   */
  update(change: Partial<HistoryRecord>): void {
    const record = { ...(this.#record ?? noRecord), ...change };
    const text = historyText(record);
    if (text === this.#text) return;
    const isTrusted = this.doubt === null;
    assert(!this.files.isBusy, 'no older record is being written');
    if (isTrusted) writeHistoryRecord(this.#disk, this.#directories, record);
    this.#record = record;
    this.#text = isTrusted ? text : null;
  }

  /**
   * Does the same through `files`, and records that there is a chain.
   *
   * @param change null for none
   * @param next a file that is replaced once the record is durable
   */
  updateLater(change: Partial<HistoryRecord> | null, next?: SmallFile): void {
    this.#stored = this.stored;
    if (change === null) return next && this.files.replace([[next]]);
    const [before, written] = [this.#record ?? noRecord, this.#text];
    const record = { ...before, ...change, hasChain: before.hasChain || this.recorder.isStored };
    if (written !== null && this.doubt === null && isSame(record, before)) {
      return this.updateLater(null, next);
    }
    const text = updatedHistoryText(written ?? '', before, record);
    this.#record = record;
    this.#text = this.doubt === null ? text : null;
    if (this.#text === null) return this.updateLater(null, next);
    const files = historyFiles(this.#directories, text);
    const hasId = written !== null && record.id === before.id;
    const steps = [...(hasId ? [files] : files.map((file) => [file])), ...(next ? [[next]] : [])];
    this.files.replace(steps, () => {
      this.#stored = record;
    });
  }

  /**
   * Writes the record and the epochs again through `files`. An earlier process may have changed
   * them in place, and have ended before the sync.
   */
  syncLater(): void {
    this.#stored = this.stored;
    const paths = this.#existing([historyIdFile, 'currentEpoch', 'acceptedEpoch']);
    const files = paths.flatMap((path) => {
      const bytes = this.#disk.readSmallFile(path);
      return bytes === null ? [] : { path, bytes };
    });
    if (files.length > 0) this.files.replace([files]);
  }

  /** Reads the record. Directories of different histories have none. */
  load(): void {
    const disk = this.#disk;
    const { snapshots, logs } = this.#directories;
    const ofSnapshots = readHistoryRecord(disk, snapshots);
    const ofLogs = readHistoryRecord(disk, logs);
    this.#record = areMixed(ofSnapshots, ofLogs) ? null : (ofSnapshots ?? ofLogs);
    const bytes = disk.readSmallFile(`${snapshots}/${historyIdFile}`);
    const isWritten = bytes !== null && ofSnapshots !== null && isSame(ofSnapshots, ofLogs);
    this.#text = isWritten ? decodeUtf8(bytes, 0, bytes.length) : null;
  }

  /** Removes the chain and the record of directories without data, for another history. */
  clear(): void {
    for (const path of this.#existing([historyIdFile, chainFile])) this.#disk.remove(path);
    this.#record = this.#text = null;
  }

  /**
   * Brings the record up to `currentEpoch`, which only another program leaves ahead of it. That one
   * may have cut the logs, and replaced the others' disks, so that no quorum has the id any more.
   */
  followEpochFile(): void {
    const record = this.recordAtEpochFile();
    if (record !== (this.#record ?? noRecord)) this.update(record);
  }

  /** Returns the record as `followEpochFile` would leave it. */
  recordAtEpochFile(): HistoryRecord {
    const record = this.#record ?? noRecord;
    const epoch = laterEpoch(this.#disk, this.#directories.snapshots, record.epoch);
    if (epoch === null) return record;
    const unknown = { marks: [], keepers: [], lists: [], durableZxids: [], owner: null };
    return { ...record, epoch, isFinal: false, ...unknown, aloneZxid: -1 };
  }

  /** Call it before the files are cut after `zxid`, so that a crash then looks like no loss. */
  beforeCut(zxid: number): void {
    if (this.#record === null) return;
    const { durableZxids, acceptedZxid } = this.#record;
    this.updateLater({
      durableZxids: durableZxids.filter((each) => each <= zxid),
      acceptedZxid: acceptedZxid <= zxid ? acceptedZxid : -1,
    });
  }

  /**
   * Stores the record and the epochs of a member that has lost them, before a snapshot makes its
   * files look intact again. The directory of the logs gets no record, because its absence there
   * shows their loss.
   *
   * @throws DiskError
   */
  keepPromises(epochs: Epochs): void {
    const [disk, { snapshots }] = [this.#disk, this.#directories];
    const path = `${snapshots}/${historyIdFile}`;
    if (this.#record === null || disk.sizeBytes(path) < 0) {
      this.#record ??= { ...noRecord, epoch: epochs.currentEpoch };
      disk.replaceSmallFile(path, utf8(historyText(this.#record)));
      this.#text = null;
    }
    for (const name of ['acceptedEpoch', 'currentEpoch'] as const) {
      const file = epochFile(snapshots, name, epochs[name]);
      if (disk.sizeBytes(file.path) < 0) disk.replaceSmallFile(file.path, file.bytes);
    }
  }

  /** Writes the record and the chain again if a directory has lost them. @throws DiskError */
  rewrite(): void {
    this.recorder.store();
    const count = new Set([this.#directories.snapshots, this.#directories.logs]).size;
    if (this.#record === null || this.#existing([historyIdFile]).length === count) return;
    this.#text = null;
    this.update({});
  }

  /** Sets files aside that no recovery may read. @throws DiskError */
  setAside(kind: SetAsideKind, paths: readonly string[]): void {
    if (paths.length === 0) return;
    this.change(() => {
      const aside = new SetAside(this.#disk, kind, this.#directories);
      for (const path of paths) aside.move(path);
    });
  }

  /** Sets everything aside that makes this member part of a history. @throws DiskError */
  setAllAside(): void {
    const names = [chainFile, historyIdFile, 'currentEpoch', 'acceptedEpoch', 'restored'];
    this.setAside('replaced', [...this.dataPaths(), ...this.#existing(names)]);
  }

  /** Like `change`, but through `files`. */
  changeLater(action: Change): void {
    this.change(action, (each) => {
      this.#stored = this.stored;
      this.files.change(each);
    });
  }

  /** Runs an action that may set files aside. Reports those, and keeps them within their limits. */
  change(action: Change, run = (each: Change): void => each(this.#disk)): void {
    const [disk, directories] = [this.#disk, this.#directories];
    const lastNumber = listSetAside(disk, directories).at(-1)?.number ?? 0;
    const trim: Change = (changer) => {
      for (const removed of trimSetAside(disk, directories, this.#config.limits, changer)) {
        const text = `${removed.directories.join(' and ')} is removed: the files that are set aside exceed their limit`;
        this.notice('files removed', text);
      }
    };
    run(action);
    const report = (): void => {
      const added = listSetAside(disk, directories).filter(({ number }) => number > lastNumber);
      for (const files of added.filter(isWorthReporting))
        this.notice(`files ${files.kind}`, setAsideText(files));
      if (added.length > 0) run(trim);
    };
    if (this.files.isBusy) this.files.afterSuccess(report);
    else report();
  }

  /** Returns the logs and the snapshots. */
  dataPaths(): string[] {
    const { snapshots, logs } = this.#directories;
    const files = [...listLogs(this.#disk, logs), ...listSnapshots(this.#disk, snapshots)];
    return files.map(({ path }) => path);
  }

  #existing(names: readonly string[]): string[] {
    const { snapshots, logs } = this.#directories;
    return [...new Set([snapshots, logs])]
      .flatMap((directory) => names.map((name) => `${directory}/${name}`))
      .filter((path) => this.#disk.sizeBytes(path) >= 0);
  }
}

function isSame(a: HistoryRecord | null, b: HistoryRecord | null): boolean {
  return (a && historyText(a)) === (b && historyText(b));
}
