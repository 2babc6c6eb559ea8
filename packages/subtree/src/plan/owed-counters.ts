import { ErrorCode, PathMap, parentOf } from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import type { Abilities } from '../tree/abilities.ts';
import type { EditConflict, PlanNote } from './edit-plan.ts';

/** A sequence counter that is below that of its source. */
interface Debt {
  readonly minimum: number;
  /** Whether the minimum only follows from the names of the children. */
  readonly isInferred: boolean;
  /** The counter after the planned creates. */
  counter: number;
  /** The counter before the current plan. */
  earlierCounter: number;
  plan: number;
  hasNumberedChild: boolean;
}

/** What the last plan of a series does about the counters that are still too low. */
export interface Settlement {
  /** The minimum of each counter that it advances, and the counter before that plan. */
  readonly advanced: (readonly [path: string, minimum: number, counter: number])[];
  readonly notes: PlanNote[];
  readonly conflicts: EditConflict[];
}

/**
 * The counters that a series has yet to bring to their minimums. Each child advances one, so only
 * the last plan knows how many numbers are missing of those that no create can raise.
 */
export class OwedCounters {
  readonly #debts = new PathMap<Debt>();
  #plan = 0;

  get isEmpty(): boolean {
    return this.#debts.size === 0;
  }

  beginPlan(): void {
    this.#plan++;
  }

  add(path: string, counter: number, minimum: number, isInferred: boolean): void {
    if (counter >= minimum) return;
    this.#debts.set(path, {
      minimum,
      isInferred,
      counter,
      earlierCounter: counter,
      plan: this.#plan,
      hasNumberedChild: false,
    });
  }

  /** Removes a debt, and returns whether the planned children had left it open. */
  remove(path: string): boolean {
    return this.#debts.delete(path);
  }

  onCreate(path: string): void {
    if (this.isEmpty) return;
    const parent = parentOf(path);
    const debt = this.#debts.get(parent);
    if (debt === undefined) return;
    if (debt.plan !== this.#plan) [debt.plan, debt.earlierCounter] = [this.#plan, debt.counter];
    // Between two transactions, another client could get the number of such a child.
    debt.hasNumberedChild ||= /^\d{10}$/.test(path.slice(-10));
    if (++debt.counter >= debt.minimum && !debt.hasNumberedChild) this.#debts.delete(parent);
  }

  /** Without `raise`, each missing number takes a temporary child, up to `stepsMax` in all. */
  settle(raises: Abilities['raises']): Settlement {
    const settlement: Settlement = { advanced: [], notes: [], conflicts: [] };
    let stepsLeft: number = subtreeLimits.stepsMax;
    for (const [path, debt] of this.#debts) {
      const { minimum, counter, isInferred } = debt;
      // Names tell nothing about a counter that is in use, unless such children are added.
      if (counter >= minimum || (isInferred && !debt.hasNumberedChild)) continue;
      const steps = raises === 'all' ? 0 : minimum - counter;
      if (steps <= stepsLeft) {
        stepsLeft -= steps;
        const before = debt.plan === this.#plan ? debt.earlierCounter : counter;
        settlement.advanced.push([path, minimum, before]);
      } else if (raises === 'new' && !isInferred && debt.hasNumberedChild) {
        const reason = `exists with the sequence counter ${counter}, which only a superuser can raise to ${minimum}: choose a new path, or delete it first`;
        settlement.conflicts.push({ path, reason, code: ErrorCode.noAuth });
      } else settlement.notes.push({ type: 'lowCounter', path });
    }
    return settlement;
  }
}
