/**
 * Grants the leases of a leader and of its learners (`session-lease.ts`). The leader's own lease
 * starts with the last round that a quorum has answered. A learner's lease starts with its last
 * report, less the time by which that has arrived after the start of the leader's.
 *
 * After a tick without the answer of a quorum, the timeouts of sessions pause. A leader that
 * sends but does not hear would otherwise propose the end of all sessions, and the next leader
 * would commit that.
 */

import { assert } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import type { LearnerHandler } from '../learner-master/learner-handler.ts';
import type { LearnerMaster } from '../learner-master/learner-master.ts';
import type { Needs } from '../state/needs.ts';
import type { LeaseReport } from '../wire/lease-stream.ts';
import { readSessionReports } from '../wire/session-packets.ts';
import { agreedNumber } from './commit-rule.ts';
import type { LeaderBroadcast } from './leader-broadcast.ts';

type Context = Needs<'state' | 'lease' | 'voters'>;

export class LeaseGrants implements TimerListener {
  readonly #context: Context;
  readonly #master: LearnerMaster;
  readonly #broadcast: LeaderBroadcast;
  /** Number of rounds that have begun since the leader's lease was renewed. */
  #openRounds = 0;
  #timer = 0;

  constructor(context: Context, master: LearnerMaster, broadcast: LeaderBroadcast) {
    this.#context = context;
    this.#master = master;
    this.#broadcast = broadcast;
    master.leases.onReport = (link, report) => this.#onReport(link, report);
  }

  close(): void {
    this.#context.clock.cancelTimer(this.#timer);
  }

  /** Counts the next round of PINGs too, because ZooKeeper answers no other. */
  countPings(): void {
    const { clock, lease } = this.#context;
    const sentMs = clock.monotonicMs();
    this.#broadcast.confirmQuorum(() => {
      lease.pingedMs = sentMs;
      this.#grant(sentMs);
    });
  }

  onTimer(): void {
    const { timeouts, state, clock } = this.#context;
    this.beginRound();
    const isUnheard = ++this.#openRounds * timeouts.roundMs >= timeouts.tickMs;
    if (isUnheard) state.sessions.expiry.setStopped(true, clock.monotonicMs());
    this.#grant(this.#confirmedMs());
    if (timeouts.leasedSessionMs >= 4 * timeouts.pingMs) return;
    this.countPings();
    this.#context.endTurn();
  }

  /** The first round begins when the leader serves. */
  beginRound(): void {
    const { clock, timeouts } = this.#context;
    assert(this.#broadcast.requests !== null, 'only a leader that serves grants leases');
    this.#timer = clock.startTimer(timeouts.roundMs, this, 0);
    this.#master.leases.beginRound({
      roundMs: Math.floor(clock.monotonicMs()),
      shortestTimeoutMs: timeouts.leasedSessionMs,
      leaderTimeoutMs: this.#mayBeLeftEarly ? timeouts.leaderMs : 0,
    });
  }

  /** A learner that waits for `syncLimit` would keep clients that the next leader expires. */
  get #mayBeLeftEarly(): boolean {
    const { voters, view } = this.#context;
    const learners = this.#master.learners.filter(({ isForwarding }) => isForwarding);
    // Only its votes show an observer that follows through a follower.
    const isMixed = [...voters.all].some(
      ([sid, { runs }]) => view.member(sid) && runs === 'zookeeper',
    );
    return !isMixed && learners.every(({ addition }) => addition !== null);
  }

  #onReport(link: LearnerHandler, { origin, roundMs, sentMs, sessions }: LeaseReport): void {
    const { clock, limits } = this.#context;
    const { reporters } = link.contact;
    const reporter = reporters.get(origin) ?? { roundMs, sentMs, receivedMs: 0, grantedMs: 0 };
    reporter.roundMs = Math.min(roundMs, this.#master.leases.round.roundMs);
    reporter.sentMs = sentMs;
    reporter.receivedMs = clock.monotonicMs();
    reporters.delete(origin);
    reporters.set(origin, reporter);
    // An observer that connects to its master again is a new origin.
    const [oldest = 0] = reporters.keys();
    if (reporters.size > limits.learnersMax + 1) reporters.delete(oldest);
    readSessionReports(sessions, 0, sessions.length, (hi, lo, timeoutMs) =>
      this.#broadcast.requests?.touch(link, hi, lo, timeoutMs, reporter),
    );
    this.#grant(this.#confirmedMs(), link);
  }

  /** Returns the start of the last round that a quorum has answered; -1 for none. */
  #confirmedMs(): number {
    const { ensemble, view } = this.#context;
    const answered = new Map([[ensemble.myId, this.#master.leases.round.roundMs]]);
    for (const link of this.#master.learners) {
      if (!link.isFollowing) continue;
      // The PINGs of a voter without a lease wait behind a burst, so any of its bytes have to do.
      const roundMs =
        link.addition !== null
          ? (link.contact.reporters.get(0)?.roundMs ?? -1)
          : Math.min(link.contact.heardMs, this.#master.leases.round.roundMs);
      answered.set(link.sid, roundMs);
    }
    return agreedNumber(answered, view);
  }

  /** Renews the leader's lease, and those that depend on it or on a report of `reporting`. */
  #grant(confirmedMs: number, reporting?: LearnerHandler): void {
    const { lease, state, clock, timeouts } = this.#context;
    if (this.#broadcast.hasResigned) return;
    const isRenewed = confirmedMs > lease.startMs;
    if (isRenewed) {
      lease.renew(confirmedMs);
      this.#openRounds = 0;
      state.sessions.expiry.setStopped(false, clock.monotonicMs());
    }
    for (const link of this.#master.learners) {
      if (!isRenewed && link !== reporting) continue;
      for (const [origin, reporter] of link.contact.reporters) {
        const lateMs = Math.max(0, reporter.receivedMs - lease.startMs);
        const startMs = Math.floor(reporter.sentMs - lateMs);
        // A report that comes before the quorum's is granted with these, and not twice.
        if (Math.abs(startMs - reporter.grantedMs) < timeouts.roundMs / 4) continue;
        reporter.grantedMs = startMs;
        this.#master.leases.grant(link.stream, origin, startMs);
      }
    }
  }
}
