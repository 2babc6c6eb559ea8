import {
  type Acl,
  ErrorCode,
  isInSubtree,
  openAclUnsafe,
  PathMap,
  PathSet,
  parentOf,
  type ReadonlyPathSet,
  unconfinedReaders,
} from '@meerkat/protocol';
import { subtreeLimits } from '../base/limits.ts';
import { type Abilities, abilitiesOf } from '../tree/abilities.ts';
import { type Description, type RuleReaders, readRuleReaders } from '../tree/description.ts';
import type { Lifetime, LiveTree, LiveZnode, Numbers } from '../tree/live-tree.ts';
import { memoryOf, Present } from '../tree/present.ts';
import { type Edit, editsBetween } from './edit.ts';
import { type EditConflict, type EditPlan, exposure, type PlanNote } from './edit-plan.ts';
import { OwedCounters } from './owed-counters.ts';
import { gainedReader, isMasked } from './readers.ts';

/** A znode that a copy or an import puts at a path. */
export interface PlacedZnode {
  readonly path: string;
  readonly description: Description;
  /** The version that a moved znode continues. Its counter is then kept at any cost. */
  readonly version?: number | undefined;
  /** Whether it is known to have no children. */
  readonly isLeaf?: boolean;
}

/** What becomes of existing znodes, and of ACLs. All are off by default. */
export interface PlacementOptions {
  /** Replaces other data of existing znodes, which is a conflict otherwise. */
  readonly overwrite?: boolean;
  /** Treats all znodes as open to all. Otherwise an ACL with masked hashes is a conflict. */
  readonly ignoreAcls?: boolean;
  /** Makes every existing znode a conflict. */
  readonly mustBeNew?: boolean;
}

/**
 * Turns znodes, parents first, into a series of plans that write them as they are described. It
 * never deletes a znode, or changes the ACL or the kind of an existing one.
 */
export class Placement {
  readonly #tree: LiveTree;
  readonly #root: string;
  readonly #options: PlacementOptions;
  readonly #readersAt: (path: string) => RuleReaders;
  /** The ACLs of the created znodes that may have children, including those in conflict. */
  readonly #planned = new PathMap<readonly Acl[]>();
  readonly #owed = new OwedCounters();
  #znodes: PlacedZnode[] = [];
  #bytes = 0;
  #lacksKinds = false;

  private constructor(
    tree: LiveTree,
    root: string,
    options: PlacementOptions,
    readersAt: (path: string) => RuleReaders,
  ) {
    this.#tree = tree;
    this.#root = root;
    this.#options = options;
    this.#readersAt = readersAt;
  }

  /** @param root the subtree of all its znodes */
  static async begin(tree: LiveTree, root: string, options: PlacementOptions): Promise<Placement> {
    return new Placement(tree, root, options, await readRuleReaders(tree, root));
  }

  /** Whether the added znodes fill a plan. */
  get isFull(): boolean {
    const { planZnodesMax } = this.#tree.limits ?? subtreeLimits;
    return this.#znodes.length >= planZnodesMax || this.#bytes >= subtreeLimits.planBytesMax;
  }

  add(znode: PlacedZnode): void {
    const { path, description } = znode;
    if (this.#options.ignoreAcls) {
      const opened = { ...description, acl: openAclUnsafe, readers: undefined };
      this.#znodes.push({ ...znode, description: opened });
    } else this.#znodes.push(znode);
    this.#bytes += memoryOf(path, description.data);
  }

