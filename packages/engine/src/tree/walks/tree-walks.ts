import { assert } from '@meerkat/protocol';
import { defaultThresholds } from '../../base/thresholds.ts';
import { type NodeId, rootNode } from '../memory/node-table.ts';
import type { ZnodeEncoder } from '../znodes/znode-encoder.ts';
import type { ZnodeReader } from '../znodes/znode-reader.ts';
import { LongList } from './long-list.ts';
import { TreeCursor } from './tree-cursor.ts';

/**
 * The walks over the tree that take several turns: snapshots and long lists of children. Tells them
 * of each deletion, so that none continues at a znode that is gone.
 */
export class TreeWalks {
  readonly #znodes: ZnodeReader;
  readonly #encoder: ZnodeEncoder;
  readonly #cursors: TreeCursor[] = [];
  readonly #longLists = new Set<LongList>();

  constructor(znodes: ZnodeReader, encoder: ZnodeEncoder) {
    this.#znodes = znodes;
    this.#encoder = encoder;
  }

  /** Starts a walk for a snapshot. Close the cursor at the end. */
  openCursor(): TreeCursor {
    const cursor: TreeCursor = new TreeCursor({
      writeRecord: (writer, node) => this.#encoder.writeRecord(writer, node),
      after: (node) => this.#znodes.nextInSubtree(node, rootNode),
      parentOf: (node) => this.#znodes.parentOf(node),
      closed: (closed) => {
        const index = this.#cursors.indexOf(closed);
        if (index !== -1) this.#cursors.splice(index, 1);
      },
    });
    this.#cursors.push(cursor);
    return cursor;
  }

  /** Starts a list of children that is collected in parts. Close it at the end. */
  openLongList(
    parent: NodeId,
    blockNames: number = defaultThresholds.longListBlockNames,
  ): LongList {
    const list = new LongList(this.#znodes, this.#encoder, parent, blockNames);
    this.#longLists.add(list);
    return list;
  }

  /** Stops updating a list. */
  closeLongList(list: LongList): void {
    list.isClosed = true;
    this.#longLists.delete(list);
  }

  /** Moves all walks past a znode that is about to be removed. */
  remove(node: NodeId): void {
    for (const cursor of this.#cursors) cursor.skip(node);
    for (const list of this.#longLists) list.remove(node);
  }

  /** Moves all walks past a znode that is about to become the newest of its siblings. */
  move(node: NodeId): void {
    for (const cursor of this.#cursors) cursor.skipSubtree(node);
    for (const list of this.#longLists) list.remove(node);
  }

  /** Closes all lists, because the tree is emptied. */
  clear(): void {
    assert(this.#cursors.length === 0, 'no snapshot is being written', this.#cursors.length);
    for (const list of this.#longLists) this.closeLongList(list);
  }
}
