import type { NodeId } from './memory/node-table.ts';

/** Learns of the changes of a tree that leave no trace in it. It must not change the tree. */
export interface TreeObserver {
  /** The tree is emptied for another history. */
  onCleared(): void;
  /** The ACL of a znode is about to be replaced. */
  beforeAclChange(node: NodeId, zxid: number): void;
  /** A znode is about to be deleted. */
  beforeDeletion(node: NodeId, parent: NodeId, zxid: number): void;
}
