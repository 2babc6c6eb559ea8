import type { MemberState, StopAdvice } from '@meerkat/api';
import { parseQuorumConfig, quorumVerifierOf } from '@meerkat/engine';
import type { HealthState } from '../base/shared-health.ts';
import { hasReported, reliableVoters } from './reliable-voters.ts';
import { leaderOf, type Survey } from './survey.ts';

/**
 * Decides whether a member can be stopped: the other voters that are known to serve must be a
 * quorum, during a reconfiguration in both configurations. An oracle does not count.
 */
export function stopAdvice(survey: Survey, id: number): StopAdvice {
  const quorums = survey.facts.configurations.map((text) =>
    quorumVerifierOf(parseQuorumConfig(text)),
  );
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