  /** Compares the added znodes with the tree, and returns their plan. */
  async take(isLast: boolean): Promise<EditPlan> {
    const znodes = this.#znodes;
    [this.#znodes, this.#bytes] = [[], 0];
    const present = new Present(this.#tree);
    const unreadable = await this.#read(present, znodes);
    const draft: Draft = { edits: [], conflicts: [], notes: [], minimums: new PathMap() };
    this.#owed.beginPlan();
    for (const znode of znodes) {
      const { path } = znode;
      const existing = present.znodes.get(path);
      const step = this.#stepFor(znode, present.znodes, unreadable);
      if (step === null) draft.notes.push({ type: 'unchanged', path });
      else if ('reason' in step) draft.conflicts.push(step);
      else draft.edits.push(step);
      if (existing !== undefined) this.#keepExisting(znode, existing, draft);
      else if (!unreadable.has(path)) this.#keepNew(znode, draft);
    }
    if (!this.#owed.isEmpty) await this.#raiseNew(znodes, present, draft);
    return {
      ...draft,
      ...(isLast && (await this.#finish(draft))),
      present: present.znodes,
      curtain: null,
      plannedAcls: this.#planned,
      partWritesMax: subtreeLimits.partWritesMax,
    };
  }

  /** Plans the numbers of a znode that is created. */
  #keepNew(znode: PlacedZnode, { minimums }: Draft): void {
    const { path, description, version, isLeaf } = znode;
    const { acl, createCounter, unknown } = description;
    if (!isLeaf || createCounter > 0) this.#planned.set(path, acl);
    this.#owed.onCreate(path);
    this.#lacksKinds ||= unknown === 'kind';
    if (version !== undefined) minimums.set(path, { version, aversion: 0, createCounter });
    else this.#owed.add(path, 0, createCounter, unknown === 'kindAndCounter');
  }

  /** Lets the creates of a plan raise the counters that their children in it leave owed. */
  async #raiseNew(znodes: readonly PlacedZnode[], present: Present, draft: Draft): Promise<void> {
    const canRaise = (await this.#raises()) !== 'none';
    for (const { path, description, isLeaf } of znodes) {
      const { kind, createCounter } = description;
      // Servers delete a used container without children, and its counter with it.
      const isOneStep = canRaise || (kind === 'container' && isLeaf);
      if (createCounter > 0 && isOneStep && !present.znodes.has(path) && this.#owed.remove(path))
        draft.minimums.set(path, { version: 0, aversion: 0, createCounter });
    }
  }

  #keepExisting({ path, description }: PlacedZnode, existing: LiveZnode, { notes }: Draft): void {
    const isInferred = description.unknown === 'kindAndCounter';
    if (!existing.isEphemeral)
      this.#owed.add(path, existing.createCounter, description.createCounter, isInferred);
    if (hasOtherKind(existing, description)) notes.push({ type: 'otherKind', path });
  }

  /** Adds to the last plan what only the whole series shows. */
  async #finish(draft: Draft): Promise<Pick<EditPlan, 'plannedCounters'>> {
    if (this.#lacksKinds) draft.notes.push({ type: 'unknownKind', path: this.#root });
    if (this.#owed.isEmpty) return {};
    const { advanced, notes, conflicts } = this.#owed.settle(await this.#raises());
    for (const note of notes) draft.notes.push(note);
    for (const conflict of conflicts) draft.conflicts.push(conflict);
    for (const [path, createCounter] of advanced)
      draft.minimums.set(path, { version: 0, aversion: 0, createCounter });
    return { plannedCounters: new PathMap(advanced.map(([path, , counter]) => [path, counter])) };
  }

  async #raises(): Promise<Abilities['raises']> {
    return (await abilitiesOf(this.#tree, this.#root)).raises;
  }

  /** Reads the znodes and their parents, except for those below a znode that is to be created. */
  async #read(present: Present, znodes: readonly PlacedZnode[]): Promise<PathSet> {
    if (this.#planned.has(this.#root)) return new PathSet();
    const [listed, belowNew] = [new PathSet(), new PathSet()];
    for (const { path, isLeaf } of znodes) {
      const parent = parentOf(path);
      if (!this.#planned.has(parent) && !belowNew.has(parent)) listed.add(path);
      else if (!isLeaf) belowNew.add(path);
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
    { path, description }: PlacedZnode,
    present: ReadonlyMap<string, LiveZnode>,
    unreadable: ReadonlyPathSet,
  ): Edit | EditConflict | null {
    const { data, acl, kind, ttlMs } = description;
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
      const content = { data, acl, kind, ttlMs };
      return this.#newReader(path, description, acl) ?? { type: 'create', path, content };
    }
    if (this.#options.mustBeNew) return existsConflict(path);
    if (existing?.data === undefined) return conflictOf(path, 'unreadable');
    if (existing.isEphemeral) return conflictOf(path, 'ephemeral');
    if (!this.#options.overwrite && hasOtherKind(existing, description)) {
      const reason = `is ${kindText(existing.lifetime ?? description)}, but ${kindText(description)} in the export: delete it first, or overwrite its value only`;
      return { path, reason };
    }
    // Empty data and none count as equal.
    if (!existing.data?.length && !data?.length) return null;
    const from = { ...existing, data: existing.data, kind, ttlMs };
    const edit = editsBetween(path, from, description).find(({ type }) => type === 'set');
    if (edit === undefined) return null;
    if (!this.#options.overwrite) return conflictOf(path, 'differs');
    const reason = exposure(edit, existing);
    if (reason !== null) return { path, reason };
    return this.#newReader(path, description, existing.acl) ?? edit;
  }

  /** Returns a conflict if the rules would show a value to a client that they kept from it. */
  #newReader(path: string, { readers }: Description, acl: readonly Acl[]): EditConflict | null {
    const client = gainedReader(acl, readers, this.#readersAt(path));
    if (client === null) return null;
    const reason =
      client === unconfinedReaders
        ? 'could be read by other users, but its source is reserved: choose a path that is reserved for the same users, or give the source a private ACL'
        : `could be read by ${client}, whom a rule keeps from its source: choose another path, or share the source first with meerkat rules confine`;
    return { path, reason, name: 'readers' };
  }
}

/** The parts of a plan that its znodes add to. */
interface Draft {
  readonly edits: Edit[];
  readonly conflicts: EditConflict[];
  readonly notes: PlanNote[];
  readonly minimums: PathMap<Numbers>;
}

function hasOtherKind({ lifetime }: LiveZnode, { kind, ttlMs, unknown }: Description): boolean {
  if (lifetime === undefined || unknown !== undefined) return false;
  return lifetime.kind !== kind || lifetime.ttlMs !== ttlMs;
}

function kindText({ kind, ttlMs }: Lifetime): string {
  if (kind === 'ttl') return `a znode with a TTL of ${ttlMs} ms`;
  return kind === 'container' ? 'a container' : kind;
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
