/**
 * Disconnects a client before its session can expire. A member serves sessions only while it has a
 * *lease*: a time, its *start*, for which it knows that no leader expires a live session of its
 * clients within a session timeout from then. The member closes a connection two thirds of the
 * timeout after the start, which leaves the client a third to move.
 *
 * The leader begins a *round* at least four times in the shortest session timeout. Each learner
 * answers with a report of its active sessions, and the leader grants it a lease. Three rules make
 * that safe:
 *
 * 1. **This leader waits.** A session expires only if its member has reported it silent for half
 *    its timeout, or has reported nothing for the whole timeout (`SessionExpirer`). Client
 *    libraries send a ping after a third.
 * 2. **A later leader waits.** That leader gives each session its whole timeout, and begins after
 *    each round that a quorum has answered. So no lease starts later than the last such round
 *    (`LeaseGrants`).
 * 3. **No clocks are compared.** A lease starts when the learner has sent its report, by its own
 *    clock. A delay only shortens it. The clocks have to run at about the same rate.
 *
 * A timer closes the connections whose lease has ended. Timers can be late, so the member also
 * looks at the clock before it sends anything to a client (`check`).
 *
 * A leader has answered the handshake of each connection, so its lease starts no earlier than the
 * connection. A learner has no lease if its master runs ZooKeeper.
 *
 * A client that returns after the end of the lease has little of its timeout left. So its handshake
 * waits only for a round, and the client then tries another member. The leader is still asked,
 * because that keeps the session if the whole network was down. Under a lease that is renewed, a
 * handshake has no such deadline, however busy the members are.
 */
import { assert } from '@meerkat/protocol';
import type { TimerListener } from '../../base/ports.ts';
import { type ClientConnection, ConnectionPhase } from '../../connections/client-connection.ts';
import type { ClientIntake } from '../../requests/client-intake.ts';
import type { MemberServices } from '../liveness/member-services.ts';
import { leasedShare, unleasedShare } from '../liveness/timeouts.ts';

export class SessionLease implements TimerListener {
  /** The leader extends each session by this at least, whatever its timeout. 0 without a leader. */
  leaderShortestMs = 0;
  readonly #context: MemberServices;
  readonly #intake: ClientIntake;
  #startMs = Number.POSITIVE_INFINITY;
  /** When the leader has last heard this member, as far as its PINGs tell. */
  pingedMs = 0;
  /** Number of connections that were closed since the last notice. */
  #closedCount = 0;
  /** When the member has begun to serve. The first grant may take a while after that. */
  #servingSinceMs = 0;
  /** When each handshake was first seen to wait for the leader after the end of the lease. */
  readonly #unleasedSinceMs = new WeakMap<ClientConnection, number>();
  #timer = 0;

  constructor(context: MemberServices, intake: ClientIntake) {
    this.#context = context;
    this.#intake = intake;
  }

  /** Monotonic time, ms; `Infinity` if this member has served last without a lease. */
  get startMs(): number {
    return this.#startMs;
  }

  /** Time since a leader with a quorum is known to have heard this member, ms. */
  get unheardMs(): number {
    return this.#context.clock.monotonicMs() - Math.min(this.#startMs, this.pingedMs);
  }

