/** Carries out the rows of `start-table.ts`. */
import { assert, epochOf, formatZxid, utf8 } from '@meerkat/protocol';
import { crc32 } from '../base/checksums.ts';
import { type Disk, DiskError, type Ports } from '../base/ports.ts';
import type { ReplicaConfig } from '../base/replica-config.ts';
import {
  type AcceptedTree,
  announceAdoption,
  dataDirectoriesOf,
  drawHistoryId,
  finishAdoption,
  type HistoryRecord,
  isDamage,
  isOfMember,
  lossMarkerPath,
  lossText,
  makeDataDirectories,
  markFork,
  noOwner,
  noRecord,
  type RecoveryReport,
  recoveryOptionsOf,
  removeLossMarkers,
  repairFiles,
  type StorageError,
  snapshotBytes,
  snapshotFileName,
} from '../storage/index.ts';
import type { Database } from './database.ts';
import { type FileFacts, observe } from './start-facts.ts';
import { chooseRow, type OpeningRow } from './start-table.ts';
import type { StoredHistory } from './stored-history.ts';
import { recoveredChain } from './without-chain.ts';

export class Start {
  /**
   * Whether the last start has found transactions of another program. The chain of a member also
   * lacks logs during a cut or after damage, so that program has to have begun an epoch, too.
   */
  hasOtherProgramRun = false;
  readonly #disk: Disk;
  readonly #ports: Ports;
  readonly #config: ReplicaConfig;
  readonly #database: Database;
  readonly #history: StoredHistory;
  /** The logs and snapshots of earlier processes that this one has not synced. */
  #inherited: Set<string> | null = null;

  constructor(ports: Ports, config: ReplicaConfig, database: Database, history: StoredHistory) {
    this.#disk = ports.disk;
    this.#ports = ports;
    this.#config = config;
    this.#database = database;
    this.#history = history;
  }

  /**
   * Loads the database, and proves it. A member does so again whenever it reloads its files.
   *
   * @throws StorageError when the files are refused
   */
  run(): RecoveryReport {
    const [disk, config, history] = [this.#disk, this.#config, this.#history];
    // An operator may have replaced the files that were in doubt.
    if (history.doubt !== null) this.#inherited = null;
    history.doubt = null;
    history.recorder.forget();
    history.recorder.keepMoves();
    let salvaged: Salvaged | null = null;
    for (;;) {
      const row = chooseRow(observe(disk, config, this.#database));
      // A member keeps its promises, also with files that it does not trust.
      if (row.action === 'refuse' && isDamage(row.fault)) history.load();
      // The snapshot of a salvage may exceed a limit of its reader.
      if (row.action === 'refuse' || (row.action === 'salvage' && salvaged)) throw row.fault;
      makeDataDirectories(disk, dataDirectoriesOf(config));
      if (row.action === 'open') return this.#open(row, salvaged);
      if (row.action === 'salvage') salvaged = this.#salvage(row.facts, row.fault);
      else if (row.action === 'discard') this.#discard();
      else if (row.action === 'withdraw') this.#withdraw();
      else history.change(() => finishAdoption(disk, config.dataDir, config.dataLogDir));
    }
  }

  #withdraw(): void {
    this.#disk.remove(lossMarkerPath(this.#config.dataDir, 'accept'));
    const text =
      'the files have changed since accept-loss has shown their loss, so that decision is withdrawn';
    this.#history.notice('decision withdrawn', text);
  }

  /** The decision goes last, so a crash repeats this. */
  #discard(): void {
    this.#history.setAllAside();
    this.#disk.remove(lossMarkerPath(this.#config.dataDir, 'discard'));
  }

  /**
   * Replaces all files by a snapshot of what can be read, so that no later recovery, learner or
   * backup meets the gaps. The decision outlasts this, so a crash repeats it.
   */
  #salvage(facts: FileFacts, fault: StorageError): Salvaged {
    const [disk, database, history] = [this.#disk, this.#database, this.#history];
    const { directories, config, tree } = facts;
    assert(tree !== null, 'the salvage that an operator has accepted is loaded');
    history.load();
    const wasOfMember = isOfMember(history.recordAtEpochFile());
    database.settleAt(tree.lastZxid);
    database.removeOrphans();
    const bytes = snapshotBytes(database, config.snapshot.serializeLastProcessedZxid);
    // The new files must never pass for intact ones. Mixed ones have no record, and stay refused
    // by their two ids until the foreign logs are gone.
    if (fault.kind !== 'historiesMixed') this.#recordSalvage(tree);
    this.#reportAcceptance(tree, fault);
    history.change(() => {
      announceAdoption(disk, directories, tree.lastZxid, true);
      const name = snapshotFileName(tree.lastZxid, 'none');
      disk.replaceSmallFile(`${directories.snapshots}/${name}`, bytes);
      finishAdoption(disk, config.dataDir, config.dataLogDir);
    });
    this.#recordSalvage(tree);
    return { facts, wasOfMember };
  }

  /** A record that is behind `currentEpoch`, now or once that is created, would lose `noOwner`. */
  #recordSalvage({ lastZxid }: AcceptedTree): void {
    const record = this.#history.recordAtEpochFile();
    const epoch = epochOf(lastZxid);
    const isBehind = this.#config.ensemble !== null && record.epoch < epoch;
    this.#recordAcceptance(lastZxid, isBehind ? { ...record, epoch, marks: [] } : record);
  }

