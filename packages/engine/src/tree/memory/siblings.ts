/**
 * The children of a znode as a list, newest first, linked through the node table. A snapshot walks
 * from the front, so it never meets a child created behind it. The `previousSibling` of the newest
 * child is the oldest one, where reads in order of creation start.
 */
import { Column, Extra, extensionStart, Stamp } from './node-layout.ts';
import { type NodeId, type NodeTable, noNode } from './node-table.ts';

/** Adds the newest child. Returns the number of children. */
export function addNewest(nodes: NodeTable, parent: NodeId, node: NodeId): number {
  return add(nodes, parent, node, true);
}

/** Adds the oldest child, because snapshots have the newest first. Returns their number. */
export function addOldest(nodes: NodeTable, parent: NodeId, node: NodeId): number {
  return add(nodes, parent, node, false);
}

function add(nodes: NodeTable, parent: NodeId, node: NodeId, isNewest: boolean): number {
  const extension = nodes.extend(parent);
  const extras = nodes.extensionPage(extension);
  const at = extensionStart(extension);
  const newest = extras[at + Extra.firstChild] as number;
  const oldest = newest === noNode ? node : nodes.get(newest, Column.previousSibling);
  nodes.set(node, Column.previousSibling, oldest);
  nodes.set(node, Column.nextSibling, isNewest ? newest : noNode);
  if (newest !== noNode) nodes.set(newest, Column.previousSibling, node);
  if (isNewest || newest === noNode) extras[at + Extra.firstChild] = node;
  else nodes.set(oldest, Column.nextSibling, node);
  const count = (extras[at + Extra.childCount] as number) + 1;
  extras[at + Extra.childCount] = count;
  return count;
}

/** Removes a child from its parent's list. Returns the number of remaining children. */
export function removeChild(nodes: NodeTable, node: NodeId): number {
  const parent = nodes.get(node, Column.parent);
  const newest = nodes.extra(parent, Extra.firstChild);
  const next = nodes.get(node, Column.nextSibling);
  const previous = nodes.get(node, Column.previousSibling);
  if (node === newest) nodes.setExtra(parent, Extra.firstChild, next);
  else nodes.set(previous, Column.nextSibling, next);
  if (next !== noNode) nodes.set(next, Column.previousSibling, previous);
  else if (node !== newest) nodes.set(newest, Column.previousSibling, previous);
  const count = nodes.extra(parent, Extra.childCount) - 1;
  nodes.setExtra(parent, Extra.childCount, count);
  return count;
}

/**
 * Returns the oldest child; `orElse` when there is none. Its `previousSibling` is the next younger
 * one.
 */
export function oldestChild(nodes: NodeTable, parent: NodeId, orElse: NodeId = noNode): NodeId {
  const newest = nodes.extra(parent, Extra.firstChild);
  return newest === noNode ? orElse : nodes.get(newest, Column.previousSibling);
}

/**
 * Sorts the children of a znode from one of Java's snapshots, where they have the order of a hash
 * set.
 */
export function sortByAge(nodes: NodeTable, parent: NodeId): void {
  const children: NodeId[] = [];
  for (
    let child = nodes.extra(parent, Extra.firstChild);
    child !== noNode;
    child = nodes.get(child, Column.nextSibling)
  ) {
    children.push(child);
  }
  children.sort((a, b) => nodes.zxid(b, Stamp.created) - nodes.zxid(a, Stamp.created));
  nodes.setExtra(parent, Extra.firstChild, noNode);
  nodes.setExtra(parent, Extra.childCount, 0);
  for (const child of children) addOldest(nodes, parent, child);
}
