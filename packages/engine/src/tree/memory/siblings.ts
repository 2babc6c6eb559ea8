/**
 * The children of a znode as a list, newest first, linked through the node table. A snapshot walks
 * from the front, so it never meets a child created behind it. The `previousSibling` of the newest
 * child is the oldest one, where reads in order of creation start.
 */
import { Column, type NodeId, type NodeTable, noNode } from './node-table.ts';

/** Adds the newest child. */
export function addNewest(nodes: NodeTable, parent: NodeId, node: NodeId): void {
  const newest = nodes.get(parent, Column.firstChild);
  nodes.set(node, Column.nextSibling, newest);
  nodes.set(node, Column.previousSibling, oldestChild(nodes, parent, node));
  if (newest !== noNode) nodes.set(newest, Column.previousSibling, node);
  nodes.set(parent, Column.firstChild, node);
  nodes.set(parent, Column.childCount, nodes.get(parent, Column.childCount) + 1);
}

/** Adds the oldest child. Snapshots have the newest first. */
export function addOldest(nodes: NodeTable, parent: NodeId, node: NodeId): void {
  const newest = nodes.get(parent, Column.firstChild);
  if (newest === noNode) return addNewest(nodes, parent, node);
  const oldest = nodes.get(newest, Column.previousSibling);
  nodes.set(node, Column.nextSibling, noNode);
  nodes.set(node, Column.previousSibling, oldest);
  nodes.set(oldest, Column.nextSibling, node);
  nodes.set(newest, Column.previousSibling, node);
  nodes.set(parent, Column.childCount, nodes.get(parent, Column.childCount) + 1);
}

/** Removes a child from its parent's list. */
export function removeChild(nodes: NodeTable, node: NodeId): void {
  const parent = nodes.get(node, Column.parent);
  const newest = nodes.get(parent, Column.firstChild);
  const next = nodes.get(node, Column.nextSibling);
  const previous = nodes.get(node, Column.previousSibling);
  if (node === newest) nodes.set(parent, Column.firstChild, next);
  else nodes.set(previous, Column.nextSibling, next);
  if (next !== noNode) nodes.set(next, Column.previousSibling, previous);
  else if (node !== newest) nodes.set(newest, Column.previousSibling, previous);
  nodes.set(parent, Column.childCount, nodes.get(parent, Column.childCount) - 1);
}

/**
 * Returns the oldest child; `orElse` when there is none. Its `previousSibling` is the next younger
 * one.
 */
export function oldestChild(nodes: NodeTable, parent: NodeId, orElse: NodeId = noNode): NodeId {
  const newest = nodes.get(parent, Column.firstChild);
  return newest === noNode ? orElse : nodes.get(newest, Column.previousSibling);
}

/**
 * Sorts the children of a znode from one of Java's snapshots, where they have the order of a hash
 * set.
 */
export function sortByAge(nodes: NodeTable, parent: NodeId): void {
  const children: NodeId[] = [];
  for (
    let child = nodes.get(parent, Column.firstChild);
    child !== noNode;
    child = nodes.get(child, Column.nextSibling)
  ) {
    children.push(child);
  }
  children.sort((a, b) => nodes.getLong(b, Column.czxid) - nodes.getLong(a, Column.czxid));
  nodes.set(parent, Column.firstChild, noNode);
  nodes.set(parent, Column.childCount, 0);
  for (const child of children) addOldest(nodes, parent, child);
}
