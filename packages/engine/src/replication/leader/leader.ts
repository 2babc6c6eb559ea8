/**
 * The role of a member that leads (`Leader.java`). It agrees on an epoch with a quorum, brings the
 * learners to its history, then proposes and commits transactions (`leader-broadcast.ts`) until it
 * loses its quorum.
 *
 * Only the methods named `become…` change its state. `learner.ts` has the other side.
 *
 * ```text
 *  In state   the leader                        and becomes  when
 *  epoch      collects the accepted epochs      promise      a quorum has sent them
 *  promise    proposes the next epoch           sync         a quorum has stored it
 *  sync       sends its history                 broadcast    a quorum has it
 *  broadcast  proposes and commits              resigning    a reconfiguration replaces it
 *                                               finishing    it stops, or gives up its epoch
 *  resigning  lets the last packets leave       ended        they have had time to
 *                                               finishing    it stops, or gives up its epoch
 *  finishing  waits for followers or successor  ended        they are ready, or time is over
 *  any                                          ended        it fails, or its member closes
 * ```
 */
import { assert, asZxid, makeZxid, type Zxid } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import type { LeaderEndReason, ListenFailure } from '../../base/role-end-reason.ts';
import type { Candidate, Notification } from '../../election/index.ts';
import {
  type LearnerHandler,
  LearnerStage,
  type RequestHandler,
} from '../learner-master/learner-handler.ts';
import { LearnerMaster, type LearnerMasterRole } from '../learner-master/learner-master.ts';
import type { MemberContext } from '../state/member-context.ts';
import { isAhead, type RunningEpoch } from '../trust/trust.ts';
import { AcknowledgementTimes } from './acknowledgement-times.ts';
import { hasLaterEpoch, hasLongerHistory, isFirstAcceptance, mayVote } from './discovery.ts';
import { EpochAgreement } from './epoch-agreement.ts';
import { FollowerWait } from './follower-wait.ts';
import { Handover, type HandoverRefusal } from './handover.ts';
import { LaterEpochReports } from './later-epoch-reports.ts';
import { LeaderBroadcast } from './leader-broadcast.ts';
import { LeaderHistory } from './leader-history.ts';
import { LeaderWatch, type WatchedLeader } from './leader-watch.ts';
import { LearnerAdmission } from './learner-admission.ts';
import { LeaseGrants } from './lease-grants.ts';

type LeaderState =
  | { readonly kind: 'epoch' | 'promise' | 'sync' | 'broadcast' | 'resigning' | 'ended' }
  | {
      readonly kind: 'finishing';
      readonly handover: Handover | null;
      /** Ends the role. */
      readonly onFinished: () => void;
    };

export class Leader implements LearnerMasterRole, TimerListener, RunningEpoch, WatchedLeader {
  readonly ackTimes: AcknowledgementTimes;
  /** Monotonic time at which the leader began to serve, ms; 0 before. */
  servingSinceMs = 0;
  readonly #context: MemberContext;
  readonly #isDesignated: boolean;
  readonly #agreement: EpochAgreement;
  readonly #master: LearnerMaster;
  readonly broadcast: LeaderBroadcast;
  readonly #leases: LeaseGrants;
  readonly #history: LeaderHistory;
  readonly #admission: LearnerAdmission;
  readonly #laterEpochs: LaterEpochReports;
  readonly #followers: FollowerWait;
  readonly #watch: LeaderWatch;
  /** The history that this member stood for election with. */
  readonly #own: { readonly epoch: number; readonly zxid: Zxid };
  /** The voters that have promised with a longer one. Each that may lead ends this role. */
  readonly #ahead = new Map<number, LeaderEndReason>();
  /** Monotonic time of the election, ms. */
  readonly #electedMs: number;
  #state: LeaderState = { kind: 'epoch' };
  #timer = 0;

