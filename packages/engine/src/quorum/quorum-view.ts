import type { MemberAddress, QuorumMember } from './member.ts';
import { isVoter, type QuorumConfig } from './quorum-config.ts';
import type { QuorumVerifier } from './quorum-verifier.ts';

/**
 * The configurations that count: the one in force, and the last proposed one, which may be in force
 * elsewhere. While both exist, every decision needs a quorum of each.
 */
export class QuorumView {
  /** The last committed configuration. */
  readonly current: QuorumVerifier;
  /** The last proposed configuration; null when it is the same. */
  readonly lastSeen: QuorumVerifier | null;
  /** The configuration before the current one, as far as this process knows. */
  readonly #former: QuorumConfig | null;

  constructor(
    current: QuorumVerifier,
    lastSeen: QuorumVerifier | null = null,
    former: QuorumConfig | null = null,
  ) {
    this.current = current;
    this.lastSeen = lastSeen;
    this.#former = former;
  }

  /** The voters of both configurations. */
  get voters(): readonly number[] {
    return [...new Set([...this.current.voters, ...(this.lastSeen?.voters ?? [])])];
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
    return this.current.config.members.get(id) ?? this.lastSeen?.config.members.get(id) ?? null;
  }

  /** Returns the addresses of a member, those in force first. */
  addressesOf(id: number): readonly MemberAddress[] {
    const inForce = this.current.config.members.get(id)?.addresses ?? [];
    const proposed = this.lastSeen?.config.members.get(id)?.addresses ?? [];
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
  claimOf(id: number | null): ServerClaim {
    const members = [
      ...this.current.config.members.values(),
      ...(this.lastSeen?.config.members.values() ?? []),
    ];
    return {
      id: id !== null && id >= 0 && Number.isSafeInteger(id) ? id : null,
      hosts: hostsOf(members.filter((member) => member.id === id)),
      memberHosts: hostsOf(members),
    };
  }

  /** Returns an empty count for both configurations. */
  newTracker(): QuorumTracker {
    const { current, lastSeen } = this;
    const isPending = lastSeen !== null && lastSeen.config.version > current.config.version;
    return new QuorumTracker(isPending ? [current, lastSeen] : [current]);
  }
}

/**
 * The server that a peer is taken for. The hosts come from the current and the proposed
 * configuration, never from the peer or from DNS.
 */
export interface ServerClaim {
  /** Null for an observer without an id. */
  readonly id: number | null;
  /** The hosts of this server; none if it is in no configuration. */
  readonly hosts: readonly string[];
  /** The hosts of all members. */
  readonly memberHosts: readonly string[];
}

function hostsOf(members: readonly QuorumMember[]): string[] {
  return [...new Set(members.flatMap(({ addresses }) => addresses.map(({ host }) => host)))];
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

  /** Whether a member is a voter in all configurations. */
  hasSid(id: number): boolean {
    return this.#verifiers.every(({ config }) => isVoter(config, id));
  }

  /** Whether the added members are a quorum of every configuration. */
  hasAllQuorums(): boolean {
    return this.#verifiers.every((verifier) => verifier.containsQuorum(this.#acks));
  }

  /** The added members. */
  get acks(): ReadonlySet<number> {
    return this.#acks;
  }
}
