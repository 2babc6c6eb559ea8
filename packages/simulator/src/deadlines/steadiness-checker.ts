import { Violation } from '@meerkat/world';
import type { AllowanceId } from '../allowances/allowance-table.ts';
import type { Allowances } from '../allowances/allowances.ts';
import type { LimitTicks } from '../members/rare-settings.ts';

/**
 * Checks that no role, learner connection or client connection is lost once the faults have ended
 * and all clients have been served for a while. The greedy client may be disconnected at any time.
 */
export class SteadinessChecker {
  /** How long an earlier fault may still have an effect. */
  readonly #graceMs: number;
  /** Time for an election and for synchronising all members. */
  readonly #electionMs: number;
  readonly #allowances: Allowances;
  /** The limit that a member has reached last, and until when that may cause losses. */
  #expected: { readonly id: AllowanceId; readonly untilMs: number } | null = null;
  #steadyFromMs = Number.POSITIVE_INFINITY;

  constructor(
    tickTimeMs: number,
    { initLimitTicks, syncLimitTicks }: LimitTicks,
    allowances: Allowances,
  ) {
    this.#allowances = allowances;
    this.#graceMs = syncLimitTicks * tickTimeMs;
    this.#electionMs = 2 * initLimitTicks * tickTimeMs;
  }

  /** Records that the faults have ended and all clients are served. */
  begin(nowMs: number): void {
    this.#steadyFromMs = nowMs + this.#graceMs;
    this.#expected = null;
  }

  /** Records that faults are injected again. */
  stop(): void {
    this.#steadyFromMs = Number.POSITIVE_INFINITY;
  }

  /** Records that a member has reached a limit at which it has to end roles or links. */
  expectLosses(id: AllowanceId, nowMs: number): void {
    this.#expected = { id, untilMs: nowMs + this.#electionMs };
  }

  /**
   * Reports a lost role, learner connection or client connection.
   *
   * @param isAllowed asked only if the promise is broken
   * @throws Violation when there have been no faults for long enough
   */
  onLost(what: string, nowMs: number, isAllowed = (): boolean => false): void {
    // A leader that has used up the zxids of its epoch has to begin another one.
    if (what.includes('zxidsExhausted')) this.expectLosses('zxids-exhausted', nowMs);
    if (nowMs < this.#steadyFromMs) return;
    const expected = this.#expected;
    const isExpected = expected !== null && nowMs < expected.untilMs;
    if ((isExpected && this.#allowances.allow(expected.id)) || isAllowed()) return;
    throw new Violation('no role or connection is lost without faults', what);
  }
}
