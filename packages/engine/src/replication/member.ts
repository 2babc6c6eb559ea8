/**
 * A replica as a member of an ensemble (`QuorumPeer.java`). It looks for a leader, leads, follows
 * or observes, one role after the other.
 * Between two roles it holds or closes its client connections, and settles its history.
 */
import type { Zxid } from '@meerkat/protocol';
import { DiskError, type Ports, type TimerListener } from '../base/ports.ts';
import type { MemberFailure, RoleEndReason } from '../base/role-end-reason.ts';
import type { MemberRole, ReplicaEvents, RoleDetail } from '../database/replica-events.ts';
import {
  type Candidate,
  type CandidateState,
  type Election,
  type ElectionNotice,
  Elector,
  type Notification,
  PeerState,
} from '../election/index.ts';
import { formatQuorumConfig, type QuorumConfig, votersOf } from '../quorum/quorum-config.ts';
import type { QuorumView } from '../quorum/quorum-view.ts';
import type { RecoveryReport } from '../storage/index.ts';
import { ElectionWait } from './election-wait.ts';
import { ForeignDisk, foreignDiskText } from './foreign-disk.ts';
import { LastWrites } from './last-writes.ts';
import type { HandoverRefusal } from './leader/handover.ts';
import { Leader } from './leader/leader.ts';
import { Learner } from './learner/learner.ts';
import { ObserverMasterChoice } from './learner/observer-master-choice.ts';
import { type LearnerState, learnerStateOf } from './learner-master/learner-state.ts';
import { ReadOnlyMode } from './read-only-mode.ts';
import { settleHistory } from './settle-history.ts';
import { MemberContext, type MemberParts, type RoleEvents } from './state/member-context.ts';
import type { MemberCounters } from './state/member-counters.ts';
import type { MembershipChange } from './state/membership.ts';

export class Member implements RoleEvents, TimerListener {
  readonly context: MemberContext;
  readonly #events: ReplicaEvents;
  #elector: Elector;
  readonly #random: Ports['random'];
  readonly #readOnlyMode: ReadOnlyMode;
  readonly #observerMasters: ObserverMasterChoice;
  readonly #foreignDisk: ForeignDisk;
  readonly #wait: ElectionWait;
  readonly #lastWrites: LastWrites;
  #observerMasterId: number | null = null;
  #leader: Leader | null = null;
  #learner: Learner | null = null;
  #role: MemberRole = 'looking';
  #leaderId: number | null = null;
  /** The leader that the former one has designated; null when an election decides. */
  #nextLeader: number | null = null;
  /** Why the last role ended; null before the first. */
  #reason: RoleEndReason | null = null;
  #lookingSinceMs = 0;
  /** Number of consecutive roles that ended before they served. */
  #failures = 0;
  #electedMs = 0;
  #electionMs = 0;
  #syncMs = 0;
  /** Whether an election runs: no role does, and the history is settled. */
  #isElecting = false;
  /** The version of the configuration in the recovered tree. */
  #recoveredVersion = 0;
  #isClosed = false;
  /** The callback of `stop`, until the member has left. */
  #onStopped: (() => void) | null = null;

