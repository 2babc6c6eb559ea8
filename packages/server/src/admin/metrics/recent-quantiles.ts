import { adminLimits } from '../base/limits.ts';
import { median } from '../base/median.ts';
import type { Sample } from '../base/sample.ts';
import { gained, quantileMs } from './differences.ts';

/** Derives the quantiles of summaries from successive samples. */
export class RecentQuantiles {
  /** For each summary, its averages in the last seconds that had values. */
  #averages = new Map<string, readonly number[]>();
  /** The samples at the start of the previous and of the current window. */
  #windows: [Sample | null, Sample | null] = [null, null];
  #last: Sample | null = null;

  add(sample: Sample): void {
    const averages = new Map<string, readonly number[]>();
    for (const [name, summary] of Object.entries(sample.summaries)) {
      if (summary.steps !== undefined) continue;
      const { count, sum } = gained(this.#last?.summaries[name], summary);
      const earlier = this.#averages.get(name) ?? [];
      averages.set(
        name,
        count === 0 ? earlier : [...earlier, sum / count].slice(-adminLimits.quantileSeconds),
      );
    }
    this.#averages = averages;
    this.#last = sample;
    const [, current] = this.#windows;
    const ageMs = sample.monotonicMs - (current?.monotonicMs ?? Number.NEGATIVE_INFINITY);
    if (ageMs >= 1000 * adminLimits.quantileSeconds) this.#windows = [current, sample];
  }

  /**
   * Returns the quantiles of a summary, which are NaN without values. Those of a latency cover the
   * last one to two minutes. Other summaries have the median of their averages.
   */
  of(name: string): [share: number, value: number][] {
    const summary = this.#last?.summaries[name];
    if (summary?.steps === undefined) return [[0.5, median(this.#averages.get(name) ?? [])]];
    const { steps } = gained(this.#windows[0]?.summaries[name], summary);
    return [0.5, 0.9, 0.99].map((share) => [share, quantileMs(steps, share)]);
  }
}
