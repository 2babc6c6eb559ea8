import { type Clock, FairQueue, type TimerListener } from '@meerkat/engine';
import { serverLimits } from '../../base/limits.ts';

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
  /** The handshakes whose socket has come with its first message, until their first step. */
  readonly #unstarted = new Set<SteppedHandshake>();
  readonly #ready = new FairQueue<SteppedHandshake>();
  #stepsSinceStart = 0;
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

  /** Number of handshakes that have come with their first message, and wait for a step. */
  get unstartedCount(): number {
    return this.#unstarted.size;
  }

  /**
   * Adds a handshake whose first message has arrived. Returns false if there are too many.
   *
   * @param isPrompt whether the message has come with the socket. Other handshakes take no room, or
   * silent peers could fill the thread by sending their messages together
   */
  add(handshake: SteppedHandshake, isPrompt: boolean): boolean {
    if (this.size >= serverLimits.tlsHandshakesMax) return false;
    this.#all.add(handshake);
    (isPrompt ? this.#unstarted : this.#ready).add(handshake);
    this.onResize();
    this.#schedule();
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
      const next = this.#takeNext();
      if (next === undefined) break;
      next.step();
      if (this.#clock.monotonicMs() >= endMs) break;
    }
    this.onResize();
  }

  /** The time limit of a handshake runs from its start, so started ones come first. */
  #takeNext(): SteppedHandshake | undefined {
    const [unstarted] = this.#unstarted;
    const mustWait = this.#ready.size > 0 && this.#stepsSinceStart++ < stepsPerStartMax;
    if (unstarted === undefined || mustWait) return this.#ready.take();
    this.#stepsSinceStart = 0;
    this.#unstarted.delete(unstarted);
    return unstarted;
  }

  /** In an I/O thread, a request needs several turns. Each could wait for another forged chain. */
  #takeBreak(): void {
    this.#isScheduled = true;
    this.#clock.startTimer(breakMs, this, 0);
  }

  #schedule(): void {
    if (this.#ready.size + this.#unstarted.size === 0 || this.#isScheduled) return;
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
  /** Sets up TLS at the first call, and processes the bytes that have arrived at later ones. */
  step(): void;
}

/**
 * Peers that always have another byte must not keep new clients out. An ordinary handshake needs
 * two or three steps after its start, so those that have started still get ahead.
 */
export const stepsPerStartMax = 4;

/** After a turn this long, as for a forged chain, all handshakes take a break. */
export const longTurnMs = 30;
export const breakMs = 10;
