import { createHistogram } from 'node:perf_hooks';

/** The largest value that can be recorded: 2^32 - 1 µs, more than an hour. */
const latencyUsMax = 4294967295;

/**
 * Histogram of latencies in microseconds. Percentiles are exact from 1 to 2047 µs, and within 0.1 %
 * above. The extremes and the mean are kept beside Node's histogram, which would round them.
 */
export class Histogram {
  /** Number of recorded values. */
  count = 0;
  /** The largest recorded value; 0 when the histogram is empty. */
  maxUs = 0;
  /** The smallest recorded value; 0 when the histogram is empty. */
  minUs = 0;
  #sumUs = 0;
  readonly #buckets = createHistogram({ highest: latencyUsMax, figures: 3 });

  /** Records one value, rounded down and limited to the range 0 to `latencyUsMax`. */
  record(latencyUs: number): void {
    const value = latencyUs < 0 ? 0 : Math.min(latencyUs, latencyUsMax);
    const whole = value >>> 0;
    // Node refuses 0.
    this.#buckets.record(Math.max(1, whole));
    if (this.count === 0 || whole < this.minUs) this.minUs = whole;
    if (whole > this.maxUs) this.maxUs = whole;
    this.count++;
    this.#sumUs += value;
  }

  /** The mean of the recorded values; 0 when the histogram is empty. */
  get meanUs(): number {
    return this.count === 0 ? 0 : this.#sumUs / this.count;
  }

  /**
   * The smallest value that is not exceeded by at least `percent` of the recorded values; 0 when
   * the histogram is empty.
   *
   * @param percent 0 to 100
   */
  percentileUs(percent: number): number {
    if (this.count === 0) return 0;
    // Node rounds to the nearest rank, which can be below `percent`.
    const rank = Math.max(1, Math.ceil((this.count * percent) / 100));
    return Math.min(this.maxUs, this.#buckets.percentile((100 * rank) / this.count));
  }

  /** Removes all values. */
  clear(): void {
    this.#buckets.reset();
    this.count = 0;
    this.maxUs = 0;
    this.minUs = 0;
    this.#sumUs = 0;
  }
}
