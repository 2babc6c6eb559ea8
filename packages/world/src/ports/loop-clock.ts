import type { TimerListener } from '@meerkat/engine';
import type { ManualClock } from './manual-clock.ts';
import { ProcessClock } from './process-clock.ts';

export interface LoopOptions {
  /** The most sockets that one poll reports. libuv has 1,024. */
  readonly socketsPerPoll: number;
  /** The processor time that the process gets in each 100 ms, as in a container; 100 for all. */
  readonly quotaMs: number;
}

type Action = () => void;

/**
 * The clock of a process whose events pass through a loop like libuv's, and whose work takes time.
 * A plain `ProcessClock` runs events in the order in which they become due. An iteration of the
 * loop has three phases instead:
 *
 * 1. The timers that are due run.
 * 2. A poll reports some of the ready sockets. Each is read, and a listening one accepts one
 *    connection. After a full poll comes another, up to 48 times.
 * 3. The turn ends. The server's `Turn` leaves that to the next iteration if a connection was
 *    accepted, up to 64 times in a row.
 */
export class LoopClock extends ProcessClock {
  /** Returns the sum of the work that the process has done, ms. The clock advances with it. */
  meter: () => number = () => 0;
  readonly #shared: ManualClock;
  readonly #options: LoopOptions;
  /** By handle. */
  readonly #dueTimers = new Map<number, Action>();
  /** The input of each ready socket. The socket that has waited longest is the first. */
  readonly #ready = new Map<number, Action[]>();
  /** The sockets among these that listen. */
  readonly #listening = new Set<number>();
  #turnEnds: Action[] = [];
  /** The rest of the present iterations; null while the loop waits for an event. */
  #callbacks: Iterator<Action> | null = null;
  #hasAccepted = false;
  #meteredMs = 0;
  /** Until when the work so far lasts. During a callback, that is ahead of the shared clock. */
  #busyUntilMs = 0;
  #quota = { period: 0, usedMs: 0 };
  #timersFromMs = 0;

  constructor(shared: ManualClock, options: LoopOptions) {
    super(shared);
    this.#shared = shared;
    this.#options = options;
  }

  /** A process whose timers are held back counts as paused, because it can meet no deadline. */
  override get isPaused(): boolean {
    return super.isPaused || this.#areTimersHeld;
  }

  override monotonicMs(): number {
    return this.#shared.monotonicMs() + this.#aheadMs();
  }

  override startTimer(delayMs: number, listener: TimerListener, token: number): number {
    const handle = super.after(this.#aheadMs() + delayMs, () => {
      this.#dueTimers.set(handle, () => listener.onTimer(token));
      this.#wake();
    });
    return handle;
  }

  override cancelTimer(handle: number): void {
    super.cancelTimer(handle);
    this.#dueTimers.delete(handle);
    this.#ready.delete(-handle);
  }

  /** A poll reports the end of work in the background, such as a sync, like a socket. */
  override after(delayMs: number, action: Action): number {
    const handle = super.after(delayMs, () => this.onInput(-handle, action));
    return handle;
  }

  override onInput(socket: number, action: Action): void {
    const input = this.#ready.get(socket);
    if (input === undefined) this.#ready.set(socket, [action]);
    else input.push(action);
    this.#wake();
  }

  override onConnection(socket: number, accept: Action): void {
    this.#listening.add(socket);
    this.onInput(socket, accept);
  }

  /** A call at the end of a turn runs `action` at the end of the next, like `setImmediate`. */
  override atTurnEnd(action: Action): void {
    this.#turnEnds.push(action);
    this.#wake();
  }

  /** Runs no timer for `ms`. The process still handles its input, and ends its turns. */
  holdTimers(ms: number): void {
    this.#timersFromMs = this.#shared.monotonicMs() + ms;
    super.after(ms, () => this.#wake());
  }

  get #areTimersHeld(): boolean {
    return this.#shared.monotonicMs() < this.#timersFromMs;
  }

  get #hasDueTimers(): boolean {
    return this.#dueTimers.size > 0 && !this.#areTimersHeld;
  }

  #wake(): void {
    if (this.#callbacks !== null) return;
    this.#callbacks = this.#iterate();
    super.after(this.#aheadMs(), this.#runNext);
  }

  /** Each callback is an event of the shared clock, so that packets arrive in between. */
  readonly #runNext = (): void => {
    const next = this.#callbacks?.next();
    if (next === undefined || next.done) {
      this.#callbacks = null;
      return;
    }
    next.value();
    super.after(Math.max(this.#aheadMs(), this.#throttledMs()), this.#runNext);
  };

  *#iterate(): Generator<Action> {
    let acceptingPolls = 0;
    while (this.#hasDueTimers || this.#ready.size > 0 || this.#turnEnds.length > 0) {
      if (this.#hasDueTimers) yield* this.#timers();
      this.#hasAccepted = false;
      for (let polls = 0, isFull = true; isFull && polls < fullPollsMax; polls++) {
        const sockets = Array.from(this.#ready.keys()).slice(0, this.#options.socketsPerPoll);
        for (const socket of sockets) yield () => this.#read(socket);
        isFull = sockets.length === this.#options.socketsPerPoll;
      }
      if (this.#hasAccepted && ++acceptingPolls <= acceptingPollsMax) continue;
      acceptingPolls = 0;
      const turnEnds = this.#turnEnds;
      this.#turnEnds = [];
      yield* turnEnds;
    }
  }

  *#timers(): Generator<Action> {
    for (const [handle, action] of Array.from(this.#dueTimers)) {
      // An earlier timer may have cancelled it.
      if (this.#dueTimers.delete(handle)) yield action;
    }
  }

  #read(socket: number): void {
    const input = this.#ready.get(socket) ?? [];
    this.#ready.delete(socket);
    if (this.#listening.has(socket)) {
      this.#hasAccepted = true;
      if (input.length > 1) this.#ready.set(socket, input.splice(1));
    }
    this.#charge(readMs);
    for (const action of input) action();
  }

  /** Returns by how much the work of the process has run ahead of the shared clock, ms. */
  #aheadMs(): number {
    const meteredMs = this.meter();
    if (meteredMs > this.#meteredMs) this.#charge(meteredMs - this.#meteredMs);
    this.#meteredMs = meteredMs;
    return Math.max(0, this.#busyUntilMs - this.#shared.monotonicMs());
  }

  #charge(ms: number): void {
    const nowMs = Math.max(this.#busyUntilMs, this.#shared.monotonicMs());
    this.#busyUntilMs = nowMs + ms;
    const period = Math.floor(nowMs / periodMs);
    // A callback is not interrupted, so the next periods pay for what it has used too much.
    const givenMs = (period - this.#quota.period) * this.#options.quotaMs;
    this.#quota = { period, usedMs: Math.max(0, this.#quota.usedMs - givenMs) + ms };
  }

  /** Returns the time until the process gets the processor again, ms. */
  #throttledMs(): number {
    const { period, usedMs } = this.#quota;
    const nextPeriod = period + Math.floor(usedMs / this.#options.quotaMs);
    return this.#options.quotaMs < periodMs
      ? nextPeriod * periodMs - this.#shared.monotonicMs()
      : 0;
  }
}

/** libuv's limit, in `uv__io_poll`. */
const fullPollsMax = 48;
/** The limit of the server's `Turn`. */
const acceptingPollsMax = 64;
/**
 * The time that it takes to read a socket, or to accept a connection. A binary fraction is exact.
 */
const readMs = 1 / 32;
const periodMs = 100;
