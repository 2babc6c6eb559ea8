/**
 * A token bucket that can be overdrawn, kept as one number: the time at which everything that was
 * spent has been earned again (the generic cell rate algorithm).
 */
export class Budget {
  readonly #creditMs: number;
  #paidAtMs = Number.NEGATIVE_INFINITY;

  /** @param creditMs size of the bucket, as the time that it takes to fill, ms */
  constructor(creditMs: number) {
    this.#creditMs = creditMs;
  }

  /**
   * Spends the income of `ms`. A debt beyond `debtMsMax` is dropped.
   *
   * @returns the time until the debt is paid, ms; 0 or less when there is none
   */
  spend(ms: number, nowMs: number, debtMsMax: number): number {
    const debtMs = Math.min(Math.max(this.#paidAtMs - nowMs, 0) + ms - this.#creditMs, debtMsMax);
    this.#paidAtMs = nowMs + this.#creditMs + debtMs;
    return debtMs;
  }

  /** Spends the income of `ms` if that leaves no debt. Returns whether it has. */
  take(ms: number, nowMs: number): boolean {
    const isCovered = Math.max(this.#paidAtMs - nowMs, 0) + ms <= this.#creditMs;
    if (isCovered) this.spend(ms, nowMs, 0);
    return isCovered;
  }
}
