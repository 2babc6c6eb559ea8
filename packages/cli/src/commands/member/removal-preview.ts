import { counted } from '@meerkat/api/text';
import { type QuorumConfig, votersOf } from '@meerkat/engine';
import type { Member } from '../../folder/manifest.ts';

/** Describes the removal of a member, and the majority that the other voters then need. */
export function removalPreview(
  config: QuorumConfig,
  members: readonly Member[],
  leaving: number,
): string {
  const nameOf = (id: number): string => {
    const host = members.find((member) => member.id === id)?.host;
    return host === undefined ? `${id}` : `${id} (${host})`;
  };
  const voters = [...votersOf(config)].filter((id) => id !== leaving).sort((a, b) => a - b);
  const quorum = Math.floor(voters.length / 2) + 1;
  return [
    `Would remove member ${nameOf(leaving)}.`,
    `That leaves ${counted(voters.length, 'voter')}: ${voters.map(nameOf).join(', ')}.`,
    `A quorum needs ${quorum}, so ${voters.length - quorum || 'none'} may fail${voters.length === 2 ? ', unless they have an oracle' : ''}.`,
  ].join(' ');
}
