/**
 * The rules of reconfigurations (`PrepRequestProcessor`, `Leader.getDesignatedLeader`): the new
 * configuration for a request, and its leader.
 */
import { ErrorCode, type ReconfigRequest } from '@meerkat/protocol';
import { isWildcardHost } from './host-text.ts';
import { hashMapOrder } from './java-order.ts';
import { type MemberAddress, parseMember, QuorumConfigError, type QuorumMember } from './member.ts';
import {
  isVoter,
  makeQuorumConfig,
  parseQuorumConfig,
  type QuorumConfig,
} from './quorum-config.ts';
import type { QuorumVerifier } from './quorum-verifier.ts';

/** Why a reconfig request fails. */
export interface ReconfigRefusal {
  readonly code: ErrorCode;
  /** A description for the log. */
  readonly reason: string;
}

/** Settings that affect the result. */
export interface ReconfigOptions {
  /** Whether a configuration with one voter would be a standalone server. `standaloneEnabled`. */
  readonly standaloneEnabled: boolean;
  /** Whether members may have several addresses. `multiAddress.enabled`. */
  readonly multiAddressEnabled: boolean;
}

/**
 * Returns the configuration that a request asks for, with the version of the current one. The
 * caller sets the zxid of the transaction (`withVersion`), after checking that a quorum is
 * connected (`hasConnectedQuorum`).
 *
 * Errors, in Java's order: BADVERSION when the request is for another version; BADARGUMENTS for
 * invalid members, but MARSHALLINGERROR where Java throws an unexpected exception (an id that is no
 * number, a configuration without voters); BADARGUMENTS when fewer than two voters are left, or
 * none if `standaloneEnabled` is false.
 *
 * @param lastSeen the configuration in force; no other one may be proposed
 */
export function reconfigured(
  lastSeen: QuorumConfig,
  request: ReconfigRequest,
  options: ReconfigOptions,
): QuorumConfig | ReconfigRefusal {
  const { curConfigId, newMembers } = request;
  if (curConfigId !== -1 && curConfigId !== lastSeen.version) {
    return {
      code: ErrorCode.badVersion,
      reason: `The request is for version ${curConfigId} of the configuration, and the current one is ${lastSeen.version}`,
    };
  }
  try {
    const { version } = lastSeen;
    const next =
      newMembers === null ? changed(lastSeen, request, options) : replaced(newMembers, options);
    checkVoterCount(next, options);
    return { ...next, version };
  } catch (error) {
    if (error instanceof Refused) return { code: error.code, reason: error.message };
    if (!(error instanceof QuorumConfigError)) throw error;
    return { code: ErrorCode.badArguments, reason: error.message };
  }
}

/** Whether the result of `reconfigured` is a refusal. */
export function isReconfigRefusal(
  outcome: QuorumConfig | ReconfigRefusal,
): outcome is ReconfigRefusal {
  return 'code' in outcome;
}

/** Returns the configuration with the zxid of its transaction as version. */
export function withVersion(config: QuorumConfig, zxid: number): QuorumConfig {
  return { ...config, version: zxid };
}

/**
 * Whether a leader and its synchronised learners are a quorum of a configuration. If not, the
 * answer is NEWCONFIGNOQUORUM (`Leader.isQuorumSynced`).
 */
export function hasConnectedQuorum(
  verifier: QuorumVerifier,
  leaderId: number,
  syncedLearners: Iterable<number>,
): boolean {
  const connected = new Set(syncedLearners).add(leaderId);
  for (const id of connected) if (!isVoter(verifier.config, id)) connected.delete(id);
  return verifier.containsQuorum(connected);
}

/** The arguments of `designatedLeader`. */
export interface LeaderChoice {
  /** The leader that commits the configuration. */
  readonly leaderId: number;
  /** The addresses where it listens for learners. */
  readonly leaderAddresses: readonly MemberAddress[];
  readonly oldConfig: QuorumConfig;
  readonly newConfig: QuorumConfig;
  /** The voters that have acknowledged the reconfiguration. */
  readonly acks: ReadonlySet<number>;
  /** The voters that have acknowledged each later transaction, in order. */
  readonly laterAcks: Iterable<ReadonlySet<number>>;
}

