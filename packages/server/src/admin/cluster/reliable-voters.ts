import { memberLimits } from '../../members/limits.ts';
import type { MemberReport } from '../../members/member-report.ts';
import {
  lagOf,
  leaderOf,
  measuredBy,
  measuresLearners,
  type Survey,
  type SurveyedMember,
} from './survey.ts';

/** The voters that a quorum can rely on. Without a report of the leader, there are none. */
export function reliableVoters(survey: Survey): readonly SurveyedMember[] {
  const leader = leaderOf(survey);
  if (leader === null || !hasReported(leader)) return [];
  // A leader whose disk hangs still commits, as long as its followers alone are a quorum.
  const isLogging =
    (leader.figures.get('meerkat_leader_stuck_ms') ?? 0) <= memberLimits.memberTimeoutMs;
  return survey.members
    .filter(({ id, isVoter }) => isVoter && !survey.unconfirmed?.includes(id))
    .filter((member) => (member === leader ? isLogging : member.state === 'follower'));
}

/** Whether a leader has told anything that followers can be compared with. */
export function hasReported(leader: MemberReport): boolean {
  return leader.zxid !== null || measuresLearners(leader);
}

/** Asks members again. */
export interface Inquiry {
  ask(member: SurveyedMember): Promise<MemberReport>;
  /** Waits before an attempt. Returns false if there is no time left. */
  pause(): Promise<boolean>;
}

/**
 * Waits for proof that the voters of a survey still work, and adds those without it to the survey.
 *
 * If the leader measures its learners, each voter has to acknowledge all proposals up to the
 * survey, and a follower has to answer a ping that was sent afterwards. Otherwise a follower has to
 * apply all transactions that the leader had applied.
 */
export async function confirmVoters(survey: Survey, inquiry: Inquiry): Promise<Survey> {
  const leader = leaderOf(survey);
  if (leader === null) return survey;
  const voters = reliableVoters(survey);
  const unconfirmedOf = measuresLearners(leader) ? unheardByLeader : behindLeader;
  let unconfirmed = voters;
  while (unconfirmed.length > 0 && (await inquiry.pause())) {
    unconfirmed = await unconfirmedOf(voters, leader, inquiry);
  }
  const members = survey.members.map(
    (member): SurveyedMember =>
      member !== leader && unconfirmed.includes(member) ? { ...member, state: 'stalled' } : member,
  );
  return { ...survey, members, unconfirmed: unconfirmed.map(({ id }) => id) };
}

async function unheardByLeader(
  voters: readonly SurveyedMember[],
  leader: SurveyedMember,
  inquiry: Inquiry,
): Promise<readonly SurveyedMember[]> {
  const now = await inquiry.ask(leader);
  const surplus = (id: number, name: 'acks' | 'pings'): number => {
    const due =
      (measuredBy(leader, id, name) ?? 0) + (measuredBy(leader, id, `${name}_pending`) ?? 0);
    return (measuredBy(now, id, name) ?? -1) - due;
  };
  return voters.filter(
    ({ id }) => surplus(id, 'acks') < 0 || (id !== leader.id && surplus(id, 'pings') < 1),
  );
}

async function behindLeader(
  voters: readonly SurveyedMember[],
  leader: SurveyedMember,
  inquiry: Inquiry,
): Promise<readonly SurveyedMember[]> {
  const reports = await Promise.all(voters.map((voter) => inquiry.ask(voter)));
  return voters.filter(({ state }, index) => {
    const report = reports[index];
    return report?.state !== state || lagOf(report, leader) !== 0;
  });
}
