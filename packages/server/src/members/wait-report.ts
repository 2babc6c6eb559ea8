/** The report of a member about its wait for a leader, which only it can explain. */
import type { MemberFacts } from './member-facts.ts';
import type { MemberReport } from './member-report.ts';

/** The result of `unreachedVoters`. */
export type Unreached = readonly (readonly [id: number, address: string])[];

/** Returns the report for `WordContext.notes`; nothing without a wait. */
export function waitNotes(
  wait: MemberFacts['wait'] | null,
  unreached: Unreached = [],
): [string, string][] {
  if (!wait) return [];
  return [
    [noteName, wait.text],
    [unreachedName, JSON.stringify(unreached)],
  ];
}

/** Returns null if the member does not wait, or runs ZooKeeper. */
export function reportedWait({ texts }: MemberReport): string | null {
  return texts?.get(noteName) ?? null;
}

/** Returns the voters that a waiting member cannot dial. */
export function reportedUnreached({ texts }: MemberReport): Unreached {
  return JSON.parse(texts?.get(unreachedName) ?? '[]') as Unreached;
}

const noteName = 'meerkat_wait';
const unreachedName = 'meerkat_unreached';
