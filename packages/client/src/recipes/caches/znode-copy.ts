import { childPath, parentOf, znodeName } from '@meerkat/protocol';
import type { Stat } from '../../base/stat.ts';
import { LazyNodeData, type NodeData } from '../../operations/data.ts';

/** A znode as of its last read. */
export interface CachedNode extends NodeData {
  readonly path: string;
  /** The data; null when null was stored. */
  readonly data: Uint8Array | null;
  /** As of the last change of the data. Later changes of the children do not update it. */
  readonly stat: Stat;
}

/** An event of a cache. */
export type CacheChange =
  | { readonly type: 'added'; readonly node: CachedNode }
  | { readonly type: 'changed'; readonly node: CachedNode; readonly before: CachedNode }
  | { readonly type: 'removed'; readonly node: CachedNode }
  /** Changes may have been missed. The events up to `inStep` are the difference. */
  | { readonly type: 'missed' }
  /** A round of reads has ended: the cache has all changes from before it, and maybe later ones. */
  | { readonly type: 'inStep' };

/** The znodes of a cache. Reports each difference that an answer or an event makes. */
export class ZnodeCopy {
  readonly #root: string;
  readonly #onChange: (change: Extract<CacheChange, { node: CachedNode }>) => void;
  readonly #nodes = new Map<string, CachedNode>();
  /**
   * The names of cached children by parent. Separate from `#nodes`, because a child may be read
   * before its parent.
   */
  readonly #children = new Map<string, Set<string>>();
  readonly #childListeners: ((path: string) => void)[] = [];

  constructor(root: string, onChange: (change: CacheChange) => void) {
    this.#root = root;
    this.#onChange = (change) => {
      const { path } = change.node;
      if (path !== root) for (const listener of this.#childListeners) listener(path);
      onChange(change);
    };
  }

  /** Calls back for each change below the root. */
  onChildChange(listener: (path: string) => void): void {
    this.#childListeners.push(listener);
  }

  get size(): number {
    return this.#nodes.size;
  }

  get(path: string): CachedNode | undefined {
    return this.#nodes.get(path);
  }

  /** The names of the cached children, sorted. */
  children(path: string): string[] {
    return [...(this.#children.get(path) ?? [])].sort();
  }

  childCount(path: string): number {
    return this.#children.get(path)?.size ?? 0;
  }

  /** All cached znodes, in no particular order. */
  nodes(): IterableIterator<CachedNode> {
    return this.#nodes.values();
  }

  /** The cached children of the root, sorted by name. */
  childrenOfRoot(): CachedNode[] {
    return this.children(this.#root).flatMap((name) => this.get(childPath(this.#root, name)) ?? []);
  }

  put(path: string, { data, stat }: NodeData): void {
    const known = this.#nodes.get(path);
    if (known?.stat.czxid === stat.czxid && known.stat.mzxid === stat.mzxid) return;
    // The znode was deleted and created again. Some of the cached children may belong to the new
    // one.
    if (known !== undefined && known.stat.czxid !== stat.czxid) this.remove(path, stat.czxid);
    const node = Object.assign(new LazyNodeData(data?.slice() ?? null, stat), { path });
    const before = this.#nodes.get(path);
    this.#nodes.set(path, node);
    if (before === undefined) {
      if (path !== this.#root) this.#addChild(parentOf(path), znodeName(path));
      this.#onChange({ type: 'added', node });
    } else {
      this.#onChange({ type: 'changed', node, before });
    }
  }

  /** Removes the children of a znode that are not among `names`. */
  keepChildren(path: string, names: readonly string[]): void {
    const known = this.#children.get(path);
    if (known === undefined) return;
    const present = new Set(names);
    for (const name of known) if (!present.has(name)) this.remove(childPath(path, name));
  }

  /** Removes the cached znodes at and below a path, except those created after `untilZxid`. */
  remove(path: string, untilZxid: bigint | null = null): void {
    for (const name of this.#children.get(path) ?? []) {
      this.remove(childPath(path, name), untilZxid);
    }
    const node = this.#nodes.get(path);
    if (node === undefined || (untilZxid !== null && node.stat.czxid > untilZxid)) return;
    this.#nodes.delete(path);
    if (path !== this.#root) this.#removeChild(parentOf(path), znodeName(path));
    this.#onChange({ type: 'removed', node });
  }

  #addChild(path: string, name: string): void {
    const names = this.#children.get(path);
    if (names === undefined) this.#children.set(path, new Set([name]));
    else names.add(name);
  }

  #removeChild(path: string, name: string): void {
    const names = this.#children.get(path);
    if (names?.delete(name) === true && names.size === 0) this.#children.delete(path);
  }
}
