/**
 * The role of a member that leads (`Leader.java`), in the order of ZAB's phases 1 to 3.
 * `learner.ts` has the other side. Only the methods named `become…` change the state.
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
 *
 * A learner that comes later passes through phases 1 and 2 alone, while the others broadcast.
 */
import { assert, asZxid, makeZxid, type Zxid } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import type { LeaderEndReason, ListenFailure } from '../../base/role-end-reason.ts';
import type { Candidate } from '../../election/index.ts';
import { type LearnerHandler, LearnerStage } from '../learner-master/learner-handler.ts';
import { LearnerMaster, type LearnerMasterRole } from '../learner-master/learner-master.ts';
import { epochsAheadMaxAfter } from '../learner-master/learner-refusal.ts';
import type { MemberContext } from '../state/member-context.ts';
import { isAhead, type RunningEpoch } from '../trust/trust.ts';
import { AcknowledgementTimes } from './acknowledgement-times.ts';
import { Discovery, mayVote } from './discovery.ts';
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
  | { readonly kind: 'finishing'; readonly handover: Handover | null; onFinished(): void };

export class Leader implements LearnerMasterRole, TimerListener, RunningEpoch, WatchedLeader {
  /** Has a `LearnerHandler` for each learner, and sends the history. */
  readonly master: LearnerMaster;
  readonly broadcast: LeaderBroadcast;
  readonly #discovery: Discovery;
  /** Sends LEADERINFO and starts the synchronisation, for each learner as soon as that is safe. */
  readonly #admission: LearnerAdmission;
  /** Ends the role, by `onOverdue`, when a quorum or the disk takes too long. */
  readonly #watch: LeaderWatch;
  readonly #context: MemberContext;
  #state: LeaderState = { kind: 'epoch' };
  #timer = 0;

  // Plain ZAB needs none of these: the id of the history, leases, and the special ends of the role.
  readonly ackTimes: AcknowledgementTimes;
  readonly #history: LeaderHistory;
  readonly #leases: LeaseGrants;
  readonly #laterEpochs: LaterEpochReports;
  readonly #followers: FollowerWait;
  readonly #isDesignated: boolean;
  readonly #electedMs: number;

