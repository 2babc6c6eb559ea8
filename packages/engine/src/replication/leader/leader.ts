/**
 * The role of a member that leads (`Leader.java`). It agrees on an epoch with a quorum, brings the
 * learners to its history, then proposes and commits transactions (`leader-broadcast.ts`) until it
 * loses its quorum.
 *
 * Owns the phases. Learners are handled by `learner-master/`. Steps down when a voter has a longer
 * history than this member.
 */
import { asZxid, epochOf, JuteWriter, makeZxid, type Zxid } from '@meerkat/protocol';
import { defaultEnsembleLimits } from '../../base/limits.ts';
import type { TimerListener } from '../../base/ports.ts';
import type { LeaderEndReason, ListenFailure } from '../../base/role-end-reason.ts';
import type { Candidate } from '../../election/index.ts';
import { isVoter } from '../../quorum/quorum-config.ts';
import type { LearnerDeadlines } from '../learner-master/learner-deadlines.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import type { LearnerHandlers } from '../learner-master/learner-handlers.ts';
import { LearnerMaster, type LearnerMasterRole } from '../learner-master/learner-master.ts';
import { historyRefusal, learnerRefusal } from '../learner-master/learner-refusal.ts';
import { isAhead, type RunningEpoch } from '../state/foreign-voters.ts';
import { emptyClaim } from '../state/history-claims.ts';
import type { MemberContext, RoleEvents } from '../state/member-context.ts';
import type { ReceivedPacket } from '../wire/quorum-packet.ts';
import { AcknowledgementTimes } from './acknowledgement-times.ts';
import { EpochAgreement } from './epoch-agreement.ts';
import { FollowerWait } from './follower-wait.ts';
import { Handover, type HandoverRefusal } from './handover.ts';
import { LaterEpochClaims } from './later-epoch-claims.ts';
import { LeaderBroadcast } from './leader-broadcast.ts';
import { LeaderHistory } from './leader-history.ts';

/** The phases of a leader, in order. `learner.ts` has those of the other side. */
type Phase = 'epoch' | 'promise' | 'sync' | 'broadcast' | 'ended';

export class Leader implements LearnerMasterRole, TimerListener, RunningEpoch {
  readonly ackTimes: AcknowledgementTimes = new AcknowledgementTimes();
  readonly #context: MemberContext;
  readonly #events: RoleEvents;
  readonly #isDesignated: boolean;
  readonly #agreement: EpochAgreement;
  readonly #master: LearnerMaster;
  readonly #learners: LearnerHandlers;
  readonly #deadlines: LearnerDeadlines;
  readonly #broadcast: LeaderBroadcast;
  readonly #history: LeaderHistory;
  readonly #laterEpochs: LaterEpochClaims;
  readonly #followers: FollowerWait;
  #handover: Handover | null = null;
  #phase: Phase = 'epoch';
  /** Called when the followers have finished; null while the leader proposes and commits. */
  #onFinished: (() => void) | null = null;
  #timer = 0;
  /** The zxid that this member stood for election with. */
  readonly #ownZxid: Zxid;
  readonly #ownEpoch: number;
  #startedMs = 0;
  /** Whether the leader has resigned and will close after `resigningMs`. */
  #isResigning = false;

