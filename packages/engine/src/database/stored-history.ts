/**
 * Decides which history a replica's files are: recovers and proves them, keeps their record
 * (`historyId`) and their chain, carries out an operator's decision, and reports the files that are
 * set aside.
 */
import { assert, decodeUtf8, epochOf, formatZxid, utf8 } from '@meerkat/protocol';
import { crc32 } from '../base/checksums.ts';
import type { Disk, DiskChanger, Ports, SmallFile } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  type AcceptedTree,
  announceAdoption,
  chainFile,
  type DataDirectories,
  dataDirectoriesOf,
  drawHistoryId,
  type Epochs,
  epochFile,
  findChain,
  finishAdoption,
  type HistoryRecord,
  historyFiles,
  historyIdFile,
  historyText,
  isDecidedAutomatically,
  isLossDecided,
  isWorthReporting,
  listLogs,
  listSetAside,
  listSnapshots,
  lossMarkerPath,
  lossText,
  markFork,
  noOwner,
  noRecord,
  type RecoveryReport,
  readHistoryRecord,
  recoveredChain,
  removeChain,
  removeLossMarkers,
  SetAside,
  type SetAsideKind,
  SmallFileWriter,
  StorageError,
  setAsideText,
  snapshotBytes,
  snapshotFileName,
  trimSetAside,
  updatedHistoryText,
  writeHistoryRecord,
} from '../storage/index.ts';
import { ChainRecorder } from './chain-recorder.ts';
import type { Database } from './database.ts';
import {
  areMixed,
  doubtOf,
  isAcceptable,
  laterEpoch,
  lostDatabase,
  needsSalvage,
  recoverFiles,
  salvageFiles,
} from './history-proof.ts';
import { isOfMember, memberFilesError } from './member-files.ts';

type Change = (changer: DiskChanger) => void;

export class StoredHistory {
  /**
   * Whether the last recovery has found transactions of another program. The chain of a member also
   * lacks logs during a cut or after damage, so that program has to have begun an epoch, too.
   */
  hasOtherProgramRun = false;
  /** Why the files are not trusted; null when they are. */
  doubt: StorageError | null = null;
  /** Changes the files while a role runs. */
  readonly files: SmallFileWriter;
  readonly recorder: ChainRecorder;
  readonly #disk: Disk;
  readonly #ports: Ports;
  readonly #config: ReplicaConfig;
  readonly #directories: DataDirectories;
  readonly #notice: (kind: string, text: string) => void;
  #record: HistoryRecord | null = null;
  /** The last record before those that are being written. */
  #stored: HistoryRecord | null = null;
  /** The file with `#record` in both directories, once `files` has ended; null if one lacks it. */
  #text: string | null = null;
  /** The logs and snapshots of earlier processes that this one has not synced. */
  #inherited: Set<string> | null = null;

