/**
 * **While a member's `AdmissionQueue` is behind, no session expires,** for up to `graceMsMax`.
 * Until a handshake is complete, no member knows whose session it is for. So each session gets its
 * timeout from the end of the crowd: the time in a member's queue is not the silence of a client.
 *
 * Only a client that resumes a session proves a crowd. So a flood of anonymous connections delays
 * an expiry only while real clients return beside it, and a member that keeps up delays none.
 */
export class ReturningCrowd {
  /** When a client last resumed its session beside a queue that was behind; monotonic ms. */
  seenMs: number = Number.NEGATIVE_INFINITY;
  #stoppingMs = Number.NEGATIVE_INFINITY;

  /**
   * Notes that this member is stopping. As the leader, it then expires no session: all members may
   * be stopping, and the clients of one that has ended may have nowhere to go.
   */
  onStopping(nowMs: number): void {
    this.#stoppingMs = nowMs;
  }

  /** Returns the time from which the timeout of a silent session counts at the earliest. */
  graceEndMs(silentSinceMs: number): number {
    return Math.min(Math.max(this.seenMs, this.#stoppingMs), silentSinceMs + graceMsMax);
  }
}

/**
 * The longest time that a silent session lives beyond its timeout. That is ten times as long as
 * the clients of a failed member need to return, at the edge of the supported load.
 */
export const graceMsMax = 300_000;
