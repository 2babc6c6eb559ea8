import { ApiError, internalError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { ToAdmin, ToMain } from './messages.ts';

/**
 * Answers the queries of one admin thread, in the main thread. All queries together run for
 * `sliceMs`, taking turns step by step, and then rest, so that clients are served in between.
 */
export class QueryRunner<Set> {
  readonly #answers: Set;
  readonly #host: QueryRunnerHost;
  /** The unfinished queries. `MainThread` limits their number. */
  readonly #queries = new Map<number, Steps>();
  /** The ids of those that can continue, in order. */
  readonly #ready: number[] = [];
  #isScheduled = false;
  /** Time spent on queries since the last rest, ms. */
  #spentMs = 0;

  constructor(answers: Set, host: QueryRunnerHost) {
    this.#answers = answers;
    this.#host = host;
  }

  /** Handles a message of the admin thread. */
  onMessage(message: ToMain): void {
    if (message.kind === 'tell') return this.#guard(() => this.#call(message.name, message.args));
    if (message.kind === 'cancel') return this.#cancel(message.id);
    if (message.kind === 'ask') {
      this.#queries.set(message.id, this.#stepsOf(message.name, message.args));
    }
    this.#ready.push(message.id);
    this.#schedule();
  }

  /** Ends all queries, which runs their `finally` blocks. */
  close(): void {
    for (const id of this.#queries.keys()) this.#cancel(id);
  }

  #call(name: string, args: unknown[]): unknown {
    return (this.#answers[name as keyof Set] as (...args: unknown[]) => unknown)(...args);
  }

  *#stepsOf(name: string, args: unknown[]): Steps {
    const answer = this.#call(name, args);
    return isGenerator(answer) ? yield* answer : answer;
  }

  #cancel(id: number): void {
    this.#guard(() => this.#queries.get(id)?.return(undefined));
    this.#queries.delete(id);
  }

  #schedule(): void {
    if (this.#isScheduled || this.#ready.length === 0) return;
    this.#isScheduled = true;
    const { sliceMs, restMs, restMsMax } = adminLimits;
    // Some steps are longer than a slice. A series of them must not keep the thread from clients.
    const excessMs = Math.floor(this.#spentMs - sliceMs);
    const delayMs = excessMs < 0 ? 0 : Math.min(restMs + excessMs, restMsMax);
    if (delayMs > 0) this.#spentMs = 0;
    this.#host.schedule(() => this.#runSlice(), delayMs);
  }

  #runSlice(): void {
    const startMs = this.#host.nowMs() - this.#spentMs;
    while (this.#spentMs < adminLimits.sliceMs) {
      const id = this.#ready.shift();
      if (id === undefined) break;
      this.#step(id);
      this.#spentMs = this.#host.nowMs() - startMs;
    }
    this.#isScheduled = false;
    this.#schedule();
  }

  #step(id: number): void {
    try {
      const step = this.#queries.get(id)?.next();
      if (step === undefined) return;
      if (step.done === true) this.#finish(id, step.value);
      else if (step.value === undefined) this.#ready.push(id);
      else this.#host.send({ kind: 'part', id, value: step.value });
    } catch (error) {
      this.#fail(id, error);
    }
  }

  #finish(id: number, value: unknown): void {
    this.#queries.delete(id);
    if (!(value instanceof Promise)) return this.#host.send({ kind: 'result', id, value });
    value.then((result) => this.#finish(id, result)).catch((error) => this.#fail(id, error));
  }

  #fail(id: number, error: unknown): void {
    this.#cancel(id);
    const isExpected = error instanceof ApiError;
    if (!isExpected) this.#host.onError(error);
    const { code, message, hint, status, details } = isExpected ? error : internalError();
    this.#host.send({ kind: 'error', id, error: { code, message, hint, status, details } });
  }

  #guard(action: () => unknown): void {
    try {
      action();
    } catch (error) {
      this.#host.onError(error);
    }
  }
}

/** The services that a `QueryRunner` needs. */
export interface QueryRunnerHost {
  send(message: ToAdmin): void;
  /** A monotonic time with fractions, ms. */
  nowMs(): number;
  /** Calls `run` after a delay, or at the end of this turn if the delay is 0. */
  schedule(run: () => void, delayMs: number): void;
  /** An answer has thrown something other than an `ApiError`. */
  onError(error: unknown): void;
}

type Steps = Generator<unknown, unknown, undefined>;

function isGenerator(value: unknown): value is Steps {
  return Object.prototype.toString.call(value) === '[object Generator]';
}
