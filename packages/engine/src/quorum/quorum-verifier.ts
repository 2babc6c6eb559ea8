import { isVoter, type QuorumConfig, votersOf } from './quorum-config.ts';

/** Decides whether a set of members is a quorum. */
export interface QuorumVerifier {
  readonly config: QuorumConfig;
  /** The voters, in Java's order. */
  readonly voters: readonly number[];
  /**
   * Returns whether these members are a quorum. Members without a vote do not count.
   *
   * @param connected the members whose answer can still come. An oracle stands in only for a voter
   *   that is not among them (`QuorumOracleMaj.updateNeedOracle`). Default: none.
   */
  containsQuorum(acks: ReadonlySet<number>, connected?: MemberIds): boolean;
  /** Returns the weight of a member. One with weight 0 never leads. */
  weightOf(id: number): number;
  /** The tie-breaker of an ensemble with two voters; else null. */
  readonly oracle: Oracle | null;
}

/** A set of members, or a map by their ids. */
export type MemberIds = Pick<ReadonlySet<number>, 'has'>;

/** Decides which of two members may run alone. The host provides the answer (`oraclePath`). */
export interface Oracle {
  /** Returns whether this member may run alone: the first character of the file is `1`. */
  isChosen(): boolean;
}

/**
 * Returns the verifier for a configuration. `oracle` is used only with exactly two voters
 * (`QuorumOracleMaj`).
 */
export function quorumVerifierOf(
  config: QuorumConfig,
  oracle: Oracle | null = null,
): QuorumVerifier {
  if (config.groups !== null) return new HierarchicalQuorum(config, config.groups);
  return new MajorityQuorum(config, oracle);
}

/** More than half of the voters (`QuorumMaj`), or one of two with an oracle (`QuorumOracleMaj`). */
class MajorityQuorum implements QuorumVerifier {
  readonly config: QuorumConfig;
  readonly voters: readonly number[];
  readonly oracle: Oracle | null;

  constructor(config: QuorumConfig, oracle: Oracle | null) {
    this.config = config;
    this.voters = votersOf(config);
    this.oracle = this.voters.length === 2 ? oracle : null;
  }

  containsQuorum(acks: ReadonlySet<number>, connected: MemberIds = acks): boolean {
    let count = 0;
    for (const id of acks) if (isVoter(this.config, id)) count += 1;
    if (count > this.voters.length / 2) return true;
    if (count === 0 || this.oracle === null) return false;
    return this.voters.every((id) => acks.has(id) || !connected.has(id)) && this.oracle.isChosen();
  }

  weightOf(_id: number): number {
    return 1;
  }
}

/**
 * More than half of the weight in more than half of the groups that have any
 * (`QuorumHierarchical`).
 */
class HierarchicalQuorum implements QuorumVerifier {
  readonly config: QuorumConfig;
  readonly voters: readonly number[];
  readonly oracle: Oracle | null = null;
  readonly #groups: ReadonlyMap<number, number>;
  readonly #groupWeights = new Map<number, number>();

  constructor(config: QuorumConfig, groups: ReadonlyMap<number, number>) {
    this.config = config;
    this.voters = votersOf(config);
    this.#groups = groups;
    for (const [id, group] of groups) addTo(this.#groupWeights, group, this.weightOf(id));
    for (const [group, weight] of this.#groupWeights) {
      if (weight === 0) this.#groupWeights.delete(group);
    }
  }

  containsQuorum(acks: ReadonlySet<number>): boolean {
    const weights = new Map<number, number>();
    for (const id of acks) {
      const group = this.#groups.get(id);
      if (group !== undefined && isVoter(this.config, id)) addTo(weights, group, this.weightOf(id));
    }
    let groups = 0;
    for (const [group, total] of this.#groupWeights) {
      if ((weights.get(group) ?? 0) > total / 2) groups += 1;
    }
    return groups > this.#groupWeights.size / 2;
  }

  weightOf(id: number): number {
    return this.config.weights.get(id) ?? 1;
  }
}

function addTo(sums: Map<number, number>, key: number, value: number): void {
  sums.set(key, (sums.get(key) ?? 0) + value);
}
