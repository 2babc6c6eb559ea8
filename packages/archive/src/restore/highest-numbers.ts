import { createCounterMax, type NodeId, NodeKind, noNode, type Tree } from '@meerkat/engine';
import { assert, parentOf } from '@meerkat/protocol';
import type { Change } from '../base/transaction.ts';
import type { PastZnode } from '../base/znode.ts';
import { applicationZnodes } from './application-znodes.ts';

/**
 * The versions and sequence numbers that the paths of a tree have had in its future. Clients
 * remember them: a cache ignores other data with a known version, and a conditional write would
 * overwrite it. Has at most one entry for each znode.
 */
export class HighestNumbers {
  readonly #tree: Tree;
  readonly #seen = new Map<NodeId, Seen>();

  constructor(tree: Tree) {
    this.#tree = tree;
  }

  /** Takes a later change into account. Order and repetitions do not matter. */
  addChange(change: Change): void {
    const own = this.#entry(change.path);
    if (own !== null) {
      own.isChanged = true;
      if (change.type === 'setAcl') own.aversion = Math.max(own.aversion, change.version >>> 0);
      else if (change.type !== 'delete') own.version = Math.max(own.version, change.version >>> 0);
    }
    if (change.type !== 'create' && change.type !== 'delete') return;
    const parent = this.#entry(parentOf(change.path));
    if (parent === null) return;
    if (change.type === 'create') {
      parent.createCounter = Math.max(parent.createCounter, change.parentCreateCounter);
    } else if (own !== null && !own.isDeleted) {
      own.isDeleted = true;
      parent.deletedChildren++;
    }
  }

  /** Takes a znode of a later snapshot into account. */
  addZnode(later: PastZnode): void {
    const { znodes } = this.#tree;
    const node = znodes.findString(later.path);
    if (node === noNode) return;
    const isChanged =
      later.mzxid !== znodes.mzxid(node) ||
      later.version !== znodes.version(node) ||
      later.aversion !== znodes.aversion(node);
    const hasOtherChildren =
      later.pzxid !== znodes.pzxid(node) || later.createCounter !== znodes.createCounter(node);
    const seen = isChanged || hasOtherChildren ? this.#entry(later.path) : null;
    if (seen === null) return;
    seen.isChanged ||= isChanged;
    for (const field of fields) seen[field] = Math.max(seen[field], countOf(field, later[field]));
  }

  /**
   * Raises the numbers in the tree above those of its future.
   *
   * @param skipAhead an allowance for unknown changes, added to every znode
   * @returns the number of znodes that were raised
   */
  raise(skipAhead: number): number {
    const { znodes } = this.#tree;
    const step = Math.max(1, skipAhead);
    let count = 0;
    for (const node of applicationZnodes(this.#tree)) {
      const seen = this.#seen.get(node) ?? nothingSeen;
      if (seen === nothingSeen && skipAhead === 0) continue;
      count++;
      if (seen.isChanged || skipAhead > 0) {
        this.#raise(node, 'version', seen, step);
        this.#raise(node, 'aversion', seen, step);
      }
      // A leader deletes an empty container as soon as its counter is above 0.
      const isUnused = Math.max(znodes.createCounter(node), seen.createCounter) === 0;
      if (isUnused && znodes.kind(node) === NodeKind.container) continue;
      // Clients see a cversion of twice the counter minus the children, and deleted ones return.
      this.#raise(node, 'createCounter', seen, step + (seen.deletedChildren >> 1));
    }
    return count;
  }

  /** Returns a path at which the tree would repeat a number of the added changes; or null. */
  findRepetition(): string | null {
    const { znodes } = this.#tree;
    for (const node of applicationZnodes(this.#tree)) {
      const seen = this.#seen.get(node) ?? nothingSeen;
      const repeats = (field: Field) =>
        seen[field] >= countOf(field, znodes[field](node)) && seen[field] < countMax[field];
      if (fields.some(repeats)) return znodes.pathOf(node);
    }
    return null;
  }

  #raise(node: NodeId, field: Field, seen: Seen, step: number): void {
    assert(step > 0, 'a raised number exceeds all earlier ones', step);
    const highest = Math.max(countOf(field, this.#tree.znodes[field](node)), seen[field]);
    this.#tree.overwriteStat(node, field, Math.min(highest + step, countMax[field]) | 0);
  }

  #entry(path: string): Seen | null {
    const node = this.#tree.znodes.findString(path);
    if (node === noNode) return null;
    const seen = this.#seen.get(node) ?? { ...nothingSeen };
    this.#seen.set(node, seen);
    return seen;
  }
}

const fields = ['version', 'aversion', 'createCounter'] as const;
type Field = (typeof fields)[number];

interface Seen extends Record<Field, number> {
  /** Whether the znode itself has changed, and not only its list of children. */
  isChanged: boolean;
  isDeleted: boolean;
  deletedChildren: number;
}

/** Versions continue with the negative numbers, up to -2. Returns a number that only grows. */
function countOf(field: Field, value: number): number {
  return field === 'createCounter' ? value : value >>> 0;
}

const countMax = { version: -2 >>> 0, aversion: -2 >>> 0, createCounter: createCounterMax };
const intMin = -(2 ** 31);

const nothingSeen: Readonly<Seen> = {
  version: intMin,
  aversion: intMin,
  createCounter: intMin,
  isChanged: false,
  isDeleted: false,
  deletedChildren: 0,
};
