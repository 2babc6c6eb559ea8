import type { SnapshotTarget } from '@meerkat/engine';
import { childPath, isInSubtree, parentOf, type Zxid, znodeName } from '@meerkat/protocol';
import { archiveLimits } from '../base/limits.ts';
import type { Transaction } from '../base/transaction.ts';
import type { PastZnode } from '../base/znode.ts';
import type { ReplayTarget } from './replay-subtree.ts';
import { SnapshotDecoder } from './snapshot-decoder.ts';
import type { Source } from './source.ts';
import { replayChecked } from './subtree.ts';
import { Subtree, SubtreeTooLargeError } from './subtree-state.ts';

/** A znode and its children, in a form that is copied quickly. */
export interface Level {
  readonly znode: PastZnode;
  /** The sorted names, each followed by a slash. */
  readonly names: string;
  /** 1 for each child that is ephemeral, else 0. */
  readonly ephemerals: Uint8Array;
  /** 1 for each child that has had children, else 0. */
  readonly parents: Uint8Array;
}

/**
 * Returns the level of a znode after a transaction; none if it did not exist. The levels of all its
 * descendants follow if they are small, since each further call would read the snapshot again.
 *
 * @param bytesMax the limit for the estimated memory of the names
 * @throws ArchiveError as `subtreeAt` does
 */
export async function levelsAt(
  source: Source,
  root: string,
  zxid: Zxid,
  bytesMax: number,
): Promise<Level[]> {
  const levels = new Levels(root, bytesMax);
  await replayChecked(source, levels, zxid);
  return levels.list();
}

/** Keeps only the names of children, so a wide parent fits whatever their data is. */
class Levels implements ReplayTarget {
  readonly root: string;
  readonly #bytesMax: number;
  readonly #top: Subtree;
  readonly #decoder: SnapshotDecoder;
  readonly #children = new Map<string, Child>();
  #bytes = 0;
  /** Null once it has been too large. */
  #whole: Subtree | null;

  constructor(root: string, bytesMax: number) {
    this.root = root;
    this.#bytesMax = bytesMax;
    this.#top = new Subtree(root, { depth: 0, bytesMax });
    this.#whole = new Subtree(root, { bytesMax: archiveLimits.levelsBytesMax });
    const visitor = { onReset: () => this.#clear(), onZnode: (each: PastZnode) => this.#add(each) };
    this.#decoder = new SnapshotDecoder(visitor, root);
  }

  snapshotTarget(): SnapshotTarget {
    return this.#decoder;
  }

  apply(transaction: Transaction): void {
    this.#top.apply(transaction);
    this.#changeWhole((whole) => whole.apply(transaction));
    for (const change of transaction.changes) {
      const { type, path } = change;
      if (path === this.root || !isInSubtree(path, this.root)) continue;
      const parent = parentOf(path);
      if (parent !== this.root) {
        const isOfChild = type === 'create' && parentOf(parent) === this.root;
        if (isOfChild && this.#children.has(znodeName(parent))) this.#set(parent, 'parent');
      } else if (type === 'create') this.#set(path, change.owner === null ? 'leaf' : 'ephemeral');
      else if (type === 'delete') this.#set(path, null);
    }
  }

  list(): Level[] {
    const top = this.#top.get(this.root);
    if (top === undefined) return [];
    // A closeSession may not list its deletions.
    for (const [name, child] of this.#children) {
      if (child === 'ephemeral' && !this.#top.isEphemeral(childPath(this.root, name)))
        this.#children.delete(name);
    }
    const descendants = this.#whole?.list().slice(1) ?? [];
    const below = new Map(descendants.map(({ path }) => [path, new Map<string, Child>()]));
    for (const each of descendants)
      below.get(parentOf(each.path))?.set(znodeName(each.path), childOf(each));
    return [
      levelOf(top, this.#children),
      ...descendants.map((each) => levelOf(each, below.get(each.path) ?? new Map())),
    ];
  }

  #clear(): void {
    for (const each of [this.#top, this.#whole, this.#children]) each?.clear();
    this.#bytes = 0;
  }

  #add(znode: PastZnode): void {
    const { path } = znode;
    this.#top.add(znode);
    this.#changeWhole((whole) => whole.add(znode));
    if (path !== this.root && parentOf(path) === this.root) this.#set(path, childOf(znode));
  }

  #changeWhole(change: (whole: Subtree) => void): void {
    if (this.#whole === null) return;
    try {
      change(this.#whole);
      if (this.#whole.size <= archiveLimits.levelsMax) return;
    } catch (error) {
      if (!(error instanceof SubtreeTooLargeError)) throw error;
    }
    this.#whole = null;
    this.#decoder.depth = 1;
  }

  #set(path: string, child: Child | null): void {
    const name = znodeName(path);
    const { size } = this.#children;
    if (child === null) this.#children.delete(name);
    else this.#children.set(name, child);
    // A name is a slice, which keeps its path in memory.
    this.#bytes += (this.#children.size - size) * (childBytes + path.length);
    if (this.#bytes <= this.#bytesMax) return;
    throw new SubtreeTooLargeError(
      `The children of ${this.root} need more than ${this.#bytesMax} bytes of memory.`,
    );
  }
}

type Child = 'leaf' | 'parent' | 'ephemeral';

/** Memory of a child without its path. */
const childBytes = 100;

function childOf({ path, kind, createCounter }: PastZnode): Child {
  if (kind === 'ephemeral') return 'ephemeral';
  // The server makes the children of /zookeeper without counting them.
  return createCounter !== 0 || path === '/zookeeper' ? 'parent' : 'leaf';
}

function levelOf(znode: PastZnode, children: ReadonlyMap<string, Child>): Level {
  const names = [...children.keys()].sort();
  const marks = (child: Child) =>
    Uint8Array.from(names, (name) => Number(children.get(name) === child));
  return {
    znode,
    names: names.length === 0 ? '' : `${names.join('/')}/`,
    ephemerals: marks('ephemeral'),
    parents: marks('parent'),
  };
}
