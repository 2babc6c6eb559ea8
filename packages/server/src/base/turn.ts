/**
 * Ends each turn of the event loop, after the input of all sockets: the replica answers in batches,
 * and then runs the requests that have waited (`engine/requests/turn-order.ts`).
 *
 * New connections come before both. libuv accepts only one for each poll of the sockets, so a turn
 * that has accepted one polls again. The other clients wait for their replies, which keeps these
 * polls short. Then it admits some of them (`Admission`). A member without a leader takes
 * only one in each turn, because each step of its election waits for a turn. At its start it
 * accepts all: they have gathered during the load, and a full queue in the kernel drops attempts.
 */
export class Turn {
  readonly #onTurnEnd: () => void;
  readonly #isServing: () => boolean;
  #isScheduled = false;
  #hasInput = false;
  #runWaiting: (() => void) | null = null;
  #hasAccepted = false;
  #hasServed = false;
  #admit: ((durationMs: number) => boolean) | null = null;
  /** The time of the first accept in this turn; null before it. */
  #acceptStartMs: number | null = null;
  /** Number of turns in which the replica had work. */
  count = 0;

  /** @param onTurnEnd called after each turn in which `scheduleEnd` was called */
  constructor(onTurnEnd: () => void, isServing: () => boolean = () => true) {
    this.#isServing = isServing;
    this.#onTurnEnd = onTurnEnd;
  }

  /** Requests a call at the end of this turn. Cheap if there already was a request. */
  scheduleEnd(): void {
    this.#hasInput = true;
    this.#schedule();
  }

  /** See `ReplicaHost.requestTurn`. */
  request(run: () => void): void {
    this.#runWaiting = run;
    this.#schedule();
  }

  /**
   * Notes that a client port has accepted a connection, so that more may wait.
   *
   * @param admit called once in each turn, until it returns that no connection is left
   */
  onAccepted(admit: (durationMs: number) => boolean): void {
    this.#hasAccepted = true;
    this.#admit = admit;
    this.#schedule();
  }

  /** Drops the requested call, because the replica's ports are closed. */
  cancel(): void {
    this.#runWaiting = null;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    // Immediates run after the poll phase, in which the callbacks of all ready sockets run.
    setImmediate(this.#end);
  }

  #hasTimeToAccept(): boolean {
    const nowMs = performance.now();
    this.#acceptStartMs ??= nowMs;
    const hasTime = nowMs - this.#acceptStartMs < acceptMs;
    return hasTime && (this.#isServing() || !this.#hasServed);
  }

  readonly #end = (): void => {
    this.#hasServed ||= this.#isServing();
    const pollsAgain = this.#hasAccepted && this.#hasTimeToAccept();
    this.#hasAccepted = false;
    const durationMs = this.#isServing() ? admitMs : 0;
    if (!pollsAgain && this.#admit?.(durationMs) === false) this.#admit = null;
    this.#isScheduled = false;
    if (pollsAgain || this.#admit !== null) this.#schedule();
    if (pollsAgain) return;
    const hasInput = this.#hasInput;
    const runWaiting = this.#runWaiting;
    this.#hasInput = false;
    this.#runWaiting = null;
    this.#acceptStartMs = null;
    if (hasInput || runWaiting !== null) this.count += 1;
    if (hasInput) this.#onTurnEnd();
    runWaiting?.();
  };
}

/**
 * Time in a turn for taking connections from the kernel, where no client can be told from one that
 * has left, ms. The other clients wait meanwhile, so it is far below any timeout.
 */
export const acceptMs = 50;

/** Time in a turn for admitting connections, ms: five times that for requests. */
export const admitMs = 10;
