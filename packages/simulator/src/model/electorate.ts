import type { ModelMembers } from './model-members.ts';

/** Says which of two voters may run alone: the files of `oraclePath`. */
export interface ModelOracle {
  chosenId: number;
}

/** The voters of one configuration, and their quorums. */
export class Electorate {
  /** Their ids. */
  readonly ids: ReadonlySet<number>;
  readonly #groups: ModelMembers['groups'];
  /** The weight of each group that has any. */
  readonly #weights = new Map<number, number>();
  readonly #oracle: ModelOracle | null;

  constructor({ lines, groups }: ModelMembers, oracle: ModelOracle | null = null) {
    const voters = [...lines].filter(([, line]) => line.includes(':participant'));
    this.ids = new Set(voters.map(([id]) => id));
    this.#groups = groups;
    this.#oracle = this.ids.size === 2 ? oracle : null;
    for (const id of this.ids) {
      const { group, weight } = this.#memberOf(id);
      if (weight > 0) this.#weights.set(group, (this.#weights.get(group) ?? 0) + weight);
    }
  }

  has(id: number): boolean {
    return this.ids.has(id);
  }

  /**
   * Whether these are a quorum: more than half of the weight of more than half of the groups with
   * any weight. With an oracle, they have to include the voter that it has chosen. If its choice
   * does not vote, as after a reconfiguration, both voters are needed.
   */
  isQuorum(ids: Iterable<number>): boolean {
    const chosenId = this.#oracle?.chosenId;
    if (chosenId !== undefined && this.has(chosenId)) return [...ids].includes(chosenId);
    const won = new Map<number, number>();
    for (const id of new Set(ids)) {
      const { group, weight } = this.#memberOf(id);
      if (this.ids.has(id)) won.set(group, (won.get(group) ?? 0) + weight);
    }
    let agreeing = 0;
    for (const [group, weight] of this.#weights) if ((won.get(group) ?? 0) * 2 > weight) agreeing++;
    return agreeing * 2 > this.#weights.size;
  }

  /** Whether all acknowledged data and a quorum remain without the data of these members. */
  canMiss(ids: Iterable<number>): boolean {
    const missing = new Set(ids);
    return this.isQuorum([...this.ids].filter((id) => !missing.has(id)));
  }

  #memberOf(id: number): { readonly group: number; readonly weight: number } {
    return this.#groups?.get(id) ?? ungrouped;
  }
}

const ungrouped = { group: 0, weight: 1 };
