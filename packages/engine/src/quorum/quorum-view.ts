import { isWildcardHost } from './host-text.ts';
import type { MemberAddress, QuorumMember } from './member.ts';
import { isVoter, type QuorumConfig } from './quorum-config.ts';
import type { MemberIds, QuorumVerifier } from './quorum-verifier.ts';

/**
 * The configurations that count: the one in force, and the last proposed one, which may be in force
 * elsewhere. While both exist, every decision needs a quorum of each.
 */
export class QuorumView {
  /** The last committed configuration. */
  readonly current: QuorumVerifier;
  /** The last proposed configuration; null when it is the same. */
  readonly lastSeen: QuorumVerifier | null;
  /** The voters of both configurations. */
  readonly voters: readonly number[];
  /** The configuration before the current one, as far as this process knows. */
  readonly #former: QuorumConfig | null;
  readonly #knownHosts: ReadonlyMap<number, string>;
  #memberHosts: readonly string[] | null = null;

  /** @param knownHosts by id, for the lines that have a wildcard like `0.0.0.0` as their host */
  constructor(
    current: QuorumVerifier,
    lastSeen: QuorumVerifier | null = null,
    former: QuorumConfig | null = null,
    knownHosts: ReadonlyMap<number, string> = new Map(),
  ) {
    this.current = current;
    this.lastSeen = lastSeen;
    this.voters = [...new Set([...current.voters, ...(lastSeen?.voters ?? [])])];
    this.#former = former;
    this.#knownHosts = knownHosts;
  }

  /** Whether a server is a voter in one of the configurations. */
  isVoter(id: number): boolean {
    return (
      isVoter(this.current.config, id) ||
      (this.lastSeen !== null && isVoter(this.lastSeen.config, id))
    );
  }

  /** Returns a member by id, from the configuration in force if it is there. */
  member(id: number): QuorumMember | null {
    const member = this.current.config.members.get(id) ?? this.lastSeen?.config.members.get(id);
    if (member === undefined) return null;
    return this.#knownHosts.has(id) ? { ...member, addresses: this.#addressesOf(member) } : member;
  }

  /** Returns the addresses of a member, those in force first. */
  addressesOf(id: number): readonly MemberAddress[] {
    const inForce = this.#addressesOf(this.current.config.members.get(id));
    const proposed = this.#addressesOf(this.lastSeen?.config.members.get(id));
    const isNew = (address: MemberAddress): boolean =>
      !inForce.some((a) => a.host === address.host && a.electionPort === address.electionPort);
    return [...inForce, ...proposed.filter(isNew)];
  }

  /**
   * Returns the addresses where a member may still be if it does not know the current
   * configuration.
   */
  formerAddressesOf(id: number): readonly MemberAddress[] {
    return this.#former?.members.get(id)?.addresses ?? [];
  }

  /**
   * Returns what a peer has to prove if it is to count as this server.
   *
   * @param id null or negative for an observer without an id
   */
  expectedServer(id: number | null): ExpectedServer {
    const configs = [this.current.config, (this.lastSeen ?? this.current).config];
    this.#memberHosts ??= this.#hostsOf(configs.flatMap(({ members }) => [...members.values()]));
    return {
      id: id !== null && id >= 0 && Number.isSafeInteger(id) ? id : null,
      hosts: id === null ? [] : this.#hostsOf(configs.map(({ members }) => members.get(id))),
      memberHosts: this.#memberHosts,
    };
  }

  /** Whether these members are a quorum of both configurations. */
  isQuorum(ids: Iterable<number>): boolean {
    return this.newTracker(ids).hasAllQuorums();
  }

  /** Returns a count for both configurations, which begins with these members. */
  newTracker(ids?: Iterable<number>): QuorumTracker {
    const tracker = new QuorumTracker(this.#verifiers);
    if (ids !== undefined) for (const id of ids) tracker.addAck(id);
    return tracker;
  }

  /**
   * Whether no quorum of any configuration can have lacked all of these members, as with two of
   * four. An oracle makes a quorum of either half.
   *
   * @param others further configurations that may have been in force
   */
  meetsEveryQuorum(ids: ReadonlySet<number>, others: readonly QuorumVerifier[] = []): boolean {
    return [...this.#verifiers, ...others].every((verifier) => {
      if (verifier.oracle !== null) return verifier.containsQuorum(ids);
      return !verifier.containsQuorum(new Set(verifier.voters.filter((id) => !ids.has(id))));
    });
  }

  get #verifiers(): QuorumVerifier[] {
    const { current, lastSeen } = this;
    const isPending = lastSeen !== null && lastSeen.config.version > current.config.version;
    return isPending ? [current, lastSeen] : [current];
  }

  #addressesOf(member: QuorumMember | undefined): readonly MemberAddress[] {
    if (member === undefined) return [];
    const host = this.#knownHosts.get(member.id);
    if (host === undefined) return member.addresses;
    return member.addresses.map((own) => (isWildcardHost(own.host) ? { ...own, host } : own));
  }

  #hostsOf(members: readonly (QuorumMember | undefined)[]): string[] {
    const hosts = new Set<string>();
    for (const member of members) for (const { host } of this.#addressesOf(member)) hosts.add(host);
    return [...hosts].filter((host) => !isWildcardHost(host));
  }
}

/**
 * The server that a peer is taken for. The hosts come from the configurations of this server,
 * never from the peer or from DNS.
 */
export interface ExpectedServer {
  /** Null for an observer without an id. */
  readonly id: number | null;
  /** The hosts of this server; none if no configuration names one. */
  readonly hosts: readonly string[];
  /** The hosts of all members. */
  readonly memberHosts: readonly string[];
}

/** Counts votes or acknowledgements in all configurations that matter (`SyncedLearnerTracker`). */
export class QuorumTracker {
  readonly #verifiers: readonly QuorumVerifier[];
  readonly #acks = new Set<number>();

  constructor(verifiers: readonly QuorumVerifier[]) {
    this.#verifiers = verifiers;
  }

  /** Adds a member. One without a vote does not count. */
  addAck(id: number): void {
    if (this.#verifiers.some(({ config }) => isVoter(config, id))) this.#acks.add(id);
  }

  /**
   * Whether the added members are a quorum of every configuration.
   *
   * @param connected see `QuorumVerifier.containsQuorum`
   */
  hasAllQuorums(connected?: MemberIds): boolean {
    return this.#verifiers.every((verifier) => verifier.containsQuorum(this.#acks, connected));
  }

  /** The added members. */
  get acks(): ReadonlySet<number> {
    return this.#acks;
  }
}
