import type { Clock, TimerListener } from '@meerkat/engine';
import { assert } from '@meerkat/protocol';

/**
 * A clock that only moves when it is told to. Runs all timers and disk operations in virtual time.
 * Actions that are due at the same moment run in the order in which they were scheduled.
 */
export class ManualClock implements Clock {
  #nowMs: number;
  readonly #wallOffsetMs: number;
  /** Sorted by time; the next action is the last element. */
  readonly #due: DueAction[] = [];
  #nextHandle = 1;

  /** @param wallMs the initial wall time */
  constructor(wallMs = 1_600_000_000_000) {
    this.#nowMs = 1000;
    this.#wallOffsetMs = wallMs - this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return Math.floor(this.#nowMs + this.#wallOffsetMs);
  }

  startTimer(delayMs: number, listener: TimerListener, token: number): number {
    return this.after(delayMs, () => listener.onTimer(token));
  }

  cancelTimer(handle: number): void {
    const due = this.#due;
    let index = due.length - 1;
    while (index >= 0 && (due[index] as DueAction).handle !== handle) index--;
    if (index < 0) return;
    // Unlike `splice`, this allocates nothing.
    for (; index < due.length - 1; index++) due[index] = due[index + 1] as DueAction;
    due.pop();
  }

  /** Runs `action` once, `delayMs` from now. Returns a handle for `cancelTimer`. */
  after(delayMs: number, action: () => void): number {
    assert(delayMs >= 0, 'an action in the past', delayMs);
    const handle = this.#nextHandle++;
    const dueMs = this.#nowMs + delayMs;
    const due = this.#due;
    let [low, high] = [0, due.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((due[middle] as DueAction).dueMs > dueMs) low = middle + 1;
      else high = middle;
    }
    const added = { handle, dueMs, action };
    // Most new actions are due soon, and a loop moves few elements faster than `splice`.
    if (due.length - low > 32) due.splice(low, 0, added);
    else {
      for (let index = due.length; index > low; index--) due[index] = due[index - 1] as DueAction;
      due[low] = added;
    }
    return handle;
  }

  /** Drops all scheduled actions, as a power failure does. */
  forgetAll(): void {
    this.#due.length = 0;
  }

  /** The number of scheduled actions. */
  get pendingCount(): number {
    return this.#due.length;
  }

  /** When the next action is due, by `monotonicMs`; null if there is none. */
  get nextDueMs(): number | null {
    return this.#due.at(-1)?.dueMs ?? null;
  }

  /** Advances to the next action and runs it. Returns false if there is none. */
  step(): boolean {
    const next = this.#due.pop();
    if (next === undefined) return false;
    this.#nowMs = Math.max(this.#nowMs, next.dueMs);
    next.action();
    return true;
  }

  /** Advances by `ms` and runs the actions that become due. */
  advance(ms: number): void {
    const untilMs = this.#nowMs + ms;
    while ((this.#due.at(-1)?.dueMs ?? Number.POSITIVE_INFINITY) <= untilMs) this.step();
    this.#nowMs = untilMs;
  }

  /**
   * Runs until no action is left.
   * @throws InvariantError after `stepsMax` actions, which indicates an endless loop
   */
  runToEnd(stepsMax = 1_000_000): void {
    let steps = 0;
    while (this.step()) assert(++steps < stepsMax, 'virtual time without an end', steps);
  }
}

interface DueAction {
  readonly handle: number;
  readonly dueMs: number;
  readonly action: () => void;
}
