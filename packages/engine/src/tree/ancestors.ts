import { copyBytes } from '@meerkat/protocol';
import { crc32Initial, crc32UpdateView } from '../base/checksums.ts';
import { type NodeId, rootNode } from './memory/node-table.ts';
import { continueHash } from './memory/path-index.ts';
import { charactersOf, startsWith } from './znodes/path-bytes.ts';
import type { ZnodeChange } from './znodes/znode-change.ts';

/**
 * The last loaded znode and its ancestors, as a stack. Servers write snapshots in pre-order, so one
 * of them is the parent of the next znode. It is found without the index, and everything that is
 * computed from the path continues from the parent's values.
 */
export class Ancestors {
  top: Ancestor;
  /** The root comes first. Entries above the top are reused. */
  readonly #stack: Ancestor[] = [];
  #pathBytesMax = 256;
  /** The path of the top. The other entries have prefixes of it. */
  #path = new DataView(new ArrayBuffer(this.#pathBytesMax));

  constructor(rootHash: number) {
    this.top = this.#addEntry();
    this.top.hash = rootHash;
  }

  /**
   * Removes the entries above that for the path of a change up to `end`. Returns false if there is
   * none: then only the root remains.
   */
  popTo({ view, path }: ZnodeChange, end: number): boolean {
    const length = end - path.start;
    let { top } = this;
    while (top.pathBytes > length) top = this.#stack[top.depth - 1] as Ancestor;
    const isFound = top.pathBytes === length && startsWith(this.#path, view, path.start, end);
    this.top = isFound ? top : (this.#stack[0] as Ancestor);
    return isFound;
  }

  /** Adds the path of a change up to `end`, which is below the top. The caller sets its `node`. */
  push(change: ZnodeChange, end: number): Ancestor {
    const { bytes, view, path } = change;
    const parent = this.top;
    const from = path.start + parent.pathBytes;
    const entry = this.#stack[parent.depth + 1] ?? this.#addEntry();
    entry.pathBytes = end - path.start;
    entry.characters = parent.characters + charactersOf(change, from, end);
    entry.hash = continueHash(parent.hash, bytes, from, end);
    entry.crc = crc32UpdateView(parent.crc, view, from, end);
    if (entry.pathBytes > this.#pathBytesMax) this.#grow(2 * entry.pathBytes);
    copyBytes(view, from, end, this.#path, parent.pathBytes);
    this.top = entry;
    return entry;
  }

  #addEntry(): Ancestor {
    const depth = this.#stack.length;
    const entry = {
      depth,
      node: rootNode,
      pathBytes: 0,
      characters: 0,
      hash: 0,
      crc: crc32Initial,
    };
    this.#stack.push(entry);
    return entry;
  }

  #grow(length: number): void {
    const grown = new DataView(new ArrayBuffer(length));
    copyBytes(this.#path, 0, this.#pathBytesMax, grown, 0);
    this.#path = grown;
    this.#pathBytesMax = length;
  }
}

/** A znode, and the values of its path. */
export interface Ancestor {
  /** Position in the stack. */
  readonly depth: number;
  node: NodeId;
  pathBytes: number;
  /** Number of UTF-16 units. */
  characters: number;
  /** The hash in the index. */
  hash: number;
  /** The CRC-32 register. */
  crc: number;
}
