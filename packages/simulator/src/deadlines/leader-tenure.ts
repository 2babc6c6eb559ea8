import type { EnsembleMember } from '../members/ensemble-member.ts';

/**
 * The time in which one member has led without interruption, as far as upper bounds are concerned.
 */
export interface LeaderTenure {
  readonly leader: EnsembleMember;
  /**
   * The leader has decided and committed all work due by this time, because a write sent then is
   * committed after that work. After the faults have ended, the current time.
   */
  readonly provenMs: number;
  /** When the faults ended; `Infinity` until then. */
  readonly calmSinceMs: number;
}

/**
 * The longest time that a timeout of `timeoutMs` can take from `sinceMs`, ms: on the slowest clock,
 * plus the leader's pauses, plus `ticks`.
 */
export function longestStayMs(
  { leader }: LeaderTenure,
  sinceMs: number,
  timeoutMs: number,
  extraMs: number,
): number {
  return timeoutMs / slowestRate + leader.timePausedMs(sinceMs) + extraMs;
}

/** The slowest clock rate in the simulation, with a margin. */
const slowestRate = 0.96;
