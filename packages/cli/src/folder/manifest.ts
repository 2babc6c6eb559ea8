import { randomBytes } from 'node:crypto';
import { isIP, isIPv6 } from 'node:net';
import {
  formatMember,
  hostAsJavaPrintsIt,
  isWildcardHost,
  type QuorumMember,
} from '@meerkat/engine';
import { checkPath, isInSubtree, sideFormat, unknownFormatText, utf8 } from '@meerkat/protocol';
import { InitError } from './init-error.ts';

/** The content of `ensemble.json`: everything that later commands need to know. */
export interface Manifest {
  readonly members: readonly Member[];
  /** Without the superuser. */
  readonly users: readonly string[];
  /** The subtrees of those users that are confined, for a new database. Default: none. */
  readonly subtrees?: Readonly<Record<string, string>>;
  /** The users that were ever removed. One that was added again is also in `users`. */
  readonly removed?: readonly string[];
  /** The latest step of a replacement of the authorities; null when none is in progress. */
  readonly rotation: Rotation | null;
  /** The members that were removed. Their ids are not used again. */
  readonly former?: readonly FormerMember[];
  /** The names of the keys that members had before their machines were replaced. */
  readonly replacedKeys?: readonly string[];
  /** Counts the changes that the ensemble has recorded. Default: 0. */
  readonly revision?: number;
}

/** A member of the ensemble. */
export interface Member {
  readonly id: number;
  readonly host: string;
  readonly clientPort: number;
  readonly quorumPort: number;
  readonly electionPort: number;
  /** Absent in folders of earlier releases: see `adminPortOf`. */
  readonly adminPort?: number;
  /** Host names and addresses that its certificates have besides `host`. */
  readonly otherNames: readonly string[];
  /** Part of `keysNameOf`. Absent for the members of earlier releases, and for adopted ones. */
  readonly keysTag?: string | undefined;
  /** Since when `meerkat member replace` waits for a machine with these keys, ms since 1970. */
  readonly awaitedSinceMs?: number | undefined;
  /** Absent for a voter. */
  readonly isObserver?: boolean | undefined;
  /**
   * How far `meerkat member` has added it; absent for the members of `meerkat init`. While it is
   * joining, it is an observer, and only its own files name it.
   */
  readonly stage?: 'joining' | 'joined' | undefined;
  /** The kind of `clientPort`, if the ensemble lacks the authorities of `meerkat init`. */
  readonly adopted?: 'plain' | 'tls' | undefined;
  /** The end of an adopted member's line, from the first `;` on. It may be empty. */
  readonly clientPart?: string | undefined;
}

export type FormerMember = Pick<Member, 'id' | 'host' | 'keysTag'>;

export function formerOf({ id, host, keysTag }: FormerMember): FormerMember {
  return { id, host, ...(keysTag !== undefined && { keysTag }) };
}

/** The name in all certificates of a member, by which a rule blocks them. A renewal keeps it. */
export function keysNameOf({ id, keysTag }: Pick<Member, 'id' | 'keysTag'>): string {
  return keysTag === undefined ? `${id}` : `${id}-${keysTag}`;
}

/**
 * Gives members a name for new keys. It is random, because a backup can bring the rules of another
 * ensemble with the same ids.
 *
 * @param keysTag an earlier one, to repeat its names
 */
