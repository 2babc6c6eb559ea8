import type { Clock, TimerListener } from '@meerkat/engine';
import { serverLimits } from '../../base/limits.ts';
import { FairQueue } from './fair-queue.ts';

/**
 * Schedules TLS handshakes, each of which takes as long as a hundred requests.
 *
 * At most one starts in a turn of the event loop. A handshake reads from its socket only while it
 * has one of a few slots, which limits the work in a turn. It cannot keep the slot: when another
 * one needs it, the oldest is suspended until it is next. So a peer that is slow or silent delays
 * only itself.
 */
export class HandshakeQueue implements TimerListener {
  readonly #clock: Clock;
  readonly #slots: number;
  readonly #busyTurns: () => number;
  readonly #waiting = new FairQueue<QueuedHandshake>();
  /** In the order in which they have received their slots. */
  readonly #active = new Set<QueuedHandshake>();
  readonly #suspended = new FairQueue<QueuedHandshake>();
  #lastBusyTurns = 0;
  /** Until this time, a handshake starts only in a turn without other work. */
  #yieldUntilMs = 0;
  #isScheduled = false;
  #timer = 0;

  /** @param busyTurns returns the number of turns so far in which the replica had input */
  constructor(clock: Clock, slots: number, busyTurns: () => number) {
    this.#clock = clock;
    this.#slots = slots;
    this.#busyTurns = busyTurns;
  }

  /** Number of handshakes that wait or are in progress. */
  get size(): number {
    return this.#waiting.size + this.#active.size + this.#suspended.size;
  }

  /** Adds a handshake whose first message has arrived. Returns false if the queue is full. */
  add(handshake: QueuedHandshake): boolean {
    if (this.size >= serverLimits.tlsQueueLengthMax) return false;
    this.#waiting.add(handshake);
    this.#schedule();
    return true;
  }

  /** Removes a handshake that has ended, if it is in the queue. */
  remove(handshake: QueuedHandshake): void {
    this.#waiting.remove(handshake);
    this.#active.delete(handshake);
    this.#suspended.remove(handshake);
  }

  /** Passes up to half of the slots to suspended handshakes. */
  onTimer(): void {
    this.#timer = 0;
    for (let left = Math.min(this.#suspended.size, this.#slots / 2); left > 0; left--) {
      this.#activateNext(this.#suspended)?.setReading(true);
    }
    this.#schedule();
  }

  readonly #onTurn = (): void => {
    this.#isScheduled = false;
    const busyTurns = this.#busyTurns();
    const startMs = this.#clock.monotonicMs();
    if (busyTurns === this.#lastBusyTurns || startMs >= this.#yieldUntilMs) {
      this.#activateNext(this.#waiting)?.start();
      // Node answers the first message in a tick before this one. That is about half of the work;
      // the other half runs in a callback of the socket, where it cannot be measured.
      process.nextTick(() => {
        const costMs = 2 * (this.#clock.monotonicMs() - startMs);
        this.#yieldUntilMs = startMs + costMs / serverLimits.tlsHandshakeShare;
      });
    }
    this.#lastBusyTurns = busyTurns;
    this.#schedule();
  };

  #activateNext(queue: FairQueue<QueuedHandshake>): QueuedHandshake | undefined {
    const next = queue.take();
    if (next === undefined) return undefined;
    const [oldest] = this.#active;
    if (oldest !== undefined && this.#active.size >= this.#slots) {
      this.#active.delete(oldest);
      this.#suspended.add(oldest);
      oldest.setReading(false);
    }
    this.#active.add(next);
    return next;
  }

  #schedule(): void {
    if (this.#suspended.size > 0 && this.#timer === 0)
      this.#timer = this.#clock.startTimer(serverLimits.tlsSlotRotationMs, this, 0);
    if (this.#waiting.size === 0 || this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#onTurn);
  }
}

/** A handshake as the queue controls it. */
export interface QueuedHandshake {
  /** The address of the peer. */
  readonly address: string;
  /** Answers the first message, and reads from then on. */
  start(): void;
  /** Suspends or resumes the handshake. */
  setReading(reading: boolean): void;
}
