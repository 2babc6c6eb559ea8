import { Column, Extra } from '../memory/node-layout.ts';
import type { NodeId, NodeTable } from '../memory/node-table.ts';

/** The list of a znode's children. */
export interface ChildList {
  readonly node: NodeId;
  readonly children: number;
  /** Its size in a reply, estimated from the newest names. */
  readonly bytes: number;
}

/** Tracks the znodes with many children, so that the longest list is found without a walk. */
export class LargeParents {
  readonly childrenMin: number;
  readonly #nodes: NodeTable;
  /** At most one for each `childrenMin` znodes. */
  readonly #parents = new Set<NodeId>();

  constructor(nodes: NodeTable, childrenMin: number) {
    this.childrenMin = childrenMin;
    this.#nodes = nodes;
  }

  /** Reports the number of children after one was added or removed. */
  changed(parent: NodeId, children: number): void {
    if (children === this.childrenMin) this.#parents.add(parent);
    else if (children === this.childrenMin - 1) this.#parents.delete(parent);
  }

  /** Returns the list with the most bytes; null if no znode has `childrenMin` children. */
  largest(isLeftOut?: (list: ChildList) => boolean): ChildList | null {
    const names = Math.min(this.childrenMin, Math.ceil(sampledNames / this.#parents.size));
    let largest: ChildList | null = null;
    for (const node of this.#parents) {
      const children = this.#nodes.extra(node, Extra.childCount);
      const bytes = Math.round(children * (lengthBytes + this.#meanNameBytes(node, names)));
      if (largest !== null && bytes <= largest.bytes) continue;
      const list = { node, children, bytes };
      if (isLeftOut?.(list) !== true) largest = list;
    }
    return largest;
  }

  #meanNameBytes(parent: NodeId, names: number): number {
    let bytes = 0;
    let child = this.#nodes.extra(parent, Extra.firstChild);
    for (let i = 0; i < names; i++) {
      bytes += this.#nodes.nameLength(child);
      child = this.#nodes.get(child, Column.nextSibling);
    }
    return bytes / names;
  }
}

/** Names that are read for all lists together. */
const sampledNames = 256;
/** The length before each name. */
const lengthBytes = 4;
