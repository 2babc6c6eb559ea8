import { type Clock, Summary, type TimerListener } from '@meerkat/engine';
import { adminLimits } from '../base/limits.ts';

/** The stalls in a span of time. */
export interface Stalls {
  readonly count: number;
  readonly totalMs: number;
  readonly longestMs: number;
}

/**
 * Measures how late a timer of the main thread fires. A long delay is a stall: a long turn, a
 * garbage collection, or a process that does not get a processor.
 */
export class StallMonitor implements TimerListener {
  /** The delay of every timer, ms. */
  readonly delays: Summary = new Summary();
  /** The delays that count as stalls, ms. */
  readonly stalls: Summary = new Summary();
  readonly #clock: Clock;
  readonly #onStall: (durationMs: number) => void;
  readonly #recent: { readonly startMs: number; readonly endMs: number }[] = [];
  #dueMs = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, onStall: (durationMs: number) => void) {
    this.#clock = clock;
    this.#onStall = onStall;
  }

  /** Starts the timer, which ends with the clock. */
  start(): void {
    this.#dueMs = this.#clock.monotonicMs() + intervalMs;
    this.#clock.startTimer(intervalMs, this, 0);
  }

  onTimer(): void {
    const nowMs = this.#clock.monotonicMs();
    const delayMs = Math.max(0, nowMs - this.#dueMs);
    this.delays.add(delayMs);
    if (delayMs >= stallMsMin) {
      this.stalls.add(delayMs);
      this.#recent.push({ startMs: this.#dueMs, endMs: nowMs });
      if (this.#recent.length > adminLimits.stallsMax) this.#recent.shift();
      this.#onStall(delayMs);
    }
    this.start();
  }

  /** Returns the stalls between two monotonic times, including one whose timer has not fired. */
  between(fromMs: number, toMs: number): Stalls {
    const current = { startMs: this.#dueMs, endMs: this.#clock.monotonicMs() };
    const found = new Summary();
    for (const { startMs, endMs } of [...this.#recent, current]) {
      const overlapMs = Math.min(endMs, toMs) - Math.max(startMs, fromMs);
      if (overlapMs > 0 && endMs - startMs >= stallMsMin) found.add(overlapMs);
    }
    return { count: found.count, totalMs: found.sum, longestMs: found.max };
  }
}

/** A stall can be this much longer than it is measured. */
const intervalMs = 50;
const stallMsMin = 100;
