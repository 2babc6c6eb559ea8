/** The report of a member about its wait for a leader, which only it can explain. */
import type { MemberFacts } from './member-facts.ts';
import type { MemberReport } from './member-report.ts';

/** Returns the report for `WordContext.notes`; nothing without a wait. */
export function waitNotes(wait: MemberFacts['wait'] | null): [string, string][] {
  return wait ? [[noteName, wait.text]] : [];
}

/** Returns null if the member does not wait, or runs ZooKeeper or an earlier release. */
export function reportedWait({ texts }: MemberReport): string | null {
  return texts?.get(noteName) ?? null;
}

const noteName = 'meerkat_wait';