  /**
   * @param isDesignated whether the former leader has designated this member, without an election
   */
  constructor(context: MemberContext, isDesignated: boolean) {
    this.#context = context;
    this.#isDesignated = isDesignated;
    const { ensemble, trust, epochs, lastZxid, clock } = context;
    this.#own = { epoch: epochs.currentEpoch, zxid: epochs.historyEnd(lastZxid) };
    this.#electedMs = clock.monotonicMs();
    this.#agreement = new EpochAgreement(ensemble.myId, (sids) => trust.admit(sids));
    this.#master = new LearnerMaster(context, this, null);
    this.ackTimes = new AcknowledgementTimes(context);
    this.#followers = new FollowerWait(context, this.#master);
    this.broadcast = new LeaderBroadcast(context, this.#master, this.#followers);
    this.#history = new LeaderHistory(context, this.#master);
    this.#admission = new LearnerAdmission(context, this.#master, this.#history, this);
    this.#watch = new LeaderWatch(context, this.#master, this);
    this.#leases = new LeaseGrants(context, this.#master, this.broadcast);
    this.#laterEpochs = new LaterEpochReports(context.timeouts.initLimitMs);
  }

  /** The epoch; 0 until it is agreed on. */
  get epoch(): number {
    return this.#agreement.epoch;
  }

  /** The connected learners, for monitoring. */
  get learners(): readonly LearnerHandler[] {
    return this.#master.learners;
  }

  get hasProposedEpoch(): boolean {
    return this.#state.kind !== 'epoch';
  }

  /** Whether the new epoch still has to be accepted by a quorum. */
  get isDiscovering(): boolean {
    return this.#state.kind === 'epoch' || this.#state.kind === 'promise';
  }

  /** Whether a quorum has got the history, and the role has not ended. */
  get isEstablished(): boolean {
    return this.#isActive || this.#state.kind === 'finishing';
  }

  /** Listens for learners and starts to agree on an epoch. */
  start(): void {
    const { ensemble, clock, runningClock, timeouts, epochs, clients } = this.#context;
    clients.areMovesLogged = ensemble.electionHoldMs > 0;
    this.#master.acceptor.listen(null);
    this.#timer = clock.startTimer(timeouts.pingMs, this, 0);
    this.#watch.beginStep();
    runningClock.watch(() => this.#watch.check());
    this.#agreement.addAcceptedEpoch(ensemble.myId, epochs.acceptedEpoch, true);
    this.#proposeEpochWhenAgreed();
  }

  /**
   * Holds the connections of clients, and calls `onFinished` when a successor serves or there is
   * none, possibly at once. Replaces the callback of an earlier call. It is not called after
   * `close`.
   */
  stop(onFinished: () => void): void {
    if (!this.isEstablished) return onFinished();
    if (!this.#isActive || this.#context.ensemble.electionHoldMs <= 0)
      return this.#becomeFinishing(this.#handover, onFinished);
    this.broadcast.ping();
    this.#becomeFinishing(new Handover(this.#context, this.#master, null, false), onFinished);
  }

  /** See `Member.stepDown`. */
  handOver(
    successor: number | null,
    reason: LeaderEndReason = { code: 'steppedDown' },
  ): HandoverRefusal | null {
    if (!this.#isActive || this.broadcast.hasResigned) return 'notLeader';
    const isStaying = reason.code !== 'diskStuck';
    const handover = new Handover(this.#context, this.#master, successor, isStaying);
    if (handover.refusal !== null) return handover.refusal;
    this.broadcast.ping();
    this.#becomeFinishing(handover, () => this.#end(reason));
    return null;
  }

  /** Disconnects all learners. */
  close(): void {
    if (this.#state.kind !== 'ended') this.#becomeEnded();
  }

  /** Sends the packets written in this turn. */
  flush(): void {
    const state = this.#state;
    if (state.kind === 'ended') return;
    if (state.kind === 'finishing') {
      return this.#mustWait() ? this.#master.flush() : state.onFinished();
    }
    if (this.broadcast.isExhausted) {
      this.finishThenEnd({ code: 'zxidsExhausted' });
      return this.flush();
    }
    const { applier } = this.#context;
    if (this.#isActive && applier.isContradicted) {
      return this.#end({ code: 'treeDifferent', zxid: applier.differingZxid });
    }
    if (this.#isActive) this.#history.followView();
    if (this.#followers.wait.state !== 'idle') this.broadcast.commitAgreed();
    this.broadcast.flush();
    if (this.#isActive) this.broadcast.offerCommits();
    this.#admission.onTurnEnd();
    if (this.#isActive) this.ackTimes.update(this.learners, this.epochZxid);
    // A reconfiguration leaves once its file is written. A failure could end all followers too.
    if (this.#context.storage.log?.isPaused !== true) this.#master.flush();
    this.#resignIfReplaced();
  }

  /** Counts this member's own acknowledgement: its log is durable. */
  onDurable(): void {
    if (!this.#isActive) return;
    this.broadcast.commitAgreed();
    this.#resignIfReplaced();
  }

  /** See `RunningEpoch`. */
  confirmQuorum(onConfirmed: () => void): void {
    this.broadcast.confirmQuorum(() => this.#context.attempt(onConfirmed));
  }

  onVote(sid: number, vote: Notification): void {
    this.#handover?.onVote(sid, vote);
  }

  /** See `WatchedLeader`. A quorum works without this leader's disk, so it can hand over. */
  onOverdue(reason: LeaderEndReason): void {
    if (reason.code !== 'diskStuck' || !this.#isActive) this.#end(reason);
    else if (this.handOver(null, reason) !== null) this.finishThenEnd(reason);
    this.#context.endTurn();
  }

  /** Reacts to a voter that looks for a leader and votes for `candidate`. */
  onVoterLooking(sid: number, candidate: Candidate): void {
    // Only a voter's vote for itself shows its history.
    if (candidate.leader === sid) this.#laterEpochs.onVoterLooking(sid, isAhead(candidate, this));
    if (this.#isDesignated && this.#state.kind === 'epoch' && this.#context.voters.isMixed) {
      // The voter does not know of the designation. Beside ZooKeeper, both would wait `initLimit`.
      return this.#end({ code: 'voterLooking', voter: sid });
    }
    const { epochWaitMs } = this.#context.ensemble;
    if (epochWaitMs < 0 || this.#state.kind !== 'epoch') return;
    if (this.#context.clock.monotonicMs() - this.#electedMs <= epochWaitMs) return;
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
    this.broadcast.commitAgreed();
    this.broadcast.onRoundAnswered();
    this.#resignIfReplaced();
  }

  onDisconnected(link: LearnerHandler): void {
    this.#watch.onDisconnected(link);
  }

  /** See `LearnerHandlerEvents`. */
  onHello(link: LearnerHandler): string | null {
    const { trust, voters } = this.#context;
    const isVoter = mayVote(link, this.#context);
    const setsEpoch = isVoter && this.#state.kind === 'epoch';
    const refusal = this.#master.refusalOf(link, setsEpoch);
    if (refusal !== null) return refusal;
    voters.hearLearner(link.sid, link.addition ?? 'unknown');
    const foreign = trust.refusalOf(link.claim, !this.isDiscovering);
    if (foreign !== null) return foreign;
    if (trust.isProvedForeign(link.sid, link.acceptedEpoch)) {
      if (!this.isEstablished) return 'its disk holds the history of another ensemble';
      // Like ZooKeeper's leader, sends the epoch: the voter learns that a quorum runs without it,
      // and disconnects.
      link.sendEpoch(this.epoch);
      return null;
    }
    const isLater = this.isEstablished && hasLaterEpoch(link, this.epoch, this.#context);
    if (isLater) return this.#handleLaterEpoch(link);
    this.#master.replaceOlder(link);
    this.#agreement.addAcceptedEpoch(link.sid, link.acceptedEpoch, isVoter);
    if (this.#state.kind === 'epoch') this.#proposeEpochWhenAgreed();
    else this.#admission.sendEpoch();
    return null;
  }

  onEpochAccepted(link: LearnerHandler, currentEpoch: number): void {
    if (link.acceptedEpoch > this.epoch) {
      const text = `it has accepted epoch ${link.acceptedEpoch} and cannot join epoch ${this.epoch}`;
      return this.#master.disconnect(link, text);
    }
    if (this.#state.kind === 'promise') this.#watch.diskWait.onFinished(link);
    if (this.#state.kind === 'promise' && mayVote(link, this.#context)) {
      const { voters, view, joinTimeout } = this.#context;
      const isEmpty = link.peerLastZxid === 0 && currentEpoch === 0;
      if (link.claim === null) voters.hearLearner(link.sid, isEmpty ? 'empty' : 'data');
      if (!view.isVoter(link.sid)) voters.hearFormerVoter(link.sid, link.claim, link.peerLastZxid);
      else if (hasLongerHistory(link, currentEpoch, this.#own, view)) {
        // A voter that backs off is left out: a quorum without it has every committed write.
        if (link.addition?.neededZxid !== undefined) return joinTimeout.giveUp(link.sid);
        const { sid: voter, peerLastZxid: zxid } = link;
        this.#ahead.set(voter, { code: 'voterAhead', voter, epoch: currentEpoch, zxid });
      }
      // The claims are checked when the quorum is counted, by all that is known then.
      const mayCount = link.claim !== null || link.peerLastZxid !== -1;
      if (mayCount && isFirstAcceptance(link, currentEpoch, this.epoch, view)) {
        this.#agreement.addAcceptance(link.sid, link.addition === null ? null : link);
      }
    }
    if (this.#state.kind === 'promise') this.#synchroniseWhenAccepted();
    else this.#admission.admit(link);
  }

  /** See `AdmittingLeader`. */
  settleOffers(link: LearnerHandler): boolean {
    return this.broadcast.settleOffers(link, this.#isActive);
  }

  onEpochConfirmed(): void {
    this.#synchroniseWhenAccepted();
  }

  onSynced(link: LearnerHandler): void {
    this.#master.endSynchronising(link);
    this.#laterEpochs.onJoined(link.sid);
    this.#context.voters.hearLearner(link.sid, 'data');
    this.#watch.diskWait.onFinished(link);
    if (!this.isEstablished) return this.#serveWhenSynced();
    this.#history.recordJoined();
    this.#startServing(link);
  }

  get requests(): RequestHandler | null {
    return this.#state.kind === 'broadcast' ? this.broadcast.requests : null;
  }

  /** Sends the PINGs, and looks for a preferred follower. */
  onTimer(): void {
    assert(this.#state.kind !== 'ended', 'the timer ends with the role');
    const { clock, timeouts, preference } = this.#context;
    this.#timer = clock.startTimer(timeouts.pingMs, this, 0);
    if (this.broadcast.hasResigned) return this.#end({ code: 'resigned' });
    // Learners that have the history wait for the others, and must hear something meanwhile. An
    // answer to a PING could be counted for a later round.
    if (this.#state.kind === 'sync') this.#master.announceHistory();
    if (this.isEstablished) {
      // An oracle may stand in for a follower that was dropped.
      this.onPacketsHandled();
      this.#leases.countPings();
      this.broadcast.ping();
    }
    this.#master.onTick(this.#isActive);
    const follower = preference.choose(this.learners, clock.monotonicMs());
    if (follower !== null && !this.handOver(follower, { code: 'followerPreferred', follower })) {
      preference.onHandover(follower, clock.monotonicMs());
    }
    this.#context.endTurn();
  }

  get epochZxid(): Zxid {
    return makeZxid(this.epoch, 0);
  }

  get newestZxid(): Zxid {
    return asZxid(Math.max(this.#context.recent.newestZxid, this.epochZxid));
  }

  /** Steps down for a voter's later epoch, so that the next one is later still; or refuses it. */
  #handleLaterEpoch({ sid, acceptedEpoch }: LearnerHandler): string | null {
    const { epochs, clock } = this.#context;
    if (!this.#laterEpochs.report(sid, clock.monotonicMs())) {
      return `it reports that it has accepted epoch ${acceptedEpoch}, later than ${this.epoch}. It can join once that is confirmed`;
    }
    if (acceptedEpoch > epochs.acceptedEpoch) this.#context.acceptEpoch(acceptedEpoch);
    this.finishThenEnd({ code: 'laterEpoch', voter: sid, epoch: acceptedEpoch });
    return null;
  }

  #proposeEpochWhenAgreed(): void {
    if (this.#state.kind !== 'epoch' || !this.#agreement.isChosen) return;
    if (this.epoch < this.#context.ensemble.limits.epochMax) this.#becomePromise();
    else this.#end({ code: 'epochsExhausted' });
  }

  #synchroniseWhenAccepted(): void {
    if (this.#state.kind !== 'promise') return;
    const { trust, applier } = this.#context;
    for (const [sid, reason] of this.#ahead) if (trust.isEligible(sid)) return this.#end(reason);
    if (!this.#agreement.isAccepted) return this.#agreement.askToConfirm();
    if (this.#watch.diskWait.mustWait(this.#agreement.acceptors)) return;
    if (!trust.mayLead) return this.#end({ code: 'historyLost' });
    if (this.#context.applyProposals()) this.#becomeSync();
    else this.#end({ code: 'treeDifferent', zxid: applier.differingZxid });
  }

  #serveWhenSynced(): void {
    const { view, trust, ensemble, storage } = this.#context;
    // An observer counts where the proposed configuration makes it a voter
    // (`Leader.waitForNewLeaderAck`).
    const links = this.learners.filter(({ stage }) => stage === LearnerStage.synced);
    const synced = new Set([ensemble.myId, ...links.map(({ sid }) => sid)]);
    if (this.#state.kind !== 'sync' || !view.isQuorum(synced) || !trust.isListKnown(synced)) return;
    if (!storage.files.isBusy) this.#history.recordJoined();
    if (!this.#watch.diskWait.mustWait(synced)) this.#becomeBroadcast(synced);
  }

  /** Takes the step that has waited for the small files. */
  onFilesStored(): void {
    this.#watch.diskWait.end();
    if (this.#state.kind === 'promise') this.#synchroniseWhenAccepted();
    else if (this.#state.kind === 'sync') this.#serveWhenSynced();
    else this.onDurable();
    this.#context.endTurn();
  }

  #resignIfReplaced(): void {
    if (this.#state.kind === 'broadcast' && this.broadcast.hasResigned) this.#becomeResigning();
  }

  /** Ends the role although a quorum follows. */
  finishThenEnd(reason: LeaderEndReason): void {
    if (this.#isActive) this.#becomeFinishing(null, () => this.#end(reason));
  }

  #end(reason: LeaderEndReason): void {
    if (this.#state.kind === 'ended') return;
    const nextLeader = this.#handover?.successor ?? this.broadcast.nextLeader;
    this.#becomeEnded();
    this.#context.member.onRoleEnded(reason, nextLeader);
  }

  #becomePromise(): void {
    assert(this.#state.kind === 'epoch', 'a leader proposes one epoch');
    assert(this.epoch > this.#own.epoch, 'a new epoch is later than the history', this.epoch);
    this.#context.acceptEpoch(this.epoch);
    this.#state = { kind: 'promise' };
    this.#admission.onProposed();
    this.#agreement.addAcceptance(this.#context.ensemble.myId);
    this.#admission.sendEpoch();
    this.#watch.beginStep();
  }

  #becomeSync(): void {
    const { membership, epochs, recent } = this.#context;
    assert(this.#state.kind === 'promise', 'a leader synchronises after the promises');
    assert(epochs.acceptedEpoch === this.epoch, 'a leader has accepted its epoch', this.epoch);
    assert(recent.outstandingCount === 0, 'a leader proposes nothing before its epoch');
    this.#state = { kind: 'sync' };
    if (membership.current.version === 0 && !membership.isChanging) {
      // A configuration that a quorum runs must win over one that no quorum runs [ZOOKEEPER-1783].
      membership.propose({ ...membership.current, version: this.epochZxid });
    }
    for (const extension of this.#master.extensions) extension.onEpochAccepted?.();
    // This member's own history is durable: it was recovered from disk, or its log was flushed
    // before the election.
    this.#context.enterEpoch(this.epoch, this.#history.choose(this.#agreement));
    this.#admission.sendEpoch();
    for (const link of this.#master.learners) {
      if (link.stage === LearnerStage.promised) this.#admission.admit(link);
    }
    this.#watch.beginStep();
  }

  #becomeBroadcast(synced: ReadonlySet<number>): void {
    const { applier, state, epochs, clock } = this.#context;
    assert(this.#state.kind === 'sync', 'a leader serves after the synchronisation');
    assert(epochs.currentEpoch === this.epoch, 'a leader has entered its epoch', this.epoch);
    for (const extension of this.#master.extensions) extension.onEstablished?.();
    this.#state = { kind: 'broadcast' };
    // A quorum has this history, so no committed transaction is missing in the tree.
    applier.compareDigestsFrom(state.lastProcessedZxid + 1);
    applier.differingZxid = 0;
    this.broadcast.begin(this.epoch, synced);
    this.#watch.beginStep();
    this.servingSinceMs = clock.monotonicMs();
    this.#leases.beginRound();
    this.#context.member.onServing({ epoch: this.epoch, sync: 'none', hasLease: true });
    for (const link of this.#master.learners) {
      if (link.stage === LearnerStage.synced) this.#startServing(link);
    }
    this.#admission.onEstablished();
  }

  /**
   * Ends after the learners and clients were notified. The next leader needs this member's vote.
   * Java waits for the next tick.
   */
  #becomeResigning(): void {
    const { clock, ensemble, clients } = this.#context;
    assert(this.#state.kind === 'broadcast', 'a leader resigns while it commits');
    this.#state = { kind: 'resigning' };
    // Later proposals would reach no follower, and this member would have to cut them.
    if (ensemble.electionHoldMs > 0) clients.hold();
    clock.cancelTimer(this.#timer);
    this.#timer = clock.startTimer(resigningMs, this, 0);
  }

  /**
   * Stops proposing and committing. Calls `onFinished` when the followers have logged all proposals
   * (`FollowerWait`) and a successor has taken over, possibly at once.
   */
  #becomeFinishing(handover: Handover | null, onFinished: () => void): void {
    assert(this.isEstablished, 'only a leader that has served has something to finish');
    assert(this.#isActive || handover === this.#handover, 'a leader hands over once');
    this.#state = { kind: 'finishing', handover, onFinished };
    this.#context.runningClock.stop();
    if (!this.#mustWait()) return onFinished();
    this.#context.clients.hold();
    // A successor may have been named.
    this.#master.flush();
  }

  #becomeEnded(): void {
    const { clock, clients } = this.#context;
    assert(this.#state.kind !== 'ended', 'a leader ends once');
    const handover = this.#handover;
    this.#state = { kind: 'ended' };
    clock.cancelTimer(this.#timer);
    clients.stopLeading();
    this.#context.runningClock.stop();
    this.#followers.wait.end();
    this.#leases.close();
    handover?.wait.end();
    this.#master.close();
  }

  /** Whether this leader is established, and is not finishing. */
  get #isActive(): boolean {
    const { kind } = this.#state;
    return kind === 'broadcast' || kind === 'resigning';
  }

  get #handover(): Handover | null {
    return this.#state.kind === 'finishing' ? this.#state.handover : null;
  }

  #mustWait(): boolean {
    if (this.#followers.mustWait(this.#context.recent.newestZxid)) return true;
    return this.#handover?.mustWait() === true;
  }

  #startServing(link: LearnerHandler): void {
    if (this.#master.sync.javaLogs.keepsGap(link)) {
      const reason = 'its log was ahead of the leader, and it gets a snapshot next time';
      return this.#master.disconnect(link, reason);
    }
    this.broadcast.startServing(link);
  }
}

/** Time between resigning and closing, ms. The last packets leave at the end of the turn. */
const resigningMs = 5;
