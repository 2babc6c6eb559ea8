import type { History } from '@meerkat/api';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Sample } from '../base/sample.ts';
import { SharedSample } from '../base/shared-sample.ts';
import { HistoryRing } from './history-ring.ts';
import { RecentQuantiles } from './recent-quantiles.ts';

/** Reads each sample of the main thread, and keeps their history. */
export class SampleFeed {
  readonly quantiles: RecentQuantiles = new RecentQuantiles();
  readonly #shared: SharedSample;
  readonly #bySecond = new HistoryRing(1, adminLimits.fineHistorySeconds);
  readonly #byMinute = new HistoryRing(60, adminLimits.historySeconds);
  #latest: Sample | null = null;

  /** @param memory that of a `SharedSample` */
  constructor(memory: SharedArrayBuffer) {
    this.#shared = new SharedSample(memory);
    this.#poll();
    setInterval(() => this.#poll(), adminLimits.sampleIntervalMs / 2).unref();
  }

  /**
   * Returns the newest sample.
   *
   * @throws ApiError NOTSERVING if there is none yet
   */
  latest(): Sample {
    this.#poll();
    if (this.#latest !== null) return this.#latest;
    throw new ApiError('NOTSERVING', 'The server has no metrics yet.', 'Try again in a second.');
  }

  /**
   * Returns the points of the last `seconds`, in the finest resolution that covers them.
   *
   * @param names null for all series
   */
  history(names: readonly string[] | null, seconds: number): History {
    this.#poll();
    const ring = seconds <= adminLimits.fineHistorySeconds ? this.#bySecond : this.#byMinute;
    return ring.read(names, Date.now() - 1000 * seconds);
  }

  #poll(): void {
    const read = this.#shared.readNew();
    if (read === null) return;
    const sample = { ...read, numbers: { ...read.numbers, ...residentMemory() } };
    this.#latest = sample;
    for (const reader of [this.quantiles, this.#bySecond, this.#byMinute]) reader.add(sample);
  }
}

/** Reading it needs a file descriptor, and there may be none left. */
function residentMemory(): Sample['numbers'] {
  try {
    return { process_resident_memory_bytes: process.memoryUsage.rss() };
  } catch {
    return {};
  }
}
