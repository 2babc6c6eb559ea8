import { assert, asZxid, epochOf, type Zxid } from '@meerkat/protocol';
import type { EnsembleConfig } from '../../base/ensemble-config.ts';
import type { EnsembleLimits } from '../../base/limits.ts';
import type { Clock, Disk, PeerNetwork, Ports, Random, TimerListener } from '../../base/ports.ts';
import { DiskError } from '../../base/ports.ts';
import type { ReplicaConfig } from '../../base/replica-config.ts';
import type { MemberFailure, RoleEndReason, StuckDisk } from '../../base/role-end-reason.ts';
import type { Database } from '../../database/database.ts';
import type { ReplicaEvents, RoleDetail } from '../../database/replica-events.ts';
import type { ReplicaStorage } from '../../database/replica-storage.ts';
import { formatQuorumConfig, type QuorumConfig } from '../../quorum/quorum-config.ts';
import type { QuorumView } from '../../quorum/quorum-view.ts';
import {
  type HistoryIdentity,
  type HistoryRecord,
  identityOf,
  StorageError,
} from '../../storage/index.ts';
import type { ReplicaState } from '../../transactions/replica-state.ts';
import type { TransactionApplier } from '../../transactions/transaction-applier.ts';
import { type ClientParts, ClientService } from '../clients/client-service.ts';
import { Backoff } from '../liveness/backoff.ts';
import { type Deadline, diskDeadline } from '../liveness/deadlines.ts';
import { JoinTimeout } from '../liveness/join-timeout.ts';
import {
  type MemberServices,
  type MemberTimer,
  memberTimers,
} from '../liveness/member-services.ts';
import { RunningClock } from '../liveness/running-clock.ts';
import { type Timeouts, timeoutsOf } from '../liveness/timeouts.ts';
import { HeardVoters } from '../trust/heard-voters.ts';
import { Trust } from '../trust/trust.ts';
import type { LearnerHandlerLimits } from '../wire/packet-reader.ts';
import { EpochStore } from './epoch-store.ts';
import type { Extension } from './extension.ts';
import { MemberCounters } from './member-counters.ts';
import { Membership, type MembershipChange } from './membership.ts';
import { Preference } from './preference.ts';
import { RecentTransactions } from './recent-transactions.ts';

/** State and services that all roles of a member share. Other classes get parts of it (`Needs`). */
export class MemberContext implements MemberServices {
  // The state of ZAB. The paper's *history* is the log on disk. `recent` has its end in memory.
  /** The last epoch that this member has accepted, and the last whose whole history it has. */
  readonly epochs: EpochStore;
  /** The last committed transactions, and behind them all proposals. Numbered consecutively. */
  readonly recent: RecentTransactions;
  /** The tree and the sessions, to which `applier` has applied all up to `lastProcessedZxid`. */
  readonly state: ReplicaState;
  readonly applier: TransactionApplier;
  /** The log and the snapshots. `storage.files` writes the small files, such as the epochs. */
  readonly storage: ReplicaStorage;
  /** The zxid up to which the log is durable. */
  durableZxid: Zxid = asZxid(0);
  /** The configuration in force, and a proposed one. A quorum has to be one of each. */
  readonly membership: Membership;

  readonly clients: ClientService;
  readonly extensions: Extension[] = [];
  /** Says which voters count after disks were lost or mixed up. In plain ZAB, all do. */
  readonly trust: Trust;
  readonly voters: HeardVoters = new HeardVoters(this);
  /** The next four only decide when a member gives up a client, an attempt or the leadership. */
  readonly lease: ClientService['lease'];
  readonly joinTimeout: JoinTimeout = new JoinTimeout(this);
  readonly backoff: Backoff = new Backoff(this);
  readonly preference: Preference;

