/**
 * The deadlines of members that serve, as pure functions of `Timeouts` and of the ages that
 * `RunningClock` measures. With those of other files, nine rules decide who is slow or gone:
 *
 * ```text
 *  Decision                  Rule               It guarantees that
 *  a master drops a learner  learnerDeadline    a silent or stalled learner is not in sync
 *                            LearnerOutbox      a slow learner does not fill its master's memory
 *  a leader gives up         quorumDeadline     no write waits longer than syncLimit for a leader
 *                                               that others can replace, unless it is busy
 *                            DiskWait           a slow disk does not keep a faster quorum waiting
 *  a member leaves its role  diskDeadline       transactions do not pile up for a disk that hangs
 *  a learner leaves          leaderDeadline     it waits syncLimit alone, and leaderTimeoutMs with
 *                                               a quorum
 *  an attempt has failed     JoinTimeout        faulty candidates share one syncLimit
 *  a candidate is passed     Backoff            a leader that knows of its failure does not win
 *  over                      silentLeaderOf     nor does a silent one: its learners close their
 *                                               election links to it
 * ```
 */
import type { LeaderEndReason, LearnerEndReason, StuckDisk } from '../../base/role-end-reason.ts';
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
  learner: { hasHistory: boolean; waitedMs: number; silentMs: number },
  { initLimitMs, learnerMs }: Timeouts,
): Deadline<'silent' | 'stalled'> {
  const leftMs = (learner.hasHistory ? learnerMs : initLimitMs) - learner.waitedMs;
  return { leftMs, reason: learner.silentMs < learner.waitedMs / 2 ? 'stalled' : 'silent' };
}

/** The quorum of a leader that serves. */
export interface QuorumHealth {
  /** The age of the last PING that it has answered, or of an older proposal that waits for it. */
  readonly waitedMs: number;
  /** The age of its last bytes. */
  readonly silentMs: number;
  /** For how long too few followers have been connected; null while enough are. */
  readonly disconnectedMs: number | null;
  /** Whether so many voters have another leader that no quorum can return. */
  readonly isGone: boolean;
}

/** When a leader gives up. */
export function quorumDeadline(
  { waitedMs, silentMs, disconnectedMs, isGone }: QuorumHealth,
  { syncLimitMs, pingMs }: Timeouts,
): Deadline<LeaderEndReason> {
  const graceMs = disconnectedMs === null ? Infinity : pingMs - disconnectedMs;
  const returnMs = isGone && silentMs > pingMs ? 0 : graceMs;
  const code = !isGone && silentMs < syncLimitMs / 2 ? 'leaderTooSlow' : 'quorumLost';
  return { leftMs: Math.min(syncLimitMs - waitedMs, returnMs), reason: { code } };
}

/** A leader, as its learner knows it. */
export interface LeaderHealth {
  readonly leader: number;
  /** `syncLimit`, or that of `JoinTimeout` until the learner has the history. */
  readonly limitMs: number;
  /** The age of its last bytes on the first stream, or for how long a grant is overdue. */
  readonly waitedMs: number;
  /** A stream that has not opened yet, or has ended; null while all work. */
  readonly failure: LearnerEndReason | null;
  /** For how long both streams have been silent. */
  readonly silentMs: number;
  /** The time from its suspicion until a quorum had agreed; `Infinity` while none has. */
  readonly agreedMs: number;
  /** The `leaderMs` of its last round. */
  readonly timeoutMs: number;
}

/**
 * When a learner leaves its leader: alone after its limit, or earlier with a quorum.
 *
 * A late agreement may mean that the whole network was down until then. TCP doubles its pause with
 * each lost packet, so the leader's next one can take as long again. Therefore the delay of the
 * agreement counts twice.
 */
export function leaderDeadline(
  { leader, limitMs, waitedMs, failure, silentMs, agreedMs, timeoutMs }: LeaderHealth,
  { tickMs }: Timeouts,
): Deadline<LearnerEndReason> {
  const ticks = Math.round((10 * limitMs) / tickMs) / 10;
  return earliest<LearnerEndReason>(
    { leftMs: limitMs - waitedMs, reason: failure ?? { code: 'leaderSilent', leader, ticks } },
    {
      leftMs: timeoutMs + 2 * agreedMs - silentMs,
      reason: { code: 'leaderSilentToQuorum', leader, silentMs: Math.round(silentMs) },
    },
  );
}

/** When a member leaves its role because of its own disk. */
export function diskDeadline(
  disk: { busyMs: number; isQueueFull: boolean },
  { syncLimitMs }: Timeouts,
): Deadline<StuckDisk> {
  const leftMs = disk.isQueueFull ? 0 : syncLimitMs - disk.busyMs;
  return { leftMs, reason: { code: 'diskStuck', waitedMs: Math.round(disk.busyMs) } };
}
