import type { QuorumMember } from '@meerkat/engine';

/**
 * Returns the members that Curator does not find. Its `EnsembleTracker` replaces the connect string
 * with the plain client addresses in /zookeeper/config, unless there are none. It includes
 * observers, ignores TLS ports, and takes the member's host only for a wildcard address.
 */
export function hiddenFromCurator(members: readonly QuorumMember[]): QuorumMember[] {
  if (members.every(({ client }) => client === null)) return [];
  return members.filter(
    ({ client, addresses }) => client === null || (isLocal(client) && !addresses.some(isLocal)),
  );
}

function isLocal({ host }: { readonly host: string }): boolean {
  return /^(localhost|127\.[\d.]+|(0:){7}1)$/i.test(host);
}
