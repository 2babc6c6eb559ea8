import type { Clock, TimerListener } from '../../base/ports.ts';

/**
 * Divides the sending of a history into slices with pauses. The network alone does not do that: a
 * learner that reads quickly would get a whole snapshot in one turn, while all clients wait.
 */
export class StreamSlices implements TimerListener {
  readonly #clock: Clock;
  readonly #sliceMs: number;
  readonly #resume: () => void;
  #endMs = 0;
  #timer: number | null = null;

  /** @param resume called at the end of a pause */
  constructor(clock: Clock, sliceMs: number, resume: () => void) {
    this.#clock = clock;
    this.#sliceMs = sliceMs;
    this.#resume = resume;
  }

  /** Begins a slice. Returns false during a pause. */
  begin(): boolean {
    this.#endMs = this.#clock.monotonicMs() + this.#sliceMs;
    return this.#timer === null;
  }

  /** Returns whether the slice has time left. If not, a pause begins. */
  mayContinue(): boolean {
    if (this.#clock.monotonicMs() < this.#endMs) return true;
    this.#timer = this.#clock.startTimer(1, this, 0);
    return false;
  }

  onTimer(): void {
    this.#timer = null;
    this.#resume();
  }

  close(): void {
    if (this.#timer !== null) this.#clock.cancelTimer(this.#timer);
  }
}
