import type { MemberState, StopAdvice } from '@meerkat/api';
import { isServing } from '@meerkat/api/text';
import { parseQuorumConfig, quorumVerifierOf } from '@meerkat/engine';
import type { HealthState } from '../base/shared-health.ts';
import { linkProspects } from './cluster-certificates.ts';
import { hasReported, reliableVoters } from './reliable-voters.ts';
import { permitHolder } from './restart-permits.ts';
import { leaderOf, type Survey, type SurveyedMember } from './survey.ts';

/**
 * Decides whether a member can be stopped. Beside the quorum, a member that serves needs another
 * observer if it is one, the certificates must let it join again, and no other member may have the
 * permit.
 *
 * @param isForced whether only the quorum counts
 */
export function stopAdvice(survey: Survey, id: number, isForced = false): StopAdvice {
  const holder = permitHolder(survey);
  const advice = { ...quorumAdvice(survey, id), ...(holder?.id === id && { hasPermit: true }) };
  const own = survey.members.find((member) => member.id === id);
  if (!advice.safe || isForced || own === undefined || !isServing(own.state)) return advice;
  const refusal = (obstacle: NonNullable<StopAdvice['obstacle']>, members: Survey['members']) => {
    const missing = members.map(({ name }) => name);
    return { safe: false, reason: 'quorumNeedsIt', obstacle, missing } as const;
  };
  const byCertificates = certificateRefusal(survey, own);
  if (byCertificates !== null) return byCertificates;
  if (holder !== null && holder !== own) return refusal('permit', [holder]);
  // No client knows a member that is being added.
  const observers = survey.members.filter(
    (member) => !member.isVoter && survey.operations?.joining.includes(member.id) !== true,
  );
  const others = observers.filter((member) => member !== own);
  const isLast = observers.includes(own) && !others.some(({ state }) => isServing(state));
  return isLast ? refusal('lastObserver', others) : advice;
}

/**
 * Open links outlive their certificates, so an ensemble serves until it needs a new one. A member
 * that joins needs links with a quorum and with the leader, and so does an election.
 */
function certificateRefusal(survey: Survey, own: SurveyedMember): StopAdvice | null {
  const refusal = {
    safe: false,
    reason: 'quorumNeedsIt',
    missing: [own.name],
  } satisfies StopAdvice;
  const { hasExpiredFiles, hasUnusableFiles } = linkProspects(own, survey);
  const expired = survey.members.filter((member) =>
    member === own ? hasExpiredFiles : linkProspects(member, survey).usesExpired,
  );
  if (areInTheWay(survey, own, expired)) {
    const isRenewed = expired.every((member) => linkProspects(member, survey).hasRenewedFiles);
    const missing = expired.map(({ name }) => name);
    return { ...refusal, missing, hasExpired: true, ...(isRenewed && { isRenewed }) };
  }
  // The member is named alone only if new files of its own end the refusal.
  if (hasUnusableFiles) return { ...refusal, hasUnusableFiles };
  return hasExpiredFiles ? { ...refusal, hasExpired: true } : null;
}

/** Whether the expired certificates of other members would keep `own` from joining again. */
function areInTheWay(survey: Survey, own: SurveyedMember, expired: SurveyedMember[]): boolean {
  const others = expired.filter((member) => member !== own);
  if (others.length === 0) return false;
  const valid = reliableVoters(survey).filter((each) => each !== own && !others.includes(each));
  const ids = new Set(valid.map(({ id }) => id));
  return (
    others.some((member) => member === leaderOf(survey)) ||
    !quorumsOf(survey).every((quorum) => quorum.containsQuorum(ids))
  );
}

function quorumsOf({ facts }: Survey) {
  return facts.configurations.map((text) => quorumVerifierOf(parseQuorumConfig(text)));
}

/**
 * The other voters that are known to serve must be a quorum, during a reconfiguration in both
 * configurations. An oracle does not count.
 */
function quorumAdvice(survey: Survey, id: number): StopAdvice {
  const quorums = quorumsOf(survey);
  const others = survey.members.filter((member) => member.isVoter && member.id !== id);
  const serving = new Set(reliableVoters(survey).map((member) => member.id));
  serving.delete(id);
  const missing = others.filter((member) => !serving.has(member.id));
  const advice = (safe: boolean, reason: StopAdvice['reason']): StopAdvice => ({
    safe,
    reason,
    missing: missing.map(({ name }) => name),
  });
  const leader = leaderOf(survey);

  if (survey.members.every((member) => member.id === id)) return advice(false, 'onlyMember');
  if (!quorums.some(({ voters }) => voters.includes(id))) return advice(true, 'noVote');
  if (quorums.every((quorum) => quorum.containsQuorum(serving))) {
    return advice(true, id === leader?.id ? 'causesElection' : 'quorumRemains');
  }
  const isUnchecked = missing.some((member) => member.state === 'unknown');
  if (isUnchecked || (leader !== null && !hasReported(leader))) return advice(false, 'noEvidence');
  return advice(false, leader === null ? 'noQuorum' : 'quorumNeedsIt');
}

/** Returns the advice for a member that takes no part in the ensemble now; else null. */
export function adviceByState(state: MemberState | HealthState): StopAdvice | null {
  const isApart = state === 'recovering' || state === 'stopping';
  return isApart ? { safe: true, reason: 'notServing', missing: [] } : null;
}
