import { adminLimits } from '../base/limits.ts';
import { median } from '../base/median.ts';

/** A sum and the number of its values. */
export interface Total {
  readonly count: number;
  readonly sum: number;
}

/**
 * Turns totals into their typical recent values: the median of the averages of the last
 * seconds. One slow second does not change the result.
 */
export class RecentAverages {
  #series = new Map<string, Total & { readonly averages: readonly number[] }>();
  readonly #seconds: number;
  readonly #secondsMin: number;

  /** @param secondsMin the number of those seconds in which a series must have had values */
  constructor(seconds: number = adminLimits.recentSeconds, secondsMin: number = 3) {
    this.#seconds = seconds;
    this.#secondsMin = secondsMin;
  }

  /** Adds the totals at the end of a second. Series that are missing are forgotten. */
  add(totals: Iterable<readonly [string, Total]>): void {
    const former = this.#series;
    this.#series = new Map();
    for (const [name, { count, sum }] of totals) {
      const before = former.get(name);
      if (before === undefined || count < before.count || sum < before.sum) {
        this.#series.set(name, { count, sum, averages: [] });
        continue;
      }
      const average = (sum - before.sum) / (count - before.count);
      const averages = [...before.averages, average].slice(-this.#seconds);
      this.#series.set(name, { count, sum, averages });
    }
  }

  /** The series that have had values in enough seconds. */
  *values(): Generator<[string, number]> {
    for (const [name, { averages }] of this.#series) {
      const known = averages.filter(Number.isFinite);
      if (known.length >= this.#secondsMin) yield [name, Math.round(median(known) * 1000) / 1000];
    }
  }
}

/** The growth of a counter per second, over the last seconds. A median would miss bursts. */
export class RecentRate {
  #marks: readonly { readonly count: number; readonly atMs: number }[] = [];

  /** Adds the counter at the end of a second. */
  add(count: number, atMs: number): void {
    const wasReset = count < (this.#marks.at(-1)?.count ?? 0);
    const kept = wasReset ? [] : this.#marks.slice(-adminLimits.recentSeconds);
    this.#marks = [...kept, { count, atMs }];
  }

  /** Null before the first whole second. */
  get value(): number | null {
    const [first, last] = [this.#marks[0], this.#marks.at(-1)];
    if (first === undefined || last === undefined || first.atMs === last.atMs) return null;
    return Math.round(((last.count - first.count) * 1e6) / (last.atMs - first.atMs)) / 1000;
  }
}
