import { assert } from '@meerkat/protocol';
import { Column, Extra } from '../memory/node-layout.ts';
import { type NodeId, type NodeTable, noNode } from '../memory/node-table.ts';
import { oldestChild } from '../memory/siblings.ts';

/**
 * The order in which the children of a znode are listed. ZooKeeper stores their names in a hash set
 * (`DataNode.children`). For common short names, like the ids of brokers, its order is ascending,
 * and some programs depend on that. Lists of up to `shortListMax` names therefore have ZooKeeper's
 * order. Longer ones have the order of creation: sorting them would be most of the work of a read,
 * and Java's order looks random there, so no program can depend on it.
 *
 * Caches the order of short lists.
 */
export class ChildOrder {
  /** The sorted children of all cached lists; see `find`. */
  readonly children: Int32Array = new Int32Array(listsMax * shortListMax);
  readonly #nodes: NodeTable;
  readonly #hashOf: (child: NodeId) => number;
  /** The parent of each cached list. */
  readonly #parents = new Int32Array(listsMax);
  readonly #buckets = new Int32Array(shortListMax);

  /** @param hashOf returns Java's hash code of a znode's name */
  constructor(nodes: NodeTable, hashOf: (child: NodeId) => number) {
    this.#nodes = nodes;
    this.#hashOf = hashOf;
  }

  /**
   * Returns the offset in `children` of the sorted list of a znode with at most `shortListMax`
   * children.
   */
  find(parent: NodeId): number {
    const list = parent & (listsMax - 1);
    const start = list * shortListMax;
    if (this.#parents[list] !== parent) {
      this.#sort(parent, start);
      this.#parents[list] = parent;
    }
    return start;
  }

  /** Removes a znode's list from the cache, because its children have changed. */
  changed(parent: NodeId): void {
    const list = parent & (listsMax - 1);
    if (this.#parents[list] === parent) this.#parents[list] = noNode;
  }

  /** Sorts by hash bucket, then by creation, like the chains of Java's hash table. */
  #sort(parent: NodeId, start: number): void {
    const count = this.#nodes.extra(parent, Extra.childCount);
    assert(count <= shortListMax, 'a list that is ordered by names is short', count);
    const mask = count > smallTableMax ? 15 : 7;
    let child = oldestChild(this.#nodes, parent);
    for (let i = 0; i < count; i++) {
      const hash = this.#hashOf(child);
      const bucket = (hash ^ (hash >>> 16)) & mask;
      let at = i;
      for (; at > 0 && (this.#buckets[at - 1] as number) > bucket; at--) {
        this.#buckets[at] = this.#buckets[at - 1] as number;
        this.children[start + at] = this.children[start + at - 1] as NodeId;
      }
      this.#buckets[at] = bucket;
      this.children[start + at] = child;
      child = this.#nodes.get(child, Column.previousSibling);
    }
  }
}

/**
 * Sorts the ephemeral znodes of a session like Java: by the buckets of a hash set that is cloned to
 * fit their number (`DataTree.getEphemerals`, `HashMap.putMapEntries` since Java 19). Long lists
 * stay as they are.
 */
export function inOrderOfHashes(
  ephemerals: readonly NodeId[],
  pathOf: (node: NodeId) => string,
): readonly NodeId[] {
  if (ephemerals.length > shortListMax) return ephemerals;
  let tableSize = 1;
  while (tableSize < Math.ceil(ephemerals.length / 0.75)) tableSize *= 2;
  const bucket = (node: NodeId): number => {
    const hash = hashCode(pathOf(node));
    return (hash ^ (hash >>> 16)) & (tableSize - 1);
  };
  return [...ephemerals].sort((a, b) => bucket(a) - bucket(b));
}

/** `String.hashCode` of ASCII text; undefined for other text. */
export function asciiHashCode(bytes: Uint8Array, start: number, end: number): number | undefined {
  let hash = 0;
  for (let at = start; at < end; at++) {
    const byte = bytes[at] as number;
    if (byte > 0x7f) return undefined;
    hash = (Math.imul(hash, 31) + byte) | 0;
  }
  return hash;
}

/** `String.hashCode`. */
export function hashCode(text: string): number {
  let hash = 0;
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0;
  return hash;
}

/** Length of the longest list in ZooKeeper's order: a hash table of 16 buckets has room for it. */
export const shortListMax = 12;
/** Number of names that fit into the 8 buckets of a new `DataNode`. */
const smallTableMax = 6;
/** Number of cached lists; a power of two. */
const listsMax = 256;