export function withNewKeys(
  members: readonly Member[],
  keysTag: string = randomBytes(4).toString('hex'),
): Member[] {
  return members.map((member) => ({ ...member, keysTag }));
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

const usualPorts = { clientPort: 2281, quorumPort: 2888, electionPort: 3888, adminPort: 8080 };

/**
 * Parses `host[:clientPort:quorumPort:electionPort[:adminPort]],...`. The default ports are the
 * usual ones, plus one for each earlier member that has the port on the same host.
 *
 * @param existing the members that the ensemble has already
 * @param subject the option or argument that has the text
 * @throws InitError when a member is invalid or a port is used twice
 */
export function parseMembers(
  text: string,
  existing: readonly Member[] = [],
  firstId = 1,
  subject = 'a part of --members',
  usual: Required<Pick<Member, `${'client' | 'quorum' | 'election' | 'admin'}Port`>> = usualPorts,
): Member[] {
  const members = [...existing];
  for (const [index, part] of text.toLowerCase().split(',').entries()) {
    const match = /^(?:\[(.+)\]|([^:]+))(?::(\d+):(\d+):(\d+)(?::(\d+))?)?$/.exec(part.trim());
    const host = match?.[1] ?? match?.[2] ?? '';
    const taken = members.flatMap((other) => [
      ...(isSameHost(other.host, host)
        ? [other.clientPort, other.quorumPort, other.electionPort]
        : []),
      ...(sharesAdminAddress(other.host, host) ? [adminPortOf(other, members)] : []),
    ]);
    const portAt = (group: number, port: number): number =>
      Number(match?.[group] ?? (taken.includes(port) ? portAt(group, port + 1) : port));
    const ports = {
      clientPort: portAt(3, usual.clientPort),
      quorumPort: portAt(4, usual.quorumPort),
      electionPort: portAt(5, usual.electionPort),
      adminPort: portAt(6, usual.adminPort),
    };
    const member = { id: firstId + index, host, ...ports, otherNames: ['127.0.0.1'] };
    const all = [...new Set(taken), ...Object.values(ports)];
    if (!isMember(member) || new Set(all).size < all.length) {
      throw new InitError(
        `Cannot create a member: ${subject} is "${part}", expected a host such as zk1.example, or host:clientPort:quorumPort:electionPort[:adminPort] with ports that are used once`,
      );
    }
    members.push(member);
  }
  return members.slice(existing.length);
}

/**
 * Returns the member of a `server.N` line; null if a manifest cannot describe it.
 *
 * @param like has the ports that the line lacks
 */
export function memberOfLine(
  line: QuorumMember,
  like: Pick<Member, 'clientPort' | 'adminPort' | 'adopted'>,
): Member | null {
  const { id, type, addresses, client, secureClient } = line;
  const [address, ...others] = addresses;
  if (address === undefined || others.length > 0 || isWildcardHost(address.host)) return null;
  const { host, quorumPort, electionPort } = address;
  const { adopted, adminPort = 8080 } = like;
  const clientPort =
    ((adopted === 'plain' ? null : secureClient) ?? client)?.port ?? like.clientPort;
  const member = {
    id,
    host,
    clientPort,
    quorumPort,
    electionPort,
    adminPort,
    otherNames: ['127.0.0.1'],
    ...(type === 'observer' && { isObserver: true }),
    ...(adopted && { adopted, clientPart: formatMember(line).replace(/^[^;]*/, '') }),
  };
  return isMember(member) ? member : null;
}

/** The members that the files of the others name. */
export function listedOf(members: readonly Member[]): Member[] {
  return members.filter(({ stage }) => stage !== 'joining');
}

/** The members that a user connects to. Applications use only the observers, if there are any. */
export function tierOf(user: string, members: readonly Member[]): Member[] {
  const listed = listedOf(members);
  const observers = listed.filter(({ isObserver }) => isObserver);
  return user === superuser || observers.length === 0 ? listed : observers;
}

/** Earlier releases counted the members on the same host. */
export function adminPortOf(own: Member, members: readonly Member[]): number {
  const neighbours = members.filter(({ id, host }) => host === own.host && id < own.id);
  return own.adminPort ?? 8080 + neighbours.length;
}

/** Whether a member is only for this machine. Its admin server then listens on 127.0.0.1. */
export function isLoopback(host: string): boolean {
  return /^(localhost|127\.[\d.]+|::1|(0:){7}1)$/.test(host);
}

/** Whether two hosts are equal except for their spelling. Names are not resolved. */
export function isSameHost(host: string, other: string): boolean {
  const plain = (name: string): string =>
    hostAsJavaPrintsIt(name.toLowerCase().replace(/^localhost$/, '127.0.0.1'));
  return plain(host) === plain(other);
}

/** Whether the text of one member, as for `parseMembers`, names its ports. */
export function hasPorts(text: string): boolean {
  return /:\d+\s*$/.test(text);
}

function sharesAdminAddress(host: string, other: string): boolean {
  return isSameHost(host, other) || (isLoopback(host) && isLoopback(other));
}

/**
 * Parses users, each `name` or `name=/subtree`.
 *
 * @throws InitError when a subtree is invalid
 */
export function parseUsers(texts: readonly string[]): Users {
  const pairs = texts.map((text) => /^([^=]*)(?:=(.*))?$/s.exec(text)?.slice(1) ?? []);
  const subtrees: Record<string, string> = {};
  for (const [name = '', subtree] of pairs) {
    if (subtree === undefined) continue;
    if (!isSubtree(subtree)) {
      throw new InitError(
        `Cannot create the user ${name}: its subtree is "${subtree}", expected a path such as /${name}, outside /zookeeper`,
      );
    }
    subtrees[name] = subtree;
  }
  checkSubtrees(subtrees);
  const users = pairs.map(([name = '']) => name);
  return Object.keys(subtrees).length === 0 ? { users } : { users, subtrees };
}

/**
 * The znodes above a subtree are open to all users, so they cannot be the subtree of another one.
 *
 * @throws InitError when one subtree contains another
 */
export function checkSubtrees(subtrees: Manifest['subtrees'] = {}): void {
  for (const [name, path] of Object.entries(subtrees)) {
    for (const [other, above] of Object.entries(subtrees)) {
      if (path === above || !isInSubtree(path, above)) continue;
      throw new InitError(
        `Cannot confine ${name} to ${path} and ${other} to ${above}: one subtree contains the other. Choose subtrees that are apart`,
      );
    }
  }
}

export function revisionOf({ revision = 0 }: Pick<Manifest, 'revision'>): number {
  return revision;
}

/** Some users, with their subtrees. */
export type Users = Pick<Manifest, 'users' | 'subtrees'>;

/** A user can have the name of a property of all objects. */
export function subtreeOf(
  name: string,
  { subtrees = {} }: Pick<Users, 'subtrees'>,
): string | undefined {
  return Object.hasOwn(subtrees, name) ? subtrees[name] : undefined;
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

/**
 * Parses `ensemble.json`, which operators may edit.
 *
 * @throws Error that names the invalid field; InitError when a later release has written it
 */
export function parseManifest(text: string): Manifest {
  const { format, ...fields } = fieldsOf(JSON.parse(text));
  const { members, users, subtrees, rotation, removed = [], former = [], revision = 0 } = fields;
  const { replacedKeys = [] } = fields;
  if (typeof format === 'string') throw new Error('the field "format" is no number');
  const problem = format === observersFormat ? null : unknownFormatText(format, adoptedFormat);
  if (problem !== null) throw new InitError(`ensemble.json ${problem}. Upgrade Meerkat`);
  const isValid = {
    members: Array.isArray(members) && members.length > 0 && members.every(isMember),
    users: Array.isArray(users) && users.every(isUserName),
    removed: Array.isArray(removed) && removed.every(isUserName),
    subtrees: Object.values(fieldsOf(subtrees)).every(isSubtree),
    rotation: rotation === null || isBetween(fieldsOf(rotation).step, 1, 3),
    former:
      Array.isArray(former) &&
      former.every((each) => isHost(fieldsOf(each).host) && hasValidTag(each)),
    replacedKeys:
      Array.isArray(replacedKeys) && replacedKeys.every((keys) => /^\d+(-\w+)?$/.test(`${keys}`)),
    revision: isBetween(revision, 0, Infinity),
  };
  const invalid = Object.entries(isValid).find(([, valid]) => !valid);
  if (invalid !== undefined) throw new Error(`the field "${invalid[0]}" is invalid`);
  const known = Object.entries(fields).filter(([name]) => Object.hasOwn(isValid, name));
  return Object.fromEntries(known) as unknown as Manifest;
}

/** Returns the text of `ensemble.json`. It may have further fields. */
export function formatManifest(manifest: Manifest & { readonly trust?: string }): string {
  // An earlier release would write observers as voters, and adopted members with its certificates.
  const { members } = manifest;
  const format = members.some(({ isObserver }) => isObserver) ? observersFormat : sideFormat;
  const fields = { format: members[0]?.adopted ? adoptedFormat : format, ...manifest };
  return `${JSON.stringify(fields, null, 2)}\n`;
}

const observersFormat = 2;
const adoptedFormat = 3;

/** `host:port`, with brackets around an IPv6 address. */
export function formatAddress(host: string, port: number): string {
  return `${isIPv6(host) ? `[${host}]` : host}:${port}`;
}

/** The addresses of all members for clients. */
export function connectStringOf(members: readonly Member[]): string {
  return members.map(({ host, clientPort }) => formatAddress(host, clientPort)).join(',');
}

function isMember(value: unknown): boolean {
  const { id, host, clientPort, quorumPort, electionPort, adminPort, otherNames } = fieldsOf(value);
  const ports = [clientPort, quorumPort, electionPort, adminPort ?? 8080];
  const { isObserver = false, stage = 'joined', adopted, clientPart = '' } = fieldsOf(value);
  return (
    typeof isObserver === 'boolean' &&
    (stage === 'joining' || stage === 'joined') &&
    (adopted === undefined || adopted === 'plain' || adopted === 'tls') &&
    (adopted === undefined ? isBetween(id, 1, 254) : isBetween(id, 0, 255)) &&
    typeof clientPart === 'string' &&
    /^(;[\w.:[\]-]*){0,2}$/.test(clientPart) &&
    isHost(host) &&
    hasValidTag(value) &&
    ports.every((port) => isBetween(port, 1, 65_535)) &&
    Array.isArray(otherNames) &&
    otherNames.every(isHost)
  );
}

function hasValidTag(member: unknown): boolean {
  const { keysTag } = fieldsOf(member);
  return keysTag === undefined || (typeof keysTag === 'string' && /^\w+$/.test(keysTag));
}

/** A number is no host: `--members 3` is a likely mistake. */
function isHost(value: unknown): boolean {
  if (typeof value !== 'string' || value.includes('%')) return false;
  return isIP(value) !== 0 || (/^[a-z\d-]+(\.[a-z\d-]+)*$/i.test(value) && /[a-z]/i.test(value));
}

/** Such a name needs no escapes in a path, a subject or an ACL. */
export function isUserName(value: unknown): boolean {
  return typeof value === 'string' && /^[a-z\d][a-z\d._-]{0,63}$/.test(value);
}

/** Whether a user can be confined to a path. */
export function isSubtree(value: unknown): boolean {
  if (typeof value !== 'string' || value === '/' || isInSubtree(value, '/zookeeper')) return false;
  const bytes = utf8(value);
  return checkPath(bytes, 0, bytes.length) === 0;
}

function isBetween(value: unknown, least: number, most: number): boolean {
  return typeof value === 'number' && Number.isInteger(value) && value >= least && value <= most;
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' ? { ...value } : {};
}