  constructor(parts: MemberParts) {
    this.context = new MemberContext(parts, this);
    this.#events = parts.events;
    this.#random = parts.ports.random;
    const { ensemble, config } = this.context;
    const limitTicks = Math.max(ensemble.initLimitTicks, ensemble.syncLimitTicks) + 1;
    this.#foreignDisk = new ForeignDisk(limitTicks * config.tickTimeMs);
    this.#readOnlyMode = new ReadOnlyMode(this.context);
    this.#lastWrites = new LastWrites(this.context);
    const isEpochAgreed = (): boolean => this.phase === 'synchronization';
    this.#wait = new ElectionWait(this.context, isEpochAgreed, () => {
      // Otherwise the next election takes the operator's decision.
      if (this.#isElecting) this.#lookForLeader(this.#reason);
    });
    this.#observerMasters = new ObserverMasterChoice(this.#random);
    this.#elector = this.#newElector();
  }

  /** The configurations that count for quorums. */
  get view(): QuorumView {
    return this.context.view;
  }

  /** The counters of all roles, for monitoring. */
  get counters(): MemberCounters {
    return this.context.counters;
  }

  /** The current role. Clients are served in every role but `looking`. */
  get role(): MemberRole {
    return this.#role;
  }

  /** The phase of ZAB (`QuorumPeer.ZabState`). */
  get phase(): 'election' | 'discovery' | 'synchronization' | 'broadcast' {
    const running = this.#leader ?? this.#learner;
    if (running === null) return 'election';
    if (this.#role !== 'looking') return 'broadcast';
    return running.isDiscovering ? 'discovery' : 'synchronization';
  }

  /** The candidate that this member votes for, and the round; null outside of elections. */
  get proposal(): (Candidate & { readonly electionEpoch: number }) | null {
    const { state, proposal, electionEpoch } = this.#elector;
    return state === PeerState.looking ? { ...proposal, electionEpoch } : null;
  }

  /** The id of the leader; null when there is none. */
  get leaderId(): number | null {
    return this.#leaderId;
  }

  /**
   * The id of the server that this observer is connected to, the leader or a follower; null in
   * other roles.
   */
  get learnerMasterId(): number | null {
    return this.#role === 'observing' ? (this.#observerMasterId ?? this.#leaderId) : null;
  }

  /** The final id of this member's history; null while it has none. */
  get historyId(): string | null {
    const { id, isFinal } = this.context.claims.own;
    return isFinal ? id : null;
  }

  /** Why the files of this or other members keep it from serving; null when they do not. */
  get waitText(): string | null {
    return this.#role === 'looking' ? this.#wait.text : null;
  }

  /**
   * Whether this member has applied a reconfiguration that only its next leader can put in force.
   */
  get isConfigBehind(): boolean {
    return this.#role === 'looking' && this.context.isConfigBehind;
  }

  /** The zxid after which the logs have no gap. */
  get unbrokenFrom(): number {
    return this.context.storage.unbrokenFrom;
  }

  /** The epoch of the leader, or the last one that this member took part in. */
  get epoch(): number {
    return this.#leader?.epoch ?? this.#learner?.epoch ?? this.context.epochs.currentEpoch;
  }

  /** Duration of the last election, ms. */
  get electionMs(): number {
    return this.#electionMs;
  }

  /** Time between the last election and serving, ms. */
  get syncMs(): number {
    return this.#syncMs;
  }

  /** Monotonic time at which this member began to lead, ms; 0 in other roles. */
  get leadingSinceMs(): number {
    return this.#leader?.servingSinceMs ?? 0;
  }

  /** Number of uncommitted proposals of this leader. */
  get outstandingCount(): number {
    return this.#leader?.outstandingCount ?? 0;
  }

  /**
   * Size of this leader's last, smallest and largest proposal, bytes; -1 before the first and in
   * other roles.
   */
  get proposalSizes(): { readonly last: number; readonly min: number; readonly max: number } {
    return this.#leader?.proposalSizes ?? noSizes;
  }

  /** The learners of this leader or follower. */
  get learners(): readonly LearnerState[] {
    return (this.#leader?.learners ?? []).map(learnerStateOf);
  }

  /** The times for which this leader waits for a quorum and its own log; null in other roles. */
  get ackTimes(): Leader['ackTimes'] | null {
    return this.#leader?.ackTimes ?? null;
  }

  /** The observers that receive transactions from this leader or follower. */
  get observers(): Leader['learners'] {
    const links = this.#leader?.learners ?? this.#learner?.observerMaster?.observers ?? [];
    return links.filter((link) => link.type === 'observer' && link.isForwarding);
  }

  /** Whether another member takes inquiries, as all with claims do; null until it has voted. */
  takesInquiries(sid: number): boolean | null {
    return this.#elector.sendsClaims(sid);
  }

  /** Looks for a leader, after the database was recovered. */
  start(report: RecoveryReport): void {
    this.context.loadEpochs();
    this.context.foreignVoters.load(report.directories.snapshots);
    this.context.durableZxid = report.lastZxid;
    this.#recoveredVersion = this.context.state.tree.configVersion;
    this.context.settleTree();
    this.#elector.listen();
    this.#lookForLeader(null);
  }

  /**
   * Leaves the ensemble, then calls `done`. The writes of its clients are answered first, and a
   * leader lets its followers finish.
   */
  stop(done: () => void): void {
    this.#onStopped = done;
    this.#lastWrites.wait(() => {
      if (this.#leader === null) this.close();
      else this.#leader.stop(() => this.close());
    });
  }

  /**
   * Hands the leadership over, and then follows.
   *
   * @param successor null for the follower that has all proposals first
   * @returns null when the handover has begun. If it fails, the members elect any leader.
   */
  stepDown(successor: number | null): HandoverRefusal | null {
    if (this.#leader === null || this.#onStopped !== null) return 'notLeader';
    const refusal = this.#leader.handOver(successor);
    this.context.endTurn();
    return refusal;
  }

  /** Leaves the ensemble at once. */
  close(): void {
    this.#isClosed = true;
    this.#lastWrites.close();
    this.context.hold.abandon('notServing');
    this.#readOnlyMode.stop();
    this.#wait.stop();
    this.#elector.close();
    this.#leader?.close();
    this.#learner?.close();
    const done = this.#onStopped;
    this.#onStopped = null;
    done?.();
  }

  /** Records where the log ends after an orderly stop, so that a start notices a missing end. */
  onLogClosed(): void {
    if (this.#role === 'looking') return;
    try {
      this.#wait.forget();
      this.context.recordFiles({});
    } catch (error) {
      // The record stays as it is after a crash.
      if (!(error instanceof DiskError)) throw error;
    }
  }

  /** Sends packets to other members at the end of a turn. */
  flush(): void {
    this.#lastWrites.check();
    this.#leader?.flush();
    this.#learner?.flush();
  }

  /** Reports that the log is durable up to `zxid`. */
  onDurable(zxid: Zxid): void {
    this.context.durableZxid = zxid;
    this.#leader?.onDurable();
    this.#learner?.onDurable(zxid);
    this.context.endTurn();
  }

  /** See `RoleEvents`. */
  onServing(detail: { epoch: number; sync: RoleDetail['sync'] }): void {
    this.#syncMs = this.context.clock.monotonicMs() - this.#electedMs;
    this.#failures = 0;
    this.#role = this.#leader !== null ? 'leading' : this.#isObserver ? 'observing' : 'following';
    this.#elector.setPeerEpoch(detail.epoch);
    this.#foreignDisk.onJoined();
    this.context.attempt(() => this.#onJoined());
    const running = this.#leader ?? this.#learner;
    if (running !== null) this.context.attempt(() => this.context.foreignVoters.onEpoch(running));
    const { localSessionsEnabled } = this.context.ensemble;
    if (this.#leader === null && localSessionsEnabled) this.context.duties.startForLocalSessions();
    this.#reportRole(detail.sync);
    this.context.hold.onServing(
      detail.epoch,
      this.#leaderId,
      this.#role === 'observing' && this.#observerMasterId !== null,
    );
  }

  /** See `RoleEvents`. */
  onEarlierEpoch(epoch: number): void {
    const { currentEpoch, isRestored } = this.context.epochs;
    if (epoch >= currentEpoch) return;
    const nowMs = this.context.clock.monotonicMs();
    if (!this.#foreignDisk.onEarlierEpochRunning(epoch, nowMs, isRestored)) return;
    this.context.notice('foreign history', null, foreignDiskText(currentEpoch, epoch, isRestored));
  }

  /** See `RoleEvents`: settles the history, then looks for a leader. */
  onRoleEnded(reason: RoleEndReason, nextLeader: number | null): void {
    if (this.#isClosed) return;
    if (this.#onStopped !== null) return this.close();
    const { storage, applier } = this.context;
    const isStale = storage.areFilesBehind || (this.#learner?.isMemoryStale ?? false);
    // The recovery finds out whether the files are wrong as well.
    const mustReload = isStale || applier.isContradicted;
    if (this.#role !== 'looking') this.context.attempt(() => this.#wait.forget());
    this.#failures++;
    this.#leader = null;
    this.#learner = null;
    this.#role = 'looking';
    this.#leaderId = null;
    this.#nextLeader = nextLeader;
    this.#reason = reason;
    this.#reportRole('none');
    this.context.duties.stop();
    this.context.hold.begin();
    settleHistory(this.context, mustReload, {
      isClosed: () => this.#isClosed,
      onSettled: () => this.#pauseThenLook(),
    });
  }

  /** See `RoleEvents`. */
  onMembersChanged({ before, now, isDifferent }: MembershipChange): void {
    const { recent } = this.context;
    // A transaction that is about to be applied writes the znode itself. Reads that are ordered
    // before it may still run, and must not see the new configuration.
    const isNext =
      recent.outstandingCount > 0 && recent.zxidOf(recent.committedEnd) === now.version;
    if (!isNext) this.context.writeConfigNode();
    this.#events.ensemble?.onMembersChanged(formatQuorumConfig(now), now.version);
    this.context.attempt(() => this.context.membership.settle());
    const { myId } = this.context.ensemble;
    const addressesOf = (config: typeof now): string =>
      JSON.stringify(config.members.get(myId)?.addresses ?? []);
    // A removed member keeps its addresses and may follow as an observer.
    const isMoved =
      isDifferent && now.members.has(myId) && addressesOf(before) !== addressesOf(now);
    // Votes carry the new version, even when nothing else has changed.
    if (!isMoved) return this.#elector.setView(this.view, this.#candidateState());
    const former = this.#elector;
    former.close();
    this.#elector = this.#newElector();
    // The new elector answers other members as the old one did.
    this.#elector.continueFrom(former);
    this.#elector.listen();
    // The configuration came with another member's vote: there is no leader yet.
    const isLooking = this.#elector.state === PeerState.looking;
    if (isLooking && this.#leader === null && this.#learner === null) {
      this.#elector.lookForLeader(this.#candidateState());
    }
  }

  /** See `RoleEvents`. */
  onFatal(exitCode: number, failure: MemberFailure): void {
    this.close();
    this.#events.ensemble?.onEnsembleFailed(exitCode, failure);
  }

  /** Looks for a leader again after a pause. */
  onTimer(): void {
    if (!this.#isClosed) this.#lookForLeader(this.#reason);
  }

  /**
   * Whether this member takes no part in votes. An observer that becomes a voter by a proposed
   * configuration does take part.
   */
  get #isObserver(): boolean {
    const isToVote = this.view.isVoter(this.context.ensemble.myId);
    return this.context.membership.self?.type === 'observer' && !isToVote;
  }

  /** Ends everything that was about the wait for a leader. */
  #onJoined(): void {
    const { storage } = this.context;
    this.#wait.stop();
    this.#wait.forget();
    this.#elector.sendOutcome();
    if (storage.history.record?.fuzzyZxid === -1) return;
    const { log } = storage;
    // The tree has no part of a transaction that is not in the log.
    storage.barrier((error) => {
      if (error !== null || storage.log !== log || storage.isClosing) return;
      this.context.attempt(() => storage.history.update({ fuzzyZxid: -1 }));
    });
  }

  /** Loads the files again, as an operator has decided, then looks for a leader. */
  #reloadThenLook(): void {
    this.#isElecting = false;
    this.#elector.withdraw();
    this.#readOnlyMode.stop();
    this.#foreignDisk.onJoined();
    settleHistory(this.context, true, {
      isClosed: () => this.#isClosed,
      onSettled: () => this.#lookForLeader(this.#reason),
    });
  }

  /** Takes the claim in a vote, and starts the election again if other votes count now. */
  #onClaim(sid: number, notification: Notification): void {
    const { claims, hold } = this.context;
    hold.onVote(sid, notification);
    const before = claims.decisions;
    claims.hearVote(sid, notification, this.#isElecting);
    if (claims.decisions === before) return;
    if (this.#role !== 'looking') return this.#wait.reportForeign(sid);
    if (claims.isContested) this.#readOnlyMode.stop();
    if (this.#isElecting && !this.#isClosed) this.#elector.lookForLeader(this.#candidateState());
  }

  #pauseThenLook(): void {
    if (this.#nextLeader !== null) return this.#lookForLeader(this.#reason);
    const { observerReconnectDelayMs, observerElectionDelayMs } = this.context.ensemble;
    const draw = this.#isObserver ? this.#random.below(observerElectionDelayMs + 1) : 0;
    const hasMore = this.#observerMasterId !== null && !this.#observerMasters.isExhausted;
    const reconnectMs = hasMore ? 0 : observerReconnectDelayMs;
    const observerMs = this.#isObserver ? reconnectMs + draw : 0;
    const delayMs = Math.max(observerMs, this.#failureDelayMs());
    if (delayMs > 0) this.context.clock.startTimer(delayMs, this, 0);
    else this.#lookForLeader(this.#reason);
  }

  /** The pause after repeated failures, at most a tick. */
  #failureDelayMs(): number {
    if (this.#failures <= failuresFree) return 0;
    const doublings = Math.min(this.#failures - failuresFree, 10);
    return Math.min(failureDelayMsMin * 2 ** doublings, this.context.config.tickTimeMs);
  }

  #lookForLeader(reason: RoleEndReason | null): void {
    this.#reason = reason;
    this.#lookingSinceMs = this.context.clock.monotonicMs();
    this.#wait.start();
    let mustReload = false;
    this.context.attempt(() => {
      mustReload = this.#wait.takeDecision();
    });
    if (this.#isClosed) return;
    if (mustReload) return this.#reloadThenLook();
    this.#isElecting = true;
    if (!this.#foreignDisk.isProved) this.#readOnlyMode.startWaiting();
    const standing = this.#candidateState();
    // A configuration may have been proposed since the elector was created.
    this.#elector.setView(this.view, standing);
    const nextLeader = this.#nextLeader;
    this.#nextLeader = null;
    const isVoter = nextLeader !== null && this.view.isVoter(nextLeader);
    if (isVoter && this.context.claims.mayLead)
      this.#elector.acceptDesignated(nextLeader, standing);
    else this.#elector.lookForLeader(standing);
  }

  #candidateState(): CandidateState {
    const { epochs, state, claims, ensemble } = this.context;
    const { currentEpoch } = epochs;
    const learnerType = this.#isObserver ? 'observer' : 'participant';
    if (this.#foreignDisk.isProved || claims.isOutvoted || !claims.counts(ensemble.myId)) {
      return { learnerType, lastZxid: -1, currentEpoch };
    }
    if (claims.isLost(ensemble.myId)) return { learnerType, lastZxid: 0, currentEpoch: 0 };
    return { learnerType, lastZxid: epochs.historyEnd(state.lastProcessedZxid), currentEpoch };
  }

  #onNewerConfig(config: QuorumConfig): void {
    const { membership } = this.context;
    // A former member that is to join again has files without a version, and its old data. With the
    // configuration of a stale voter, the two could be a quorum that has long been replaced.
    const isJoining = this.context.config.reconfigEnabled && membership.current.version === 0;
    if (isJoining && config.version < this.#recoveredVersion) return;
    const change = membership.activate(config);
    if (change !== null) this.onMembersChanged(change);
  }

  #onVoterLooking(sid: number, candidate: Candidate): void {
    // Only a voter's vote for itself shows its history.
    if (candidate.leader === sid && !this.context.claims.isForeign(sid)) {
      const leader = this.#role === 'leading' ? this.#leader : null;
      const running = this.#role === 'following' ? this.#learner : leader;
      const id = this.context.claims.idOf(sid);
      this.context.attempt(() => this.context.foreignVoters.onCandidate(candidate, running, id));
    }
    this.#leader?.onVoterLooking(sid, candidate, this.#electedMs);
  }

  #onElected({ vote, state, supporters }: Election): void {
    if (this.#isClosed) return;
    this.#isElecting = false;
    this.#readOnlyMode.stop();
    this.#electedMs = this.context.clock.monotonicMs();
    this.#electionMs = this.#electedMs - this.#lookingSinceMs;
    this.#leaderId = vote.leader;
    // A leader may refuse a restored member for its newer configuration, and never send its epoch.
    if (this.context.epochs.isRestored) this.onEarlierEpoch(vote.peerEpoch);
    if (state === PeerState.leading) {
      const leader = new Leader(this.context, this, supporters.size === 0);
      this.#leader = leader;
      this.context.attempt(() => leader.start());
    } else {
      const isObserver = state === PeerState.observing;
      this.#observerMasterId = isObserver ? this.#nextObserverMaster(vote.leader) : null;
      this.#learner = new Learner(
        this.context,
        vote.leader,
        isObserver,
        this.#observerMasterId,
        this,
      );
      this.#learner.start();
    }
    this.context.endTurn();
  }

  /** The follower to observe through; null for the leader. */
  #nextObserverMaster(leader: number): number | null {
    if (this.context.ensemble.observerMasterPort === 0) return null;
    return this.#observerMasters.next(votersOf(this.view.current.config), leader, this.#failures);
  }

  #reportRole(sync: RoleDetail['sync']): void {
    const isLooking = this.#role === 'looking';
    this.#events.ensemble?.onRole(this.#role, {
      leader: this.#leaderId,
      epoch: this.epoch,
      electionMs: isLooking ? 0 : this.#electionMs,
      syncMs: isLooking ? 0 : this.#syncMs,
      sync,
      reason: this.#reason,
    });
  }

  #newElector(): Elector {
    const { ensemble, clock, peers } = this.context;
    const own = this.view.member(ensemble.myId)?.addresses ?? [];
    const ownAddresses = own.map(({ host, electionPort }) => ({ host, port: electionPort }));
    const listenAddresses = own.map(({ host, electionPort }) => ({
      host: ensemble.listenOnAllIps ? '0.0.0.0' : host,
      port: electionPort,
    }));
    return new Elector(
      { ...ensemble.election, myId: ensemble.myId, ownAddresses, listenAddresses },
      this.view,
      { clock, peers },
      {
        onElected: (election) => this.#onElected(election),
        onNewerConfig: (config) => this.#onNewerConfig(config),
        onVoterLooking: (sid, candidate) => this.#onVoterLooking(sid, candidate),
        isForeign: (candidate) => this.context.foreignVoters.isForeign(candidate),
        claims: {
          ownText: () => JSON.stringify(this.context.claims.own),
          onMessage: (sid, notification) => this.#onClaim(sid, notification),
          isIgnored: (sid, notification) => this.context.claims.isIgnored(sid, notification),
        },
        onListenFailed: (failure) => this.context.onListenFailed(failure),
        onUnableToListen: (failure) => this.onFatal(unableToBindExitCode, failure),
        onNotice: (notice: ElectionNotice) =>
          this.context.notice(notice.kind, notice.sid, notice.text),
      },
    );
  }
}

const noSizes = { last: -1, min: -1, max: -1 } as const;
/** Number of failed roles without a pause between them. */
const failuresFree = 2;
/** Half of the first pause, ms. */
const failureDelayMsMin = 25;
/** `ExitCode.UNABLE_TO_BIND_QUORUM_PORT`. */
const unableToBindExitCode = 14;
