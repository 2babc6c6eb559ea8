import { hostname } from 'node:os';
import { isWildcardHost, parseQuorumConfig, type QuorumMember } from '@meerkat/engine';
import { hostOf, labelOf, memberName } from '../base/member-names.ts';
import type { MemberFacts } from './member-facts.ts';

/** A host and a port. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** A member of the configuration in force, and its addresses as far as they are known. */
export interface MemberPlace {
  readonly id: number;
  /** The first label of its host, or `server.N` if that would be ambiguous. */
  readonly name: string;
  readonly host: string;
  readonly isVoter: boolean;
  readonly client: Endpoint | null;
  readonly secureClient: Endpoint | null;
  readonly admin: Endpoint | null;
}

/**
 * Returns the members in the order of their ids. A `server.N` line need not have a client address.
 * A member with a host of its own is then expected to use the same ports as this one.
 */
export function memberPlaces(facts: MemberFacts): MemberPlace[] {
  const [configuration] = facts.configurations;
  if (configuration === undefined) {
    const host = facts.clientHost ?? hostname();
    return [{ id: facts.id, name: labelOf(host), host, isVoter: true, ...usualPorts(host, facts) }];
  }
  const members = [...parseQuorumConfig(configuration).members.values()];
  return members.sort((a, b) => a.id - b.id).map((member) => placeOf(member, members, facts));
}

function placeOf(
  member: QuorumMember,
  all: readonly QuorumMember[],
  facts: MemberFacts,
): MemberPlace {
  const { id } = member;
  const host = hostOf(member);
  const otherHosts = all.filter((other) => other !== member).map(hostOf);
  const usual = id === facts.id || !otherHosts.includes(host) ? usualPorts(host, facts) : null;
  const hasAddress = id !== facts.id && (member.client !== null || member.secureClient !== null);
  const endpointOf = (kind: 'client' | 'secureClient'): Endpoint | null => {
    const given = member[kind];
    if (given === null) return hasAddress ? null : (usual?.[kind] ?? null);
    return isWildcardHost(given.host) ? { host, port: given.port } : given;
  };
  return {
    id,
    name: memberName(id, all),
    host,
    isVoter: member.type === 'participant',
    client: endpointOf('client'),
    secureClient: endpointOf('secureClient'),
    admin: usual?.admin ?? null,
  };
}

function usualPorts(host: string, facts: MemberFacts) {
  const at = (port: number | null): Endpoint | null => (port === null ? null : { host, port });
  return {
    client: at(facts.clientPort),
    secureClient: at(facts.secureClientPort),
    admin: at(facts.adminPort),
  };
}
