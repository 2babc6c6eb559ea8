/**
 * The time for which this process has run, without its pauses (garbage collection, a stopped
 * process, a paused virtual machine). Nothing is received during a pause, so silence in it says
 * nothing about the sender.
 *
 * At most `stepMsMax` count between two readings of the clock. So a pause never adds more time than
 * it took, and running time advances with every reading, however often the process pauses. A long
 * turn is a pause too, because other input waits meanwhile: its readings share one step.
 */
export class RunningTime {
  /** While this is set, all time counts as a pause. */
  isStopped = false;
  #stepMsMax = Number.POSITIVE_INFINITY;
  /** The part of the present step that has not passed yet, ms. */
  #leftMs = Number.POSITIVE_INFINITY;
  #lastMs = 0;
  #pausedMs = 0;

  /** Total duration of the pauses since `start`, ms. */
  get pausedMs(): number {
    return this.#pausedMs;
  }

  /**
   * Starts to count pauses.
   *
   * @param nowMs monotonic time, ms
   * @param stepMsMax longest interval between two readings that is no pause, ms
   */
  start(nowMs: number, stepMsMax: number): void {
    this.#stepMsMax = stepMsMax;
    this.#leftMs = stepMsMax;
    this.#lastMs = nowMs;
    this.#pausedMs = 0;
    this.isStopped = false;
  }

  /**
   * Returns the running time at the monotonic time `nowMs`. Both are equal as long as there was no
   * pause since `start`. The result never decreases.
   */
  at(nowMs: number): number {
    const runningMs = this.withinStep(nowMs);
    this.#leftMs = this.#stepMsMax;
    return runningMs;
  }

  /** Does the same, and begins no new step. */
  withinStep(nowMs: number): number {
    if (nowMs > this.#lastMs) {
      const passedMs = nowMs - this.#lastMs;
      const runMs = this.isStopped ? 0 : Math.min(passedMs, this.#leftMs);
      this.#leftMs -= runMs;
      this.#pausedMs += passedMs - runMs;
      this.#lastMs = nowMs;
    }
    return this.#lastMs - this.#pausedMs;
  }
}