  /**
   * @param isDesignated whether the former leader has designated this member, without an election
   */
  constructor(context: MemberContext, events: RoleEvents, isDesignated = false) {
    this.#context = context;
    this.#events = events;
    this.#isDesignated = isDesignated;
    this.#ownEpoch = context.epochs.currentEpoch;
    this.#ownZxid = context.epochs.historyEnd(context.state.lastProcessedZxid);
    const { ensemble, view, claims } = context;
    this.#agreement = new EpochAgreement(view, ensemble.myId, (sid) => claims.counts(sid));
    this.#master = new LearnerMaster(context, this, {
      toFollowers: new JuteWriter(64 * 1024),
      toObservers: new JuteWriter(1024),
      unsentBytesMax: ensemble.limits.learnerBytesMax,
      catchUpBytesMax: ensemble.limits.catchUpBytesMax ?? defaultEnsembleLimits.catchUpBytesMax,
      initLimitTicks: ensemble.initLimitTicks,
    });
    this.#learners = this.#master.learners;
    this.#deadlines = this.#master.deadlines;
    this.#followers = new FollowerWait(context, this.#master);
    this.#broadcast = new LeaderBroadcast(context, this.#master, this.#followers, events);
    this.#history = new LeaderHistory(context, this.#master);
    this.#laterEpochs = new LaterEpochClaims(ensemble.initLimitTicks * context.config.tickTimeMs);
  }

  /** The epoch; 0 until it is agreed on. */
  get epoch(): number {
    return this.#agreement.epoch;
  }

  /** The connected learners, for monitoring. */
  get learners(): readonly LearnerHandler[] {
    return this.#learners.all();
  }

  /** Monotonic time at which the leader began to serve, ms; 0 before. */
  get servingSinceMs(): number {
    return this.#startedMs;
  }

  /** Whether the new epoch still has to be accepted by a quorum. */
  get isDiscovering(): boolean {
    return this.#phase === 'epoch' || this.#phase === 'promise';
  }

  /** Number of proposals that are not committed. */
  get outstandingCount(): number {
    return this.#phase === 'broadcast' ? this.#context.recent.outstandingCount : 0;
  }

  /** Size of the last, smallest and largest proposal, bytes. */
  get proposalSizes(): LeaderBroadcast['proposalSizes'] {
    return this.#broadcast.proposalSizes;
  }

  /** Listens for learners and starts to agree on an epoch. */
  start(): void {
    const { ensemble, clock, config, epochs, hold } = this.#context;
    hold.areMovesLogged = hold.limitMs > 0;
    this.#master.listen(null);
    this.#timer = clock.startTimer(config.tickTimeMs / 2, this, 0);
    this.#agreement.addAcceptedEpoch(ensemble.myId, epochs.acceptedEpoch, true);
    this.#proposeEpochWhenAgreed();
  }

  /**
   * Stops proposing and committing, and calls `onFinished` when the followers have logged all
   * proposals (`FollowerWait`) and a successor has taken over, possibly at once. Replaces the
   * callback of an earlier call. It is not called after `close`.
   */
  #finish(onFinished: () => void): void {
    if (this.#phase !== 'broadcast' || !this.#mustWait()) return onFinished();
    this.#onFinished = onFinished;
    this.#stopServing();
    // A successor may have been named.
    this.#master.flush();
  }

  /** Closes the connections of clients, and calls `onFinished` when this member may stop. */
  stop(onFinished: () => void): void {
    const { hold, intake } = this.#context;
    if (this.#isActive && hold.limitMs > 0) {
      intake.stopServing();
      this.#handover = new Handover(this.#context, this.#learners, null, false);
      this.#broadcast.ping();
    }
    this.#finish(onFinished);
  }

  /** See `Member.stepDown`. */
  handOver(successor: number | null): HandoverRefusal | null {
    if (!this.#isActive || this.#broadcast.hasResigned) return 'notLeader';
    const handover = new Handover(this.#context, this.#learners, successor, true);
    if (handover.refusal !== null) return handover.refusal;
    this.#handover = handover;
    this.#broadcast.ping();
    this.#stepDown({ code: 'steppedDown' });
    return null;
  }

  #mustWait(): boolean {
    if (this.#followers.mustWait(this.#context.recent.newestZxid)) return true;
    return this.#handover?.mustWait() === true;
  }

  #stopServing(): void {
    this.#context.duties.stop();
    this.#context.hold.begin();
  }

  /** Disconnects all learners. */
  close(): void {
    if (this.#phase === 'ended') return;
    this.#phase = 'ended';
    const { clock, duties } = this.#context;
    clock.cancelTimer(this.#timer);
    duties.stop();
    this.#followers.close();
    this.#handover?.close();
    this.#master.close();
  }

  /** Sends the packets written in this turn. */
  flush(): void {
    if (this.#phase === 'ended') return;
    if (this.#onFinished !== null) return this.#flushWhileFinishing(this.#onFinished);
    if (this.#broadcast.isExhausted) {
      this.#stepDown({ code: 'zxidsExhausted' });
      return this.flush();
    }
    const { applier } = this.#context;
    if (this.#phase === 'broadcast' && applier.isContradicted) {
      return this.#end({ code: 'treeDifferent', zxid: applier.differingZxid });
    }
    if (this.#phase === 'broadcast') this.#history.followView();
    if (this.#followers.isRunning) this.#broadcast.commitAgreed();
    this.#broadcast.flush();
    if (this.#phase === 'broadcast')
      this.ackTimes.update(this.#context, this.learners, this.epochZxid);
    this.#master.flush();
    this.#resignIfReplaced();
  }

  #flushWhileFinishing(onFinished: () => void): void {
    if (this.#mustWait()) this.#master.flush();
    else onFinished();
  }

  /** Whether this leader proposes and commits. */
  get #isActive(): boolean {
    return this.#phase === 'broadcast' && this.#onFinished === null;
  }

  /**
   * Closes after the learners and clients were notified. The next leader needs this member's vote.
   * Java waits for the next tick.
   */
  #resignIfReplaced(): void {
    if (!this.#broadcast.hasResigned || this.#isResigning) return;
    const { clock, hold } = this.#context;
    this.#isResigning = true;
    // Later proposals would reach no follower, and this member would have to cut them.
    if (hold.limitMs > 0) this.#stopServing();
    clock.cancelTimer(this.#timer);
    this.#timer = clock.startTimer(resigningMs, this, 0);
  }

  /** Counts this member's own acknowledgement: its log is durable. */
  onDurable(): void {
    if (!this.#isActive) return;
    this.#broadcast.commitAgreed();
    this.#resignIfReplaced();
  }

  /** See `RunningEpoch`. */
  confirmQuorum(onConfirmed: () => void): void {
    this.#broadcast.confirmQuorum(onConfirmed);
  }

  /**
   * Reacts to a voter that looks for a leader and votes for `candidate`.
   *
   * @param sinceMs monotonic time at which this member was elected, ms
   */
  onVoterLooking(sid: number, candidate: Candidate, sinceMs: number): void {
    // Only a voter's vote for itself shows its history.
    if (candidate.leader === sid) this.#laterEpochs.onVoterLooking(sid, isAhead(candidate, this));
    if (this.#isDesignated && this.#phase === 'epoch') {
      // The voter does not know of the designation, or gave up. The two could wait for each other.
      return this.#end({ code: 'voterLooking', voter: sid });
    }
    const { epochWaitMs } = this.#context.ensemble;
    if (epochWaitMs < 0 || this.#phase !== 'epoch') return;
    if (this.#context.clock.monotonicMs() - sinceMs <= epochWaitMs) return;
    this.#context.counters.disloyalVoters++;
    this.#end({ code: 'voterLooking', voter: sid });
  }

  /** See `LearnerMasterRole`. */
  onListenFailed(failure: ListenFailure): void {
    this.#end(failure);
  }

  /** See `LearnerMasterRole`: counts all acknowledgements that arrived together. */
  onPacketsHandled(): void {
    if (!this.#isActive) return;
    this.#broadcast.commitAgreed();
    this.#broadcast.onRoundAnswered();
    this.#resignIfReplaced();
  }

  onDisconnected(): void {}

  /** See `LearnerHandlerEvents`. */
  onHello(link: LearnerHandler): string | null {
    const rival = this.#master.activeRivalOf(link);
    const refusal = learnerRefusal(this.#context, link, rival, this.#phase === 'epoch');
    if (refusal !== null) return refusal;
    this.#context.claims.hear(link.sid, link.claim);
    const foreign = historyRefusal(this.#context, link, !this.isDiscovering);
    if (foreign !== null) return foreign;
    if (this.#context.foreignVoters.isForeignLearner(link.sid, link.acceptedEpoch)) {
      if (this.#phase !== 'broadcast') return 'its disk holds the history of another ensemble';
      // Like ZooKeeper's leader, sends the epoch: the voter learns that a quorum runs without it,
      // and disconnects.
      link.sendEpoch(this.epoch);
      return null;
    }
    if (this.#phase === 'broadcast' && this.#hasLaterEpoch(link))
      return this.#handleLaterEpoch(link);
    this.#master.replaceOlder(link);
    this.#agreement.addAcceptedEpoch(link.sid, link.acceptedEpoch, this.#mayVote(link));
    if (this.#phase === 'epoch') this.#proposeEpochWhenAgreed();
    else if (this.#mustAccept(link)) link.sendEpoch(this.epoch);
    return null;
  }

  onEpochAccepted(link: LearnerHandler, currentEpoch: number): void {
    if (link.acceptedEpoch > this.epoch) {
      const text = `it has accepted epoch ${link.acceptedEpoch} and cannot join epoch ${this.epoch}`;
      return this.onBroken(link, text);
    }
    if (this.#phase === 'promise' && this.#mayVote(link)) {
      const { claims } = this.#context;
      const isEmpty = link.peerLastZxid === 0 && currentEpoch === 0;
      if (link.claim === null && isEmpty) claims.hear(link.sid, emptyClaim);
      const isLost = claims.isLost(link.sid);
      if (!isLost && this.#isAhead(link, currentEpoch)) {
        const { sid: voter, peerLastZxid: zxid } = link;
        return this.#end({ code: 'voterAhead', voter, epoch: currentEpoch, zxid });
      }
      // A voter with a claim is checked when the quorum is counted, by all that is known then.
      const mayCount = link.claim !== null || (link.peerLastZxid !== -1 && claims.counts(link.sid));
      if (mayCount && this.#isFirstAcceptance(link, currentEpoch)) {
        this.#agreement.addAcceptance(link.sid);
      }
    }
    if (this.#phase === 'promise') this.#synchroniseWhenAccepted();
    else this.#synchronise(link);
  }

  onSynced(link: LearnerHandler): void {
    this.#master.endSynchronising(link);
    link.ackedZxid = makeZxid(this.epoch, 0);
    this.#laterEpochs.onJoined(link.sid);
    this.#context.claims.hear(link.sid, null);
    this.#history.recordJoined();
    if (this.#phase === 'broadcast') return this.#startServing(link);
    this.#serveWhenSynced();
  }

  onTouch(link: LearnerHandler, sessionHi: number, sessionLo: number, timeoutMs: number): void {
    this.#broadcast.requests?.touch(link, sessionHi, sessionLo, timeoutMs);
  }

  onRevalidate(
    link: LearnerHandler,
    sessionHi: number,
    sessionLo: number,
    timeoutMs: number,
  ): void {
    if (this.#onFinished !== null || this.#isResigning) return;
    this.#context.counters.revalidations++;
    const { requests } = this.#broadcast;
    const refusal = requests?.revalidate(link, sessionHi, sessionLo, timeoutMs) ?? null;
    if (refusal !== null) this.#master.disconnect(link, refusal);
  }

  onRequest(link: LearnerHandler, packet: ReceivedPacket): void {
    if (this.#onFinished !== null || this.#isResigning) return;
    const refusal = this.#broadcast.requests?.handleRequest(link, packet) ?? null;
    if (refusal !== null) this.#master.disconnect(link, refusal);
  }

  onStreamFailed(link: LearnerHandler, reason: string): void {
    this.#master.onStreamFailed(link, reason);
  }

  onBroken(link: LearnerHandler, reason: string): void {
    this.#master.disconnect(link, reason);
  }

  /**
   * Runs twice per tick. Sends PINGs, drops silent learners, and checks the quorum on every second
   * call (`Leader.lead`).
   */
  onTimer(): void {
    if (this.#phase === 'ended') return;
    const { clock, config, hold } = this.#context;
    this.#timer = clock.startTimer(config.tickTimeMs / 2, this, 0);
    const isWholeTick = this.#deadlines.onHalfTick();
    this.#master.disconnectOverdue(this.#context.recent.newestZxid);
    if (this.#broadcast.hasResigned) return this.#end({ code: 'resigned' });
    if (this.#phase === 'broadcast') {
      if (isWholeTick && !this.#hasQuorum()) return this.#end({ code: 'quorumLost' });
      // An oracle may stand in for a follower that was dropped.
      this.onPacketsHandled();
      const sentMs = clock.monotonicMs();
      this.#broadcast.confirmQuorum(() => hold.onHeard(sentMs));
      this.#broadcast.ping();
    } else if (this.#phase === 'sync' && this.#hasQuorum(true)) {
      // Learners that have the history wait for the others, and must hear something meanwhile. An
      // answer to a PING could be counted for a later round.
      this.#master.announceHistory();
    } else if (this.#deadlines.tick >= this.#context.ensemble.initLimitTicks) {
      return this.#end({ code: this.#phase === 'epoch' ? 'epochTimeout' : 'syncTimeout' });
    }
    this.#context.endTurn();
  }

  get epochZxid(): Zxid {
    return makeZxid(this.epoch, 0);
  }

  get newestZxid(): Zxid {
    return asZxid(Math.max(this.#context.recent.newestZxid, this.epochZxid));
  }

  /** Whether a voter has accepted a later epoch than this one, so that it cannot join. */
  #hasLaterEpoch(link: LearnerHandler): boolean {
    const ahead = link.acceptedEpoch - this.epoch;
    return (
      this.#mayVote(link) && ahead > 0 && ahead <= this.#context.ensemble.limits.epochsAheadMax
    );
  }

  /**
   * Refuses a voter that claims a later epoch. Once the claim is believed, steps down: the next
   * epoch will be later than the voter's.
   */
  #handleLaterEpoch({ sid, acceptedEpoch }: LearnerHandler): string | null {
    const { epochs, clock } = this.#context;
    if (!this.#laterEpochs.claim(sid, clock.monotonicMs())) {
      return `it claims to have accepted epoch ${acceptedEpoch}, later than ${this.epoch}. It can join once that is confirmed`;
    }
    if (acceptedEpoch > epochs.acceptedEpoch) epochs.accept(acceptedEpoch);
    this.#stepDown({ code: 'laterEpoch', voter: sid, epoch: acceptedEpoch });
    return null;
  }

  #proposeEpochWhenAgreed(): void {
    if (this.#phase !== 'epoch' || !this.#agreement.isChosen) return;
    const { epochs, ensemble } = this.#context;
    if (this.epoch >= ensemble.limits.epochMax) return this.#end({ code: 'epochsExhausted' });
    epochs.accept(this.epoch);
    this.#phase = 'promise';
    this.#agreement.addAcceptance(ensemble.myId);
    this.#sendLeaderInfo();
    this.#synchroniseWhenAccepted();
  }

  #sendLeaderInfo(): void {
    for (const link of this.#learners.all()) {
      if (link.stage === LearnerStage.epoch && this.#mustAccept(link)) link.sendEpoch(this.epoch);
    }
  }

  /**
   * Whether a learner has to accept the epoch now. A server that does not vote accepts it only
   * after a quorum has: if the epoch failed, the server would be shut out of the next one, which
   * may have a lower number.
   */
  #mustAccept(link: LearnerHandler): boolean {
    return this.#phase !== 'promise' || this.#mayVote(link);
  }

  /**
   * Whether a learner's vote counts. It does for an observer that votes by a configuration that may
   * already be in force elsewhere.
   */
  #mayVote({ sid, type }: LearnerHandler): boolean {
    const { current, lastSeen } = this.#context.view;
    if (type === 'participant') return this.#context.view.isVoter(sid);
    return lastSeen !== null && isVoter(lastSeen.config, sid) && !isVoter(current.config, sid);
  }

  /** Whether a voter has a longer history than this member, which must not lead then. */
  #isAhead({ sid, peerLastZxid }: LearnerHandler, currentEpoch: number): boolean {
    if (currentEpoch === -1) {
      const isInForce = isVoter(this.#context.view.current.config, sid);
      return !isInForce && epochOf(peerLastZxid) > this.#ownEpoch;
    }
    const isSameEpoch = currentEpoch === this.#ownEpoch;
    return currentEpoch > this.#ownEpoch || (isSameEpoch && peerLastZxid > this.#ownZxid);
  }

  /**
   * Whether a voter has accepted this epoch just now. A voter that had accepted it before sends -1.
   * A server that does not vote yet by the configuration in force may always send -1, for the sake
   * of Java's leaders (`Learner`).
   */
  #isFirstAcceptance({ sid, acceptedEpoch }: LearnerHandler, currentEpoch: number): boolean {
    if (currentEpoch !== -1) return true;
    return !isVoter(this.#context.view.current.config, sid) && acceptedEpoch < this.epoch;
  }

  #synchroniseWhenAccepted(): void {
    if (this.#phase !== 'promise' || !this.#agreement.isAccepted) return;
    if (!this.#context.claims.mayLead) return this.#end({ code: 'historyLost' });
    this.#phase = 'sync';
    const { membership } = this.#context;
    if (membership.current.version === 0 && !membership.isChanging) {
      // A configuration that a quorum runs must win over one that no quorum runs [ZOOKEEPER-1783].
      membership.propose({ ...membership.current, version: makeZxid(this.epoch, 0) });
    }
    // This member's own history is durable: it was recovered from disk, or its log was flushed
    // before the election.
    this.#context.enterEpoch(this.epoch, this.#history.choose());
    this.#sendLeaderInfo();
    for (const link of this.#learners.all()) {
      if (link.stage === LearnerStage.promised) this.#synchronise(link);
    }
    this.#serveWhenSynced();
  }

  #synchronise(link: LearnerHandler): void {
    this.#history.takeFinalId(link);
    // A proposed configuration comes with its proposal: it must not be in force anywhere before it
    // is committed.
    this.#master.synchronise(link, this.epochZxid, () => {
      const { current, lastSeen } = this.#context.membership;
      return this.#phase === 'broadcast' ? current : lastSeen;
    });
  }

  #serveWhenSynced(): void {
    if (this.#phase !== 'sync') return;
    if (!this.#hasQuorum()) return;
    this.#phase = 'broadcast';
    this.#history.recordJoined();
    this.#serve();
    for (const link of this.#learners.all()) {
      if (link.stage === LearnerStage.synced) this.#startServing(link);
    }
  }

  #serve(): void {
    const { applier, state } = this.#context;
    // A quorum has this history, so no committed transaction is missing in the tree.
    applier.compareDigestsFrom(state.lastProcessedZxid + 1);
    applier.differingZxid = 0;
    this.#broadcast.begin(this.epoch, this.#syncedVoters());
    this.#startedMs = this.#context.clock.monotonicMs();
    this.#events.onServing({ epoch: this.epoch, sync: 'none' });
  }

  #startServing(link: LearnerHandler): void {
    if (link.mayHaveGap) {
      return this.onBroken(
        link,
        'its log was ahead of the leader, and it gets a snapshot next time',
      );
    }
    this.#broadcast.startServing(link);
    this.#deadlines.beginPace(link);
  }

  /** @param countsProgress whether learners count that are still getting the history */
  #hasQuorum(countsProgress = false): boolean {
    const tracker = this.#context.view.newTracker();
    for (const sid of this.#syncedVoters()) tracker.addAck(sid);
    for (const { sid, progressReports } of this.#learners.all()) {
      if (countsProgress && progressReports > 0) tracker.addAck(sid);
    }
    return tracker.hasAllQuorums();
  }

  /** The servers whose history is durable up to NEWLEADER, including this member. */
  #syncedVoters(): Set<number> {
    const synced = new Set([this.#context.ensemble.myId]);
    // An observer counts where the proposed configuration makes it a voter
    // (`Leader.waitForNewLeaderAck`).
    for (const { stage, sid } of this.#learners.all()) {
      if (stage >= LearnerStage.synced) synced.add(sid);
    }
    return synced;
  }

  /** Ends the role although a quorum follows. */
  #stepDown(reason: LeaderEndReason): void {
    if (this.#onFinished === null) this.#finish(() => this.#end(reason));
  }

  #end(reason: LeaderEndReason): void {
    if (this.#phase === 'ended') return;
    this.close();
    this.#events.onRoleEnded(reason, this.#handover?.successor ?? this.#broadcast.nextLeader);
  }
}

/** Time between resigning and closing, ms. The last packets leave at the end of the turn. */
const resigningMs = 5;