/**
 * Returns the leader under a new configuration: the current one if it has a vote there and keeps
 * its quorum address, else the voter with the most acknowledgements (`Leader.getDesignatedLeader`).
 * Also the current one when no other voter has acknowledged anything, where Java fails.
 */
export function designatedLeader(choice: LeaderChoice): number {
  const { leaderId, leaderAddresses, oldConfig, newConfig } = choice;
  const self = newConfig.members.get(leaderId);
  if (self?.type === 'participant' && isSameQuorumAddress(self.addresses, leaderAddresses)) {
    return leaderId;
  }
  let candidates = hashMapOrder(choice.acks).filter(
    (id) => id !== leaderId && isVoter(newConfig, id),
  );
  let best = candidates[0] ?? leaderId;
  for (const acks of choice.laterAcks) {
    // The old voters come first: Java checks one configuration after the other.
    for (const config of [oldConfig, newConfig]) {
      candidates = candidates.filter((id) => acks.has(id) && isVoter(config, id));
      if (candidates.length === 0) return best;
      best = candidates[0] ?? best;
    }
  }
  return best;
}

/** Carries a refusal to `reconfigured`. */
class Refused extends Error {
  readonly code: ErrorCode;
  constructor(code: ErrorCode, reason: string) {
    super(reason);
    this.code = code;
  }
}

/** Returns a completely new configuration. Its entries are separated by commas or newlines. */
function replaced(newMembers: string, options: ReconfigOptions): QuorumConfig {
  const config = parseQuorumConfig(newMembers.replaceAll(',', '\n'));
  for (const member of config.members.values()) checkAddressCount(member, options);
  const voterCount = voterCountOf(config);
  const hasObservers = config.members.size > voterCount;
  if (voterCount === 0 && (hasObservers || !options.standaloneEnabled)) {
    throw new Refused(ErrorCode.marshallingError, 'The new configuration has no voters');
  }
  if (voterCount === 1 && hasObservers && options.standaloneEnabled) {
    throw new Refused(
      ErrorCode.marshallingError,
      'The new configuration has one voter and observers, which needs standaloneEnabled=false',
    );
  }
  // Java checks only joining members. Its votes do not name their sender, so such a server
  // at the address of another voter would vote for it.
  const members = [...config.members.values()];
  const owners = new Map<string, QuorumMember>();
  for (const observer of members.filter(({ type }) => type === 'observer')) {
    for (const address of peerAddressesOf(observer)) owners.set(address, observer);
  }
  for (const voter of members.filter(({ type }) => type === 'participant')) {
    reserveAddresses(voter, peerAddressesOf(voter), owners, config.members);
  }
  return config;
}

/**
 * Returns the configuration without the leaving members, and with the joining ones added or
 * replaced.
 */
function changed(
  lastSeen: QuorumConfig,
  request: ReconfigRequest,
  options: ReconfigOptions,
): QuorumConfig {
  const joining = itemsOf(request.joiningServers, ',');
  const leaving = itemsOf(request.leavingServers, ',');
  if (lastSeen.groups !== null) {
    throw new Refused(
      ErrorCode.badArguments,
      'Members of hierarchical quorums cannot be added or removed one by one. Give the whole configuration',
    );
  }
  const members = new Map(lastSeen.members);
  for (const text of leaving) members.delete(idOf(text));
  const owners = new Map<string, QuorumMember>();
  for (const member of members.values()) {
    for (const address of allAddressesOf(member)) owners.set(address, member);
  }
  for (const text of joining) {
    const joiner = joinerOf(text);
    checkAddressCount(joiner, options);
    reserveAddresses(joiner, allAddressesOf(joiner), owners, members);
    members.delete(joiner.id);
    members.set(joiner.id, joiner);
  }
  return makeQuorumConfig({ members: [...members.values()] });
}