  readonly config: ReplicaConfig;
  readonly ensemble: EnsembleConfig;
  readonly limits: EnsembleLimits;
  readonly packetLimits: LearnerHandlerLimits;
  readonly timeouts: Timeouts;
  readonly clock: Clock;
  readonly runningClock: RunningClock;
  readonly peers: PeerNetwork;
  readonly disk: Disk;
  readonly random: Random;
  readonly database: Database;
  readonly counters: MemberCounters = new MemberCounters();
  /** The last leader that this member has left because of its digests (`TreeCheck`). */
  contradicted: { readonly leader: number; readonly epoch: number } | null = null;
  readonly events: ReplicaEvents['ensemble'];
  /** Ends a turn that a timer has begun. */
  readonly endTurn: () => void;
  readonly member: RoleEvents & TimerListener;

  constructor(parts: MemberParts, member: RoleEvents & TimerListener) {
    const { ports, state } = parts;
    const { ensemble, limits } = state.config;
    assert(ensemble !== null && ports.peers !== undefined, 'a member has peers');
    this.events = parts.events.ensemble;
    this.endTurn = parts.endTurn;
    this.member = member;
    this.config = state.config;
    this.ensemble = ensemble;
    this.limits = ensemble.limits;
    this.timeouts = timeoutsOf(this.config, ensemble, this.limits);
    this.clock = ports.clock;
    this.runningClock = new RunningClock(ports.clock, this.timeouts.roundMs);
    this.peers = ports.peers;
    this.disk = ports.disk;
    this.random = ports.random;
    this.state = state;
    this.applier = parts.applier;
    this.database = parts.database;
    this.storage = parts.storage;
    this.clients = new ClientService(this, parts);
    this.lease = this.clients.lease;
    this.epochs = new EpochStore(ports.disk);
    this.recent = new RecentTransactions(
      ensemble.commitLogCount,
      ensemble.limits.recentBytesMax,
      this.config.limits.recentBlockBytes,
    );
    this.trust = new Trust(this);
    this.preference = new Preference(ensemble.leaderPriority, this.limits.preferredAfterMs);
    this.packetLimits = {
      dataBytesMax: limits.frameBytesMax + limits.extraBytesMax,
      authIdsMax: ensemble.limits.forwardedIdsMax,
      authBytesMax: ensemble.limits.forwardedIdBytesMax,
      helloBytesMax: ensemble.limits.helloBytesMax,
      streamAheadBytes: ensemble.limits.streamAheadBytes,
      sliceMs: limits.sliceMs,
      keptBytesMax: limits.packetKeptBytesMax,
    };
    // A restarted leader can bring learners up to date from these transactions, without a snapshot.
    this.database.replayed = this.recent;
    this.storage.files.onIdle = () => {
      this.epochs.onStored();
      this.attempt(() => member.onFilesStored());
    };
    this.storage.files.onFailed = (error) => this.#fail(error);
    this.membership = new Membership(ensemble, ports.disk, this.config.reconfigEnabled, {
      change: (action) => this.storage.history.changeLater(action),
      select: (config) => {
        const [events, text] = [parts.events.ensemble, formatQuorumConfig(config)];
        if (events?.selectMembers === undefined || ensemble.dynamicFile === null) return;
        this.storage.files.run((done) => events.selectMembers?.(text, config.version, done));
      },
      putBeforeLog: () => this.putBeforeLog(),
    });
  }

  /** The configurations that count for quorums. Changes with reconfigurations. */
  get view(): QuorumView {
    return this.membership.view;
  }

  /** The end of this member's history: its newest proposal, or else the zxid of its tree. */
  get lastZxid(): Zxid {
    const { recent, state } = this;
    return recent.outstandingCount > 0 ? recent.newestZxid : asZxid(state.lastProcessedZxid);
  }

  /** Whether the log has all proposals, durably. */
  get isSettled(): boolean {
    return this.recent.outstandingCount === 0 || this.recent.newestZxid === this.durableZxid;
  }

