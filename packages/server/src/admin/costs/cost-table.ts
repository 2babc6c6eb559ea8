import type { Cost, CostKind } from '@meerkat/api';
import { costFields } from '@meerkat/api/text';
import { adminLimits } from '../base/limits.ts';

/** The numbers of a `Cost`. */
export type Amounts = Omit<Cost, 'name' | 'load' | 'cause'>;

/** The kinds of names for which costs are added up. */
export const groups = ['address', 'user', 'subtree'] as const;
export type Group = (typeof groups)[number];

/**
 * Adds up costs by name, in bounded memory. When it is full, the half with the lowest load is
 * removed, so many small names cannot hide a large one.
 */
export class CostTable {
  readonly #rows = new Map<string, Amounts>();
  readonly #namesMax: number;

  constructor(namesMax: number = adminLimits.costNamesMax) {
    this.#namesMax = namesMax;
  }

  add(name: string, amounts: Partial<Amounts>, factor = 1): void {
    const row = this.#rows.get(name) ?? this.#addRow(name);
    for (const field of fields) row[field] += factor * (amounts[field] ?? 0);
  }

  entries(): Iterable<[string, Amounts]> {
    return this.#rows;
  }

  /** Returns all rows, the largest first. */
  ranked(order: CostKind | 'load' = 'load'): Cost[] {
    const field = order === 'load' ? order : costFields[order];
    return Array.from(this.#rows, ([name, amounts]) => costOf(name, amounts)).sort(
      (a, b) => b[field] - a[field] || b.load - a.load,
    );
  }

  #addRow(name: string): Amounts {
    if (this.#rows.size >= this.#namesMax) {
      for (const each of this.ranked().slice(this.#namesMax / 2)) this.#rows.delete(each.name);
    }
    const row = { ...zeros };
    this.#rows.set(name, row);
    return row;
  }
}

const fields = Object.values(costFields);
const zeros = Object.fromEntries(fields.map((field) => [field, 0])) as Amounts;

/** About what one member can give. Costs of different kinds are compared as shares of it. */
const capacities: Readonly<Partial<Record<CostKind, number>>> = {
  time: 1000,
  bytes: 100e6,
  waits: 1000,
  'new-sessions': 1000,
  sessions: 10_000,
  watches: 10e6,
  ephemerals: 1e6,
  unread: 500e6,
};

function costOf(name: string, amounts: Amounts): Cost {
  const cost = { name, load: 0, cause: 'requests', ...amounts };
  for (const [kind, capacity] of Object.entries(capacities)) {
    const share = amounts[costFields[kind as CostKind]] / capacity;
    if (share > cost.load) Object.assign(cost, { load: share, cause: kind });
  }
  return cost;
}
