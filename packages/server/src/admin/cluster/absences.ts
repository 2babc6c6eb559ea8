import type { Absence, ClusterEvent } from '@meerkat/api';
import { contactsOf } from '../../members/contact-report.ts';
import { adminLimits } from '../base/limits.ts';
import { leaderOf, measuredBy, type Survey, type SurveyedMember } from './survey.ts';

/** Returns the evidence about a member that does not answer; null if it does, or there is none. */
export function absenceOf(survey: Survey, { id, state }: SurveyedMember): Absence | null {
  if (state !== 'unreachable') return null;
  const leader = leaderOf(survey);
  const silence = survey.silences?.get(id);
  // A member that is linked to the leader runs, so only a firewall can have refused the inquiry.
  const isLinked = measuredBy(leader, id, 'stuck_ms') !== null;
  const evidence = isLinked && silence?.cause === 'refused' ? undefined : silence;
  const last = contactsOf(leader).find(({ member }) => member === String(id));
  const lostMs = isLinked || last?.kind === 'memberJoined' ? undefined : last?.timeMs;
  if (evidence === undefined && lostMs === undefined) return null;
  return { ...evidence, ...(lostMs !== undefined && { lostMs }) };
}

/** Returns the events of the answering member, with the losses that only its leader has seen. */
export function clusterEvents(survey: Survey): ClusterEvent[] {
  const { id, events } = survey.facts;
  const leader = leaderOf(survey);
  const ofLeader = leader?.id === id ? [] : contactsOf(leader);
  const merged = [...events];
  for (const event of ofLeader.filter(({ kind }) => kind !== 'leaderLost')) {
    // A sort would reorder this member's own events after a jump of its clock.
    const at = merged.findIndex(({ timeMs }) => timeMs < event.timeMs);
    merged.splice(at === -1 ? merged.length : at, 0, event);
  }
  return merged.slice(0, adminLimits.lastEventsMax);
}
