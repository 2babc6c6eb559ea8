import type { Clock } from '../base/ports.ts';
import type { Thresholds } from '../base/thresholds.ts';

/**
 * Says when the requests of clients have had their part of a turn: after `turnMs` from the first
 * one, or after `turnUnits` of work. The time counts on a slow machine, and before V8 has compiled
 * the code. The units bound the size of a turn's replies on a fast one.
 */
export class TurnBudget {
  isSpent = false;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #limits: Thresholds;
  #units = 0;
  /** The value of `#units` at which the clock is read next. */
  #checkUnits = 0;
  #endMs = Number.POSITIVE_INFINITY;

  constructor(clock: Pick<Clock, 'monotonicMs'>, limits: Thresholds) {
    this.#clock = clock;
    this.#limits = limits;
  }

  /** The work since the beginning of this budget. */
  get units(): number {
    return this.#units;
  }

  /** Begins the next budget. */
  renew(): void {
    this.isSpent = false;
    this.#units = 0;
    this.#checkUnits = 0;
    this.#endMs = Number.POSITIVE_INFINITY;
  }

  /** Counts work, in the cost units of `operations.ts`. */
  spend(units: number): void {
    this.#units += units;
    if (this.#units >= this.#checkUnits) this.check(this.#clock.monotonicMs());
  }

  /** Compares the budget with a time that has just been read. */
  check(nowMs: number): void {
    const { turnMs, turnUnits } = this.#limits;
    this.#endMs = Math.min(this.#endMs, nowMs + turnMs);
    this.#checkUnits = Math.min(this.#units + unitsBetweenChecks, turnUnits);
    this.isSpent = nowMs >= this.#endMs || this.#units >= turnUnits;
  }
}

/** Reading the clock costs a tenth of a unit. */
const unitsBetweenChecks = 32;
