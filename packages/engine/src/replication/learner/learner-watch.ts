/**
 * Records what a learner has heard of its leader, and applies the deadlines of `liveness/`.
 *
 * A learner that misses a round *suspects* its leader, and says so in its vote, as in the pre-vote
 * of raft. The learner goes on serving, and takes that back with the leader's next byte. So only a
 * quorum can leave a leader before `syncLimit`, and a member with a bad link deposes none.
 */

import { assert } from '@meerkat/protocol';
import { dialTimedOut } from '../../base/ports.ts';
import type { LearnerEndReason } from '../../base/role-end-reason.ts';
import { PeerState } from '../../election/index.ts';
import { earliest, leaderDeadline } from '../liveness/deadlines.ts';
import { roundShare, suspicionShare } from '../liveness/timeouts.ts';
import type { Needs } from '../state/needs.ts';
import { parseClaimFields } from '../wire/history-claim.ts';
import type { LeaseRound } from '../wire/lease-stream.ts';

type Context = Needs<'trust' | 'voters' | 'state' | 'member' | 'lease'> &
  Needs<'joinTimeout' | 'diskDeadline'>;

/** The learner that watches its leader. */
export interface WatchingLearner {
  /** `receiving` begins with the leader's claim, so it never does for ZooKeeper. */
  readonly step: 'dialling' | 'registering' | 'receiving' | 'synced' | 'serving';
  /** Whether the learner reads nothing, because its own disk works. */
  readonly isPaused: boolean;
  dialFailure(cause: string): LearnerEndReason;
  disconnect(reason: LearnerEndReason): void;
}

/** A silence, when the voters were told of it, and those who have reported it too. */
type Suspicion = { sinceMs: number; toldMs: number; sharers: Set<number>; agreedMs: number };

export class LearnerWatch {
  readonly leader: number;
  /** When the next grant is due, which shows that the leader hears a quorum; else `Infinity`. */
  grantDueMs: number = Number.POSITIVE_INFINITY;
  readonly #context: Context;
  readonly #learner: WatchingLearner;
  /** The last bytes on the first stream. */
  #heardMs: number;
  /** The leader's last round, and the timeout in it. */
  #round = { heardMs: 0, timeoutMs: 0, roundMs: 0 };
  /** The leader's last late round, and half the shortest session timeout at that time. */
  #late = { heardMs: -1, leaseMs: 0 };
  #suspicion: Suspicion | null = null;
  #leaseFailure: LearnerEndReason | null = null;

  constructor(context: Context, leader: number, learner: WatchingLearner) {
    this.leader = leader;
    this.#context = context;
    this.#learner = learner;
    this.#heardMs = context.clock.monotonicMs();
  }

  /** The flag in the votes. A member that is still joining counts for the others' quorum too. */
  get suspectsLeader(): boolean {
    const joiningMs = this.#learner.step === 'serving' ? 0 : this.#context.timeouts.leaderMs;
    const timeoutMs = this.#round.timeoutMs || joiningMs;
    return timeoutMs > 0 && this.#silentMs >= suspicionShare * timeoutMs;
  }

  /** Whether the learner suspects its leader, and has not heard that a quorum does. */
  get needsVotes(): boolean {
    return this.#suspicion?.agreedMs === Infinity;
  }

