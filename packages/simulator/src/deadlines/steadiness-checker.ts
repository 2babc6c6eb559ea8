import { Violation } from '@meerkat/world';
import type { LimitTicks } from '../members/rare-settings.ts';

/**
 * Checks that no role, learner connection or client connection is lost once the faults have ended
 * and all clients have been served for a while.
 */
export class SteadinessChecker {
  /** How long an earlier fault may still have an effect. */
  readonly #graceMs: number;
  /** Time for an election and for synchronising all members. */
  readonly #electionMs: number;
  #steadyFromMs = Number.POSITIVE_INFINITY;

  constructor(tickTimeMs: number, { initLimitTicks, syncLimitTicks }: LimitTicks) {
    this.#graceMs = syncLimitTicks * tickTimeMs;
    this.#electionMs = 2 * initLimitTicks * tickTimeMs;
  }

  /** Records that the faults have ended and all clients are served. */
  begin(nowMs: number): void {
    this.#steadyFromMs = nowMs + this.#graceMs;
  }

  /** Records that faults are injected again. */
  stop(): void {
    this.#steadyFromMs = Number.POSITIVE_INFINITY;
  }

  /** Records that a member has reached a limit at which it has to end roles or links. */
  expectLosses(nowMs: number): void {
    this.#steadyFromMs = Math.max(this.#steadyFromMs, nowMs + this.#electionMs);
  }

  /**
   * Reports a lost role, learner connection or client connection.
   *
   * @throws Violation when there have been no faults for long enough
   */
  onLost(what: string, nowMs: number): void {
    // A leader that has used up the zxids of its epoch has to begin another one.
    if (what.includes('zxidsExhausted')) this.expectLosses(nowMs);
    if (nowMs < this.#steadyFromMs) return;
    throw new Violation('no role or connection is lost without faults', what);
  }
}
