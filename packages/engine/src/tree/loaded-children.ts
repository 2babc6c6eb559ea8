import { Column, Extra, Stamp } from './memory/node-layout.ts';
import { type NodeId, type NodeTable, noNode, rootNode } from './memory/node-table.ts';
import { addOldest, oldestChild, sortByAge } from './memory/siblings.ts';

/**
 * Builds the lists of children and the sums over descendants during a load. The sums are passed up
 * once for each parent, instead of once for each znode and ancestor.
 */
export class LoadedChildren {
  readonly #nodes: NodeTable;
  /** In the order of their first children, so that each comes after its ancestors. */
  readonly #parents: NodeId[] = [];
  /** Parents whose children did not arrive newest first, as in snapshots of ZooKeeper. */
  readonly #unordered = new Set<NodeId>();
  /** The parent of the current run of consecutive siblings. */
  #parent = noNode;
  #runCount = 0;
  #runBytes = 0;
  #isRunOrdered = true;
  /** The czxid of the parent's last child. */
  #lastCzxid = Number.POSITIVE_INFINITY;

  constructor(nodes: NodeTable) {
    this.#nodes = nodes;
  }

  /** Adds a znode whose stat is set. Returns the number of its parent's children. */
  add(parent: NodeId, node: NodeId, dataBytes: number): number {
    if (parent !== this.#parent) this.#beginRun(parent);
    const czxid = this.#nodes.zxid(node, Stamp.created);
    this.#isRunOrdered &&= czxid <= this.#lastCzxid;
    this.#lastCzxid = czxid;
    this.#runCount++;
    this.#runBytes += dataBytes;
    return addOldest(this.#nodes, parent, node);
  }

  /** Completes the sums, and sorts the lists. */
  finish(): void {
    const nodes = this.#nodes;
    this.#endRun();
    for (const node of this.#parents.reverse()) {
      if (node === rootNode) continue;
      const count = nodes.extra(node, Extra.descendantCount);
      nodes.addDescendants(nodes.get(node, Column.parent), count, nodes.descendantBytes(node));
    }
    for (const parent of this.#unordered) sortByAge(nodes, parent);
  }

  #beginRun(parent: NodeId): void {
    this.#endRun();
    const last = oldestChild(this.#nodes, parent);
    if (last === noNode) this.#parents.push(parent);
    this.#parent = parent;
    this.#runCount = 0;
    this.#runBytes = 0;
    this.#isRunOrdered = true;
    this.#lastCzxid =
      last === noNode ? Number.POSITIVE_INFINITY : this.#nodes.zxid(last, Stamp.created);
  }

  #endRun(): void {
    if (this.#parent === noNode) return;
    this.#nodes.addDescendants(this.#parent, this.#runCount, this.#runBytes);
    if (!this.#isRunOrdered) this.#unordered.add(this.#parent);
  }
}
