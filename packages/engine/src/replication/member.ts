/**
 * A replica as a member of an ensemble (`QuorumPeer.java`). A member elects (phase 0 of ZAB), and
 * then runs a `Leader` or a `Learner` (phases 1 to 3) until that role ends. Only the methods named
 * `become…` change the state.
 *
 * ```text
 *  In state  the member                        and becomes  when
 *  settling  makes its log and its tree agree  electing     they agree
 *                                              pausing      as observer, or after failures
 *                                              joining      it asks its leader for a snapshot
 *  pausing   waits for a timer                 electing     the time is over
 *  electing  exchanges votes                   joining      a leader is elected or designated
 *                                              electing     an operator accepts a loss
 *                                              settling     an operator's decision needs a reload
 *  joining   agrees on an epoch and a history  serving      a quorum has the history
 *                                              settling     the role ends
 *  serving   leads, follows or observes        settling     the role ends
 *  any                                         closed       it stops, or cannot continue
 * ```
 *
 * Only in `serving` can clients be served. In the other states their connections are held
 * (`election-hold.ts`), closed or read-only.
 *
 * `#onVote` records a vote (`trust/heard-voters.ts`), and computes this member's candidacy and the
 * weights of all votes again (`trust/standings.ts`). A new round begins if these or the voters have
 * changed. Then the vote is counted. While no disk is lost, each voter stands and each vote counts.
 */

import { assert, type Zxid } from '@meerkat/protocol';
import type { LeaderWait } from '../base/leader-wait.ts';
import { DiskError, type TimerListener } from '../base/ports.ts';
import { type MemberFailure, type RoleEndReason, silentLeaderOf } from '../base/role-end-reason.ts';
import type { RoleDetail } from '../database/replica-events.ts';
import {
  type Candidate,
  type CandidateState,
  type Election,
  Elector,
  isReserveCandidate,
  type Notification,
  PeerState,
} from '../election/index.ts';
import { formatQuorumConfig, type QuorumConfig } from '../quorum/quorum-config.ts';
import { quorumVerifierOf } from '../quorum/quorum-verifier.ts';
import type { RecoveryReport } from '../storage/index.ts';
import { candidateStateOf, claimTextOf, electorConfigOf, isObserver } from './candidate.ts';
import { ElectionWait } from './election-wait.ts';
import { extensionsOf } from './extensions/extensions.ts';
import { JoinAttempts } from './join-attempts.ts';
import type { HandoverRefusal } from './leader/handover.ts';
import { Leader } from './leader/leader.ts';
import { BoundedWait } from './liveness/bounded-wait.ts';
import { memberTimers } from './liveness/member-services.ts';
import { type MemberState, MemberStatus, type OpenState } from './member-status.ts';
import { missedProposalIn } from './missed-proposal.ts';
import { settleHistory } from './settle-history.ts';
import { MemberContext, type MemberParts, type RoleEvents } from './state/member-context.ts';
import type { MembershipChange } from './state/membership.ts';

export class Member extends MemberStatus implements RoleEvents, TimerListener {
  readonly context: MemberContext;
  readonly #attempts: JoinAttempts;
  readonly #wait: ElectionWait;
  readonly #lastWrites = new BoundedWait();
  /** The recovery settles the history for the first time. */
  #state: MemberState = { kind: 'settling', nextLeader: null };
  /** Is replaced when the addresses of this member change. */
  #elector: Elector;
  /** Why the last role ended; null before the first. */
  #reason: RoleEndReason | null = null;
  /** The callback of `stop`, until the member has left. */
  #onStopped: (() => void) | null = null;

  constructor(parts: MemberParts) {
    super();
    this.context = new MemberContext(parts, this);
    this.context.extensions.push(...extensionsOf(this.context));
    this.#attempts = new JoinAttempts(this.context);
    this.#wait = new ElectionWait(this.context, this);
    this.#elector = this.#newElector();
  }

  protected get openState(): OpenState {
    return this.#state.kind === 'closed' ? this.#state.last : this.#state;
  }