  /**
   * Applies the proposals of earlier roles (`ZKDatabase.fastForwardDataBase`). Call it when a
   * leader's history has them: that of its own epoch, or the one that a DIFF or TRUNC continues.
   *
   * @param zxidMax the last one to apply, if a TRUNC is about to cut the others
   * @returns false if the tree contradicts their digests, so that the files have to be loaded again
   */
  applyProposals(zxidMax: number = Infinity): boolean {
    const { recent, applier, clients } = this;
    if (recent.outstandingCount === 0) return true;
    assert(!clients.isServing, 'no client sees the proposals of an earlier role');
    assert(this.isSettled, 'the proposals of an earlier role are durable', this.durableZxid);
    while (recent.outstandingCount > 0 && recent.zxidOf(recent.committedEnd) <= zxidMax) {
      const number = recent.committedEnd;
      const block = recent.blockOf(number);
      const [start, end] = [recent.bodyStart(number), recent.bodyEnd(number)];
      recent.commitNext();
      if (clients.heldRoute === null) applier.apply(block, start, end, null);
      else clients.heldRoute.apply(block, start, end);
    }
    // A reconfiguration among them need not be in force.
    this.writeConfigNode();
    return !applier.isContradicted;
  }

  /** Reports that the log was cut or replaced: the durable history ends with the tree. */
  onHistoryReplaced(): void {
    this.durableZxid = asZxid(this.state.lastProcessedZxid);
    // A loaded tree has the configuration of its snapshot, not this member's (ZOOKEEPER-2819).
    this.writeConfigNode();
  }

  get diskDeadline(): Deadline<StuckDisk> {
    const busyMs = this.runningClock.ageMs(this.clock.monotonicMs() - this.storage.busyMs);
    const isQueueFull = (this.storage.log?.pendingBytes ?? 0) > this.limits.unloggedBytesMax;
    return diskDeadline({ busyMs, isQueueFull }, this.timeouts);
  }

  /** The quorum addresses of this member. */
  get ownAddress(): string {
    const addresses = this.view.member(this.ensemble.myId)?.addresses ?? [];
    return addresses.map(({ host, quorumPort }) => `${host}:${quorumPort}`).join('|');
  }

  /**
   * Reads the epochs after a recovery.
   * @throws StorageError when they contradict the history
   */
  loadEpochs(): void {
    const { directories, history } = this.storage;
    assert(directories !== null, 'the directories are known after recovery');
    if (history.record !== null) history.followEpochFile();
    this.epochs.load(directories.snapshots, asZxid(Math.max(0, this.state.lastProcessedZxid)));
    const { currentEpoch: epoch } = this.epochs;
    if (history.record === null || history.record.epoch >= epoch) return;
    // The marks may be those of a history that a leader has replaced since. A member that has never
    // been in an epoch has got them just before that leader's snapshot.
    const { marks, epoch: recordedEpoch } = history.record;
    history.update({ epoch, marks: recordedEpoch === 0 ? marks : [] });
  }

  /** Begins to store an accepted epoch. */
  acceptEpoch(epoch: number): void {
    const file = this.epochs.accept(epoch);
    this.storage.history.updateLater(null, file);
  }

