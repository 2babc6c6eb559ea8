/**
 * Measures how long numbered items wait, for example proposals for their acknowledgement, without a
 * timestamp for each. The sum of all waiting times is the integral of the number of waiting items
 * over time (Little's law).
 */
export class WaitingTime {
  /** Number of items that have finished waiting. */
  count = 0;
  /**
   * The time that all items had waited when the last one finished, ms. It grows only together with
   * {@link count}: an average over any period, such as Prometheus computes, is never infinite.
   */
  sumMs = 0;
  /** Number of items that wait. */
  pending = 0;
  #finished = -1;
  #waitedMs = 0;
  #updatedMs = 0;
  #progressMs = 0;

  /**
   * Reports the numbers of the newest item and of the last finished one. Neither may decrease.
   * Items that have finished before the first call do not count.
   */
  update(newest: number, finished: number, nowMs: number): void {
    this.#waitedMs += this.pending * (nowMs - this.#updatedMs);
    if (this.pending === 0 || finished > this.#finished) this.#progressMs = nowMs;
    if (this.#finished >= 0 && finished > this.#finished) {
      this.count += finished - this.#finished;
      this.sumMs = this.#waitedMs;
    }
    this.pending = newest - finished;
    this.#finished = finished;
    this.#updatedMs = nowMs;
  }

  /** Returns the time for which items have waited while none has finished, ms. */
  stuckMs(nowMs: number): number {
    return this.pending === 0 ? 0 : nowMs - this.#progressMs;
  }
}
