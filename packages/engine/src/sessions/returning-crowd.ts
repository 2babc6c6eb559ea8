import { crowdLimits } from '../base/limits.ts';
import type { Session } from './session.ts';

/**
 * Knows when a crowd of clients has last waited for its handshakes. Until a handshake is complete,
 * no member knows whose session it is for. So each session gets its timeout from that time
 * (`SessionExpirer`): the time in a member's queue is not the silence of a client.
 *
 * Only clients that have waited and then resumed a session count, and only more than two in a
 * second. So neither a flood of anonymous connections nor a single slow client delays an expiry,
 * and nor does a member that keeps up.
 *
 * kazoo doubles its pause after each round of failed attempts, so after a long crowd it comes back
 * much later than the others. The leader cannot tell such a client from a dead one. It waits for
 * those pauses only if a client has come back late.
 */
export class ReturningCrowd {
  /** Monotonic time, ms. */
  seenMs: number = Number.NEGATIVE_INFINITY;
  /** Each client that has waited moves this time ahead. */
  #countedUntilMs = Number.NEGATIVE_INFINITY;
  /** When the last crowd was first seen. */
  #sinceMs = 0;
  /** The end of the longest pause that kazoo can have reached in a crowd. */
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  /** Until when clients of the last crowd may not have tried again. */
  untilMs: number = Number.NEGATIVE_INFINITY;

  /**
   * Counts a client that has shown the password of a live session to this member.
   * @param waitedMs the time that its connection has waited for this member
   */
  onWaited(waitedMs: number, nowMs: number): void {
    const { waitedMsMin, countedMs, crowdMsMin, crowdMsMax } = crowdLimits;
    if (waitedMs < waitedMsMin) return;
    const aheadMs = Math.max(0, this.#countedUntilMs - nowMs) + countedMs;
    this.#countedUntilMs = nowMs + Math.min(aheadMs, crowdMsMax);
    if (aheadMs >= crowdMsMin) this.#see(nowMs);
  }

  /** Notes that a client has resumed its session, at this member or at a learner of it. */
  onReturned(session: Pick<Session, 'heardMs' | 'connectionTimeoutMs'>, nowMs: number): void {
    const { heardMs, connectionTimeoutMs: timeoutMs } = session;
    // A session that was heard within its timeout has needed no grace.
    if (nowMs - heardMs < timeoutMs) return;
    const isLate = nowMs - this.seenMs >= Math.min(crowdLimits.pause.lateMsMin, timeoutMs / 2);
    if (isLate) this.untilMs = Math.max(this.untilMs, this.#pausedUntilMs);
  }

  /** Notes that a learner of this member has a crowd. */
  onReported(nowMs: number): void {
    this.#see(nowMs);
  }

  /**
   * Notes that this member is stopping. As the leader, it then expires no session: all members may
   * be stopping, and the clients of one that has ended may have nowhere to go.
   */
  onStopping(nowMs: number): void {
    this.untilMs = Math.max(this.untilMs, nowMs);
  }

  #see(nowMs: number): void {
    if (nowMs - this.seenMs > crowdLimits.gapMsMax) this.#sinceMs = nowMs;
    this.seenMs = nowMs;
    const { afterMs, growth, msMax } = crowdLimits.pause;
    const pauseMs = Math.min(growth * Math.max(0, nowMs - this.#sinceMs - afterMs), msMax);
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, nowMs + pauseMs);
    this.untilMs = Math.max(this.untilMs, nowMs);
  }
}
