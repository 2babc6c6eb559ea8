import type { Slowness } from '@meerkat/api';
import {
  leaderOf,
  measuredBy,
  measuresLearners,
  type Survey,
  type SurveyedMember,
} from './survey.ts';

/**
 * Finds out whether a voter is slow, and why. An acknowledgement needs the network, the member's
 * processor and its disk; the answer to a ping needs only the first two. The member itself knows
 * whether its processor is late. Without the leader's measurements, only disks are compared.
 */
export function slownessOf(survey: Survey, member: SurveyedMember): Slowness | null {
  const leader = leaderOf(survey);
  if (leader === null || !member.isVoter) return null;
  const isMeasured = measuresLearners(leader);
  const timed = survey.members.flatMap((each) => {
    const ms = isMeasured
      ? measuredBy(leader, each.id, 'ack_ms')
      : each.figures.get('meerkat_fsync_ms');
    return each.isVoter && typeof ms === 'number' ? [{ ...each, ms }] : [];
  });
  const own = timed.find(({ id }) => id === member.id);
  const others = timed.filter((each) => each !== own).sort((a, b) => a.ms - b.ms);
  // The leader needs no network, so it is a fair measure only if there is no other.
  const fastest = others.find(({ id }) => id !== leader.id) ?? others[0];
  if (own === undefined || fastest === undefined) return null;
  const lateMs = own.ms - fastest.ms;
  if (lateMs < Math.max(lateMsMin, fastest.ms)) return null;

  const pingMs = (id: number): number => measuredBy(leader, id, 'ping_ms') ?? 0;
  const pingLateMs = pingMs(member.id) - pingMs(fastest.id);
  return { cause: causeOf(member, lateMs, pingLateMs), lateMs, comparedWith: fastest.name };
}

function causeOf(member: SurveyedMember, lateMs: number, pingLateMs: number): Slowness['cause'] {
  const delayMs = member.figures.get('meerkat_loop_delay_ms');
  if (delayMs !== undefined && delayMs - timerSlackMs >= lateMs * delayShare) return 'load';
  if (pingLateMs < lateMs * pingShare) return 'disk';
  if (delayMs === undefined) return 'loadOrNetwork';
  return (member.figures.get('meerkat_busy_ratio') ?? 0) >= busyRatioMax ? 'load' : 'network';
}

/** A member is slow if it needs twice as long as another, and at least this much more. */
const lateMsMin = 5;
/**
 * An acknowledgement waits for a busy thread several times: to be read, written and synced. So a
 * delay explains a multiple of itself.
 */
const delayShare = 1 / 6;
/** The disk is the cause if pings have less than this share of the lateness. */
const pingShare = 1 / 3;
/** The timers of an idle thread are late by up to this time. */
const timerSlackMs = 1;
const busyRatioMax = 0.9;
