/**
 * Phase 0 of ZAB: fast leader election (`FastLeaderElection.java`). In each round, a member votes
 * for itself, and then for each better candidate that it hears of (`isBetter`), until a quorum
 * agrees. So the winner has a quorum's newest history, by epoch and then zxid, and with it every
 * committed write.
 *
 * A member that comes later joins the leader that a quorum has already. Votes of and for servers
 * without a vote or a database are ignored. A *reserve* votes, but stands only if it has to.
 *
 * An event-driven state machine: `startLooking`, `count`, `onPeer…` and `onTimer` are its inputs,
 * `ElectionOutputs` its outputs. Only `onElected`, the last action of a step, may call back.
 *
 * - Votes are taken and counted only while the member looks for a leader.
 * - Each recorded vote is from a voter and for a voter, so the elected member is one.
 * - The member's own vote is recorded only if it has a database.
 */
import { assert } from '@meerkat/protocol';
import { LateTimer } from '../base/late-timer.ts';
import type { Clock, TimerListener } from '../base/ports.ts';
import type { QuorumConfig } from '../quorum/quorum-config.ts';
import type { QuorumTracker, QuorumView } from '../quorum/quorum-view.ts';
import { AnnouncedConfigs } from './announced-configs.ts';
import {
  type CandidateState,
  hasLostData,
  initialCandidate,
  isForLostHistory,
  isPreferred,
  isReserveCandidate,
  voteOfReserve,
  votingZxid,
  weightOfCandidate,
} from './candidacy.ts';
import type { ElectionOutputs, ElectionTiming, Weight } from './election-outputs.ts';
import { encodeNotification, type Notification, voteOf } from './notification.ts';
import { RecentAnswers } from './recent-answers.ts';
import { isSameElection, supportersOf } from './settled-votes.ts';
import { type Candidate, isBetter, isSameVote, noCandidate, PeerState, type Vote } from './vote.ts';

/** The election algorithm of one member. */
export class FastLeaderElection implements TimerListener {
  /** Whether this member looks for a leader, or else its role. */
  state: PeerState = PeerState.looking;
  /** The round, incremented with each election (`logicalclock`). */
  electionEpoch = 0;
  /** The candidate that this member votes for in this round. */
  proposal: Candidate = { leader: noCandidate, zxid: -1, peerEpoch: -1 };
  /** The result of the last election; null before the first. */
  currentVote: Vote | null = null;
  /** The configurations that count. */
  view: QuorumView;
  readonly #myId: number;
  readonly #timing: ElectionTiming;
  readonly #clock: Clock;
  readonly #outputs: ElectionOutputs;
  readonly #recentAnswers: RecentAnswers;
  readonly #announcedConfigs: AnnouncedConfigs;
  #candidateState: CandidateState = { learnerType: 'participant', lastZxid: -1, currentEpoch: 0 };
  #phase: 'stopped' | 'waiting' | 'finalizing' | 'elected' = 'stopped';
  /** The votes of this round, by voter. */
  readonly #votes = new Map<number, Vote>();
  /** The votes of members that follow or lead already, from any round. */
  readonly #settledVotes = new Map<number, Vote>();
  /** Voters whose votes are ignored in this round. */
  readonly #ignored = new Set<number>();
  /** The wait before the vote is sent again. The wait doubles without a cap, for `#isLate`. */
  #intervalMs = 0;
  /** Whether this round has been late. A settled member's vote can shorten the interval again. */
  #wasLate = false;
  #timer = 0;
  readonly #lateTimer: LateTimer;