function joinerOf(text: string): QuorumMember {
  const [key, value, ...rest] = itemsOf(text, '=');
  if (key === undefined || value === undefined || rest.length > 0) {
    throw new QuorumConfigError(
      `Cannot add a member: the member is "${text}", expected server.4=host:2888:3888;2181`,
    );
  }
  const id = idOf(key.slice(key.lastIndexOf('.') + 1));
  if (id < 0)
    throw new QuorumConfigError(`Cannot add a member: the id is ${id}, expected at least 0`);
  const member = parseMember(id, value);
  if (member.client === null && member.secureClient === null) {
    throw new QuorumConfigError(
      `Cannot add server.${id}: the member is "${value}", expected a client port after a semicolon`,
    );
  }
  return member;
}

/** Splits like `StringUtils.split` of ZooKeeper: trimmed, without empty items. */
function itemsOf(text: string | null, separator: string): string[] {
  if (text === null) return [];
  return text
    .split(separator)
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

function idOf(text: string): number {
  const id = /^[+-]?\d{1,19}$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(id)) return id;
  throw new Refused(
    ErrorCode.marshallingError,
    `Cannot remove a member: the id is "${text}", expected an integer`,
  );
}

/** Enters a member in `owners`. Throws if another one of `members` has one of its addresses. */
function reserveAddresses(
  member: QuorumMember,
  addresses: readonly string[],
  owners: Map<string, QuorumMember>,
  members: ReadonlyMap<number, QuorumMember>,
): void {
  for (const address of addresses) {
    const owner = owners.get(address) ?? member;
    if (owner.id !== member.id && members.get(owner.id) === owner) {
      throw new QuorumConfigError(
        `Cannot add server.${member.id}: server.${owner.id} has its address ${address}`,
      );
    }
    owners.set(address, member);
  }
}

/** The addresses that other members dial. */
function peerAddressesOf({ addresses }: QuorumMember): string[] {
  return addresses
    .filter(isComparable)
    .flatMap((each) => [`${each.host}:${each.quorumPort}`, `${each.host}:${each.electionPort}`]);
}

function allAddressesOf(member: QuorumMember): string[] {
  const addresses = peerAddressesOf(member);
  for (const client of [member.client, member.secureClient]) {
    if (client !== null && isComparable(client)) addresses.push(`${client.host}:${client.port}`);
  }
  return addresses;
}

/** As in Java, members may share a wildcard or a loopback address. */
function isComparable({ host }: { readonly host: string }): boolean {
  return !isWildcardHost(host) && !isLoopbackHost(host);
}

/** Whether a host in Java's format is this machine, by its literal or by its usual name. */
function isLoopbackHost(host: string): boolean {
  return /^127\.\d+\.\d+\.\d+$|^(0:){7}1$|^localhost$/i.test(host);
}

function checkAddressCount({ id, addresses }: QuorumMember, options: ReconfigOptions): void {
  if (options.multiAddressEnabled || addresses.length === 1) return;
  throw new QuorumConfigError(
    `server.${id} has ${addresses.length} addresses, which needs multiAddress.enabled=true`,
  );
}

function checkVoterCount(config: QuorumConfig, options: ReconfigOptions): void {
  const count = voterCountOf(config);
  const needed = options.standaloneEnabled ? 2 : 1;
  if (count >= needed) return;
  throw new QuorumConfigError(
    `The new configuration has ${count} voters, expected at least ${needed}` +
      (options.standaloneEnabled ? ', or one with standaloneEnabled=false' : ''),
  );
}

function voterCountOf(config: QuorumConfig): number {
  let count = 0;
  for (const { type } of config.members.values()) if (type === 'participant') count++;
  return count;
}

/** Whether learners can reach a leader at the same hosts and ports. */
export function isSameQuorumAddress(
  a: readonly MemberAddress[],
  b: readonly MemberAddress[],
): boolean {
  const textsOf = (addresses: readonly MemberAddress[]): Set<string> =>
    new Set(addresses.map(({ host, quorumPort }) => `${host}:${quorumPort}`));
  const texts = textsOf(b);
  const others = textsOf(a);
  return others.size === texts.size && [...others].every((text) => texts.has(text));
}
