/**
 * The rules that decide who is slow or gone. Each is a pure function of ages, which `RunningClock`
 * measures, and of `Timeouts`. `docs/internals/elections.md` lists what each one guarantees.
 */
import type { Timeouts } from './timeouts.ts';

export interface Deadline<Reason> {
  /** 0 or less when it has passed. */
  readonly leftMs: number;
  readonly reason: Reason;
}

export function earliest<Reason>(...deadlines: readonly Deadline<Reason>[]): Deadline<Reason> {
  return deadlines.reduce((one, other) => (other.leftMs < one.leftMs ? other : one));
}

/** When a master drops a learner (`LearnerHandler.SyncLimitCheck`). */
export function learnerDeadline(
  learner: { hasHistory: boolean; silentMs: number; stalledMs: number },
  { initLimitMs, learnerMs }: Timeouts,
): Deadline<'silent' | 'stalled'> {
  return earliest<'silent' | 'stalled'>(
    { leftMs: (learner.hasHistory ? learnerMs : initLimitMs) - learner.silentMs, reason: 'silent' },
    { leftMs: learnerMs - learner.stalledMs, reason: 'stalled' },
  );
}