  constructor(
    myId: number,
    view: QuorumView,
    timing: ElectionTiming,
    clock: Clock,
    outputs: ElectionOutputs,
  ) {
    this.#myId = myId;
    this.#timing = timing;
    this.#clock = clock;
    this.#outputs = outputs;
    this.#recentAnswers = new RecentAnswers(clock, timing.limits.unknownServersMax);
    this.#lateTimer = new LateTimer(timing.finalizeWaitMs);
    this.view = view;
    this.#announcedConfigs = new AnnouncedConfigs(view.current.config, (notice) =>
      outputs.onNotice(notice),
    );
  }

  /** Whether this member takes part in no election, and knows no result. */
  get isStopped(): boolean {
    return this.#phase === 'stopped';
  }

  /** Starts a new round. */
  startLooking(standing: CandidateState): void {
    assert(standing.lastZxid >= -1, 'a member stands with a zxid or with -1', standing.lastZxid);
    this.#candidateState = standing;
    this.state = PeerState.looking;
    this.electionEpoch += 1;
    this.#votes.clear();
    this.#settledVotes.clear();
    this.#ignored.clear();
    this.#recentAnswers.clear();
    this.#intervalMs = this.#timing.notificationIntervalMinMs;
    this.#wasLate = false;
    this.proposal = initialCandidate(this.#myId, this.view, standing);
    this.#waitForVotes();
    this.#sendProposal();
    this.#countVotes();
  }

  /**
   * Accepts the leader that the former one has designated with a reconfiguration
   * (`QuorumPeer.updateVote`). If it does not lead, the members start an election as usual.
   */
  acceptDesignated(leader: number, standing: CandidateState): void {
    assert(!this.#isLooking, 'a leader is designated instead of an election');
    this.#candidateState = standing;
    this.#votes.clear();
    this.#settledVotes.clear();
    const { lastZxid: zxid, currentEpoch: peerEpoch } = standing;
    this.#finish(this.#voteFor({ leader, zxid, peerEpoch }), new Set(), true);
  }

  /** Stops taking part until the next `startLooking`. */
  close(): void {
    this.#phase = 'stopped';
    this.#stopTimer();
  }

  /** Names no leader any more, and sends nothing again that this member has said so far. */
  forgetOutcome(): void {
    this.currentVote = null;
    this.#outputs.clearMessages();
  }

  /**
   * Sets the configurations that count. A running election starts again, because this member may
   * have another role.
   */
  setView(view: QuorumView, standing: CandidateState = this.#candidateState): void {
    this.view = view;
    this.#announcedConfigs.setOwn(view.current.config);
    if (this.#isLooking) this.startLooking(standing);
    else if (this.state === PeerState.leading) this.sendOutcome();
  }

  /** Takes over the result and round of this member's former, closed election. */
  continueFrom(former: FastLeaderElection): void {
    assert(this.isStopped && former.isStopped, 'an election is replaced while it is stopped');
    this.electionEpoch = former.electionEpoch;
    this.currentVote = former.currentVote;
    this.#candidateState = former.#candidateState;
    this.state = former.state;
    if (this.state === PeerState.looking) return;
    this.#phase = 'elected';
    if (this.state === PeerState.leading) this.sendOutcome();
  }

  /** Sets the epoch of the elected leader (`QuorumPeer.updateElectionVote`). */
  setPeerEpoch(peerEpoch: number): void {
    if (this.currentVote !== null) this.currentVote = { ...this.currentVote, peerEpoch };
    this.#recentAnswers.clear();
  }

  /**
   * Returns the configuration in a vote if it is another one than this member's: of the same
   * version, or of a later one while this member looks for a leader.
   */
  otherConfigIn(sid: number, { configText }: Notification): QuorumConfig | null {
    const other = this.#announcedConfigs.take(sid, configText);
    return this.#isLooking || other?.version === this.view.current.config.version ? other : null;
  }

  /** Handles the vote of another server. */
  count(sid: number, vote: Notification, weight: Weight): void {
    assert(sid !== this.#myId, 'a vote comes from another server');
    if (this.isStopped) return;
    assert(this.#isLooking === (this.state === PeerState.looking), 'only a looking member elects');
    if (!this.view.isVoter(sid)) this.#answerNonVoter(sid, vote);
    else if (!this.#isLooking) {
      if (vote.state === PeerState.looking) this.#sendOutcomeTo(sid);
    } else if (hasLostData(this.proposal, sid, vote)) this.startLooking(this.#candidateState);
    else if (weight === 'count') this.#takeVote(sid, vote);
    else this.#ignore(sid, weight);
  }

  /** Handles a new link. The other server, which may have been removed, can have missed a vote. */
  onPeerConnected(sid: number): void {
    if (this.#phase === 'elected') this.#sendOutcomeTo(sid);
  }

  /** Handles a lost link. The last message may be lost, so it is sent again soon. */
  onPeerLost(sid: number): void {
    if (!this.#isLooking || !this.view.isVoter(sid)) return;
    if (this.#phase === 'finalizing') return this.#outputs.connectAll();
    this.#startTimer(Math.min(this.#intervalMs, this.#timing.notificationIntervalMinMs));
  }

  /** Handles a server that cannot be reached: its vote need not be waited for. */
  onPeerUnreachable(): void {
    if (this.#phase === 'finalizing') this.#countVotes();
  }

  onTimer(): void {
    assert(this.#isLooking, 'the timer runs only during an election');
    if (this.#phase === 'finalizing') {
      const { finalizeWaitMs } = this.#timing;
      // Better votes may have arrived while this process was paused.
      if (this.#lateTimer.mustWait(this.#clock.monotonicMs())) {
        return this.#startTimer(finalizeWaitMs);
      }
      const tracker = this.#trackerOfProposal();
      if (this.#isQuorum(tracker)) this.#elect(tracker);
      else this.#waitForVotes();
    } else this.#resendProposal();
  }

  get #isLate(): boolean {
    return this.#intervalMs >= lateIntervals * this.#timing.notificationIntervalMinMs;
  }

  get #isLooking(): boolean {
    return this.#phase === 'waiting' || this.#phase === 'finalizing';
  }

  /** Sends the vote again after a time without messages, because any message may be lost. */
  #resendProposal(): void {
    // A candidate that is gone cannot withdraw. No voter proposes it in the next round.
    if (this.#isLate && this.#outputs.isUnreachable(this.proposal.leader)) {
      return this.startLooking(this.#candidateState);
    }
    if (this.#outputs.hasEmptyQueue()) this.#sendProposal();
    else this.#outputs.connectAll();
    this.#intervalMs *= 2;
    this.#wasLate ||= this.#isLate;
    // Without messages, only the oracle can have changed its answer.
    const tracker = this.#trackerOfProposal();
    if (this.#hasOwnVote() && this.#isQuorum(tracker)) this.#elect(tracker);
    else this.#waitForVotes();
  }

  /** Leaves a vote uncounted. Answers its sender at most once in a round. */
  #ignore(sid: number, weight: Weight): void {
    if (this.#ignored.has(sid)) return;
    this.#ignored.add(sid);
    if (weight === 'answerAndIgnore') this.#sendProposalTo(sid);
  }

  #takeVote(sid: number, notification: Notification): void {
    const { state, leader, electionEpoch } = notification;
    const isCandidate = this.view.isVoter(leader);
    if (state === PeerState.looking) this.#settledVotes.delete(sid);
    if (state === PeerState.looking && electionEpoch < this.electionEpoch) {
      if (isCandidate && this.proposal.leader === noCandidate) {
        // This member has voted for no candidate, so its round means nothing, and it joins that of
        // the voters. The voters ignore its round, because they skip votes without a candidate, and
        // would wait for its vote forever.
        this.electionEpoch = electionEpoch;
        this.#votes.clear();
      } else {
        // The sender has missed that there is a new round.
        this.#sendProposalTo(sid);
      }
    }
    if (state === PeerState.looking && !isCandidate && this.proposal.leader === sid) {
      // The candidate has withdrawn, because it is no longer a member, or supports a voter that
      // only its own list has. A new round would not change the latter.
      if (!this.#announcedConfigs.differsAt(sid)) return this.startLooking(this.#candidateState);
      this.#votes.delete(sid);
    }
    if (!isCandidate || state === PeerState.observing) this.#keepWaiting();
    else if (state === PeerState.looking) this.#takeLookingVote(sid, notification);
    else this.#takeSettledVote(sid, notification);
  }

  #takeLookingVote(sid: number, notification: Notification): void {
    const { electionEpoch, zxid } = notification;
    if (isForLostHistory(notification, this.#myId, this.#candidateState, this.electionEpoch)) {
      return this.#endRound(sid, electionEpoch);
    }
    const lacksDatabase = votingZxid(this.#candidateState) === -1 || zxid === -1;
    if (lacksDatabase || electionEpoch < this.electionEpoch) return this.#keepWaiting();
    if (electionEpoch > this.electionEpoch) {
      const initial = initialCandidate(this.#myId, this.view, this.#candidateState);
      const isTheirsBetter = this.#isBetter(notification, initial, sid);
      // A round that no other member knows is no reason to abandon one that is nearly decided.
      this.#votes.delete(sid);
      const isDecided = this.#phase === 'finalizing' && this.#isQuorum(this.#trackerOfProposal());
      if (isDecided && !this.#isBetter(notification, this.proposal, sid)) return;
      this.electionEpoch = electionEpoch;
      this.#votes.clear();
      if (isReserveCandidate(initial)) this.#propose(this.#asReserve(initial, notification, sid));
      else this.#propose(isTheirsBetter ? notification : initial);
    } else if (this.#isBetter(notification, this.proposal, sid)) {
      this.#propose(notification);
    } else if (isReserveCandidate(this.proposal)) {
      const proposal = this.#asReserve(this.proposal, notification, sid);
      if (proposal !== this.proposal) this.#propose(proposal);
    } else if (isBetter(this.proposal, notification, 1) || !this.#votes.has(sid)) {
      // The sender does not know this member's vote in this round. In Java it waits until the vote
      // is sent again. Weights do not count here, or two members could answer each other forever.
      this.#sendProposalTo(sid);
    }
    assert(electionEpoch === this.electionEpoch, 'a proposal counts in its own round');
    this.#votes.set(sid, voteOf({ ...notification, version: 0 }));
    this.#countVotes();
  }

  /**
   * Ends the round of a vote for a lost history. Without a database, only its sender can do that.
   */
  #endRound(sid: number, electionEpoch: number): void {
    if (this.#candidateState.lastZxid === -1) {
      this.#sendProposalTo(sid, electionEpoch);
      return this.#keepWaiting();
    }
    this.electionEpoch = electionEpoch;
    this.startLooking(this.#candidateState);
  }

  /** Handles the vote of a member that follows or leads already. */
  #takeSettledVote(sid: number, notification: Notification): void {
    const vote = voteOf(notification);
    if (vote.electionEpoch === this.electionEpoch) {
      this.#votes.set(sid, { ...vote, version: 0 });
      if (this.#joinIfDecided(this.#votes, vote)) return;
    }
    const former = this.#settledVotes.get(sid);
    this.#settledVotes.set(sid, vote);
    if (this.#joinIfDecided(this.#settledVotes, vote)) return;
    // The other members have settled, but this vote may be from before their leader's epoch. Java
    // asks again after its interval, which can be a minute.
    if (former === undefined || !isSameVote(former, vote)) {
      this.#intervalMs = this.#timing.notificationIntervalMinMs;
    }
    const { oracle } = this.view.current;
    const isTheLeader = vote.state === PeerState.leading && vote.leader === sid;
    if (isTheLeader && oracle?.isChosen() === false) return this.#join(vote, new Set([sid]));
    const isMissed = isTheLeader && isSameElection(vote, this.#votes.get(this.#myId));
    if (!isMissed || !this.#isBetter(vote, this.proposal, sid)) return this.#keepWaiting();
    // The leader may need this vote, because this member cannot hear those that have elected it.
    this.#propose(vote);
    this.#countVotes();
  }

  #joinIfDecided(votes: ReadonlyMap<number, Vote>, vote: Vote): boolean {
    const { currentEpoch, silentLeader } = this.#candidateState;
    const isSilentLeader = vote.leader === silentLeader && vote.electionEpoch < this.electionEpoch;
    // The other followers are about to give up too, and would take turns without electing another.
    if (isSilentLeader && !this.#wasLate) return false;
    const supporters = supportersOf(vote, votes, {
      myId: this.#myId,
      view: this.view,
      electionEpoch: this.electionEpoch,
      // This member may not hear the other followers, or the leader may need it for a quorum.
      isSupporter: this.#wouldVoteFor(vote) && vote.peerEpoch >= currentEpoch,
      hasOtherList: this.#announcedConfigs.differsAt(vote.leader),
    });
    if (supporters !== null) this.#join(vote, supporters);
    return supporters !== null;
  }

  #join(vote: Vote, supporters: ReadonlySet<number>): void {
    this.electionEpoch = vote.electionEpoch;
    this.#finish(vote, supporters, false);
  }

  /**
   * Once a quorum votes for this member's candidate, waits a short time for a better one. Only a
   * better vote restarts that wait; in Java, every message does.
   */
  #countVotes(): void {
    assert(this.#isLooking, 'votes are counted during an election');
    if (this.#hasOwnVote()) this.#votes.set(this.#myId, this.#voteFor(this.proposal));
    assert(this.#votes.size <= this.view.voters.length, 'each voter has one vote in a round');
    const tracker = this.#trackerOfProposal();
    if (!this.#isQuorum(tracker)) {
      this.#waitForVotes();
    } else if (this.#areAllHeard(tracker)) {
      this.#elect(tracker);
    } else if (this.#phase !== 'finalizing') {
      this.#phase = 'finalizing';
      this.#startTimer(this.#timing.finalizeWaitMs);
      // The link to a dead leader may have outlived the first vote. A failed dial ends the wait.
      this.#outputs.connectAll();
    }
  }

  /**
   * Whether all reachable voters vote for this member's candidate, so that no better one can come.
   * Java always waits, which takes most of the time of a failover.
   */
  #areAllHeard(tracker: QuorumTracker): boolean {
    return this.view.voters.every((sid) => {
      if (tracker.acks.has(sid) || this.#ignored.has(sid)) return true;
      return sid === this.#candidateState.silentLeader || this.#outputs.isUnreachable(sid);
    });
  }

  #propose(candidate: Candidate): void {
    const { leader, zxid, peerEpoch } = candidate;
    assert(this.#isLooking, 'a candidate is proposed during an election');
    this.proposal = { leader, zxid, peerEpoch };
    // The decision is open again.
    this.#phase = 'waiting';
    this.#sendProposal();
  }

  #elect(tracker: QuorumTracker): void {
    this.#finish(this.#voteFor(this.proposal), tracker.acks, false);
  }

  #finish(vote: Vote, supporters: ReadonlySet<number>, isDesignated: boolean): void {
    assert(this.#isLooking !== isDesignated, 'an election is decided once');
    assert(this.view.isVoter(vote.leader), 'a leader is a voter', vote.leader);
    assert(isDesignated || supporters.size > 0, 'an elected leader has supporters', vote.leader);
    this.#stopTimer();
    this.#phase = 'elected';
    if (vote.leader === this.#myId) this.state = PeerState.leading;
    else if (this.#candidateState.learnerType === 'observer') this.state = PeerState.observing;
    else this.state = PeerState.following;
    this.currentVote = { ...vote, state: this.state, version: 0 };
    this.#recentAnswers.clear();
    // A later link must bring the result, not a vote of this round.
    this.#outputs.clearMessages();
    this.sendOutcome();
    this.#outputs.onElected({
      vote: this.currentVote,
      state: this.state,
      isDesignated,
      supporters,
    });
  }

  /**
   * Sends the result on all links, also to removed members. Java sends it only when asked, which
   * may be after a minute. A leader also connects to members without a link: one that was down
   * while all others changed their addresses cannot ask any of them.
   */
  sendOutcome(): void {
    const vote = this.currentVote;
    if (this.#phase !== 'elected' || vote === null) return;
    const frame = this.#encode(this.state, vote, vote.electionEpoch);
    const members = this.state === PeerState.leading ? this.view.current.config.members : [];
    for (const id of new Set([...members.keys(), ...this.#outputs.linkedServers()])) {
      if (id !== this.#myId) this.#outputs.send(id, frame);
    }
  }

  #sendProposal(): void {
    const frame = this.#encode(PeerState.looking, this.proposal, this.electionEpoch);
    for (const sid of this.view.voters) if (sid !== this.#myId) this.#outputs.send(sid, frame);
  }

  #sendProposalTo(sid: number, electionEpoch = this.electionEpoch): void {
    this.#outputs.send(sid, this.#encode(PeerState.looking, this.proposal, electionEpoch));
  }

  #sendOutcomeTo(sid: number): void {
    const vote = this.currentVote;
    if (vote === null) return;
    this.#outputs.send(sid, this.#encode(this.state, vote, vote.electionEpoch));
  }

  /**
   * Answers a server without a vote that asks for the leader. Java answers each of its messages;
   * two members with different configurations would then answer each other forever.
   */
  #answerNonVoter(sid: number, notification: Notification): void {
    const own = initialCandidate(this.#myId, this.view, this.#candidateState);
    const vote = this.#isLooking ? own : this.currentVote;
    if (vote === null || notification.state !== PeerState.looking) return;
    if (!this.#recentAnswers.mayAnswer(sid)) return;
    this.#outputs.send(sid, this.#encode(this.state, vote, this.electionEpoch));
  }

  #encode(state: PeerState, candidate: Candidate, electionEpoch: number): Uint8Array {
    const { leader, zxid, peerEpoch } = candidate;
    const configText = this.#announcedConfigs.ownText;
    return encodeNotification({
      state,
      leader,
      zxid,
      electionEpoch,
      peerEpoch,
      version: 2,
      configText,
      claimText: this.#outputs.claimText(),
      senderId: this.#myId,
    });
  }

  #asReserve(own: Candidate, candidate: Candidate, supporter: number): Candidate {
    const weight = weightOfCandidate(candidate, this.#supportOf(candidate, supporter), this.view);
    return voteOfReserve(this.#myId, this.#candidateState, own, candidate, weight);
  }

  #isBetter(vote: Candidate, own: Candidate, supporter: number): boolean {
    return isPreferred(vote, this.#supportOf(vote, supporter), own, this.#myId, this.view);
  }

  #supportOf({ leader }: Candidate, sid: number): number {
    return this.view.current.weightOf(sid) + this.#announcedConfigs.weightAt(sid, leader);
  }

  #isQuorum(tracker: QuorumTracker): boolean {
    return tracker.hasAllQuorums() && this.#outputs.areEnough(tracker.acks);
  }

  #trackerOfProposal(): QuorumTracker {
    const vote = this.#voteFor(this.proposal);
    const tracker = this.view.newTracker();
    for (const [sid, other] of this.#votes) if (isSameVote(vote, other)) tracker.addAck(sid);
    return tracker;
  }

  /** Returns a vote of this round. */
  #voteFor({ leader, zxid, peerEpoch }: Candidate): Vote {
    const electionEpoch = this.electionEpoch;
    return { leader, zxid, peerEpoch, electionEpoch, state: PeerState.looking, version: 0 };
  }

  /** Whether this member's own vote counts. */
  #hasOwnVote(): boolean {
    const { leader, zxid } = this.proposal;
    const isCounted = votingZxid(this.#candidateState) !== -1 && zxid !== -1;
    return isCounted && this.view.isVoter(this.#myId) && this.view.isVoter(leader);
  }

  /** Whether this member's vote counts for a leader that others have elected. */
  #wouldVoteFor(vote: Vote): boolean {
    // Followers leave a candidate when they hear its vote for another one, except beside ZooKeeper.
    const hasWithdrawn = vote.leader === this.#myId && this.proposal.leader !== this.#myId;
    const isAbandoned = hasWithdrawn && !this.#outputs.isMixed?.();
    if (!isReserveCandidate(this.proposal)) return this.#hasOwnVote() && !isAbandoned;
    return this.proposal.zxid !== -1 && this.#asReserve(this.proposal, vote, vote.leader) === vote;
  }

  /** Starts the interval again after a vote that decides nothing, unless a quorum agrees. */
  #keepWaiting(): void {
    assert(this.#isLooking, 'a vote is taken during an election');
    if (this.#phase === 'waiting') this.#waitForVotes();
  }

  #waitForVotes(): void {
    this.#phase = 'waiting';
    this.#startTimer(Math.min(this.#intervalMs, this.#timing.notificationIntervalMaxMs));
  }

  #startTimer(delayMs: number): void {
    this.#stopTimer();
    this.#timer = this.#clock.startTimer(delayMs, this, 0);
    this.#lateTimer.onStarted(this.#clock.monotonicMs() + delayMs);
  }

  #stopTimer(): void {
    this.#clock.cancelTimer(this.#timer);
    this.#timer = 0;
  }
}

/** An election is late when the interval between its messages has doubled three times. */
const lateIntervals = 8;
