/**
 * Measures times without a pause of this process. It reads nothing meanwhile, so that silence says
 * nothing about a peer. Leases use real time instead, because other members run on.
 *
 * The clock also has the one timer that checks the deadlines of a role, at least once in a step.
 * A pause is the time by which that timer is more than a step late. Only the longer of the last two
 * is left out, or a process that hardly runs would never reach a deadline.
 */
import { assert } from '@meerkat/protocol';
import { LateTimer } from '../../base/late-timer.ts';
import type { Clock, TimerListener } from '../../base/ports.ts';

export class RunningClock implements TimerListener {
  readonly #clock: Clock;
  readonly #stepMs: number;
  #pauses: { startMs: number; endMs: number }[] = [];
  /** The packets that have arrived during any delay are read before the next check. */
  readonly #lateTimer = new LateTimer(lateMsMin);
  #check: (() => number) | null = null;
  #dueMs = Number.POSITIVE_INFINITY;
  #timer = 0;

  constructor(clock: Clock, stepMs: number) {
    this.#clock = clock;
    this.#stepMs = stepMs;
  }

  /** Returns for how long this process has run since a monotonic time, ms. */
  ageMs(sinceMs: number): number {
    const pausedMs = this.#pauses.map(({ startMs, endMs }) => endMs - Math.max(startMs, sinceMs));
    const nowMs = Math.min(this.#clock.monotonicMs(), this.#dueMs + this.#stepMs);
    return Math.max(0, nowMs - sinceMs - Math.max(0, ...pausedMs));
  }

  /** @param check acts on the deadlines that have passed, and returns the time until the next */
  watch(check: () => number): void {
    assert(this.#check === null, 'one role runs at a time');
    this.#check = check;
    this.#checkAfter(0);
  }

  /** Checks in the next turn, because a deadline may have come closer. */
  checkSoon(): void {
    if (this.#check !== null && this.#dueMs > this.#clock.monotonicMs()) this.#checkAfter(0);
  }

  stop(): void {
    this.#clock.cancelTimer(this.#timer);
    this.#check = null;
    this.#dueMs = Number.POSITIVE_INFINITY;
  }

  onTimer(): void {
    const check = this.#check;
    assert(check !== null, 'the timer ends with the role');
    const [startMs, endMs] = [this.#dueMs + this.#stepMs, this.#clock.monotonicMs()];
    const isLate = this.#lateTimer.mustWait(endMs);
    if (endMs > startMs) this.#pauses = [...this.#pauses.slice(-1), { startMs, endMs }];
    this.#dueMs = endMs;
    const leftMs = isLate ? 1 : check();
    if (this.#check === check) this.#checkAfter(Math.min(this.#stepMs, Math.ceil(leftMs)));
  }

  #checkAfter(delayMs: number): void {
    assert(delayMs >= 0, 'a role acts on a deadline that has passed', delayMs);
    this.#clock.cancelTimer(this.#timer);
    this.#dueMs = this.#clock.monotonicMs() + delayMs;
    this.#lateTimer.onStarted(this.#dueMs);
    this.#timer = this.#clock.startTimer(delayMs, this, 0);
  }
}

/** Each timer may be this late, ms. */
const lateMsMin = 2;
