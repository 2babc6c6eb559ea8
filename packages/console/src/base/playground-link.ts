import type { ClusterMember } from '@meerkat/api';
import { limits } from './limits.ts';

/** The link to the first lesson of the playground. */
export function linkToLessons(language: string): string {
  return `playground/#lesson=1&lang=${language}`;
}

/**
 * The link to a simulated ensemble with as many voters and observers as `members`; undefined for a
 * size that the playground does not have.
 */
export function linkToCopy(
  members: readonly Pick<ClusterMember, 'voter'>[],
  language: string,
): string | undefined {
  const voters = members.filter(({ voter }) => voter).length;
  if (voters < limits.copiedVotersMin || members.length > limits.copiedMembersMax) return undefined;
  return `playground/#voters=${voters}&observers=${members.length - voters}&lang=${language}`;
}
