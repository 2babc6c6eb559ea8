import type { MemberReport } from '../members/member-report.ts';
import {
  lagOf,
  leaderOf,
  measuredBy,
  measuresLearners,
  type Survey,
  type SurveyedMember,
} from './survey.ts';

/** Asks members again. */
export interface Inquiry {
  ask(member: SurveyedMember): Promise<MemberReport>;
  /** Waits before another attempt. Returns false if there is no time left. */
  pause(): Promise<boolean>;
}

/**
 * Waits for proof that the followers of a survey still follow, and marks the others as stalled.
 *
 * If the leader measures its learners, a follower has to answer a ping that was sent after the
 * survey, and to acknowledge all proposals up to the survey. Otherwise it has to apply all
 * transactions that the leader had applied.
 */
export async function confirmFollowers(survey: Survey, inquiry: Inquiry): Promise<Survey> {
  const leader = leaderOf(survey);
  if (leader === null || !hasReported(leader)) return survey;
  const followers = survey.members.filter(({ state }) => state === 'follower');
  const unconfirmedOf = measuresLearners(leader) ? unheardByLeader : behindLeader;
  let unconfirmed = await unconfirmedOf(followers, leader, inquiry);
  while (unconfirmed.length > 0 && (await inquiry.pause())) {
    unconfirmed = await unconfirmedOf(followers, leader, inquiry);
  }
  const members = survey.members.map(
    (member): SurveyedMember =>
      unconfirmed.includes(member) ? { ...member, state: 'stalled' } : member,
  );
  return { ...survey, members };
}

/** Whether a leader has told anything that followers can be compared with. */
export function hasReported(leader: MemberReport): boolean {
  return leader.zxid !== null || measuresLearners(leader);
}

async function unheardByLeader(
  followers: readonly SurveyedMember[],
  leader: SurveyedMember,
  inquiry: Inquiry,
): Promise<readonly SurveyedMember[]> {
  const now = await inquiry.ask(leader);
  const surplus = (id: number, name: 'acks' | 'pings'): number => {
    const due =
      (measuredBy(leader, id, name) ?? 0) + (measuredBy(leader, id, `${name}_pending`) ?? 0);
    return (measuredBy(now, id, name) ?? -1) - due;
  };
  return followers.filter(({ id }) => surplus(id, 'pings') < 1 || surplus(id, 'acks') < 0);
}

async function behindLeader(
  followers: readonly SurveyedMember[],
  leader: SurveyedMember,
  inquiry: Inquiry,
): Promise<readonly SurveyedMember[]> {
  const [now, ...reports] = await Promise.all(
    [leader, ...followers].map((each) => inquiry.ask(each)),
  );
  if (now?.state !== 'leader') return followers;
  return followers.filter((_, index) => {
    const report = reports[index];
    return report?.state !== 'follower' || lagOf(report, leader) !== 0;
  });
}
