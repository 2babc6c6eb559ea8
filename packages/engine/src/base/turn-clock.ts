import type { Clock } from './ports.ts';

/** The time of a turn. The clock is read once for all requests that arrive together. */
export class TurnClock {
  /** Monotonic time, ms. */
  nowMs = 0;
  /** Milliseconds since 1970: the time of transactions. */
  wallMs = 0;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The current monotonic time, ms. */
  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  /** Reads the clock. */
  refresh(): void {
    this.nowMs = this.#clock.monotonicMs();
    this.wallMs = this.#clock.wallMs();
  }
}
