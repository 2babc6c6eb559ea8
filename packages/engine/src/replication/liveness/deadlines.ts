/**
 * The rules that decide who is slow or gone. Each is a pure function of ages, which `RunningClock`
 * measures, and of `Timeouts`. `docs/internals/elections.md` lists what each one guarantees.
 */
import type { LeaderEndReason, StuckDisk } from '../../base/role-end-reason.ts';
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

/** The quorum of a leader that serves. */
export interface QuorumHealth {
  /** The age of the oldest proposal or PING that waits for it. */
  readonly waitedMs: number;
  /** The age of its last bytes. */
  readonly silentMs: number;
  /** For how long too few followers have been connected; null while enough are. */
  readonly disconnectedMs: number | null;
  /** Whether so many voters have another leader that no quorum can return. */
  readonly isGone: boolean;
}

/** When a leader gives up. A slow quorum has as long as a silent one: they can look alike. */
export function quorumDeadline(
  { waitedMs, silentMs, disconnectedMs, isGone }: QuorumHealth,
  { syncLimitMs, pingMs }: Timeouts,
): Deadline<LeaderEndReason> {
  const returnMs = disconnectedMs === null ? Infinity : isGone ? 0 : pingMs - disconnectedMs;
  const code = silentMs < syncLimitMs / 2 ? 'leaderTooSlow' : 'quorumLost';
  return { leftMs: Math.min(syncLimitMs - waitedMs, returnMs), reason: { code } };
}

/** When a member leaves its role because of its own disk. */
export function diskDeadline(
  disk: { busyMs: number; isQueueFull: boolean },
  { syncLimitMs }: Timeouts,
): Deadline<StuckDisk> {
  const leftMs = disk.isQueueFull ? 0 : syncLimitMs - disk.busyMs;
  return { leftMs, reason: { code: 'diskStuck', waitedMs: Math.round(disk.busyMs) } };
}
