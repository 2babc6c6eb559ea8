import type { ClientPorts, TimerHandle } from '../base/ports.ts';

/** Supplies the deadline of a `DeadlineTimer`, and acts on it. */
export interface DeadlineOwner {
  /** The next deadline, monotonic ms; Infinity for none. */
  deadlineMs(): number;
  /** Called at the deadline, or shortly before it. May arm or close the timer. */
  onDeadline(nowMs: number): void;
  /**
   * Called after a pause of this process. `onDeadline` follows when the messages received meanwhile
   * are handled.
   */
  onPause(pauseMs: number): void;
}

/**
 * One timer for the next deadline. If it fires late, this process was paused: the messages received
 * meanwhile are then handled first, before a server counts as silent.
 */
export class DeadlineTimer {
  readonly #clock: ClientPorts['clock'];
  readonly #owner: DeadlineOwner;
  #timer: TimerHandle | null = null;
  #dueMs = 0;
  #wasLate = false;
  #isClosed = false;

  constructor(clock: ClientPorts['clock'], owner: DeadlineOwner) {
    this.#clock = clock;
    this.#owner = owner;
  }

  /** Restarts the timer with the current deadline. */
  arm(): void {
    if (this.#timer !== null) this.#clock.cancelTimer(this.#timer);
    this.#timer = null;
    this.#dueMs = this.#owner.deadlineMs();
    if (this.#dueMs === Infinity) return;
    const delayMs = Math.max(0, Math.ceil(this.#dueMs - this.#clock.nowMs()));
    this.#timer = this.#clock.startTimer(delayMs, this.#onTimer);
  }

  close(): void {
    this.#isClosed = true;
    if (this.#timer !== null) this.#clock.cancelTimer(this.#timer);
    this.#timer = null;
  }

  readonly #onTimer = (): void => {
    this.#timer = null;
    const nowMs = this.#clock.nowMs();
    if (!this.#wasLate && nowMs - this.#dueMs > lateMs) {
      this.#wasLate = true;
      this.#owner.onPause(nowMs - this.#dueMs);
      this.#timer = this.#clock.startTimer(1, this.#onTimer);
      return;
    }
    this.#wasLate = false;
    this.#owner.onDeadline(nowMs);
    if (!this.#isClosed && this.#timer === null) this.arm();
  };
}

/** A longer delay of the timer, ms, counts as a pause of this process. */
export const lateMs = 250;
