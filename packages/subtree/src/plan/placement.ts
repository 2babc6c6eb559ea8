import {
  type Acl,
  ErrorCode,
  isInSubtree,
  openAclUnsafe,
  PathMap,
  PathSet,
  parentOf,
  type ReadonlyPathSet,
} from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import type { Content, LiveZnode, Numbers, ReadableTree } from '../tree/live-tree.ts';
import { memoryOf, Present } from '../tree/present.ts';
import { type Edit, editsBetween } from './edit.ts';
import { type EditConflict, type EditPlan, exposure, type PlanNote } from './edit-plan.ts';
import { isMasked } from './readers.ts';

/** A znode that a copy or an import puts at a path. */
export interface PlacedZnode extends Content {
  readonly path: string;
  readonly minimum?: Numbers | undefined;
  /** Whether it is known to have no children. */
  readonly isLeaf?: boolean;
}

/** What becomes of existing znodes, and of ACLs. All are off by default. */
export interface PlacementOptions {
  /** Replaces other data of existing znodes, which is a conflict otherwise. */
  readonly overwrite?: boolean;
  /** Treats all znodes as open. Otherwise an ACL with masked hashes is a conflict. */
  readonly ignoreAcls?: boolean;
  /** Makes every existing znode a conflict. */
  readonly mustBeNew?: boolean;
}

/**
 * Turns znodes, parents first, into a series of plans that write them. It never deletes a znode or
 * changes the ACL of an existing one.
 */
export class Placement {
  readonly #tree: ReadableTree;
  readonly #options: PlacementOptions;
  /** The ACLs of the created znodes that may have children, including those in conflict. */
  readonly #planned = new PathMap<readonly Acl[]>();
  #znodes: PlacedZnode[] = [];
  #bytes = 0;

  constructor(tree: ReadableTree, options: PlacementOptions) {
    this.#tree = tree;
    this.#options = options;
  }

  /** Whether the added znodes fill a plan. */
  get isFull(): boolean {
    const { planZnodesMax } = this.#tree.limits ?? subtreeLimits;
    return this.#znodes.length >= planZnodesMax || this.#bytes >= subtreeLimits.planBytesMax;
  }

  add(znode: PlacedZnode): void {
    this.#znodes.push(this.#options.ignoreAcls ? { ...znode, acl: openAclUnsafe } : znode);
    this.#bytes += memoryOf(znode.path, znode.data);
  }

  /** Compares the added znodes with the tree, and returns their plan. */
  async take(): Promise<EditPlan> {
    const znodes = this.#znodes;
    [this.#znodes, this.#bytes] = [[], 0];
    const present = new Present(this.#tree);
    const unreadable = await this.#read(present, znodes);
    const edits: Edit[] = [];
    const conflicts: EditConflict[] = [];
    const notes: PlanNote[] = [];
    const minimums = new PathMap<Numbers>();
    for (const znode of znodes) {
      const { path } = znode;
      const step = this.#stepFor(znode, present.znodes, unreadable);
      if (step === null) notes.push({ type: 'unchanged', path });
      else if ('reason' in step) conflicts.push(step);
      else edits.push(step);
      if (present.znodes.has(path) || unreadable.has(path)) continue;
      if (!znode.isLeaf) this.#planned.set(path, znode.acl);
      if (znode.minimum !== undefined) minimums.set(path, znode.minimum);
    }
    return {
      edits,
      conflicts,
      notes,
      minimums,
      present: present.znodes,
      curtain: null,
      plannedAcls: this.#planned,
      partWritesMax: subtreeLimits.partWritesMax,
    };
  }

  /** Reads the znodes and their parents, except for those below a znode that is to be created. */
  async #read(present: Present, znodes: readonly PlacedZnode[]): Promise<PathSet> {
    const [listed, belowNew] = [new PathSet(), new PathSet()];
    for (const { path } of znodes) {
      const parent = parentOf(path);
      (this.#planned.has(parent) || belowNew.has(parent) ? belowNew : listed).add(path);
    }
    const paths = [...listed];
    // The tops come first, so that nothing is read below those that are missing.
    const tops = paths.filter((path) => path === '/' || !listed.has(parentOf(path)));
    const above = tops.map(parentOf).filter((path) => !listed.has(path));
    const unreadable = await present.tryToRead(above, false);
    for (const some of [tops, paths])
      for (const path of await present.tryToRead(some)) unreadable.add(path);
    return unreadable;
  }

  /** Returns the edit for a znode, its conflict, or null if it is there already. */
  #stepFor(
    znode: PlacedZnode,
    present: ReadonlyMap<string, LiveZnode>,
    unreadable: ReadonlyPathSet,
  ): Edit | EditConflict | null {
    const { path, data, acl, kind, ttlMs } = znode;
    if (this.#tree.chroot === '' && isInSubtree(path, '/zookeeper'))
      return conflictOf(path, 'reserved');
    const existing = present.get(path);
    if (existing === undefined && !unreadable.has(path)) {
      const parent = parentOf(path);
      const hasParent =
        this.#planned.has(parent) ||
        unreadable.has(parent) ||
        present.get(parent)?.isEphemeral === false;
      if (!hasParent) return conflictOf(path, 'noParent');
      if (acl.some(isMasked)) return conflictOf(path, 'maskedAcl');
      return { type: 'create', path, content: { data, acl, kind, ttlMs } };
    }
    if (this.#options.mustBeNew) return existsConflict(path);
    if (existing?.data === undefined) return conflictOf(path, 'unreadable');
    if (existing.isEphemeral) return conflictOf(path, 'ephemeral');
    // Empty data and none count as equal.
    if (!existing.data?.length && !data?.length) return null;
    const from = { ...existing, data: existing.data, kind, ttlMs };
    const edit = editsBetween(path, from, znode).find(({ type }) => type === 'set');
    if (edit === undefined) return null;
    if (!this.#options.overwrite) return conflictOf(path, 'differs');
    const reason = exposure(edit, existing);
    return reason === null ? edit : { path, reason };
  }
}

function conflictOf(path: string, name: keyof typeof reasons): EditConflict {
  return { path, name, reason: reasons[name] };
}

/** The conflict of a path that has to be new. */
export function existsConflict(path: string): EditConflict {
  const reason = 'exists already: name the whole new path, or delete it first';
  return { path, reason, code: ErrorCode.nodeExists };
}

const reasons = {
  differs: 'has other data',
  ephemeral: 'is ephemeral',
  unreadable: 'exists, and you cannot read it',
  noParent: 'has no parent: create it first',
  maskedAcl: 'needs an ACL whose password hashes were hidden: read the source with its ADMIN right',
  reserved: 'belongs to the server',
} as const;
