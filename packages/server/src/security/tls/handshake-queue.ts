import type { Clock, TimerListener } from '@meerkat/engine';
import { FairQueue } from '../../base/fair-queue.ts';
import { FreshFirstQueue } from '../../base/fresh-first-queue.ts';
import { serverLimits } from '../../base/limits.ts';

/**
 * Schedules the steps of TLS handshakes, each of which takes as long as a hundred requests.
 *
 * A turn of the event loop continues a few handshakes whose bytes have arrived, and then starts new
 * ones. A handshake that waits for its peer holds no place, so a slow or silent peer delays only
 * itself.
 */
export class HandshakeQueue implements TimerListener {
  /** Called when `size` or `freshCount` may have changed. */
  onResize: () => void = () => {};
  readonly #clock: Clock;
  readonly #stepsMax: number;
  readonly #busyTurns: () => number;
  readonly #batch: HandshakeBatch;
  /** With the time of their arrival. */
  readonly #all = new Map<QueuedHandshake, number>();
  readonly #new = new FreshFirstQueue<QueuedHandshake>((one) => this.#all.get(one) as number);
  readonly #ready = new FairQueue<QueuedHandshake>();
  #stepsSinceStart = 0;
  #lastBusyTurns = 0;
  /** Until this time, handshakes advance only in turns without other work. */
  #yieldUntilMs = 0;
  #isScheduled = false;

  /**
   * @param stepsMax number of steps in a turn
   * @param busyTurns returns a number that changes in each turn with work for connected clients
   */
  constructor(
    clock: Clock,
    stepsMax: number,
    busyTurns: () => number,
    batch: HandshakeBatch = { durationMs: serverLimits.tlsHandshakeBatchMs, startsMax: 1 },
  ) {
    this.#batch = batch;
    this.#clock = clock;
    this.#stepsMax = stepsMax;
    this.#busyTurns = busyTurns;
  }

  /** Number of handshakes that wait or are in progress. */
  get size(): number {
    return this.#all.size;
  }

  /** Number of handshakes that wait for their start, and are not late. */
  get freshCount(): number {
    return this.#new.freshCount;
  }

  /** Adds a handshake whose first message has arrived. Returns false if the queue is full. */
  add(handshake: QueuedHandshake): boolean {
    if (this.size >= serverLimits.tlsQueueLengthMax) return false;
    this.#all.set(handshake, this.#clock.monotonicMs());
    this.#new.add(handshake);
    this.onResize();
    this.#schedule();
    return true;
  }

  /** Schedules the next step of a handshake that has started and has bytes to process. */
  onReady(handshake: QueuedHandshake): void {
    if (this.#all.has(handshake)) this.#ready.add(handshake);
    this.#schedule();
  }

  /** Removes a handshake that has ended, if it is in the queue. */
  remove(handshake: QueuedHandshake): void {
    this.#all.delete(handshake);
    this.#new.remove(handshake);
    this.#ready.remove(handshake);
    this.onResize();
  }

  /** Ends the break after a long turn. */
  onTimer(): void {
    this.#onTurn();
  }

  readonly #onTurn = (): void => {
    this.#isScheduled = false;
    const busyTurns = this.#busyTurns();
    const startMs = this.#clock.monotonicMs();
    if (busyTurns === this.#lastBusyTurns || startMs >= this.#yieldUntilMs) {
      this.#advance(startMs + this.#batch.durationMs);
      const costMs = this.#clock.monotonicMs() - startMs;
      this.#yieldUntilMs = startMs + costMs / serverLimits.tlsHandshakeShare;
      if (costMs >= serverLimits.tlsLongTurnMs) this.#takeBreak();
    }
    this.#lastBusyTurns = busyTurns;
    this.#schedule();
  };

  #advance(endMs: number): void {
    for (let left = this.#stepsMax; left > 0 && this.#ready.size > 0; left--) {
      this.#ready.take()?.step();
      this.#stepsSinceStart += 1;
      if (this.#clock.monotonicMs() >= endMs) break;
    }
    // The time limit of a handshake runs from its start, so started ones come first. Peers that
    // always have another byte must not keep new ones out, though.
    if (this.#ready.size > 0 && this.#stepsSinceStart < serverLimits.tlsStepsPerStartMax) return;
    this.#stepsSinceStart = 0;
    const starts = this.#ready.size > 0 ? 1 : this.#batch.startsMax;
    for (let left = starts; left > 0; left--) this.#new.take(this.#clock.monotonicMs())?.start();
    this.onResize();
  }

  /** In an I/O thread, a request needs several turns. Each could wait for another forged chain. */
  #takeBreak(): void {
    this.#isScheduled = true;
    this.#clock.startTimer(serverLimits.tlsBreakMs, this, 0);
  }

  #schedule(): void {
    if (this.#new.size + this.#ready.size === 0 || this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#onTurn);
  }
}

/** The work of one turn. The default suits the engine's thread. */
export interface HandshakeBatch {
  /** Time after which no further step begins, ms. */
  readonly durationMs: number;
  /** Number of handshakes that start if no other waits for a step. */
  readonly startsMax: number;
}

/** A handshake as the queue controls it. */
export interface QueuedHandshake {
  /** The address of the peer. */
  readonly address: string;
  /** Sets up TLS. The handshake calls `onReady` from then on, also for its first message. */
  start(): void;
  /** Processes the bytes that have arrived. */
  step(): void;
}
