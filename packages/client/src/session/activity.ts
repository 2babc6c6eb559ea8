import { lateMs } from './deadline-timer.ts';
import { type Timing, timingOf } from './timing.ts';

/**
 * The times of the last messages of a session, and the deadlines that follow from them. All times
 * are monotonic, in ms.
 */
export class Activity {
  #timing: Timing;
  #lastReceivedMs = 0;
  #lastSentMs = 0;
  /** Total duration of the pauses of this process since `#lastReceivedMs`. */
  #pausedMs = 0;
  /** The first write after a pause since `#lastReceivedMs`; -Infinity if there is none. */
  #resumedMs = -Infinity;
  /** Whether a server has ever accepted the session. */
  wasConnected = false;

  constructor(sessionTimeoutMs: number, serverCount: number) {
    this.#timing = timingOf(sessionTimeoutMs, serverCount);
  }

  /** Applies a granted session timeout or a changed number of servers. */
  update(sessionTimeoutMs: number, serverCount: number): void {
    this.#timing = timingOf(sessionTimeoutMs, serverCount);
  }

  /**
   * Notes a message or, like Java's client, an accepted connection: a server that is busy or has no
   * quorum may still have the session. Neither shows that it does; leases ask `Contact`.
   */
  onReceived(nowMs: number): void {
    this.#lastReceivedMs = nowMs;
    this.#pausedMs = 0;
    this.#resumedMs = -Infinity;
  }

  onSent(nowMs: number): void {
    if (nowMs - this.#lastSentMs > this.idleMsMax && this.#resumedMs === -Infinity)
      this.#resumedMs = nowMs;
    this.#lastSentMs = nowMs;
  }

  /**
   * Extends the expiration by a pause of this process: only a server knows whether the session has
   * survived it.
   */
  onPause(pauseMs: number): void {
    this.#pausedMs += pauseMs;
  }

  /** Time since the last message of a server. */
  silenceMs(nowMs: number): number {
    return nowMs - this.#lastReceivedMs;
  }

  /**
   * When a silent server counts as lost. During a pause of this process it had nothing to answer,
   * so it gets a moment for the first write afterwards.
   */
  get readDeadlineMs(): number {
    return Math.max(this.#lastReceivedMs + this.#timing.readTimeoutMs, this.#resumedMs + lateMs);
  }

  /** When to send the next ping. */
  get pingDeadlineMs(): number {
    return this.#lastSentMs + this.#timing.pingIdleMs;
  }

  /** The longest time without a request or a ping, unless this process is paused. */
  get idleMsMax(): number {
    return this.#timing.pingIdleMs + lateMs;
  }

  /** See `Timing`. */
  get unsentMsMax(): number {
    return this.#timing.unsentMsMax;
  }

  /** When a connection attempt that started at `startMs` has failed. */
  connectDeadlineMs(startMs: number): number {
    return startMs + this.#timing.connectTimeoutMs;
  }

  /** When a session without a connection has expired; Infinity before the first connection. */
  get expirationMs(): number {
    if (!this.wasConnected) return Infinity;
    return this.#lastReceivedMs + this.#pausedMs + this.#timing.expirationTimeoutMs;
  }
}