  #open({ facts, report, fault, ofMember }: OpeningRow, salvaged: Salvaged | null): RecoveryReport {
    const [disk, config, history] = [this.#disk, this.#config, this.#history];
    const { lastZxid } = report;
    if (facts.hasData) history.load();
    else history.clear();
    const { laterEpoch, hasUnknownLogs } = salvaged?.facts ?? facts;
    const hasOtherLogs = history.record !== null && laterEpoch !== null && hasUnknownLogs;
    this.hasOtherProgramRun = config.ensemble === null ? report.chain === null : hasOtherLogs;
    const inherited = this.#inherited ?? new Set(history.dataPaths());
    this.#inherited = inherited;
    // The repair erases the evidence of row 2.8, after which the files would pass for intact.
    if (fault !== null) this.#recordAcceptance(lastZxid);
    repairFiles(disk, recoveryOptionsOf(config), report, this.#database, inherited);
    if (ofMember !== null) history.notice('standalone', standaloneText);
    if (fault !== null) this.#reportAcceptance({ lastZxid, gaps: [] }, fault);
    else if (facts.digests !== null) this.#dismissDigests(facts.digests);
    if (lastZxid < 0) return report;
    history.recorder.begin(recoveredChain(fault === null ? report : { ...report, chain: null }));
    history.recorder.store();
    // Once the logs have grown past the zxid of such a snapshot, nothing would show that it has a
    // part of a transaction that was cut.
    const ahead = report.skippedSnapshots.flatMap(({ isAhead, file }) => (isAhead ? file : []));
    history.setAside('cut', ahead);
    if (config.ensemble === null || history.record !== null) history.followEpochFile();
    this.#endAlone(lastZxid);
    if (config.ensemble === null) this.#beginAlone(lastZxid, salvaged?.wasOfMember === true);
    return report;
  }

  #recordAcceptance(acceptedZxid: number, change: Partial<HistoryRecord> = {}): void {
    this.#history.update({ ...change, acceptedZxid, durableZxids: [], owner: noOwner });
  }

  #reportAcceptance(tree: AcceptedTree, { fault }: StorageError): void {
    const text = `the tree at ${formatZxid(tree.lastZxid)} is accepted by an operator, in spite of this: ${fault}. That gives up ${lossText(tree)}`;
    this.#history.notice('loss accepted', text);
  }

  /** Records that the tree is right, because a later start may lack the proof. */
  #dismissDigests({ firstZxid, areWrong }: NonNullable<FileFacts['digests']>): void {
    const [database, history] = [this.#database, this.#history];
    assert(areWrong, 'a tree that contradicts its log is opened only if the digests are wrong');
    database.disownLog();
    if (history.record !== null) history.update({ acceptedZxid: database.lastZxid() });
    const text = `the server that led has logged wrong digests from ${formatZxid(firstZxid)} on. The data is intact, and needs no repair. If that server ran Meerkat, report the fault`;
    history.notice('wrong digests', text);
  }

  /** A member that has made transactions as a standalone server has forked its history. */
  #endAlone(lastZxid: number): void {
    const history = this.#history;
    const { record } = history;
    if (record === null || record.aloneZxid < 0) return;
    if (lastZxid > record.aloneZxid) {
      // Copies of these files get the same tag, and the files of other members another one.
      const tag = (crc32(utf8(`${record.address} ${lastZxid}`)) >>> 0).toString(16);
      const { epoch } = record;
      const marks = markFork(record, epoch, tag);
      history.update({ marks, quorumEpoch: epoch, memory: {}, owner: noOwner, aloneZxid: -1 });
    } else if (this.#config.ensemble !== null) {
      // Files that only ZooKeeper has served from are as they were: no quorum has stored their id.
      history.update({ aloneZxid: -1, isFinal: record.owner !== null });
    }
  }

  /** A standalone server is its own quorum. If it gets other members, they are new. */
  #beginAlone(lastZxid: number, wasOfMember: boolean): void {
    const history = this.#history;
    const record = history.record ?? noRecord;
    const id = record.id ?? drawHistoryId(this.#ports.random);
    const aloneZxid = wasOfMember || isOfMember(record) ? lastZxid : record.aloneZxid;
    const alone = { id, isFinal: true, joined: [], keepers: [], durableZxids: [], aloneZxid };
    try {
      history.update({ ...alone, hasChain: record.hasChain || history.recorder.isStored });
    } catch (error) {
      // The files of an earlier release also start on a full disk, which a purge may then free.
      if (!(error instanceof DiskError) || error.code !== 'ENOSPC') throw error;
      history.update(alone);
    }
    removeLossMarkers(this.#disk, this.#config.dataDir);
  }
}

/** The files before a salvage, which erases these facts. */
interface Salvaged {
  readonly facts: FileFacts;
  readonly wasOfMember: boolean;
}

const standaloneText =
  'an operator has let this server start standalone with the data of a member. It may lack ' +
  'acknowledged writes, and the other members do not take its new writes later';
