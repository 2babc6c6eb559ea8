import type { History, SeriesName } from '@meerkat/api';
import type { Sample } from '../base/sample.ts';
import { gained, growth, quantileMs } from './differences.ts';

/** The last points of all series at one resolution, in memory of a fixed size. */
export class HistoryRing {
  readonly #stepSeconds: number;
  readonly #timesMs: Float64Array;
  readonly #series = new Map<string, Float64Array>();
  #count = 0;
  /** The sample at the end of the last step. */
  #last: Sample | null = null;

  constructor(stepSeconds: number, spanSeconds: number) {
    this.#stepSeconds = stepSeconds;
    this.#timesMs = new Float64Array(spanSeconds / stepSeconds);
  }

  /** Adds a point if the sample ends a step. */
  add(sample: Sample): void {
    this.#last ??= sample;
    if (sample.monotonicMs - this.#last.monotonicMs < 1000 * this.#stepSeconds - jitterMs) return;
    const at = this.#count++ % this.#timesMs.length;
    this.#timesMs[at] = sample.timeMs;
    for (const [name, value] of Object.entries(pointOf(this.#last, sample))) {
      const values = this.#series.get(name) ?? new Float64Array(this.#timesMs.length);
      this.#series.set(name, values);
      values[at] = value ?? Number.NaN;
    }
    this.#last = sample;
  }

  /** Returns the points after `sinceMs`. Their times ascend, even if the clock was set back. */
  read(names: readonly string[] | null, sinceMs: number): History {
    const { length } = this.#timesMs;
    const places: number[] = [];
    const timesMs: number[] = [];
    for (let number = this.#count - 1; number >= Math.max(0, this.#count - length); number--) {
      const timeMs = this.#timesMs[number % length] ?? 0;
      if (timeMs <= sinceMs || timeMs >= (timesMs.at(-1) ?? Number.POSITIVE_INFINITY)) continue;
      places.push(number % length);
      timesMs.push(timeMs);
    }
    places.reverse();
    const series: History['series'] = {};
    for (const name of names ?? this.#series.keys()) {
      const values = this.#series.get(name);
      series[name] = places.map((at) => rounded(values?.[at]));
    }
    return { stepSeconds: this.#stepSeconds, timesMs: timesMs.reverse(), series };
  }
}

/** Rates and percentiles cover the whole step; sizes are those at its end. */
function pointOf(before: Sample, now: Sample): Record<SeriesName, number | undefined> {
  const seconds = (now.monotonicMs - before.monotonicMs) / 1000;
  const summary = (name: string) => gained(before.summaries[name], now.summaries[name]);
  const [reads, writes, syncs] = [
    summary('readlatency'),
    summary('updatelatency'),
    summary('fsynctime'),
  ];
  const requests = [...reads.steps, ...writes.steps];
  const { numbers } = now;
  const busySeconds = growth(
    before.numbers.meerkat_busy_seconds_total,
    numbers.meerkat_busy_seconds_total,
  );
  return {
    requestsPerSecond: (reads.count + writes.count) / seconds,
    readsPerSecond: reads.count / seconds,
    writesPerSecond: writes.count / seconds,
    latencyP50Ms: quantileMs(requests, 0.5),
    latencyP99Ms: quantileMs(requests, 0.99),
    writeLatencyP50Ms: quantileMs(writes.steps, 0.5),
    writeLatencyP99Ms: quantileMs(writes.steps, 0.99),
    fsyncP50Ms: quantileMs(syncs.steps, 0.5),
    fsyncP99Ms: quantileMs(syncs.steps, 0.99),
    outstanding: numbers.outstanding_requests,
    connections: numbers.num_alive_connections,
    sessions: (numbers.global_sessions ?? 0) + (numbers.local_sessions ?? 0),
    watches: numbers.watch_count,
    znodes: numbers.znode_count,
    dataBytes: numbers.approximate_data_size,
    memoryBytes: numbers.process_resident_memory_bytes,
    busyRatio: Math.min(1, busySeconds / seconds),
    stallMs: 1000 * summary('meerkat_stall_seconds').sum,
  };
}

function rounded(value = Number.NaN): number | null {
  return Number.isNaN(value) ? null : Math.round(value * 10_000) / 10_000;
}

/** A sample can be this early and still end a step. */
const jitterMs = 500;