  onHeard(): void {
    this.#heardMs = this.#context.clock.monotonicMs();
    if (this.#suspicion !== null) this.#context.runningClock.checkSoon();
  }

  onRound({ roundMs, leaderTimeoutMs: timeoutMs }: LeaseRound): void {
    const { clock, state, timeouts } = this.#context;
    const [heardMs, last] = [clock.monotonicMs(), this.#round];
    this.#round = { heardMs, timeoutMs, roundMs };
    if (roundMs - last.roundMs > suspicionShare * (last.timeoutMs || timeoutMs || Infinity)) {
      let leaseMs = timeouts.syncLimitMs;
      for (const session of state.sessions.all())
        leaseMs = Math.min(leaseMs, session.timeoutMs / 2);
      // A delay that the leader has announced was work.
      this.#late = { heardMs: last.timeoutMs > 0 ? heardMs : -1, leaseMs };
    }
    if (this.#suspicion !== null) this.#context.runningClock.checkSoon();
  }

  /** Records that the second stream has ended. */
  onLeaseFailed(reason: LearnerEndReason): void {
    this.#leaseFailure ??= reason;
    this.#context.runningClock.checkSoon();
  }

  /** Acts on the deadlines that have passed, and returns the time until the next, ms. */
  check(): number {
    const { runningClock, timeouts, lease, diskDeadline } = this.#context;
    const { step, isPaused } = this.#learner;
    assert(step !== 'dialling' || this.#leaseFailure === null, 'a second stream follows the first');
    this.#updateSuspicion();
    const [silentMs, { timeoutMs }] = [this.#silentMs, this.#round];
    const ageMs = runningClock.ageMs(Math.min(this.#heardMs, this.grantDueMs));
    const health = {
      leader: this.leader,
      limitMs: this.#limitMs,
      // On a slow link, the end of the first stream comes only behind its transactions.
      waitedMs: isPaused ? 0 : this.#leaseFailure === null ? ageMs : lease.unheardMs,
      failure: step === 'dialling' ? this.#learner.dialFailure(dialTimedOut) : this.#leaseFailure,
      silentMs,
      agreedMs: this.#suspicion?.agreedMs ?? Infinity,
      timeoutMs,
    };
    const deadline = leaderDeadline(health, timeouts);
    const { leftMs, reason } = step === 'serving' ? earliest(deadline, diskDeadline) : deadline;
    if (leftMs <= 0) this.#learner.disconnect(reason);
    const untilSuspicionMs = suspicionShare * timeoutMs - silentMs;
    return untilSuspicionMs > 0 ? Math.min(leftMs, untilSuspicionMs) : leftMs;
  }

  #updateSuspicion(): void {
    const { view, voters, trust, ensemble, clock, runningClock } = this.#context;
    const isSuspect = this.#round.timeoutMs > 0 && this.suspectsLeader;
    if (isSuspect !== (this.#suspicion !== null)) {
      const times = { sinceMs: this.#silentSinceMs, toldMs: clock.monotonicMs() };
      this.#suspicion = isSuspect ? { ...times, sharers: new Set(), agreedMs: Infinity } : null;
      this.#context.member.onSuspicion();
    }
    if (this.#suspicion === null) return;
    const [{ sinceMs, toldMs, sharers }, agreeing] = [this.#suspicion, [ensemble.myId]];
    const waitedMs = this.#isReplaced ? 0 : runningClock.ageMs(toldMs);
    let agreedMs = Math.min(this.#suspicion.agreedMs, waitedMs);
    for (const sid of view.voters) {
      const { vote } = voters.get(sid);
      if (vote === null || vote.heardMs <= sinceMs) continue;
      const hasLeft = vote.state === PeerState.looking || vote.leader !== this.leader;
      if (!hasLeft && parseClaimFields(vote.claimText).suspectsLeader !== true) continue;
      agreeing.push(sid);
      if (!hasLeft) sharers.add(sid);
      // The voter has left because of this silence, and must not wait for the others.
      else if (sharers.has(sid)) agreedMs = 0;
    }
    const canElect = trust.admit(agreeing) === 'continues';
    this.#suspicion.agreedMs = canElect ? agreedMs : Infinity;
  }

  /**
   * Counts from the last round, as the lease does, unless bytes come after the next one was due. A
   * leader that hardly runs does send, but renews the lease too late for the shortest session.
   */
  get #silentSinceMs(): number {
    const [{ startMs }, { heardMs, timeoutMs }] = [this.#context.lease, this.#round];
    if (this.#isReplaced) return startMs;
    // The history may go on arriving from the buffers of a leader that has long stopped.
    if (this.#learner.step !== 'serving' && timeoutMs > 0) return heardMs;
    const roundMs = roundShare * timeoutMs;
    const sinceMs = Math.max(heardMs, this.#heardMs - roundMs);
    if (this.#late.heardMs < startMs || this.#learner.step !== 'serving') return sinceMs;
    // The grant for the late round has half a round to arrive.
    const dueMs = Math.max(startMs + this.#late.leaseMs, this.#late.heardMs + roundMs / 2);
    return Math.min(sinceMs, Math.max(startMs, dueMs - timeoutMs));
  }

  /** A leader that is cut off in part may still be heard after a quorum has left it. */
  get #isReplaced(): boolean {
    const { voters, lease } = this.#context;
    return this.#learner.step === 'serving' && voters.haveReplaced(this.leader, lease.startMs);
  }

  get #silentMs(): number {
    return this.#context.runningClock.ageMs(this.#silentSinceMs);
  }

  get #limitMs(): number {
    const { joinTimeout, timeouts } = this.#context;
    const { step } = this.#learner;
    // A handover may still arrive on the first stream.
    if (this.#leaseFailure !== null) return timeouts.tickMs;
    if (step === 'serving') return timeouts.syncLimitMs;
    if (step === 'dialling') return Math.min(joinTimeout.limitMs(true), timeouts.connectLimitMs);
    if (step === 'registering') return joinTimeout.limitMs();
    if (step === 'receiving') return joinTimeout.longestMs;
    return Math.min(joinTimeout.longestMs, timeouts.syncLimitMs);
  }
}
