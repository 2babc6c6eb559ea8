import type { TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../until.ts';
import { applicationPatienceMs } from './programs.ts';

/** The pause between two steps, which leaves the processor to the servers, ms. */
const pauseMs = 100;

/** Repeats a step of an application in the background. No step may fail. */
export class SteadyWork {
  #doneCount = 0;
  #isStopping = false;
  #hasEnded = false;
  readonly #ended: Promise<void>;

  /** @param step gets its number, from 0 */
  constructor(t: TestContext, step: (index: number) => Promise<unknown>) {
    this.#ended = this.#repeat(step, t.signal);
    const end = (): void => {
      this.#hasEnded = true;
    };
    this.#ended.then(end, end);
  }

  /** Waits for five more steps. Rejects with the error of a step. */
  async untilProgress(): Promise<void> {
    const goal = this.#doneCount + 5;
    await until('the application makes progress', () => this.#hasEnded || this.#doneCount >= goal, {
      deadlineMs: applicationPatienceMs,
    });
    if (this.#hasEnded) await this.#ended;
  }

  /** Ends the work and returns the number of steps. Rejects with the error of a step. */
  async stop(): Promise<number> {
    this.#isStopping = true;
    await this.#ended;
    return this.#doneCount;
  }

  async #repeat(step: (index: number) => Promise<unknown>, signal: AbortSignal): Promise<void> {
    while (!this.#isStopping) {
      await step(this.#doneCount);
      this.#doneCount++;
      await delay(pauseMs, undefined, { signal });
    }
  }
}
