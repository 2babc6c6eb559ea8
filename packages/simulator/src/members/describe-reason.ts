import type { MemberFailure, RoleEndReason } from '@meerkat/engine';

/** A reason as one line of a trace: its code, then its values. Empty for null. */
export function describeReason(reason: RoleEndReason | MemberFailure | null): string {
  return reason === null ? '' : Object.values(reason).join(' ');
}

/** Notices that say that a link was closed. */
export const linkLosses: ReadonlySet<string> = new Set([
  'learner lost',
  'learner refused',
  'refused stream',
]);
