import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { isWildcardHost, type QuorumMember } from '@meerkat/engine';

/** Returns the first label of a member's host, or `server.N` if that would be ambiguous. */
export function memberName(id: number, all: readonly QuorumMember[]): string {
  const labels = all.map((member) => labelOf(hostOf(member)));
  const own = labels[all.findIndex((member) => member.id === id)];
  return own && labels.indexOf(own) === labels.lastIndexOf(own) ? own : `server.${id}`;
}

/** In containers, a member's own line often has the host 0.0.0.0. */
export function hostOf({ addresses: [address] }: QuorumMember): string {
  return address === undefined || isWildcardHost(address.host) ? hostname() : address.host;
}

export function labelOf(host: string): string {
  return isIP(host) === 0 ? host.replace(/\..*/, '') : host;
}

/** Whether the hosts of the members name one machine. A standalone server has none. */
export function isOneMachine(hosts: readonly string[]): boolean {
  return new Set(hosts.map((host) => host.replace(/^(127\.[\d.]+|::1)$/, 'localhost'))).size <= 1;
}
