import type { AllowanceId } from './allowance-table.ts';

/** Grants and counts the exceptions of one run. Each world has its own. */
export class Allowances {
  /** How often the run has asked for each allowance. */
  readonly counts: Partial<Record<AllowanceId, number>> = {};
  /** The allowances that this run does not get. */
  withheld: readonly AllowanceId[];

  constructor(withheld: readonly AllowanceId[] = []) {
    this.withheld = withheld;
  }

  /**
   * Returns whether a broken promise may pass. Call it last, when the promise is known to be broken
   * and the condition of the allowance holds: `isKept || (isDamaged && allowances.allow(id))`.
   */
  allow(id: AllowanceId): boolean {
    this.counts[id] = (this.counts[id] ?? 0) + 1;
    return !this.withheld.includes(id);
  }
}