  /** The id of the leader or follower that this observer is connected to; null in other roles. */
  get learnerMasterId(): number | null {
    return this.role === 'observing' ? (this.#attempts.masterId ?? this.leaderId) : null;
  }

  /** The candidate that this member votes for, and the round; null outside of elections. */
  get proposal(): (Candidate & { readonly electionEpoch: number }) | null {
    const { state, proposal, electionEpoch } = this.#elector.election;
    return state === PeerState.looking ? { ...proposal, electionEpoch } : null;
  }

  /** The wait for a leader; null while it serves. */
  get leaderWait(): LeaderWait | null {
    return this.#wait.describe(this.#elector);
  }

  /** Looks for a leader, after the database was recovered. */
  start(report: RecoveryReport): void {
    if (this.#state.kind === 'closed') return;
    this.context.loadEpochs();
    this.context.trust.load(report.directories.snapshots);
    this.context.durableZxid = report.lastZxid;
    this.context.settleTree();
    this.context.storage.history.syncLater();
    this.context.whenStored(() => {
      if (this.#state.kind === 'closed') return;
      this.#elector.listen();
      this.#becomeElecting();
    });
  }

  /**
   * Leaves the ensemble, then calls `done`. The writes of its clients are answered first, and a
   * leader hands over.
   */
  stop(done: () => void): void {
    this.#onStopped = done;
    this.#leaveWhenAnswered();
  }

  /** Waits for the pending writes, so that none has an unknown outcome. No new ones are read. */
  #leaveWhenAnswered(): void {
    const { context } = this;
    const isPending = context.clients.hasPendingWrites;
    if (isPending && this.#lastWrites.continues(context, context.limits.stopWaitMsMax)) return;
    this.#lastWrites.end();
    context.clients.sendReplies();
    if (this.leader === null) this.close();
    else this.leader.stop(() => this.close());
  }

  /**
   * Hands the leadership over, and then follows.
   *
   * @param successor null for the follower that has all proposals first
   * @returns null when the handover has begun. If it fails, the members elect any leader.
   */
  stepDown(successor: number | null): HandoverRefusal | null {
    if (this.leader === null || this.#onStopped !== null) return 'notLeader';
    const refusal = this.leader.handOver(successor, { code: 'steppedDown' });
    this.context.endTurn();
    return refusal;
  }

  /** Takes the decision of `accept-loss` from its file. Outside an election, the next one does. */
  takeDecision(): void {
    if (this.#state.kind === 'electing') this.#becomeElecting();
  }

  /** Forgets that decision and the claims of other voters, as a restart does. Not during a role. */
  withdrawDecision(): void {
    assert(this.running === null, 'a decision is withdrawn between two roles');
    this.context.attempt(() => this.context.trust.forget());
    this.#beginRound();
  }

  /** Gives up an elected leader, or being one, before an epoch is agreed, as a time limit does. */
  endAttempt(): void {
    if (this.phase !== 'discovery' || this.#state.kind === 'closed') return;
    this.running?.close();
    this.onRoleEnded({ code: 'lossAccepted' }, null);
    this.context.endTurn();
  }

  /** Leaves the ensemble at once. May be called again. */
  close(): void {
    this.#becomeClosed();
    const done = this.#onStopped;
    this.#onStopped = null;
    done?.();
  }

  /** Records where the log ends after an orderly stop, so that a start notices a missing end. */
  onLogClosed(): void {
    if (this.role === 'looking') return;
    try {
      this.context.trust.forget();
      this.context.recordFiles();
    } catch (error) {
      // The record stays as it is after a crash.
      if (!(error instanceof DiskError)) throw error;
    }
  }

  /** Sends packets to other members at the end of a turn. */
  flush(): void {
    if (this.#lastWrites.state !== 'idle') this.#leaveWhenAnswered();
    this.running?.flush();
  }

  /** Reports that the log is durable up to `zxid`. */
  onDurable(zxid: Zxid): void {
    this.context.durableZxid = zxid;
    this.running?.onDurable(zxid);
    this.context.endTurn();
  }

  onFilesStored(): void {
    this.leader?.onFilesStored();
  }

  onSuspicion(): void {
    this.#elector.exchangeVotes();
  }

  /** Serves, unless a failure of the disk has closed the member during the role's last step. */
  onServing(sync: RoleDetail['sync'], hasLease: boolean): void {
    for (const extension of this.context.extensions) extension.onServing?.();
    if (this.#state.kind !== 'closed') this.#becomeServing(sync, hasLease);
  }

  /** Settles the history, then looks for a leader. */
  onRoleEnded(reason: RoleEndReason, nextLeader: number | null): void {
    if (this.#state.kind === 'closed') return;
    if (this.#onStopped !== null) return this.close();
    const { storage, applier, trust, joinTimeout, backoff, lease, clock, state, clients } =
      this.context;
    const { running } = this;
    assert(running !== null, 'only a running role ends');
    const isStale = storage.areFilesBehind || this.learner?.takeover.isMemoryStale === true;
    // The recovery finds out whether the files are wrong as well.
    const mustReload = isStale || applier.isContradicted;
    const from = this.#state;
    assert(from.kind === 'joining' || from.kind === 'serving', 'a role has begun');
    const elapsedMs = clock.monotonicMs() - from.sinceMs;
    const hasAsked = from.kind === 'joining' && this.learner?.snapshotEpoch !== null;
    const asksForSnapshot = reason.code === 'snapshotNeeded' && !hasAsked;
    this.#becomeSettling(nextLeader);
    // The tree may be wrong, so the unsent replies that were read from it must not leave.
    if (reason.code === 'snapshotNeeded' || reason.code === 'treeDifferent') clients.drop();
    if (from.kind === 'joining') joinTimeout.onAttemptFailed(elapsedMs);
    else {
      this.context.attempt(() => trust.forget());
      joinTimeout.onLeaderLost(Math.min(elapsedMs, lease.unheardMs));
      const offeredZxid =
        running instanceof Leader ? running.broadcast.earlyCommits.newestZxid : null;
      backoff.onServed(state.lastProcessedZxid, offeredZxid);
    }
    if (running instanceof Leader) backoff.onLeadershipEnded(reason);
    if (!asksForSnapshot) this.#elector.election.forgetOutcome();
    // The silent leader may still send but not receive, and would then stand for ever. So its
    // election link is closed: a new one opens only if both directions work.
    const silentLeader = silentLeaderOf(reason);
    if (silentLeader !== null) this.#elector.links.disconnect(silentLeader);
    this.#reason = reason;
    this.#reportRole({ electionMs: 0, syncMs: 0, sync: 'none' });
    clients.hold();
    if (asksForSnapshot) return this.#becomeJoiningAgain(from.leaderId, running.epoch);
    this.#settle(mustReload, () => {
      const pauseMs =
        nextLeader === null ? this.#attempts.drawPauseMs(isObserver(this.context)) : 0;
      if (pauseMs > 0) this.#becomePausing(pauseMs);
      else this.#becomeElecting();
    });
  }

  onMembersChanged({ before, now, isDifferent }: MembershipChange): void {
    const { recent } = this.context;
    // A transaction that is about to be applied writes the znode itself. Reads that are ordered
    // before it may still run, and must not see the new configuration.
    const isNext =
      recent.outstandingCount > 0 && recent.zxidOf(recent.committedEnd) === now.version;
    if (!isNext) this.context.writeConfigNode();
    this.context.events?.onMembersChanged(formatQuorumConfig(now), now.version);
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
    this.#elector.election.continueFrom(former.election);
    this.#elector.listen();
    // The configuration came with another member's vote: there is no leader yet.
    this.#beginRound();
  }

  onFatal(exitCode: number, failure: MemberFailure): void {
    this.close();
    this.context.events?.onEnsembleFailed(exitCode, failure);
  }

  /** Handles the end of a pause or a grace period, and the periodic check during a wait. */
  onTimer(token: number): void {
    const { backoff, trust } = this.context;
    const purpose = memberTimers[token];
    if (this.#state.kind === 'closed') return;
    if (purpose === 'pause') return this.#becomeElecting();
    if (purpose === 'gracePeriod') {
      backoff.stand();
      return this.#beginRound();
    }
    this.#wait.onTimer();
    this.context.attempt(() => trust.hasDecision() && this.takeDecision());
  }

  #becomeSettling(nextLeader: number | null): void {
    const { kind } = this.#state;
    assert(
      kind === 'joining' || kind === 'serving' || kind === 'electing',
      'the history is settled after a role, or for a decision during an election',
    );
    this.#state = { kind: 'settling', nextLeader };
  }

  #becomePausing(pauseMs: number): void {
    assert(this.#state.kind === 'settling', 'a pause follows the settling of the history');
    assert(this.#state.nextLeader === null, 'a designated leader is joined at once');
    const timer = this.context.startTimer(pauseMs, 'pause');
    this.#state = { kind: 'pausing', timer, voteCount: this.context.voters.voteCount };
  }

  /** A pause spares a leader that this member fails to join, but must not delay an election. */
  #endPauseForElection(): void {
    const [state, { clock, voters, view, ensemble }] = [this.#state, this.context];
    if (state.kind !== 'pausing' || !view.isVoter(ensemble.myId)) return;
    if (!voters.isQuorumLooking(state.voteCount)) return;
    clock.cancelTimer(state.timer);
    this.#becomeElecting();
  }

  #becomeElecting(): void {
    const { clock, trust } = this.context;
    const from = this.#state;
    assert(
      from.kind === 'settling' || from.kind === 'pausing' || from.kind === 'electing',
      'an election runs between two roles',
    );
    assert(this.context.isSettled, 'a member stands for election with a settled history');
    const nextLeader = from.kind === 'settling' ? from.nextLeader : null;
    const electing = { kind: 'electing', sinceMs: clock.monotonicMs() } as const;
    this.#state = electing;
    this.#wait.start();
    let mustReload = false;
    this.context.attempt(() => {
      mustReload = trust.takeDecision();
    });
    if (this.#state !== electing) return;
    if (mustReload) return this.#reload(nextLeader);
    this.context.clients.readOnly.startWaiting();
    this.context.backoff.onLooking();
    const standing = this.#candidateState();
    // A configuration may have been proposed since the elector was created. A running election
    // starts again with it, and a single vote may decide that one.
    this.#elector.setView(this.view, standing);
    if (this.#state !== electing) return;
    if (nextLeader !== null && this.view.isVoter(nextLeader) && trust.mayLead) {
      this.#elector.election.acceptDesignated(nextLeader, standing);
    } else this.#elector.lookForLeader(standing);
  }

  #becomeJoining({ vote, state, isDesignated }: Election): void {
    const { context } = this;
    assert(this.#state.kind === 'electing', 'a role follows an election');
    assert(context.isSettled, 'a role begins with a settled history');
    context.clients.readOnly.stop();
    assert(!context.clients.isServing, 'no client is served between two roles');
    context.joinTimeout.onAttempt(vote);
    context.backoff.onElected(vote);
    const sinceMs = context.clock.monotonicMs();
    const electionMs = sinceMs - this.#state.sinceMs;
    // A leader may refuse a restored member for its newer configuration, and never send its epoch.
    if (context.epochs.isRestored) context.trust.hearEpoch(vote.peerEpoch);
    const role =
      state === PeerState.leading
        ? new Leader(context, isDesignated)
        : this.#attempts.newLearner(vote.leader, state === PeerState.observing);
    this.#state = { kind: 'joining', role, leaderId: vote.leader, sinceMs, electionMs };
    context.attempt(() => role.start());
    context.endTurn();
  }

  /**
   * Asks the same leader for a snapshot, without an election: no vote shows the wrong tree, and a
   * leader that has contradicted all its followers keeps its quorum. If the attempt fails, the
   * files are loaded again, and the recovery decides whether they may vote.
   */
  #becomeJoiningAgain(leaderId: number, epoch: number): void {
    const { context } = this;
    if (this.#state.kind === 'closed') return;
    assert(this.#state.kind === 'settling', 'a member joins again after its role has ended');
    const role = this.#attempts.newLearner(leaderId, isObserver(context), epoch);
    const sinceMs = context.clock.monotonicMs();
    this.#state = { kind: 'joining', role, leaderId, sinceMs, electionMs: 0 };
    context.attempt(() => role.start());
  }

  #becomeServing(sync: RoleDetail['sync'], hasLease: boolean): void {
    const { clock, epochs, trust, clients } = this.context;
    assert(this.#state.kind === 'joining', 'a role serves once, after it has joined');
    const { role, leaderId, sinceMs, electionMs } = this.#state;
    const { epoch } = role;
    assert(epoch === epochs.currentEpoch, 'a member serves in its epoch', epoch);
    const syncMs = clock.monotonicMs() - sinceMs;
    const name =
      role instanceof Leader ? 'leading' : isObserver(this.context) ? 'observing' : 'following';
    this.#state = { kind: 'serving', role, leaderId, name, sinceMs: sinceMs + syncMs };
    this.#elector.election.setPeerEpoch(epoch);
    trust.forgetEarlierEpoch();
    this.context.attempt(() => this.#endWait());
    this.context.attempt(() => trust.onServing(role));
    // A failed write has closed this member.
    if (this.#state.kind !== 'serving') return;
    this.#reportRole({ electionMs, syncMs, sync });
    const isRelayed = name === 'observing' && this.#attempts.masterId !== null;
    clients.resume(
      epoch,
      hasLease,
      name === 'leading' ? 'self' : isRelayed ? 'follower' : 'leader',
    );
  }

  #becomeClosed(): void {
    this.#state = { kind: 'closed', last: this.openState };
    this.#lastWrites.end();
    this.context.clients.close();
    this.#wait.stop();
    this.context.backoff.close();
    this.#elector.close();
    this.running?.close();
  }

  /** Records a vote, begins a round if that changes the election, and counts it. */
  #onVote({ election }: Elector, sid: number, vote: Notification): void {
    const other = election.otherConfigIn(sid, vote);
    const isNewer = other !== null && other.version > this.view.current.config.version;
    if (isNewer) this.#adopt(other, sid, vote);
    for (const extension of this.context.extensions) extension.hearVote?.(sid, vote);
    if (!election.isStopped && election.view.isVoter(sid)) {
      this.#hear(sid, () => this.#record(sid, vote, isNewer ? null : other));
      if (vote.state === PeerState.looking) this.#onVoterLooking(sid, vote);
      this.#takeMissedProposal(sid, vote);
    } else this.#hear(sid, () => this.context.voters.hearObserver(sid, vote));
    election.count(sid, vote, this.context.trust.weigh(sid, vote));
    this.#endPauseForElection();
  }

  /** Records the vote of a voter, and tells its readers. None of these begins a round. */
  #record(sid: number, vote: Notification, list: QuorumConfig | null): void {
    const { voters, joinTimeout, backoff } = this.context;
    const [state, before] = [this.#state, voters.get(sid).vote];
    voters.hearVote(sid, vote, list && quorumVerifierOf(list, null), state.kind === 'electing');
    joinTimeout.onVote(sid, vote, before);
    this.context.runningClock.checkSoon();
    this.leader?.handover?.onVote(sid, vote);
    if (state.kind === 'electing')
      backoff.onVote(vote, before, this.#elector.election.electionEpoch);
    assert(this.#state === state, 'the record of a vote changes no state');
  }

  /** Records news of a voter. Begins a round if a weight or this member's candidacy changes. */
  #hear(sid: number, record: () => void): void {
    const { trust, voters } = this.context;
    const [weights, candidacy] = [trust.weights, JSON.stringify(this.#candidateState())];
    record();
    const isReweighed = trust.weights !== weights;
    if (isReweighed && voters.get(sid).isPresent) {
      if (this.role !== 'looking') trust.reportForeign(sid);
      else if (trust.isContested) this.context.clients.readOnly.stop();
    }
    if (isReweighed || JSON.stringify(this.#candidateState()) !== candidacy) this.#beginRound();
  }

  /** Begins the next round of a running election. */
  #beginRound(): void {
    if (this.#state.kind === 'electing') this.#elector.lookForLeader(this.#candidateState());
  }

  #onVoterLooking(sid: number, vote: Candidate): void {
    // A voter that names no candidate shows its own history too.
    const candidate = isReserveCandidate(vote) ? { ...vote, leader: sid } : vote;
    const isVoting = this.role === 'leading' || this.role === 'following';
    const running = isVoting ? this.running : null;
    this.context.attempt(() => this.context.trust.hearCandidate(sid, candidate, running));
    this.leader?.onVoterLooking(sid, candidate);
  }

  /**
   * Puts a newer configuration from another member's vote in force.
   *
   * A former member that is to join again has its old data, and `server.N` lines without a version.
   * Such a member adopts no configuration that is older than its tree's, because it and stale
   * voters could then be a quorum that has long been replaced. If its tree's is its own committed
   * removal, it puts that in force instead, and its votes tell the voters that have missed the
   * commit.
   *
   * A removed member may be started long after the others were restored or set up anew. So only
   * members of its own history take its configuration.
   */
  #adopt(heard: QuorumConfig, sid: number, vote: Notification): void {
    const { membership, isJoining, state, trust } = this.context;
    if (!heard.members.has(sid) && trust.hasOtherHistory(vote)) return;
    const { configVersion } = state.tree;
    const isOlder = isJoining && heard.version < configVersion;
    if (isOlder && !trust.hasOwnHistory(vote)) return;
    this.context.attempt(() => {
      const config = isOlder ? membership.readRemoval(configVersion) : heard;
      const change = config && membership.activate(config);
      if (change !== null) this.onMembersChanged(change);
    });
  }

  /** Takes a proposal from a vote, also while this member waits in vain for its sender's epoch. */
  #takeMissedProposal(sid: number, vote: Notification): void {
    const { context } = this;
    const isElecting = (): boolean => this.#state.kind === 'electing';
    if (!isElecting() && !this.learner?.isDiscovering) return;
    const proposed = missedProposalIn(sid, vote, context);
    if (proposed === null) return;
    context.attempt(() => context.membership.propose(proposed));
    if (!isElecting() || !context.membership.isChanging) return;
    this.#elector.setView(this.view, this.#candidateState());
  }

  /** Loads the files again, as an operator has decided, then looks for a leader. */
  #reload(nextLeader: number | null): void {
    this.#becomeSettling(nextLeader);
    this.#elector.withdraw();
    this.context.clients.readOnly.stop();
    this.context.trust.forgetEarlierEpoch();
    this.#settle(true, () => this.#becomeElecting());
  }

  #settle(mustReload: boolean, onSettled: () => void): void {
    const isClosed = (): boolean => this.#state.kind === 'closed';
    settleHistory(this.context, mustReload, { isClosed, onSettled });
  }

  /** Ends everything that was about the wait for a leader. */
  #endWait(): void {
    const { storage, trust } = this.context;
    this.#wait.stop();
    trust.forget();
    this.#elector.election.sendOutcome();
    if (storage.history.record?.fuzzyZxid === -1) return;
    const { log } = storage;
    // The tree has no part of a transaction that is not in the log.
    storage.barrier((error) => {
      if (error !== null || storage.log !== log || storage.isClosing) return;
      if (this.#state.kind === 'serving') storage.history.updateLater({ fuzzyZxid: -1 });
    });
  }

  #candidateState(): CandidateState {
    return candidateStateOf(this.context, this.#reason);
  }

  #reportRole(joining: Pick<RoleDetail, 'electionMs' | 'syncMs' | 'sync'>): void {
    const { role, leaderId: leader, epoch } = this;
    this.context.events?.onRole(role, { leader, epoch, ...joining, reason: this.#reason });
  }

  #newElector(): Elector {
    const { clock, peers } = this.context;
    const elector: Elector = new Elector(
      electorConfigOf(this.context),
      this.view,
      { clock, peers },
      {
        onVote: (sid, vote) => this.#onVote(elector, sid, vote),
        onUnreachable: (sid) => this.#hear(sid, () => this.context.voters.hearNothing(sid)),
        onElected: (election) => this.#becomeJoining(election),
        claimText: () =>
          claimTextOf(elector.election.proposal, this.context, this.learner?.watch.suspectsLeader),
        needsVotes: () => this.learner?.watch.needsVotes === true,
        areEnough: (sids) => this.context.trust.areEnough(sids),
        isMixed: () => this.context.voters.isMixed,
        onListenFailed: (failure) => this.context.events?.onListenFailed(failure),
        onUnableToListen: (failure) => this.onFatal(unableToBindExitCode, failure),
        onNotice: ({ kind, sid, text }) => this.context.notice(kind, sid, text),
      },
    );
    return elector;
  }
}

/** `ExitCode.UNABLE_TO_BIND_QUORUM_PORT`. */
const unableToBindExitCode = 14;