  /** @param isDesignated whether the former leader has named this member, without an election */
  constructor(context: MemberContext, isDesignated: boolean) {
    this.#context = context;
    this.#isDesignated = isDesignated;
    this.#electedMs = context.clock.monotonicMs();
    this.#discovery = new Discovery(context);
    this.master = new LearnerMaster(context, this, null);
    this.ackTimes = new AcknowledgementTimes(context);
    this.#followers = new FollowerWait(context, this.master);
    this.broadcast = new LeaderBroadcast(context, this.master, this.#followers);
    this.#history = new LeaderHistory(context, this.master);
    this.#admission = new LearnerAdmission(context, this.master, this.#history, this);
    this.#watch = new LeaderWatch(context, this.master, this);
    this.#leases = new LeaseGrants(context, this.master, this.broadcast);
    this.#laterEpochs = new LaterEpochReports(context.timeouts.initLimitMs);
  }

  /** The new epoch, which can still grow in the state `epoch`. */
  get epoch(): number {
    return this.#discovery.agreement.epoch;
  }

  /** The first zxid of the epoch, which is no transaction. */
  get epochZxid(): Zxid {
    return makeZxid(this.epoch, 0);
  }

  get newestZxid(): Zxid {
    return asZxid(Math.max(this.#context.recent.newestZxid, this.epochZxid));
  }

  get hasProposedEpoch(): boolean {
    return this.#state.kind !== 'epoch';
  }

  get isDiscovering(): boolean {
    return this.#state.kind === 'epoch' || this.#state.kind === 'promise';
  }

  /** Whether a quorum has got the history, and the role has not ended. */
  get isEstablished(): boolean {
    return this.isActive || this.#state.kind === 'finishing';
  }

  /** Whether this leader is established, and is not finishing. */
  get isActive(): boolean {
    return this.#state.kind === 'broadcast' || this.#state.kind === 'resigning';
  }

  // Phase 1, discovery. The new epoch is later than any that a quorum has accepted, so it has one
  // leader. A voter that accepts it follows no earlier leader, and shows the end of its history.

  start(): void {
    const { ensemble, clock, runningClock, timeouts, epochs, clients } = this.#context;
    clients.areMovesLogged = ensemble.electionHoldMs > 0;
    this.master.acceptor.listen(null);
    this.#timer = clock.startTimer(timeouts.pingMs, this, 0);
    this.#watch.beginStep();
    runningClock.watch(() => this.#watch.check());
    this.#discovery.agreement.addAcceptedEpoch(ensemble.myId, epochs.acceptedEpoch, true);
    this.#proposeEpochWhenAgreed();
  }

  /** Handles FOLLOWERINFO or OBSERVERINFO. Returns why the learner is refused, or null. */
  onHello(link: LearnerHandler): string | null {
    const { trust, voters, limits } = this.#context;
    const isVoter = mayVote(link, this.#context);
    const refusal = this.master.refusalOf(link, isVoter && this.#state.kind === 'epoch');
    if (refusal !== null) return refusal;
    voters.hearLearner(link.sid, link.addition ?? 'unknown');
    const foreign = trust.refusalOf(link.claim, !this.isDiscovering);
    if (foreign !== null) return foreign;
    if (trust.isProvedForeign(link.sid, link.acceptedEpoch)) return this.#turnForeignAway(link);
    const ahead = link.acceptedEpoch - this.epoch;
    const isLater = ahead > 0 && ahead <= epochsAheadMaxAfter(Infinity, limits);
    if (this.isEstablished && isLater && mayVote(link, this.#context)) {
      return this.#handleLaterEpoch(link);
    }
    this.master.replaceOlder(link);
    this.#discovery.agreement.addAcceptedEpoch(link.sid, link.acceptedEpoch, isVoter);
    if (this.#state.kind === 'epoch') this.#proposeEpochWhenAgreed();
    else this.#admission.sendEpoch();
    return null;
  }

  #proposeEpochWhenAgreed(): void {
    if (this.#state.kind !== 'epoch' || !this.#discovery.agreement.isChosen) return;
    if (this.epoch < this.#context.limits.epochMax) this.#becomePromise();
    else this.#end({ code: 'epochsExhausted' });
  }

  /** Accepts the new epoch, and proposes it in LEADERINFO. */
  #becomePromise(): void {
    const { agreement, own } = this.#discovery;
    assert(this.#state.kind === 'epoch', 'a leader proposes one epoch');
    assert(this.epoch > own.epoch, 'a new epoch is later than the history', this.epoch);
    this.#context.acceptEpoch(this.epoch);
    this.#state = { kind: 'promise' };
    this.#admission.onProposed();
    agreement.addAcceptance(this.#context.ensemble.myId);
    this.#admission.sendEpoch();
    this.#watch.beginStep();
  }

  /** Handles ACKEPOCH. */
  onEpochAccepted(link: LearnerHandler, currentEpoch: number): void {
    if (this.#state.kind !== 'promise') return this.#admission.admit(link);
    this.#watch.diskWait.onFinished(link);
    const isLeftOut = mayVote(link, this.#context) && !this.#discovery.count(link, currentEpoch);
    if (!isLeftOut) this.onEpochConfirmed();
  }

  /** Ends the phase if a quorum holds the epoch, and no voter has a longer history. */
  onEpochConfirmed(): void {
    if (this.#state.kind !== 'promise') return;
    const [{ trust, applier }, { agreement, betterLeader }] = [this.#context, this.#discovery];
    if (betterLeader !== null) return this.#end(betterLeader);
    if (!agreement.isAccepted) return agreement.askToConfirm();
    // This member counts for the quorum only once its own accepted epoch is durable.
    if (this.#watch.diskWait.mustWait(agreement.acceptors)) return;
    if (!trust.mayLead) return this.#end({ code: 'historyLost' });
    if (this.#context.applyProposals()) this.#becomeSync();
    else this.#end({ code: 'treeDifferent', zxid: applier.differingZxid });
  }

  /** Takes the step that has waited until this member's own epochs were durable. */
  onFilesStored(): void {
    this.#watch.diskWait.end();
    if (this.#state.kind === 'promise') this.onEpochConfirmed();
    else if (this.#state.kind === 'sync') this.#serveWhenSynced();
    else this.onDurable();
    this.#context.endTurn();
  }

  // Phase 2, synchronisation. The leader's whole log becomes the history of the epoch. Nothing is
  // proposed, and no client sees that history, before a quorum has stored it with the epoch.

  /** Enters the epoch, and sends each learner DIFF, TRUNC or SNAP, and then NEWLEADER. */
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
    for (const extension of this.master.extensions) extension.onEpochAccepted?.();
    // This member's own history was made durable before the election.
    this.#context.enterEpoch(this.epoch, this.#history.choose(this.#discovery.agreement));
    this.#admission.sendEpoch();
    for (const link of this.master.learners) {
      if (link.stage === LearnerStage.promised) this.#admission.admit(link);
    }
    this.#watch.beginStep();
  }

  /** Handles the ACK of NEWLEADER. */
  onSynced(link: LearnerHandler): void {
    assert(!this.isDiscovering, 'a history is sent after a quorum has accepted its epoch');
    this.master.endSynchronising(link);
    this.#laterEpochs.onJoined(link.sid);
    this.#context.voters.hearLearner(link.sid, 'data');
    this.#watch.diskWait.onFinished(link);
    if (!this.isEstablished) return this.#serveWhenSynced();
    this.#history.recordJoined();
    this.broadcast.startServing(link);
  }

  /**
   * Ends the phase once a quorum, with this member, has stored the history and the epoch. An
   * observer counts where the proposed configuration makes it a voter, as in Java.
   */
  #serveWhenSynced(): void {
    const { view, trust, ensemble, storage } = this.#context;
    const links = this.master.learners.filter(({ stage }) => stage === LearnerStage.synced);
    const synced = new Set([ensemble.myId, ...links.map(({ sid }) => sid)]);
    if (this.#state.kind !== 'sync' || !view.isQuorum(synced) || !trust.isListKnown(synced)) return;
    if (!storage.files.isBusy) this.#history.recordJoined();
    if (!this.#watch.diskWait.mustWait(synced)) this.#becomeBroadcast(synced);
  }

  // Phase 3, broadcast. `leader-broadcast.ts` proposes and commits. The leader only passes on the
  // acknowledgements of its disk and of its followers, and sends the packets of each turn.

  /** Serves clients, and lets the learners do so with UPTODATE. */
  #becomeBroadcast(synced: ReadonlySet<number>): void {
    const { applier, state, epochs, member } = this.#context;
    assert(this.#state.kind === 'sync', 'a leader serves after the synchronisation');
    assert(epochs.currentEpoch === this.epoch, 'a leader has entered its epoch', this.epoch);
    for (const extension of this.master.extensions) extension.onEstablished?.();
    this.#state = { kind: 'broadcast' };
    // A quorum has this history, so no committed transaction is missing in the tree.
    applier.compareDigestsFrom(state.lastProcessedZxid + 1);
    applier.differingZxid = 0;
    this.broadcast.begin(this.epoch, synced);
    this.#watch.beginStep();
    this.#leases.beginRound();
    member.onServing('none', true);
    for (const link of this.master.learners) {
      if (link.stage === LearnerStage.synced) this.broadcast.startServing(link);
    }
    this.#admission.onEstablished();
  }

  /** Takes the writes that learners forward; null while the leader takes none. */
  get requests(): LearnerMasterRole['requests'] {
    return this.#state.kind === 'broadcast' ? this.broadcast.requests : null;
  }

  /** Counts this member's own acknowledgement: its log is durable. */
  onDurable(): void {
    if (!this.isActive) return;
    this.broadcast.commitAgreed();
    this.#resignIfReplaced();
  }

  /** Counts all acknowledgements of a learner that have arrived together. */
  onPacketsHandled(): void {
    if (!this.isActive) return;
    this.broadcast.commitAgreed();
    this.broadcast.onRoundAnswered();
    this.#resignIfReplaced();
  }

  /** Sends the packets written in this turn. */
  flush(): void {
    const state = this.#state;
    if (state.kind === 'ended') return;
    if (state.kind === 'finishing') {
      return this.#mustWait() ? this.master.flush() : state.onFinished();
    }
    if (this.broadcast.isExhausted) {
      this.#finishThenEnd({ code: 'zxidsExhausted' });
      return this.flush();
    }
    const { applier } = this.#context;
    if (this.isActive && applier.isContradicted) {
      return this.#end({ code: 'treeDifferent', zxid: applier.differingZxid });
    }
    if (this.isActive) this.#history.followView();
    if (this.#followers.wait.state !== 'idle') this.broadcast.commitAgreed();
    this.broadcast.flush();
    if (this.isActive) this.broadcast.offerCommits();
    this.#admission.onTurnEnd();
    if (this.isActive) this.ackTimes.update(this.master.learners, this.epochZxid);
    // Nothing is sent while the log waits for the file of a reconfiguration: if writing that file
    // fails here, it could fail on all followers too.
    if (this.#context.storage.log?.isPaused !== true) this.master.flush();
    this.#resignIfReplaced();
  }

  /** Sends the PINGs, twice per tick, and looks for a follower with a higher priority. */
  onTimer(): void {
    assert(this.#state.kind !== 'ended', 'the timer ends with the role');
    const { clock, timeouts, preference } = this.#context;
    this.#timer = clock.startTimer(timeouts.pingMs, this, 0);
    if (this.broadcast.hasResigned) return this.#end({ code: 'resigned' });
    // Learners that have the history wait for the others, and must hear something meanwhile. An
    // answer to a PING could be counted for a later round.
    if (this.#state.kind === 'sync') this.master.announceHistory();
    if (this.isEstablished) {
      // An oracle may stand in for a follower that was dropped.
      this.onPacketsHandled();
      this.#leases.countPings();
      this.broadcast.ping();
    }
    this.master.onTick(this.isActive);
    const follower = preference.choose(this.master.learners, clock.monotonicMs());
    if (follower !== null) {
      const refusal = this.handOver(follower, { code: 'followerPreferred', follower });
      if (refusal === null) preference.onHandover(follower, clock.monotonicMs());
    }
    this.#context.endTurn();
  }

  /** Calls `onConfirmed` when a quorum has answered a PING that was sent after this call. */
  confirmQuorum(onConfirmed: () => void): void {
    this.broadcast.confirmQuorum(() => this.#context.attempt(onConfirmed));
  }

  // The end of the role. Plain ZAB has only `#end`, after which the member looks for a leader. The
  // rest spares the clients an election, or the ensemble a voter that is shut out.

  #end(reason: LeaderEndReason): void {
    if (this.#state.kind === 'ended') return;
    const nextLeader = this.handover?.successor ?? this.broadcast.nextLeader;
    this.#becomeEnded();
    this.#context.member.onRoleEnded(reason, nextLeader);
  }

  close(): void {
    if (this.#state.kind !== 'ended') this.#becomeEnded();
  }

  #becomeEnded(): void {
    const { clock, runningClock, clients } = this.#context;
    assert(this.#state.kind !== 'ended', 'a leader ends once');
    this.handover?.wait.end();
    this.#state = { kind: 'ended' };
    clock.cancelTimer(this.#timer);
    clients.stopLeading();
    runningClock.stop();
    this.#followers.wait.end();
    this.#leases.close();
    this.master.close();
  }

  /** Handles a deadline. A quorum works without this leader's disk, so that allows a handover. */
  onOverdue(reason: LeaderEndReason): void {
    if (reason.code !== 'diskStuck' || !this.isActive) this.#end(reason);
    else if (this.handOver(null, reason) !== null) this.#finishThenEnd(reason);
    this.#context.endTurn();
  }

  onDisconnected(link: LearnerHandler): void {
    this.#watch.onDisconnected(link);
  }

  onListenFailed(failure: ListenFailure): void {
    this.#end(failure);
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

  /** Like ZooKeeper's leader, sends the epoch: the voter learns that a quorum runs without it. */
  #turnForeignAway(link: LearnerHandler): string | null {
    if (!this.isEstablished) return 'its disk holds the history of another ensemble';
    link.sendEpoch(this.epoch);
    return null;
  }

  /** Steps down for a voter's later epoch, so that the next one is later still; or refuses it. */
  #handleLaterEpoch({ sid, acceptedEpoch }: LearnerHandler): string | null {
    const { epochs, clock } = this.#context;
    if (!this.#laterEpochs.report(sid, clock.monotonicMs())) {
      return `it reports that it has accepted epoch ${acceptedEpoch}, later than ${this.epoch}. It can join once that is confirmed`;
    }
    if (acceptedEpoch > epochs.acceptedEpoch) this.#context.acceptEpoch(acceptedEpoch);
    this.#finishThenEnd({ code: 'laterEpoch', voter: sid, epoch: acceptedEpoch });
    return null;
  }

  /**
   * Holds the connections of clients, and calls `onFinished` when a successor serves or there is
   * none, possibly at once. A later call replaces that callback, and `close` drops it.
   */
  stop(onFinished: () => void): void {
    if (!this.isEstablished) return onFinished();
    if (!this.isActive || this.#context.ensemble.electionHoldMs <= 0)
      return this.#becomeFinishing(this.handover, onFinished);
    this.broadcast.ping();
    this.#becomeFinishing(new Handover(this.#context, this.master, null, false), onFinished);
  }

  /** Passes the leadership to `successor`, or for null to the first follower that is ready. */
  handOver(successor: number | null, reason: LeaderEndReason): HandoverRefusal | null {
    if (!this.isActive || this.broadcast.hasResigned) return 'notLeader';
    const isStaying = reason.code !== 'diskStuck';
    const handover = new Handover(this.#context, this.master, successor, isStaying);
    if (handover.refusal !== null) return handover.refusal;
    this.broadcast.ping();
    this.#becomeFinishing(handover, () => this.#end(reason));
    return null;
  }

  get handover(): Handover | null {
    return this.#state.kind === 'finishing' ? this.#state.handover : null;
  }

  /** Ends the role although a quorum follows. */
  #finishThenEnd(reason: LeaderEndReason): void {
    if (this.isActive) this.#becomeFinishing(null, () => this.#end(reason));
  }

  /**
   * Stops proposing and committing. Calls `onFinished` when the followers have logged all proposals
   * (`FollowerWait`) and a successor has taken over, possibly at once.
   */
  #becomeFinishing(handover: Handover | null, onFinished: () => void): void {
    assert(this.isEstablished, 'only a leader that has served has something to finish');
    assert(this.isActive || handover === this.handover, 'a leader hands over once');
    this.#state = { kind: 'finishing', handover, onFinished };
    this.#context.runningClock.stop();
    if (!this.#mustWait()) return onFinished();
    this.#context.clients.hold();
    // A successor may have been named.
    this.master.flush();
  }

  #mustWait(): boolean {
    if (this.#followers.mustWait(this.#context.recent.newestZxid)) return true;
    return this.handover?.mustWait() === true;
  }

  #resignIfReplaced(): void {
    if (this.#state.kind === 'broadcast' && this.broadcast.hasResigned) this.#becomeResigning();
  }

  /** Ends sooner than Java, which waits for a tick: the next leader needs this member's vote. */
  #becomeResigning(): void {
    const { clock, ensemble, clients } = this.#context;
    assert(this.#state.kind === 'broadcast', 'a leader resigns while it commits');
    this.#state = { kind: 'resigning' };
    // Later proposals would reach no follower, and this member would have to cut them.
    if (ensemble.electionHoldMs > 0) clients.hold();
    clock.cancelTimer(this.#timer);
    this.#timer = clock.startTimer(resigningMs, this, 0);
  }
}

/** Time between resigning and closing, ms: enough for the turn that sends the commit to end. */
const resigningMs = 5;
