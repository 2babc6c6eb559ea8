import { type Clock, FairQueue, type TimerListener } from '@meerkat/engine';

/**
 * Runs the steps of the TLS handshakes of one thread, each of which takes as long as a hundred
 * requests. **A turn runs the steps whose bytes have arrived for one slice, and addresses take
 * turns.** A handshake that waits for its peer holds no place, so a slow or silent peer delays only
 * itself. New clients wait in the `AdmissionQueue`, which passes on only a few at a time.
 */
export class HandshakeSteps implements TimerListener {
  /** Called when `size` or `unstartedCount` may have changed. */
  onResize: () => void = () => {};
  readonly #clock: Clock;
  readonly #options: StepOptions;
  readonly #all = new Set<SteppedHandshake>();
  readonly #unstarted = new Set<SteppedHandshake>();
  readonly #ready = new FairQueue<SteppedHandshake>();
  #lastBusyTurns = 0;
  /** Until this time, handshakes advance only in turns without other work. */
  #yieldUntilMs = 0;
  #isScheduled = false;

  constructor(clock: Clock, options: StepOptions) {
    this.#clock = clock;
    this.#options = options;
  }

  /** Number of handshakes whose first message has arrived, and that have not ended. */
  get size(): number {
    return this.#all.size;
  }

  /** Number of those that wait for their first step. */
  get unstartedCount(): number {
    return this.#unstarted.size;
  }

  /** Adds a handshake whose first message has arrived. Returns false if there are too many. */
  add(handshake: SteppedHandshake): boolean {
    if (this.size >= handshakesMax) return false;
    this.#all.add(handshake);
    this.#unstarted.add(handshake);
    this.onResize();
    this.onReady(handshake);
    return true;
  }

  /** Schedules the next step of a handshake that has bytes to process. */
  onReady(handshake: SteppedHandshake): void {
    if (this.#all.has(handshake)) this.#ready.add(handshake);
    this.#schedule();
  }

  /** Forgets a handshake that has ended. */
  remove(handshake: SteppedHandshake): void {
    this.#all.delete(handshake);
    this.#unstarted.delete(handshake);
    this.#ready.remove(handshake);
    this.onResize();
  }

  /** Ends the break after a long turn. */
  onTimer(): void {
    this.#onTurn();
  }

  readonly #onTurn = (): void => {
    this.#isScheduled = false;
    const busyTurns = this.#options.busyTurns();
    const startMs = this.#clock.monotonicMs();
    if (busyTurns === this.#lastBusyTurns || startMs >= this.#yieldUntilMs) {
      this.#advance(startMs + this.#options.sliceMs);
      const costMs = this.#clock.monotonicMs() - startMs;
      // Connected clients get as much time as the handshakes took, if they need it.
      this.#yieldUntilMs = startMs + 2 * costMs;
      if (costMs >= longTurnMs) this.#takeBreak();
    }
    this.#lastBusyTurns = busyTurns;
    this.#schedule();
  };

  #advance(endMs: number): void {
    for (let left = this.#options.stepsMax; left > 0; left--) {
      const next = this.#ready.take();
      if (next === undefined) break;
      if (this.#unstarted.delete(next)) next.start();
      else next.step();
      if (this.#clock.monotonicMs() >= endMs) break;
    }
    this.onResize();
  }

  /** In an I/O thread, a request needs several turns. Each could wait for another forged chain. */
  #takeBreak(): void {
    this.#isScheduled = true;
    this.#clock.startTimer(breakMs, this, 0);
  }

  #schedule(): void {
    if (this.#ready.size === 0 || this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#onTurn);
  }
}

/** The work of one turn. */
export interface StepOptions {
  readonly stepsMax: number;
  /** Time after which no further step begins, ms. */
  readonly sliceMs: number;
  /** Returns a number that changes in each turn with work for connected clients. */
  readonly busyTurns: () => number;
}

/** A handshake as `HandshakeSteps` controls it. */
export interface SteppedHandshake {
  /** The address of the peer. */
  readonly address: string;
  /** Sets up TLS. The handshake calls `onReady` from then on, also for its first message. */
  start(): void;
  /** Processes the bytes that have arrived. */
  step(): void;
}

/** Bounds the memory that silent peers can hold. It is the supported load of a whole core. */
export const handshakesMax = 10_000;

/** Only a forged chain makes a turn this long. All handshakes then take a break. */
export const longTurnMs = 30;
export const breakMs = 10;
