import { ManualClock } from '@meerkat/world';
import { testLimits } from './limits.ts';

// The real functions: a test runner may replace them with fake ones.
const { clearImmediate, clearTimeout, performance, setImmediate, setTimeout } = globalThis;
const realNowMs = performance.now.bind(performance);

/**
 * The clock and event loop of an ensemble, for its members and the clients of
 * `TestEnsemble.client`. Time passes with real time or only by `advance`. While this process is
 * paused, for instance at a breakpoint, time does not pass, so that no session expires.
 *
 * Actions run in events of their own: call `wake` after scheduling one on `clock`.
 */
export class EnsembleTime {
  /** Scheduled actions. After scheduling one from outside of an event, call `wake`. */
  readonly clock: ManualClock;
  readonly #isReal: boolean;
  readonly #startMs: number;
  readonly #realStartMs: number;
  /** Virtual time minus real time, ms. */
  #offsetMs = 0;
  /** Expiry of the current timer in real time, ms; Infinity if there is none. */
  #wakeMs = Number.POSITIVE_INFINITY;
  #timer: NodeJS.Timeout | null = null;
  #immediate: NodeJS.Immediate | null = null;
  #isStopped = false;
  /** Requests to real disks: `advance` waits for them before it moves time forward. */
  #diskRequestsStarted = 0;
  #diskRequestsFinished = 0;
  #advancing: Promise<void> = Promise.resolve();

  /** @param isReal whether time passes with real time, or only by `advance` */
  constructor(isReal: boolean) {
    this.#isReal = isReal;
    this.clock = new ManualClock(Date.now());
    this.#startMs = this.clock.monotonicMs();
    this.#realStartMs = realNowMs();
  }

  /** The current time, ms. It never goes back. */
  nowMs(): number {
    const elapsedMs = this.#isReal ? realNowMs() - this.#realStartMs : 0;
    return Math.max(this.clock.monotonicMs(), this.#startMs + elapsedMs + this.#offsetMs);
  }

  /** Runs due actions in an event that follows soon. */
  wake(): void {
    if (this.#isStopped || this.#immediate !== null) return;
    this.#immediate = setImmediate(() => this.#onImmediate());
  }

  /** Runs `action` once after `delayMs`. Returns a handle for `cancel`. */
  after(delayMs: number, action: () => void): number {
    const behindMs = this.nowMs() - this.clock.monotonicMs();
    const handle = this.clock.after(behindMs + delayMs, action);
    this.wake();
    return handle;
  }

  /** Runs `action` in an event of its own. Resolves with its result or rejects with its error. */
  run<T>(action: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#isStopped) return reject(new Error('Cannot use the ensemble: it is closed'));
      this.after(0, () => {
        try {
          resolve(action());
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  /** Cancels an action that has not run yet. */
  cancel(handle: number): void {
    this.clock.cancelTimer(handle);
  }

  /**
   * Moves time forward by `ms`, from event to event. Members and clients can react between two
   * events. Concurrent calls run one after the other.
   *
   * @param beforeStep called before each step
   */
  advance(ms: number, beforeStep: () => void): Promise<void> {
    this.#advancing = this.#advancing.then(() => this.#advance(ms, beforeStep));
    return this.#advancing;
  }

  /** A request to a real disk has started: `advance` waits for it. */
  diskRequestStarted(): void {
    this.#diskRequestsStarted += 1;
  }

  /** A request to a real disk has finished. */
  diskRequestFinished(): void {
    this.#diskRequestsFinished += 1;
  }

  /** Drops all scheduled actions. */
  stop(): void {
    this.#isStopped = true;
    this.clock.forgetAll();
    if (this.#timer !== null) clearTimeout(this.#timer);
    if (this.#immediate !== null) clearImmediate(this.#immediate);
  }

  async #advance(ms: number, beforeStep: () => void): Promise<void> {
    const untilMs = this.nowMs() + ms;
    let steps = 0;
    while (!this.#isStopped) {
      beforeStep();
      // Without this limit, a client that is never idle would stop time.
      const isForced = steps >= testLimits.stepsPerInstantMax;
      if (!this.#hasDueActions() || isForced) {
        await this.#waitForDisk();
        if (this.nowMs() >= untilMs && (isForced || !this.#hasDueActions())) break;
        this.#skipTo(Math.min(untilMs, isForced ? this.nowMs() + forcedStepMs : this.#nextDueMs()));
        steps = 0;
      }
      steps += 1;
      this.#runDueActions();
      // Lets promises and sockets react before the next step.
      await nextTurn();
    }
  }

  /** Waits for the disk requests that are pending now. */
  async #waitForDisk(): Promise<void> {
    const started = this.#diskRequestsStarted;
    while (this.#diskRequestsFinished < started && !this.#isStopped) await nextTurn();
  }

  /** The time of the next action; Infinity if there is none. */
  #nextDueMs(): number {
    return this.clock.nextDueMs ?? Number.POSITIVE_INFINITY;
  }

  #skipTo(ms: number): void {
    this.#offsetMs += Math.max(0, ms - this.nowMs());
  }

  #onImmediate(): void {
    this.#immediate = null;
    this.#runDueActions();
  }

  #onTimer(): void {
    this.#timer = null;
    this.#runDueActions();
  }

  /** Runs all due actions. */
  #runDueActions(): void {
    if (this.#isStopped) return;
    const stalledMs = realNowMs() - this.#wakeMs;
    if (stalledMs > testLimits.stallMsMax) this.#offsetMs -= stalledMs;
    this.clock.advance(Math.max(0, this.nowMs() - this.clock.monotonicMs()));
    this.#scheduleNextRun();
  }

  #scheduleNextRun(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    this.#wakeMs = Number.POSITIVE_INFINITY;
    const dueMs = this.clock.nextDueMs;
    if (this.#isStopped || dueMs === null) return;
    const delayMs = Math.ceil(dueMs - this.nowMs());
    if (delayMs <= 0) {
      this.wake();
    } else if (this.#isReal) {
      const waitMs = Math.min(delayMs, timerMsMax);
      this.#wakeMs = realNowMs() + waitMs;
      this.#timer = setTimeout(() => this.#onTimer(), waitMs);
    }
  }

  #hasDueActions(): boolean {
    const dueMs = this.clock.nextDueMs;
    return dueMs !== null && dueMs <= this.nowMs();
  }
}

/** Waits until all events that are ready now, including those of sockets, have been processed. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

/** Time moved forward at `stepsPerInstantMax`, ms. */
const forcedStepMs = 10;

/** The longest delay of a timer in Node, ms. */
const timerMsMax = 0x7fffffff;
