import { assert } from '@meerkat/protocol';
import { timelineStepMs } from '../../base/limits.ts';

/** Remembers when a growing number, such as the last zxid, has passed each value. */
export class Timeline {
  /** The number at the end of each step in which it has grown, the oldest first. */
  readonly #steps: { readonly startMs: number; value: number }[] = [];
  readonly #stepsMax: number;

  /** @param spanMs the times of older values are given as at least this long ago */
  constructor(spanMs: number) {
    this.#stepsMax = spanMs / timelineStepMs + 2;
  }

  record(value: number, nowMs: number): void {
    const last = this.#steps.at(-1);
    assert(value >= (last?.value ?? 0), 'the number grows', value);
    if (value === last?.value) return;
    if (last !== undefined && nowMs - last.startMs < timelineStepMs) last.value = value;
    else if (this.#steps.push({ startMs: nowMs, value }) > this.#stepsMax) this.#steps.shift();
  }

  /** Returns when the number has exceeded `value`, up to a step early; `Infinity` if it has not. */
  passedMs(value: number): number {
    let low = 0;
    for (let high = this.#steps.length; low < high;) {
      const middle = (low + high) >> 1;
      if ((this.#steps[middle]?.value ?? 0) > value) high = middle;
      else low = middle + 1;
    }
    return this.#steps[low]?.startMs ?? Number.POSITIVE_INFINITY;
  }
}
