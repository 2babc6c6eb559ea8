import { performance } from 'node:perf_hooks';
import { serverLimits } from './limits.ts';

/**
 * Calls the replica once at the end of each turn of the event loop, after the input of all sockets,
 * so that it can answer in batches. When thousands of sockets are ready, a turn takes long: the
 * replica is then also called in between, every `turnMs`.
 */
export class Turn {
  readonly #onTurnEnd: () => void;
  readonly #run: () => void;
  #isScheduled = false;
  #startMs = 0;
  /** Number of turns in which `scheduleEnd` was called. */
  count = 0;

  /** @param onTurnEnd called after each turn in which `scheduleEnd` was called */
  constructor(onTurnEnd: () => void) {
    this.#onTurnEnd = onTurnEnd;
    this.#run = () => {
      this.#isScheduled = false;
      onTurnEnd();
    };
  }

  /** Requests a call at the end of this turn. Cheap if there already was a request. */
  scheduleEnd(): void {
    if (this.#isScheduled) {
      const nowMs = performance.now();
      if (nowMs - this.#startMs < serverLimits.turnMs) return;
      this.#startMs = nowMs;
      this.#onTurnEnd();
      return;
    }
    this.#isScheduled = true;
    this.count += 1;
    this.#startMs = performance.now();
    // Immediates run after the poll phase, in which the callbacks of all ready sockets run.
    setImmediate(this.#run);
  }
}
