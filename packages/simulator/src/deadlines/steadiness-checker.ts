import { Violation } from '@meerkat/world';

/**
 * Checks that no role, learner connection or client connection is lost once the faults have ended
 * and all clients have been served for a while.
 */
export class SteadinessChecker {
  readonly #graceMs: number;
  readonly #electionMs: number;
  #steadyFromMs = Number.POSITIVE_INFINITY;

  constructor(tickTimeMs: number) {
    this.#graceMs = graceTicks * tickTimeMs;
    this.#electionMs = electionTicks * tickTimeMs;
  }

  /** Records that the faults have ended and all clients are served. */
  begin(nowMs: number): void {
    this.#steadyFromMs = nowMs + this.#graceMs;
  }

  /** Records that faults are injected again. */
  stop(): void {
    this.#steadyFromMs = Number.POSITIVE_INFINITY;
  }

  /**
   * Reports a lost role, learner connection or client connection.
   *
   * @throws Violation when there have been no faults for long enough
   */
  onLost(what: string, nowMs: number): void {
    // A leader that has used up the zxids of its epoch has to begin another one.
    if (what.includes('zxidsExhausted') && this.#steadyFromMs !== Number.POSITIVE_INFINITY) {
      this.#steadyFromMs = Math.max(this.#steadyFromMs, nowMs + this.#electionMs);
    }
    if (nowMs < this.#steadyFromMs) return;
    throw new Violation('no role or connection is lost without faults', what);
  }
}

/** How long an earlier fault may still have an effect. */
const graceTicks = 5;
/** Time for an election and for synchronising all members, whose limit is 10 ticks. */
const electionTicks = 20;
