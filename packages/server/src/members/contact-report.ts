/** The report of a leader about the members that it has lost. Its followers do not see that. */
import type { ClusterEvent } from '@meerkat/api';
import type { MemberReport } from './member-report.ts';

/**
 * Returns the report for `WordContext.notes`: the losses of members since this one has lost its
 * last leader, and their returns.
 *
 * @param events newest first
 */
export function contactNotes(events: readonly ClusterEvent[]): [string, string][] {
  const end = events.findIndex(({ kind }) => kind === 'leaderLost');
  const recent = end === -1 ? events : events.slice(0, end + 1);
  const losses = recent.filter(({ kind }) => kind === 'memberLost' || kind === 'leaderLost');
  const contacts = recent.filter(
    (event) =>
      losses.includes(event) ||
      (event.kind === 'memberJoined' &&
        losses.some(({ member, timeMs }) => member === event.member && timeMs <= event.timeMs)),
  );
  return contacts.length === 0 ? [] : [[noteName, JSON.stringify(contacts)]];
}

/** Returns the events newest first; none if the leader runs ZooKeeper. */
export function contactsOf(leader: MemberReport | null): ClusterEvent[] {
  return JSON.parse(leader?.texts?.get(noteName) ?? '[]') as ClusterEvent[];
}

const noteName = 'meerkat_contacts';
