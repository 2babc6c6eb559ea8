import type { JuteWriter } from '@meerkat/protocol';
import { type NodeId, noNode, rootNode } from '../memory/node-table.ts';

/**
 * Walks the tree in pre-order, one znode per call, while the tree changes. This makes a fuzzy
 * snapshot.
 *
 * Each znode is written as it is at that moment, then those of its current children that still
 * exist when the walk reaches them. A child created later is left out, so that replaying its
 * creation updates the parent's counters (`DataTree.serializeNode`): new children go to the front
 * of the list, where the walk has been (`siblings.ts`).
 */
export class TreeCursor {
  readonly #walk: WalkedTree;
  /** The next znode to write; `noNode` at the end. */
  #next: NodeId = rootNode;

  constructor(walk: WalkedTree) {
    this.#walk = walk;
  }

  /**
   * Writes the next znode in snapshot format: path ("" for the root), data, ACL number and stat.
   *
   * @returns false at the end, when nothing was written
   */
  writeNext(writer: JuteWriter): boolean {
    const node = this.#next;
    if (node === noNode) return false;
    this.#walk.writeRecord(writer, node);
    this.#next = this.#walk.after(node);
    return true;
  }

  /** Moves on from a znode without children that is about to be deleted. Called by the tree. */
  skip(node: NodeId): void {
    if (node === this.#next) this.#next = this.#walk.after(node);
  }

  /**
   * Moves on from a znode and its descendants, which are about to move to where the walk has been.
   * Called by the tree for a creation after the start of the walk, so a replay adds them.
   */
  skipSubtree(top: NodeId): void {
    while (this.#isWithin(top)) this.#next = this.#walk.after(this.#next);
  }

  /** Ends the walk, so that the tree no longer updates it. */
  close(): void {
    this.#next = noNode;
    this.#walk.closed(this);
  }

  #isWithin(top: NodeId): boolean {
    let node = this.#next;
    while (node !== noNode && node !== top) node = this.#walk.parentOf(node);
    return node === top;
  }
}

/** Methods of the tree that a cursor uses. */
export interface WalkedTree {
  writeRecord(writer: JuteWriter, node: NodeId): void;
  /** Returns the next znode in pre-order; `noNode` at the end. */
  after(node: NodeId): NodeId;
  parentOf(node: NodeId): NodeId;
  closed(cursor: TreeCursor): void;
}
