import type { Clock, TimerListener } from '@meerkat/engine';
import type { ManualClock } from './manual-clock.ts';

/** How the clock of a process differs from the shared clock. */
export interface ProcessClockOptions {
  /** How fast it runs: 1.01 counts a second in 990 ms. */
  readonly rate?: number;
  /** How far its wall clock is ahead, ms. */
  readonly wallOffsetMs?: number;
}

/**
 * Virtual time as one simulated process sees it. Owns the process's pending timers: none fires
 * after it is stopped, while the shared clock keeps running.
 */
export class ProcessClock implements Clock {
  /** How far the wall clock is ahead, ms; it may jump. */
  wallOffsetMs: number;
  readonly #clock: ManualClock;
  readonly #rate: number;
  readonly #startedMs: number;
  #isStopped = false;
  #pausedUntilMs = 0;
  /** The timer that runs the postponed actions. */
  #wake = 0;
  /** Actions that became due during a pause, in order. */
  readonly #postponed: Postponed[] = [];

  constructor(clock: ManualClock, options: ProcessClockOptions = {}) {
    this.#clock = clock;
    this.#rate = options.rate ?? 1;
    this.wallOffsetMs = options.wallOffsetMs ?? 0;
    this.#startedMs = clock.monotonicMs();
  }

  /** Whether the process is gone. */
  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Whether the process is paused at the moment. */
  get isPaused(): boolean {
    return this.#postponed.length > 0 || this.#pausedMs > 0;
  }

  monotonicMs(): number {
    const sinceMs = this.#clock.monotonicMs() - this.#startedMs;
    return this.#startedMs + sinceMs * this.#rate;
  }

  wallMs(): number {
    return Math.floor(this.#clock.wallMs() + this.wallOffsetMs);
  }

  startTimer(delayMs: number, listener: TimerListener, token: number): number {
    return this.after(delayMs / this.#rate, () => listener.onTimer(token));
  }

  cancelTimer(handle: number): void {
    this.#clock.cancelTimer(handle);
    if (this.#postponed.length === 0) return;
    const index = this.#postponed.findIndex((postponed) => postponed.handle === handle);
    if (index >= 0) this.#postponed.splice(index, 1);
  }

  /** Runs `action` after `delayMs` on the shared clock. A pause postpones it; a stop cancels it. */
  after(delayMs: number, action: () => void): number {
    const handle = this.#clock.after(delayMs, () => this.#run(handle, action));
    return handle;
  }

  /** Runs `action` for the input of a socket. Only a `LoopClock` tells the sockets apart. */
  onInput(_socket: number, action: () => void): void {
    this.after(0, action);
  }

  /** Runs `accept` for a connection that waits at a listening socket. */
  onConnection(_socket: number, accept: () => void): void {
    this.after(0, accept);
  }

  /** Runs `action` after the events that are due. */
  atTurnEnd(action: () => void): void {
    this.after(0, action);
  }

  /**
   * Pauses the process for `ms`, like SIGSTOP. Actions that are due run after the pause. `Infinity`
   * lasts until `resume`.
   */
  pause(ms: number): void {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, this.#clock.monotonicMs() + ms);
  }

  /** Keeps the process busy for `ms`, after any work or pause that it is in. */
  work(ms: number): void {
    this.pause(this.#pausedMs + ms);
  }

  /** Ends a pause early, like SIGCONT. */
  resume(): void {
    if (this.#pausedMs === 0) return;
    this.#pausedUntilMs = 0;
    if (this.#postponed.length > 0) this.#wakeIn(0);
  }

  /** Stops the process. */
  stop(): void {
    this.#isStopped = true;
  }

  #run(handle: number, action: () => void): void {
    if (this.#isStopped) return;
    if (this.#postponed.length > 0 || this.#pausedMs > 0) {
      this.#postponed.push({ handle, action });
      if (this.#postponed.length === 1) this.#wakeIn(this.#pausedMs);
    } else {
      action();
    }
  }

  /**
   * Runs the postponed actions one by one after a pause. Actions that become due meanwhile queue
   * after them.
   */
  #runPostponed(): void {
    if (this.#isStopped) return;
    if (this.#pausedMs === 0) this.#postponed.shift()?.action();
    if (this.#postponed.length > 0) this.#wakeIn(this.#pausedMs);
  }

  #wakeIn(ms: number): void {
    this.#clock.cancelTimer(this.#wake);
    if (ms < Number.POSITIVE_INFINITY)
      this.#wake = this.#clock.after(ms, () => this.#runPostponed());
  }

  get #pausedMs(): number {
    return Math.max(0, this.#pausedUntilMs - this.#clock.monotonicMs());
  }
}

interface Postponed {
  readonly handle: number;
  readonly action: () => void;
}
