import { counterOf, epochOf, type Zxid } from '@meerkat/protocol';
import type { Operations } from '../../members/ensemble-znodes.ts';
import type { Silence } from '../../members/inquirer.ts';
import { memberLimits } from '../../members/limits.ts';
import type { MemberFacts } from '../../members/member-facts.ts';
import type { MemberPlace } from '../../members/member-places.ts';
import type { MemberReport } from '../../members/member-report.ts';

/** The result of asking all members once. */
export interface Survey {
  /** The start, ms since 1970. */
  readonly timeMs: number;
  readonly facts: MemberFacts;
  readonly members: readonly SurveyedMember[];
  /** From before the members were asked. Absent if this member's main thread has not answered. */
  readonly operations?: Operations | undefined;
  /** See `Inquirer.silences`. Absent if all members have answered. */
  readonly silences?: ReadonlyMap<number, Silence> | undefined;
  /** The ids of the voters that have failed `confirmVoters`. */
  readonly unconfirmed?: readonly number[];
}

/** A member with its report. */
export interface SurveyedMember extends MemberPlace, MemberReport {}

/**
 * Checks the reports against each other. A member keeps its role for `syncLimit` ticks after it was
 * cut off, so its own word is not enough. A member that cannot be asked gets the state that the
 * leader, or this member, knows of it.
 *
 * @param previous a survey of the last seconds
 */
export function crossCheck(survey: Survey, previous: Survey | null): Survey {
  const leader = leaderOf(survey) ?? unlistedLeaderOf(survey);
  if (leader === null) return survey;
  const stateOf = (member: SurveyedMember): MemberReport['state'] => {
    if (member === leader) return 'leader';
    if (member.state === 'leader') return 'stalled';
    if (member.state !== 'follower' && member.state !== 'unknown') return member.state;
    if (measuresLearners(leader)) return stateByLeader(member, leader);
    return previous !== null && isStuck(member, previous) ? 'stalled' : member.state;
  };
  return {
    ...survey,
    members: survey.members.map((member) => ({ ...member, state: stateOf(member) })),
  };
}

/** Returns the leader; that of the latest epoch if several members claim the role. */
export function leaderOf({ members }: Survey): SurveyedMember | null {
  const leaders = members.filter(({ state }) => state === 'leader');
  return leaders.sort((a, b) => (b.zxid ?? 0) - (a.zxid ?? 0))[0] ?? null;
}

/** Whether a leader has reported on its learners. Java does not. */
export function measuresLearners(leader: MemberReport): boolean {
  return leader.figures.has('meerkat_leader_epoch');
}

/** Returns a number that the leader has measured about a member. */
export function measuredBy(
  leader: MemberReport | null,
  id: number,
  name: 'ack_ms' | 'ping_ms' | 'stuck_ms' | 'acks' | 'acks_pending' | 'pings' | 'pings_pending',
): number | null {
  return leader?.figures.get(`meerkat_member_${id}_${name}`) ?? null;
}

/** Returns the number of the leader's transactions that a member lacks; null if it is unknown. */
export function lagOf(member: MemberReport, leader: MemberReport | null): number | null {
  const [own, newest] = [member.zxid as Zxid | null, (leader?.zxid ?? null) as Zxid | null];
  if (own === null || newest === null || epochOf(own) > epochOf(newest)) return null;
  // Until the first transaction of an epoch, a learner reports a zxid of an earlier one.
  return epochOf(own) < epochOf(newest) ? counterOf(newest) : Math.max(0, newest - own);
}

/** The leader of this member, if it cannot be asked or serves no clients (`leaderServes=no`). */
function unlistedLeaderOf({ members, facts }: Survey): SurveyedMember | null {
  const leader = members.find(({ id }) => id === facts.leaderId);
  return leader?.state === 'unknown' || leader?.state === 'looking' ? leader : null;
}

function stateByLeader(member: SurveyedMember, leader: MemberReport): MemberReport['state'] {
  const stuckMs = measuredBy(leader, member.id, 'stuck_ms');
  if (stuckMs === null) {
    // An observer can be connected to a follower instead.
    if (!member.isVoter) return member.state;
    return member.state === 'unknown' ? 'unreachable' : 'stalled';
  }
  if (stuckMs > memberLimits.memberTimeoutMs) return 'stalled';
  return member.isVoter ? 'follower' : 'observer';
}

/** Whether a member was behind in the previous survey, and has applied nothing since. */
function isStuck(member: SurveyedMember, previous: Survey): boolean {
  const before = previous.members.find(({ id }) => id === member.id);
  return before?.zxid === member.zxid && (lagOf(member, leaderOf(previous)) ?? 0) > 0;
}