  /**
   * Begins to enter an epoch whose whole history is durable. The record of the files comes first,
   * so that an id is at least as safe as the epoch that has it.
   */
  enterEpoch(epoch: number, identity: HistoryIdentity, change: Partial<HistoryRecord> = {}): void {
    const file = this.epochs.enter(epoch);
    const record = { ...this.#describeFiles(), ...identityOf(identity), epoch, ...change };
    this.storage.history.updateLater(record, file);
  }

  /** Calls `done` when the epochs and the record are durable, possibly at once. */
  whenStored(done: () => void): void {
    this.storage.files.whenDurable(() => this.attempt(done));
  }

  /** Lets later transactions reach the log only after the small files that are being written. */
  putBeforeLog(): void {
    const [{ files }, resume] = [this.storage, this.storage.log?.pause()];
    files.whenDurable(() => resume?.(files.failure));
  }

  /** Records how far the files reach, so that a loss shows. */
  recordFiles(): void {
    this.storage.history.update(this.#describeFiles());
  }

  #describeFiles(): Partial<HistoryRecord> {
    const { history, openedZxid } = this.storage;
    const known = [...(history.record?.durableZxids ?? []), ...this.database.replayedEpochEnds];
    const all = [...known, openedZxid, this.durableZxid];
    const sorted = all.filter((zxid) => zxid > 0).sort((a, b) => a - b);
    const lastOfEpochs = [...new Map(sorted.map((zxid) => [epochOf(asZxid(zxid)), zxid])).values()];
    // Without syncs, it is normal that a power failure takes the end of the log.
    const { forceSync } = this.config.txnLog;
    const durableZxids = forceSync ? lastOfEpochs.slice(-this.limits.recordedEpochsMax) : [];
    return { address: this.ownAddress, owner: this.ensemble.myId, durableZxids };
  }

  /** Reports an event that deserves a log line. */
  notice(kind: string, peer: number | null, text: string): void {
    this.events?.onEnsembleNotice(kind, peer, text);
  }

  /** Starts a timer that can begin a round of the election, so `Member.onTimer` handles it. */
  startTimer(delayMs: number, purpose: MemberTimer): number {
    return this.clock.startTimer(delayMs, this.member, memberTimers.indexOf(purpose));
  }

  /** Runs `action`, and ends the process when it fails because of this member's disk. */
  attempt(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!(error instanceof DiskError) && !(error instanceof StorageError)) throw error;
      this.#fail(error);
    }
  }

  #fail({ message }: DiskError | StorageError): void {
    this.member.onFatal(unexpectedExitCode, { code: 'storageFailed', cause: message });
  }

  /** Whether the history has a reconfiguration that is applied, but not in force. */
  get isConfigBehind(): boolean {
    const { isChanging, lastSeen } = this.membership;
    return isChanging && lastSeen.version <= this.state.lastProcessedZxid;
  }

  /** Whether the `server.N` lines of this member have no version yet, as before it is added. */
  get isJoining(): boolean {
    return this.config.reconfigEnabled && this.membership.current.version === 0;
  }

  /**
   * Writes a configuration into the tree, by default the one in force. The tree of a joining member
   * keeps its version, so that a snapshot still shows which configurations are older than its data.
   */
  writeConfigNode(config: QuorumConfig = this.membership.current): void {
    const { tree } = this.state;
    const version = config.version || (this.isJoining ? tree.configVersion : 0);
    tree.setConfig(formatQuorumConfig(config), version, this.clock.wallMs());
  }

  /** Prepares the tree for a role: it has no pending changes, and the configuration in force. */
  settleTree(): void {
    assert(!this.clients.isServing || this.clients.isReadOnly, 'no write is prepared meanwhile');
    this.state.outstanding.clear();
    this.writeConfigNode();
  }
}

/** The parts of a replica that a member is created from. */
export interface MemberParts
  extends ClientParts,
    Pick<MemberContext, 'state' | 'applier' | 'database' | 'storage' | 'endTurn'> {
  readonly ports: Ports;
  readonly events: ReplicaEvents;
}

/** Receives the events of a role. */
export interface RoleEvents {
  /** The role serves clients from now on. `sync` says how it has got its history. */
  onServing(sync: RoleDetail['sync'], hasLease: boolean): void;
  /** The role has ended. `nextLeader` is the one that the former leader has designated, or null. */
  onRoleEnded(reason: RoleEndReason, nextLeader: number | null): void;
  /** Another configuration is in force, and in the tree or about to be. */
  onMembersChanged(change: MembershipChange): void;
  /** The epochs and the record of the files are durable. */
  onFilesStored(): void;
  /** The learner has begun or ceased to suspect its leader. */
  onSuspicion(): void;
  /** The process cannot continue. */
  onFatal(exitCode: number, failure: MemberFailure): void;
}

/** `ExitCode.UNEXPECTED_ERROR`. */
const unexpectedExitCode = 1;
