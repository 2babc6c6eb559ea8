import { isWildcardHost } from './host-text.ts';
import { formatMember, type QuorumMember } from './member.ts';
import type { QuorumConfig } from './quorum-config.ts';

/**
 * Describes how two configurations with the same version differ; null when they agree in everything
 * that matters. Such files were written by hand on two machines. Wildcard hosts and client
 * addresses may differ between machines.
 */
export function configDifference(here: QuorumConfig, there: QuorumConfig): string | null {
  const ids = [...new Set([...here.members.keys(), ...there.members.keys()])].sort((a, b) => a - b);
  for (const id of ids) {
    const ours = here.members.get(id);
    const theirs = there.members.get(id);
    if (ours === undefined) return `server.${id} is a member there and not here`;
    if (theirs === undefined) return `server.${id} is a member here and not there`;
    if (isSameForPeers(ours, theirs)) continue;
    return `server.${id} is ${peerPart(ours)} here and ${peerPart(theirs)} there`;
  }
  for (const id of ids) {
    const [ours, theirs] = [groupPart(here, id), groupPart(there, id)];
    if (ours !== theirs) return `server.${id} is in ${ours} here and in ${theirs} there`;
  }
  return null;
}

function groupPart({ groups, weights }: QuorumConfig, id: number): string {
  const group = groups?.get(id);
  return group === undefined ? 'no group' : `group ${group} with weight ${weights.get(id) ?? 1}`;
}

function isSameForPeers(a: QuorumMember, b: QuorumMember): boolean {
  const isAnywhere = [...a.addresses, ...b.addresses].some(({ host }) => isWildcardHost(host));
  return (isAnywhere && a.type === b.type) || peerPart(a) === peerPart(b);
}

/** The addresses for other members, and the role. */
function peerPart(member: QuorumMember): string {
  return formatMember({ ...member, client: null, secureClient: null });
}