  /** Returns until when a connection may stay open without a leader. */
  serveUntilMs(connection: ClientConnection): number {
    if (this.#startMs === Infinity) return this.pingedMs + unleasedShare * timeoutOf(connection);
    return this.#startMs + leasedShare * timeoutOf(connection);
  }

  /** Continues from the start of the last lease, which is all that held connections have. */
  begin(hasLease: boolean): void {
    assert(this.#timer === 0, 'a lease ends with the role');
    if (!hasLease) this.#startMs = Number.POSITIVE_INFINITY;
    else if (this.#startMs === Number.POSITIVE_INFINITY) this.#startMs = this.pingedMs;
    this.pingedMs = this.#context.clock.monotonicMs();
    this.#servingSinceMs = this.pingedMs;
    this.#intake.lease = hasLease ? this : null;
    if (hasLease) this.#checkAfter(0);
  }

  /** Returns whether the lease covers a connection now. If not, closes it without its replies. */
  check(connection: ClientConnection): boolean {
    return this.#closeIfOverdue(connection, this.#context.clock.monotonicMs()) > 0;
  }

  renew(startMs: number): void {
    assert(startMs <= this.#context.clock.monotonicMs(), 'a lease starts in the past', startMs);
    if (this.#timer === 0) return;
    // After a pause, an old grant may come before the timer, and must not revive an ended lease.
    this.#closeOverdue();
    this.#startMs = Math.max(this.#startMs, startMs);
  }

  /** Leaves the connections to `ElectionHold`. */
  end(): void {
    this.#context.clock.cancelTimer(this.#timer);
    this.#timer = 0;
    this.leaderShortestMs = 0;
  }

  onTimer(): void {
    this.#checkAfter(this.#closeOverdue());
    this.#context.endTurn();
  }

  /** Returns the time until the next check, ms. */
  #closeOverdue(): number {
    const { clock, timeouts } = this.#context;
    const nowMs = clock.monotonicMs();
    const [ageMs, shortestMs] = [nowMs - this.#startMs, this.#shortestMs];
    if (ageMs < shortestMs) return shortestMs - ageMs;
    // A handshake can arrive at any time.
    let nextMs = timeouts.roundMs / 2;
    for (const connection of Array.from(this.#intake.connections.all())) {
      const leftMs = this.#closeIfOverdue(connection, nowMs);
      if (leftMs > 0 && isReturning(connection)) this.#refuseIfUnleased(connection, nowMs);
      if (leftMs > 0) nextMs = Math.min(nextMs, leftMs);
    }
    const closed = this.#closedCount;
    this.#closedCount = 0;
    if (closed > 0) this.#context.notice('lease expired', null, expiredText(ageMs, closed));
    // Each check reads all connections, so it does not follow each of their deadlines.
    return Math.max(nextMs, timeouts.roundMs / 8);
  }

  /** Returns for how much longer the lease covers a connection, ms. */
  #closeIfOverdue(connection: ClientConnection, nowMs: number): number {
    if (!dependsOnLeader(connection)) return Number.POSITIVE_INFINITY;
    const startMs = Math.max(connection.openedMs, this.#startMs);
    const leftMs = startMs + this.#servedMs(connection) - nowMs;
    if (leftMs > 0) return leftMs;
    this.#close(connection);
    return 0;
  }

  #refuseIfUnleased(connection: ClientConnection, nowMs: number): void {
    if (nowMs < Math.max(this.#startMs, this.#servingSinceMs) + this.#servedMs(connection)) return;
    const sinceMs = this.#unleasedSinceMs.get(connection) ?? nowMs;
    this.#unleasedSinceMs.set(connection, sinceMs);
    if (nowMs - sinceMs >= this.#context.timeouts.roundMs) this.#close(connection);
  }

  #close(connection: ClientConnection): void {
    this.#closedCount++;
    this.#intake.replies.forget(connection);
    this.#intake.close(connection, 'the leader has not confirmed the session in time');
  }

  /** Returns for how long after its start a lease covers a connection, ms. */
  #servedMs(connection: ClientConnection): number {
    return Math.max(leasedShare * timeoutOf(connection), this.#shortestMs);
  }

  get #shortestMs(): number {
    return leasedShare * Math.max(this.#context.timeouts.leasedSessionMs, this.leaderShortestMs);
  }

  #checkAfter(delayMs: number): void {
    this.#timer = this.#context.clock.startTimer(Math.ceil(delayMs), this, 0);
  }
}

/** Whether a connection has a session that only the leader can end, or asks for one. */
export function dependsOnLeader({ phase, session }: ClientConnection): boolean {
  return phase !== ConnectionPhase.handshake && session?.isLocal !== true;
}

/** Whether a connection waits for the leader's answer to the handshake of an existing session. */
function isReturning({ phase, connectRequest }: ClientConnection): boolean {
  return phase === ConnectionPhase.establishing && connectRequest !== null;
}

/** After a reconnect with a longer timeout, a new leader still counts the first one. */
function timeoutOf({ sessionTimeoutMs, session }: ClientConnection): number {
  return Math.min(sessionTimeoutMs, session?.timeoutMs ?? sessionTimeoutMs);
}

function expiredText(ageMs: number, closed: number): string {
  return (
    `no leader with a quorum has confirmed the sessions of this member for ${Math.round(ageMs)} ms, ` +
    `so it has closed ${closed} connections, and their clients can move before their sessions expire. ` +
    'Check the leader, and the network between the members'
  );
}
