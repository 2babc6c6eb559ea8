import { decodeUtf8, utf8 } from '@meerkat/protocol';
import { Column, Extra, extensionStart, rowStart, Stamp } from '../memory/node-layout.ts';
import { joinHalves, type NodeId, noNode, rootNode } from '../memory/node-table.ts';
import { OwnerColumn } from '../memory/owner-table.ts';
import { oldestChild } from '../memory/siblings.ts';
import { NodeKind } from './ephemeral-type.ts';
import type { ChildList } from './large-parents.ts';
import type { ZnodeStore } from './znode-store.ts';

/**
 * Read access to the tree: finds znodes by path, and returns their fields and their neighbours.
 * Unless a method says otherwise, its znode must exist.
 */
export class ZnodeReader {
  readonly #store: ZnodeStore;

  constructor(store: ZnodeStore) {
    this.#store = store;
  }

  /**
   * Returns the znode at a path in UTF-8; `noNode` when there is none. The empty path is the root.
   */
  find(path: Uint8Array, start: number, end: number): NodeId {
    return this.findByHash(this.#store.hashOf(path, start, end), path, start, end);
  }

  /** Like `find`, for a caller that has the hash of the path. */
  findByHash(hash: number, path: Uint8Array, start: number, end: number): NodeId {
    if (end === start || (end - start === 1 && path[start] === slash)) return rootNode;
    return this.#store.index.find(hash, path, start, end);
  }

  /** Like `find`, for a string. */
  findString(path: string): NodeId {
    const bytes = utf8(path);
    return this.find(bytes, 0, bytes.length);
  }

  /** Whether a znode exists. Accepts any number. */
  isLive(node: NodeId): boolean {
    return this.#store.nodes.isLive(node);
  }

  /** Whether a znode that belonged to a session still does. */
  isEphemeralOf(node: NodeId, sessionHi: number, sessionLo: number): boolean {
    return (
      this.#store.nodes.isLive(node) &&
      this.kind(node) === NodeKind.ephemeral &&
      this.ownerHi(node) === sessionHi &&
      this.ownerLo(node) === sessionLo
    );
  }

  /** Number of znodes. As in ZooKeeper, the root counts twice, as "" and as "/". */
  get count(): number {
    return this.#store.nodes.count + 1;
  }

  /** Returns the child list with the most bytes; null if no znode has 1,000 children. */
  largestChildList(isLeftOut?: (list: ChildList) => boolean): ChildList | null {
    return this.#store.largeParents.largest(isLeftOut);
  }

  /** Returns the number of descendants. */
  allChildrenCount(node: NodeId): number {
    return this.#store.nodes.extra(node, Extra.descendantCount);
  }

  /** Returns the size of the descendants' data, bytes. */
  allChildrenBytes(node: NodeId): number {
    return this.#store.nodes.descendantBytes(node);
  }

  /** Returns the path as a string; "/" for the root. */
  pathOf(node: NodeId): string {
    if (node === rootNode) return '/';
    const length = this.pathLength(node);
    if (pathScratch.length < length) pathScratch = new Uint8Array(length * 2);
    this.copyPath(node, pathScratch, 0);
    return decodeUtf8(pathScratch, 0, length);
  }

  /** Returns the path in a new array; an empty one for the root. */
  pathBytesOf(node: NodeId): Uint8Array {
    const path = new Uint8Array(this.pathLength(node));
    this.copyPath(node, path, 0);
    return path;
  }

  /** Returns the length of the path, bytes; 0 for the root. */
  pathLength(node: NodeId): number {
    let length = 0;
    for (let at = node; at !== rootNode; at = this.parentOf(at)) {
      length += 1 + this.#store.nodes.nameLength(at);
    }
    return length;
  }

  /**
   * Copies the path to `target` at offset `at`; nothing for the root.
   * @returns the offset after it
   */
  copyPath(node: NodeId, target: Uint8Array, at: number): number {
    const end = at + this.pathLength(node);
    let to = end;
    for (let id = node; id !== rootNode; id = this.parentOf(id)) {
      const block = this.#store.nodes.get(id, Column.block);
      const names = this.#store.slab.arrayOf(block);
      const nameAt = this.#store.slab.offsetOf(block);
      const length = this.#store.nodes.nameLength(id);
      to -= length;
      for (let i = 0; i < length; i++) target[to + i] = names[nameAt + i] as number;
      target[--to] = slash;
    }
    return end;
  }

  /** Returns the last segment of the path as a string. */
  nameOf(node: NodeId): string {
    const block = this.#store.nodes.get(node, Column.block);
    const at = this.#store.slab.offsetOf(block);
    return decodeUtf8(this.#store.slab.arrayOf(block), at, at + this.#store.nodes.nameLength(node));
  }

  /** Returns the parent; `noNode` for the root. */
  parentOf(node: NodeId): NodeId {
    return this.#store.nodes.get(node, Column.parent);
  }

  /** Returns the newest child; `noNode` when there is none. */
  firstChild(node: NodeId): NodeId {
    return this.#store.nodes.extra(node, Extra.firstChild);
  }

  /** Returns the oldest child; `noNode` when there is none. */
  oldestChild(node: NodeId): NodeId {
    return oldestChild(this.#store.nodes, node);
  }

  /** Returns the next younger child of the same parent, which must exist. */
  youngerSibling(node: NodeId): NodeId {
    return this.#store.nodes.get(node, Column.previousSibling);
  }

  /** Returns the next older child of the same parent. */
  nextSibling(node: NodeId): NodeId {
    return this.#store.nodes.get(node, Column.nextSibling);
  }

  childCount(node: NodeId): number {
    return this.#store.nodes.extra(node, Extra.childCount);
  }

  /** Copies the whole stat, which is faster than reading its fields one by one. */
  copyStat(node: NodeId, stat: StatFields): void {
    const { nodes } = this.#store;
    const page = nodes.pageOf(node);
    const row = rowStart(node);
    const extension = nodes.extensionOf(node);
    const extras = nodes.extensionPage(extension);
    const extra = extensionStart(extension);
    const { created, modified } = Stamp;
    const createdHighs = page[row + created + 2] as number;
    const highs = page[row + modified + 2] as number;
    stat.czxid = joinHalves(
      nodes.zxidHi(node, created, createdHighs),
      page[row + created] as number,
    );
    stat.ctime = joinHalves(
      nodes.timeHi(node, created, createdHighs),
      page[row + created + 1] as number,
    );
    stat.mzxid = joinHalves(nodes.zxidHi(node, modified, highs), page[row + modified] as number);
    stat.mtime = joinHalves(
      nodes.timeHi(node, modified, highs),
      page[row + modified + 1] as number,
    );
    stat.pzxid = extension === 0 ? stat.czxid : nodes.pzxid(node);
    stat.version = page[row + Column.version] as number;
    stat.createCounter = extras[extra + Extra.createCounter] as number;
    stat.aversion = extras[extra + Extra.aversion] as number;
    stat.childCount = extras[extra + Extra.childCount] as number;
    stat.dataLength = nodes.dataLength(node);
    const isOwned = this.kind(node) !== NodeKind.persistent;
    stat.ownerHi = isOwned ? this.ownerHi(node) : 0;
    stat.ownerLo = isOwned ? this.ownerLo(node) : 0;
  }

  czxid(node: NodeId): number {
    return this.#store.nodes.zxid(node, Stamp.created);
  }

  mzxid(node: NodeId): number {
    return this.#store.nodes.zxid(node, Stamp.modified);
  }

  pzxid(node: NodeId): number {
    return this.#store.nodes.pzxid(node);
  }

  /**
   * Returns the last change of the list of children. The pzxid misses creates at a full counter.
   */
  childListZxid(node: NodeId): number {
    const newest = this.firstChild(node);
    return Math.max(this.pzxid(node), newest === noNode ? 0 : this.czxid(newest));
  }

  ctime(node: NodeId): number {
    return this.#store.nodes.timeMs(node, Stamp.created);
  }

  mtime(node: NodeId): number {
    return this.#store.nodes.timeMs(node, Stamp.modified);
  }

  version(node: NodeId): number {
    return this.#store.nodes.get(node, Column.version);
  }

  /**
   * Returns the number of children ever created: the persisted cversion. Sequential names use it.
   */
  createCounter(node: NodeId): number {
    return this.#store.nodes.extra(node, Extra.createCounter);
  }

  aversion(node: NodeId): number {
    return this.#store.nodes.extra(node, Extra.aversion);
  }

  /** Returns the high half of the persisted ephemeralOwner. */
  ownerHi(node: NodeId): number {
    return this.kind(node) === NodeKind.persistent
      ? 0
      : this.#store.nodes.owners.get(node, OwnerColumn.hi);
  }

  /** Returns the low half of the persisted ephemeralOwner. */
  ownerLo(node: NodeId): number {
    return this.kind(node) === NodeKind.persistent
      ? 0
      : this.#store.nodes.owners.get(node, OwnerColumn.lo);
  }

  kind(node: NodeId): NodeKind {
    return this.#store.kind(node);
  }

  /** Returns the number of the ACL in `Tree.acls`. */
  aclId(node: NodeId): number {
    return this.#store.nodes.aclId(node);
  }

  /** Returns the size of the data, bytes; -1 for null. */
  dataLength(node: NodeId): number {
    return this.#store.nodes.dataLength(node);
  }

  /**
   * Returns the array that contains the data, from `dataStart` on. Valid until the next change of
   * the tree.
   */
  dataArray(node: NodeId): Uint8Array {
    return this.#store.slab.arrayOf(this.#store.nodes.get(node, Column.block));
  }

  /** Returns the offset of the data in `dataArray`. */
  dataStart(node: NodeId): number {
    return (
      this.#store.slab.offsetOf(this.#store.nodes.get(node, Column.block)) +
      this.#store.nodes.nameLength(node)
    );
  }

  /** Returns a copy of the data, which can be null. */
  copyData(node: NodeId): Uint8Array | null {
    const length = this.dataLength(node);
    if (length === -1) return null;
    const start = this.dataStart(node);
    return this.dataArray(node).slice(start, start + length);
  }

  /** Returns the next znode in pre-order within the subtree of `top`; `noNode` at its end. */
  nextInSubtree(node: NodeId, top: NodeId): NodeId {
    const child = this.firstChild(node);
    if (child !== noNode) return child;
    for (let at = node; at !== top; at = this.parentOf(at)) {
      const sibling = this.nextSibling(at);
      if (sibling !== noNode) return sibling;
    }
    return noNode;
  }
}

/** The results of the methods of `ZnodeReader` with the same names. */
export interface StatFields {
  czxid: number;
  mzxid: number;
  pzxid: number;
  ctime: number;
  mtime: number;
  version: number;
  createCounter: number;
  aversion: number;
  ownerHi: number;
  ownerLo: number;
  childCount: number;
  dataLength: number;
}

const slash = 0x2f;
let pathScratch = new Uint8Array(256);
