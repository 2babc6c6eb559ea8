import { type Clock, FairQueue, type TimerListener } from '@meerkat/engine';
import { serverLimits } from '../../base/limits.ts';

/**
 * Limits the share of a thread's time that failing handshakes take.
 *
 * A step that is slow and fails makes its address a suspect, and starts a pause in proportion to
 * its duration. The steps of all suspects wait during the pause; those of others never do. A busy
 * machine makes any step look slow, so this only delays handshakes and refuses none.
 */
export class FailureThrottle implements TimerListener {
  readonly #clock: Clock;
  /** Bounded by the limits of the ports on their handshakes. */
  readonly #waiting = new FairQueue<ThrottledHandshake>();
  /** In the order of their last failure. */
  readonly #suspects = new Set<string>();
  #pauseEndMs = 0;
  #hasTimer = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs the next step of a handshake, now or later. */
  schedule(handshake: ThrottledHandshake): void {
    const isSuspect = handshake.isSuspect || this.#suspects.has(handshake.address);
    const isPaused = this.#hasTimer || this.#clock.monotonicMs() < this.#pauseEndMs;
    if (!isSuspect || !isPaused) return this.#run(handshake);
    this.#waiting.add(handshake);
    this.#startTimer();
  }

  /** Forgets a handshake that has ended. */
  remove(handshake: ThrottledHandshake): void {
    this.#waiting.remove(handshake);
  }

  /** Runs one waiting step, unless the pause has become longer. */
  onTimer(): void {
    this.#hasTimer = false;
    const next = this.#clock.monotonicMs() < this.#pauseEndMs ? undefined : this.#waiting.take();
    if (next !== undefined) this.#run(next);
    this.#startTimer();
  }

  #run(handshake: ThrottledHandshake): void {
    const { tlsSlowStepMs, tlsPauseFactor, tlsPauseMsMax, tlsDebtorsMax } = serverLimits;
    const startMs = this.#clock.monotonicMs();
    handshake.step();
    const endMs = this.#clock.monotonicMs();
    if (endMs - startMs < tlsSlowStepMs || !handshake.hasFailed()) return;
    const pauseMs = Math.max(0, this.#pauseEndMs - endMs) + tlsPauseFactor * (endMs - startMs);
    this.#pauseEndMs = endMs + Math.min(pauseMs, tlsPauseMsMax);
    this.#suspects.delete(handshake.address);
    const [oldest = ''] = this.#suspects.add(handshake.address);
    if (this.#suspects.size > tlsDebtorsMax) this.#suspects.delete(oldest);
  }

  #startTimer(): void {
    if (this.#hasTimer || this.#waiting.size === 0) return;
    this.#hasTimer = true;
    this.#clock.startTimer(Math.max(1, this.#pauseEndMs - this.#clock.monotonicMs()), this, 0);
  }
}

/** A handshake as the throttle controls it. */
export interface ThrottledHandshake {
  /** The address of the peer. */
  readonly address: string;
  /** Whether it waits during pauses even if its address has not failed before. */
  readonly isSuspect: boolean;
  /** Processes the bytes that have arrived. */
  step(): void;
  /** Whether it is closed or has an invalid chain. */
  hasFailed(): boolean;
}
