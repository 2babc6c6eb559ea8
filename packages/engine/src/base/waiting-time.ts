/**
 * Measures how long numbered items wait, for example proposals for their acknowledgement, without a
 * timestamp for each. The sum of all waiting times is the integral of the number of waiting items
 * over time (Little's law).
 */
export class WaitingTime {
  /** Number of items that have finished waiting. */
  count = 0;
  /** The time that all items have waited up to the last update, ms. */
  sumMs = 0;
  /** Number of items that wait. */
  pending = 0;
  #finished = -1;
  #updatedMs = 0;
  #progressMs = 0;

  /**
   * Reports the numbers of the newest item and of the last finished one. Neither may decrease.
   * Items that have finished before the first call do not count.
   */
  update(newest: number, finished: number, nowMs: number): void {
    this.sumMs += this.pending * (nowMs - this.#updatedMs);
    if (this.pending === 0 || finished > this.#finished) this.#progressMs = nowMs;
    if (this.#finished >= 0) this.count += finished - this.#finished;
    this.pending = newest - finished;
    this.#finished = finished;
    this.#updatedMs = nowMs;
  }

  /** Returns the time for which items have waited while none has finished, ms. */
  stuckMs(nowMs: number): number {
    return this.pending === 0 ? 0 : nowMs - this.#progressMs;
  }
}
