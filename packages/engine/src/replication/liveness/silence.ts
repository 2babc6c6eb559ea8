import type { Clock, TimerListener } from '../../base/ports.ts';

/** The party that waits to hear something. */
export interface SilenceWatcher {
  /** Returns the monotonic time of the last sign of life, ms. */
  heardMs(): number;
  /** Returns the present timeout, ms. */
  limitMs(): number;
  /** The limit is reached. No further call follows. */
  onSilent(): void;
}

/**
 * Notices to the millisecond that a silence has reached its limit. A long pause of this process
 * does not count, because it has asked and read nothing meanwhile. One below a tenth of the limit
 * does: the process runs between such pauses, and they would add up.
 */
export class Silence implements TimerListener {
  readonly #clock: Clock;
  readonly #stepMs: number;
  readonly #watcher: SilenceWatcher;
  #sinceMs = 0;
  #dueMs = 0;
  #timer = 0;

  /** @param stepMs the longest time between two checks, and so the longest pause that may count */
  constructor(clock: Clock, stepMs: number, watcher: SilenceWatcher) {
    this.#clock = clock;
    this.#stepMs = stepMs;
    this.#watcher = watcher;
  }

  /** Counts from now. */
  start(): void {
    this.#sinceMs = this.#clock.monotonicMs();
    this.#checkAfter(Math.min(this.#stepMs, this.#watcher.limitMs()));
  }

  /** Checks soon, because the limit may have shrunk. */
  check(): void {
    if (this.#timer !== 0 && this.#dueMs > this.#clock.monotonicMs()) this.#checkAfter(0);
  }

  stop(): void {
    this.#clock.cancelTimer(this.#timer);
    this.#timer = 0;
  }

  onTimer(): void {
    const nowMs = this.#clock.monotonicMs();
    const lateMs = nowMs - this.#dueMs;
    const limitMs = this.#watcher.limitMs();
    const pausedMs =
      lateMs > Math.max(lateMsMax, Math.min(limitMs / 10, this.#stepMs)) ? lateMs : 0;
    this.#timer = 0;
    this.#sinceMs = Math.min(nowMs, Math.max(this.#sinceMs, this.#watcher.heardMs()) + pausedMs);
    const leftMs = this.#sinceMs + limitMs - nowMs;
    if (leftMs > 0) this.#checkAfter(Math.min(this.#stepMs, Math.ceil(leftMs)));
    else this.#watcher.onSilent();
  }

  #checkAfter(delayMs: number): void {
    this.stop();
    this.#dueMs = this.#clock.monotonicMs() + delayMs;
    this.#timer = this.#clock.startTimer(delayMs, this, 0);
  }
}

/** Each timer is a little late. Up to this, that is never taken for a pause, ms. */
const lateMsMax = 50;
