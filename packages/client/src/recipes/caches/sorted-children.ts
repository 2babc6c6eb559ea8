import { countLeading } from '../primitives/sorted-arrays.ts';
import type { CachedNode, ZnodeCopy } from './znode-copy.ts';

/**
 * A value for each child of a cache's root, sorted by the names of the children. A change is only
 * noted. The next read finds its place by a search.
 */
export class SortedChildren<T> {
  readonly #copy: ZnodeCopy;
  readonly #valueOf: (node: CachedNode) => T | undefined;
  #paths: string[] = [];
  #values: T[] = [];
  /** The children that have changed since the last read; null if all are sorted again. */
  #changed: Set<string> | null = null;

  /** @param toValue returns undefined for a child that is left out */
  constructor(copy: ZnodeCopy, toValue: (node: CachedNode) => T | undefined) {
    this.#copy = copy;
    this.#valueOf = toValue;
    copy.onChildChange((path) => {
      if (this.#changed !== null && this.#changed.add(path).size > changesMax) this.#changed = null;
    });
  }

  /** A later read changes this array, so a program gets a copy. */
  get values(): readonly T[] {
    if (this.#changed === null) this.#sortAll();
    else for (const path of this.#changed) this.#update(path);
    this.#changed = new Set();
    return this.#values;
  }

  #sortAll(): void {
    this.#paths = [];
    this.#values = [];
    for (const node of this.#copy.childrenOfRoot()) {
      const value = this.#valueOf(node);
      if (value === undefined) continue;
      this.#paths.push(node.path);
      this.#values.push(value);
    }
  }

  #update(path: string): void {
    const node = this.#copy.get(path);
    const value = node && this.#valueOf(node);
    const at = countLeading(this.#paths, (other) => other < path);
    const replaced = this.#paths[at] === path ? 1 : 0;
    this.#paths.splice(at, replaced, ...(value === undefined ? [] : [path]));
    this.#values.splice(at, replaced, ...(value === undefined ? [] : [value]));
  }
}

/** After more changes without a read, one sort is cheaper than moving the array for each. */
const changesMax = 1000;
