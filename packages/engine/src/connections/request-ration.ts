import type { Thresholds } from '../base/thresholds.ts';

/**
 * The work that requests may cause while the `AdmissionQueue` of TLS clients is behind, in the cost
 * units of `operations.ts`. Otherwise it is infinite.
 *
 * The network grants it for each handshake (`Network.takeRequestUnits`). A share of the time would
 * not do: most work for a reply is in another thread, and a throttled process cannot measure it.
 */
export class RequestRation {
  readonly #limits: Thresholds;
  /** Negative after a request that has cost more than was left. */
  #units = Number.POSITIVE_INFINITY;

  constructor(limits: Thresholds) {
    this.#limits = limits;
  }

  get isLimited(): boolean {
    return this.#units !== Number.POSITIVE_INFINITY;
  }

  get isSpent(): boolean {
    return this.#units <= 0;
  }

  /** Adds to the ration. An infinite grant lifts the limit, and the next finite one sets it. */
  grant(units: number): void {
    this.#units =
      units === Number.POSITIVE_INFINITY
        ? units
        : Math.min((this.isLimited ? this.#units : 0) + units, this.#limits.longTurnUnits);
  }

  spend(units: number): void {
    this.#units -= units;
  }
}