  /** @param notice receives events that an operator has to know of */
  constructor(ports: Ports, config: ReplicaConfig, notice: (kind: string, text: string) => void) {
    this.#disk = ports.disk;
    this.files = new SmallFileWriter(ports.disk, ports.clock);
    this.#ports = ports;
    this.#config = config;
    this.#directories = dataDirectoriesOf(config);
    this.recorder = new ChainRecorder(ports.disk, this.#directories);
    this.#notice = notice;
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
   * Does the same through `files`.
   *
   * @param change null for none
   * @param next a file that is replaced once the record is durable
   */
  updateLater(change: Partial<HistoryRecord> | null, next?: SmallFile): void {
    this.#stored = this.stored;
    if (change === null) return next && this.files.replace([[next]]);
    const [before, written] = [this.#record ?? noRecord, this.#text];
    const record = { ...before, ...change };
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

  /**
   * Recovers a database, and proves it.
   *
   * @throws StorageError when it cannot be trusted
   */
  recover(database: Database): RecoveryReport {
    const disk = this.#disk;
    const config = this.#config;
    const { dataDir, dataLogDir } = config;
    const isMember = config.ensemble !== null;
    // Each recovery proves the files anew. An operator may have replaced those that were in doubt.
    if (this.doubt !== null) this.#inherited = null;
    this.doubt = null;
    this.recorder.forget();
    this.recorder.keepMoves();
    // Also needed when the directory of a member is started as a standalone server.
    this.#settingAside(() => finishAdoption(disk, dataDir, dataLogDir));
    if (isMember && isLossDecided(disk, dataDir, 'discard')) this.#discard();
    this.#load();
    this.#refuseMemberFiles();
    const hasOtherEpoch = this.#record !== null && this.#changeByEpochFile() !== null;
    const hasOtherLogs = hasOtherEpoch && findChain(disk, this.#directories).chain === null;
    let report: RecoveryReport;
    let wasOfMember = false;
    try {
      report = this.#recoverAndProve(database);
    } catch (error) {
      if (!(error instanceof StorageError) || !this.#isAccepted(error)) throw error;
      wasOfMember = isOfMember({ ...(this.#record ?? noRecord), ...this.#changeByEpochFile() });
      this.#salvage(database, error);
      report = this.#recoverAndProve(database);
    }
    this.hasOtherProgramRun = isMember ? hasOtherLogs : report.chain === null;
    this.#setAheadAside(report);
    if (isMember ? this.#record !== null : report.lastZxid >= 0) this.followEpochFile();
    this.#endAlone(report.lastZxid);
    if (!isMember && report.lastZxid >= 0) this.#beginAlone(report.lastZxid, wasOfMember);
    return report;
  }

  /**
   * Brings the record up to `currentEpoch`, which only another program leaves ahead of it. That one
   * may have cut the logs, and replaced the others' disks, so that no quorum has the id any more.
   */
  followEpochFile(): void {
    const change = this.#changeByEpochFile();
    if (change !== null) this.update(change);
  }

  #changeByEpochFile(): Partial<HistoryRecord> | null {
    const epoch = laterEpoch(this.#disk, this.#directories, this.#record);
    if (epoch === null) return null;
    const unknown = { marks: [], keepers: [], lists: [], durableZxids: [], owner: null };
    return { epoch, isFinal: false, ...unknown, aloneZxid: -1 };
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
    this.#settingAside(() => {
      const aside = new SetAside(this.#disk, kind, this.#directories);
      for (const path of paths) aside.move(path);
    });
  }

  /** Makes the changes of an action through `files`. It may set files aside. */
  changeLater(action: Change): void {
    this.#settingAside(action, (each) => {
      this.#stored = this.stored;
      this.files.change(each);
    });
  }

  /** @throws StorageError unless the tree is trusted, or an operator accepts it as it is */
  #recoverAndProve(database: Database): RecoveryReport {
    const [disk, config] = [this.#disk, this.#config];
    this.#inherited ??= new Set(this.#dataPaths());
    const inherited = this.#inherited;
    const { contradictedZxid } = database;
    const report = recoverFiles(disk, config, database, (path) => inherited.delete(path));
    const doubt = doubtOf(disk, config, database, report, {
      contradictedZxid,
      onWrongDigests: (firstZxid) => this.#dismissDigests(database, firstZxid),
    });
    if (doubt !== null) {
      if (needsSalvage(doubt) || !this.#isAccepted(doubt)) throw doubt;
      this.#recordAcceptance(report.lastZxid);
      this.#reportAcceptance({ lastZxid: report.lastZxid, gaps: [] }, doubt);
    }
    if (report.lastZxid < 0) return report;
    this.recorder.begin(recoveredChain(doubt === null ? report : { ...report, chain: null }));
    this.recorder.store();
    return report;
  }

  /** @throws StorageError unless an operator has let these files of a member leave its ensemble */
  #refuseMemberFiles(): void {
    const [disk, config] = [this.#disk, this.#config];
    const error = memberFilesError(disk, config);
    if (error === null) return;
    if (
      !isLossDecided(disk, config.dataDir, 'accept') ||
      isDecidedAutomatically(disk, config.dataDir)
    )
      throw error;
    this.#notice('standalone', standaloneText);
  }

  /**
   * Replaces all files by a snapshot of what can be read, so that no later recovery, learner or
   * backup meets the gaps. The decision outlasts this, so a crash repeats it.
   */
  #salvage(database: Database, fault: StorageError): void {
    const [disk, directories] = [this.#disk, this.#directories];
    const tree = salvageFiles(disk, this.#config, database);
    database.settleAt(tree.lastZxid);
    database.removeOrphans();
    const bytes = snapshotBytes(database, this.#config.snapshot.serializeLastProcessedZxid);
    // The new files must never pass for intact ones. Mixed ones have no record, and stay refused
    // by their two ids until the foreign logs are gone.
    if (fault.kind !== 'historiesMixed') this.#recordSalvage(tree);
    this.#reportAcceptance(tree, fault);
    this.#settingAside(() => {
      announceAdoption(disk, directories, tree.lastZxid, true);
      const name = snapshotFileName(tree.lastZxid, 'none');
      disk.replaceSmallFile(`${directories.snapshots}/${name}`, bytes);
      finishAdoption(disk, directories.dataDir, directories.dataLogDir);
    });
    this.#recordSalvage(tree);
  }

  /** A record that is behind `currentEpoch`, now or once that is created, would lose `noOwner`. */
  #recordSalvage({ lastZxid }: AcceptedTree): void {
    const record = { ...(this.#record ?? noRecord), ...this.#changeByEpochFile() };
    const epoch = epochOf(lastZxid);
    const isBehind = this.#config.ensemble !== null && record.epoch < epoch;
    this.#recordAcceptance(lastZxid, isBehind ? { ...record, epoch, marks: [] } : record);
  }

  /** A salvage needs an operator: it cannot be withdrawn, and its cause may be a setting. */
  #isAccepted(fault: StorageError): boolean {
    const [disk, { dataDir }] = [this.#disk, this.#config];
    if (needsSalvage(fault) && isDecidedAutomatically(disk, dataDir)) return false;
    return isAcceptable(fault) && isLossDecided(disk, dataDir, 'accept');
  }

  #recordAcceptance(acceptedZxid: number, change: Partial<HistoryRecord> = {}): void {
    this.update({ ...change, acceptedZxid, durableZxids: [], owner: noOwner });
  }

  #reportAcceptance(tree: AcceptedTree, { fault }: StorageError): void {
    const text = `the tree at ${formatZxid(tree.lastZxid)} is accepted by an operator, in spite of this: ${fault}. That gives up ${lossText(tree)}`;
    this.#notice('loss accepted', text);
  }

  /** Records that the tree is right, because a later recovery may lack the proof. */
  #dismissDigests(database: Database, firstZxid: number): void {
    database.disownLog();
    if (this.#record !== null) this.update({ acceptedZxid: database.lastZxid() });
    const text = `the server that led has logged wrong digests from ${formatZxid(firstZxid)} on. The data is intact, and needs no repair. If that server ran Meerkat, report the fault`;
    this.#notice('wrong digests', text);
  }

  /** Runs an action that may set files aside. Reports them, and keeps them within their limits. */
  #settingAside(action: Change, run = (each: Change): void => each(this.#disk)): void {
    const [disk, directories] = [this.#disk, this.#directories];
    const lastNumber = listSetAside(disk, directories).at(-1)?.number ?? 0;
    const trim: Change = (changer) => {
      for (const removed of trimSetAside(disk, directories, this.#config.limits, changer)) {
        const text = `${removed.directories.join(' and ')} is removed: the files that are set aside exceed their limit`;
        this.#notice('files removed', text);
      }
    };
    run(action);
    const report = (): void => {
      const added = listSetAside(disk, directories).filter(({ number }) => number > lastNumber);
      for (const files of added.filter(isWorthReporting))
        this.#notice(`files ${files.kind}`, setAsideText(files));
      if (added.length > 0) run(trim);
    };
    if (this.files.isBusy) this.files.afterSuccess(report);
    else report();
  }

  /** Reads the record. Without any data, only an operator may begin another history. */
  #load(): void {
    const disk = this.#disk;
    const { snapshots, logs } = this.#directories;
    const ofSnapshots = readHistoryRecord(disk, snapshots);
    const ofLogs = readHistoryRecord(disk, logs);
    this.#record = areMixed(ofSnapshots, ofLogs) ? null : (ofSnapshots ?? ofLogs);
    const bytes = disk.readSmallFile(`${snapshots}/${historyIdFile}`);
    const isWritten = bytes !== null && ofSnapshots !== null && isSame(ofSnapshots, ofLogs);
    this.#text = isWritten ? decodeUtf8(bytes, 0, bytes.length) : null;
    if (this.#dataPaths().length > 0) return;
    const error = lostDatabase(disk, this.#config);
    if (error !== null) throw error;
    removeChain(disk, this.#directories);
    if ((ofSnapshots ?? ofLogs) === null) return;
    for (const path of this.#existing([historyIdFile])) disk.remove(path);
    this.#record = null;
    this.#text = null;
  }

  /**
   * Sets the snapshots aside that have a part of a transaction that was cut. Once the logs have
   * grown past its zxid, nothing would show that.
   */
  #setAheadAside({ skippedSnapshots }: RecoveryReport): void {
    const ahead = skippedSnapshots.filter(({ isAhead }) => isAhead).map(({ file }) => file);
    this.setAside('cut', ahead);
  }

  /** A member that has made transactions as a standalone server has forked its history. */
  #endAlone(lastZxid: number): void {
    const record = this.#record;
    if (record === null || record.aloneZxid < 0) return;
    if (lastZxid > record.aloneZxid) {
      // Copies of these files get the same tag, and the files of other members another one.
      const tag = (crc32(utf8(`${record.address} ${lastZxid}`)) >>> 0).toString(16);
      const { epoch } = record;
      const marks = markFork(record, epoch, tag);
      this.update({ marks, quorumEpoch: epoch, memory: {}, owner: noOwner, aloneZxid: -1 });
    } else if (this.#config.ensemble !== null) {
      // Files that only ZooKeeper has served from are as they were: no quorum has stored their id.
      this.update({ aloneZxid: -1, isFinal: record.owner !== null });
    }
  }

  /** A standalone server is its own quorum. If it gets other members, they are new. */
  #beginAlone(lastZxid: number, wasOfMember: boolean): void {
    const record = this.#record ?? noRecord;
    const id = record.id ?? drawHistoryId(this.#ports.random);
    const aloneZxid = wasOfMember || isOfMember(record) ? lastZxid : record.aloneZxid;
    this.update({ id, isFinal: true, joined: [], keepers: [], durableZxids: [], aloneZxid });
    removeLossMarkers(this.#disk, this.#config.dataDir);
  }

  /** Sets everything aside that makes this member part of a history. A crash repeats it. */
  #discard(): void {
    const disk = this.#disk;
    const others = this.#existing([
      chainFile,
      historyIdFile,
      'currentEpoch',
      'acceptedEpoch',
      'restored',
    ]);
    this.setAside('replaced', [...this.#dataPaths(), ...others]);
    disk.remove(lossMarkerPath(this.#config.dataDir, 'discard'));
  }

  #dataPaths(): string[] {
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

const standaloneText =
  'an operator has let this server start standalone with the data of a member. It may lack ' +
  'acknowledged writes, and the other members do not take its new writes later';

function isSame(a: HistoryRecord | null, b: HistoryRecord | null): boolean {
  return (a && historyText(a)) === (b && historyText(b));
}
