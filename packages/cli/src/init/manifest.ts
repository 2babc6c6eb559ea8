import { isIP, isIPv6 } from 'node:net';
import { InitError } from './init-error.ts';

/** The content of `ensemble.json`: everything that later commands need to know. */
export interface Manifest {
  readonly members: readonly Member[];
  /** Without the superuser. */
  readonly users: readonly string[];
  /** The latest step of a replacement of the authorities; null when none is in progress. */
  readonly rotation: Rotation | null;
}

/** A member of the ensemble. */
export interface Member {
  readonly id: number;
  readonly host: string;
  readonly clientPort: number;
  readonly quorumPort: number;
  readonly electionPort: number;
  /** Host names and addresses that its certificates have besides `host`. */
  readonly otherNames: readonly string[];
}

/** A step whose files have been written. */
export interface Rotation {
  /** 1 to 3. */
  readonly step: number;
  /** Whether all members have loaded the files. */
  readonly isConfirmed: boolean;
}

/** The user that has all permissions. */
export const superuser = 'admin';

/**
 * Parses `host[:clientPort:quorumPort:electionPort],...`. The default ports are 2281, 2888 and
 * 3888, plus one for each earlier member on the same host.
 *
 * @throws InitError when a member is invalid or a port is used twice
 */
export function parseMembers(text: string): Member[] {
  const members: Member[] = [];
  for (const part of text.toLowerCase().split(',')) {
    const match = /^(?:\[(.+)\]|([^:]+))(?::(\d+):(\d+):(\d+))?$/.exec(part.trim());
    const host = match?.[1] ?? match?.[2] ?? '';
    const neighbours = members.filter((member) => member.host === host);
    const member = {
      id: members.length + 1,
      host,
      clientPort: Number(match?.[3] ?? 2281 + neighbours.length),
      quorumPort: Number(match?.[4] ?? 2888 + neighbours.length),
      electionPort: Number(match?.[5] ?? 3888 + neighbours.length),
      otherNames: ['127.0.0.1'],
    };
    const ports = [...neighbours, member].flatMap(portsOf);
    if (!isMember(member) || new Set(ports).size < ports.length) {
      throw new InitError(
        `Cannot create the ensemble: a part of --members is "${part}", expected a host such as zk1.example, or host:clientPort:quorumPort:electionPort with ports that are used once`,
      );
    }
    members.push(member);
  }
  return members;
}

/** @throws InitError when a name is invalid or in use */
export function checkNewUsers(names: readonly string[], existing: readonly string[]): void {
  const taken = new Set([superuser, ...existing]);
  for (const name of names) {
    if (!isUserName(name)) {
      throw new InitError(
        `Cannot create a user: the name is "${name}", expected up to 64 lower-case letters, digits, dots, hyphens and underscores, beginning with a letter or digit`,
      );
    }
    if (taken.has(name)) {
      throw new InitError(`Cannot create the user ${name}: it exists. Choose another name`);
    }
    taken.add(name);
  }
}

/** Parses `ensemble.json`, which operators may edit. @throws Error that names the invalid field */
export function parseManifest(text: string): Manifest {
  const { members, users, rotation } = fieldsOf(JSON.parse(text));
  const isValid = {
    members: Array.isArray(members) && members.length > 0 && members.every(isMember),
    users: Array.isArray(users) && users.every(isUserName),
    rotation: rotation === null || isBetween(fieldsOf(rotation).step, 1, 3),
  };
  const invalid = Object.entries(isValid).find(([, valid]) => !valid);
  if (invalid !== undefined) throw new Error(`the field "${invalid[0]}" is invalid`);
  return { members, users, rotation } as Manifest;
}

/** `host:port`, with brackets around an IPv6 address. */
export function formatAddress(host: string, port: number): string {
  return `${isIPv6(host) ? `[${host}]` : host}:${port}`;
}

/** The addresses of all members for clients. */
export function connectStringOf(members: readonly Member[]): string {
  return members.map(({ host, clientPort }) => formatAddress(host, clientPort)).join(',');
}

function portsOf(member: Member): number[] {
  return [member.clientPort, member.quorumPort, member.electionPort];
}

function isMember(value: unknown): boolean {
  const { id, host, clientPort, quorumPort, electionPort, otherNames } = fieldsOf(value);
  return (
    isBetween(id, 1, 254) &&
    isHost(host) &&
    [clientPort, quorumPort, electionPort].every((port) => isBetween(port, 1, 65_535)) &&
    Array.isArray(otherNames) &&
    otherNames.every(isHost)
  );
}

/** A number is no host: `--members 3` is a likely mistake. */
function isHost(value: unknown): boolean {
  if (typeof value !== 'string' || value.includes('%')) return false;
  return isIP(value) !== 0 || (/^[a-z\d-]+(\.[a-z\d-]+)*$/i.test(value) && /[a-z]/i.test(value));
}

/** Such a name needs no escapes in a path, a subject or an ACL. */
function isUserName(value: unknown): boolean {
  return typeof value === 'string' && /^[a-z\d][a-z\d._-]{0,63}$/.test(value);
}

function isBetween(value: unknown, least: number, most: number): boolean {
  return typeof value === 'number' && Number.isInteger(value) && value >= least && value <= most;
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' ? { ...value } : {};
}
