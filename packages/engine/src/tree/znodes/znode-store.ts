import { assert, decodeUtf8 } from '@meerkat/protocol';
import { Column, type NodeId, NodeTable, noNode, rootNode } from '../memory/node-table.ts';
import { Ephemerals, OwnedNodes } from '../memory/owned-nodes.ts';
import { continueHash, PathIndex } from '../memory/path-index.ts';
import { addNewest, addOldest, removeChild } from '../memory/siblings.ts';
import { Slab } from '../memory/slab.ts';
import { asciiHashCode, ChildOrder, hashCode } from './child-order.ts';
import { isDigestedPath } from './digest.ts';
import { type EphemeralTypeOptions, NodeKind, nodeKindOf } from './ephemeral-type.ts';
import { LargeParents } from './large-parents.ts';
import type { ZnodeChange } from './znode-change.ts';

/**
 * The memory of all znodes: their rows, names and data, the index of paths, and the lists of
 * ephemeral, container and TTL znodes. All of these agree after each call.
 *
 * Only the parts of `Tree` use the store. They must not keep its fields, which `clear` replaces.
 */
export class ZnodeStore {
  nodes: NodeTable = new NodeTable();
  slab: Slab = new Slab();
  index: PathIndex = new PathIndex(this.nodes, this.slab);
  largeParents: LargeParents = new LargeParents(this.nodes);
  childOrder: ChildOrder = this.#newChildOrder();
  ephemerals: Ephemerals = new Ephemerals(this.nodes);
  containers: OwnedNodes = new OwnedNodes(this.nodes);
  ttls: OwnedNodes = new OwnedNodes(this.nodes);
  /** See `Tree.approximateDataBytes`. `replaceData` does not change it. */
  approximateDataBytes = 0;
  /** Whether the znodes come from a snapshot, so that each is older than its siblings. */
  isLoading = false;
  readonly #hashSeed: number;
  readonly #ephemeralTypes: EphemeralTypeOptions;

  constructor(hashSeed: number, ephemeralTypes: EphemeralTypeOptions) {
    this.#hashSeed = hashSeed;
    this.#ephemeralTypes = ephemeralTypes;
  }

  /** Returns the hash of a path in the index. */
  hashOf(path: Uint8Array, start: number, end: number): number {
    return continueHash(this.#hashSeed, path, start, end);
  }

  /** Returns the znode at a path; `noNode` when there is none. The root has the empty path. */
  find(path: Uint8Array, start: number, end: number): NodeId {
    return this.index.find(this.hashOf(path, start, end), path, start, end);
  }

  kind(node: NodeId): NodeKind {
    return (this.nodes.marks(node) & kindMarks) as NodeKind;
  }

  /** Whether the znode counts in the tree digest; see `isDigestedPath`. */
  isDigested(node: NodeId): boolean {
    return (this.nodes.marks(node) & undigestedMark) === 0;
  }

  /**
   * Adds a znode with a stat of zeros. The root comes first, with `noNode` as its parent.
   *
   * @param nameStart offset of the last segment of the path
   * @param hash the hash of the path
   * @throws EphemeralOwnerError when the owner has an unknown extended type
   */
  insert(parent: NodeId, change: ZnodeChange, nameStart: number, hash: number): NodeId {
    const { bytes, dataBytes, ownerHi, ownerLo } = change;
    const { start, end } = change.path;
    const { nodes, slab } = this;
    const kind = nodeKindOf(ownerHi, ownerLo, this.#ephemeralTypes);
    const nameLength = end - nameStart;
    assert(dataBytes >= 0, 'data does not end before its start', dataBytes);
    const node = nodes.allocate();
    const block = slab.allocate(nameLength + dataBytes);
    nodes.setName(
      node,
      nameLength,
      kind | (isDigestedPath(bytes, start, end) ? 0 : undigestedMark),
    );
    nodes.set(node, Column.parent, parent);
    nodes.set(node, Column.aclId, change.aclId);
    nodes.set(node, Column.dataLength, change.hasData ? dataBytes : -1);
    nodes.set(node, Column.block, block);
    const target = slab.arrayOf(block);
    const at = slab.offsetOf(block);
    copyBytes(bytes, nameStart, end, target, at);
    copyBytes(bytes, change.dataStart, change.dataEnd, target, at + nameLength);
    this.approximateDataBytes += charactersIn(bytes, start, end) + dataBytes;
    if (parent === noNode) {
      // The root counts under both its names, "" and "/".
      this.approximateDataBytes += 1 + dataBytes;
    } else {
      if (this.isLoading) addOldest(nodes, parent, node);
      else addNewest(nodes, parent, node);
      this.childOrder.changed(parent);
      this.largeParents.changed(parent);
      this.#countDescendants(parent, 1, dataBytes);
      this.index.insert(node, hash);
    }
    if (kind !== NodeKind.persistent) this.#addOwned(node, kind, ownerHi, ownerLo);
    return node;
  }

  /** Removes a znode without children. */
  remove(node: NodeId, path: Uint8Array, start: number, end: number): void {
    const { nodes } = this;
    assert(node !== rootNode && nodes.isLive(node), 'a removed znode exists', node);
    assert(nodes.get(node, Column.childCount) === 0, 'a removed znode has no children', node);
    const dataBytes = this.dataBytes(node);
    this.approximateDataBytes -= charactersIn(path, start, end) + dataBytes;
    const kind = this.kind(node);
    if (kind !== NodeKind.persistent) this.#removeOwned(node, kind);
    this.index.remove(node, this.hashOf(path, start, end));
    const parent = nodes.get(node, Column.parent);
    removeChild(nodes, node);
    this.childOrder.changed(parent);
    this.largeParents.changed(parent);
    this.#countDescendants(parent, -1, -dataBytes);
    this.slab.release(nodes.get(node, Column.block), nodes.nameLength(node) + dataBytes);
    nodes.release(node);
  }

  /** Returns the size of a znode's data, bytes; 0 for null. */
  dataBytes(node: NodeId): number {
    return Math.max(0, this.nodes.get(node, Column.dataLength));
  }

  /** Replaces the data of a znode. Stat and digest stay the same. */
  replaceData(node: NodeId, data: Uint8Array | null, dataStart: number, dataEnd: number): void {
    const { nodes, slab } = this;
    const nameLength = nodes.nameLength(node);
    const bytesBefore = nameLength + this.dataBytes(node);
    const dataLength = data === null ? 0 : dataEnd - dataStart;
    assert(dataLength >= 0, 'data does not end before its start', dataStart, dataEnd);
    const bytesMore = nameLength + dataLength - bytesBefore;
    if (bytesMore !== 0) this.#countDescendants(nodes.get(node, Column.parent), 0, bytesMore);
    let block = nodes.get(node, Column.block);
    if (!slab.isSameClass(bytesBefore, nameLength + dataLength)) {
      const moved = slab.allocate(nameLength + dataLength);
      const from = slab.offsetOf(block);
      const names = slab.arrayOf(block);
      copyBytes(names, from, from + nameLength, slab.arrayOf(moved), slab.offsetOf(moved));
      slab.release(block, bytesBefore);
      nodes.set(node, Column.block, moved);
      block = moved;
    }
    nodes.set(node, Column.dataLength, data === null ? -1 : dataLength);
    if (data === null) return;
    copyBytes(data, dataStart, dataEnd, slab.arrayOf(block), slab.offsetOf(block) + nameLength);
  }

  /** Removes all znodes, including the root. */
  clear(): void {
    this.nodes = new NodeTable();
    this.slab = new Slab();
    this.index = new PathIndex(this.nodes, this.slab);
    this.childOrder = this.#newChildOrder();
    this.largeParents = new LargeParents(this.nodes);
    this.ephemerals = new Ephemerals(this.nodes);
    this.containers = new OwnedNodes(this.nodes);
    this.ttls = new OwnedNodes(this.nodes);
    this.approximateDataBytes = 0;
    this.isLoading = false;
  }

  /** Returns the memory used for znodes. */
  memory(): TreeMemory {
    return {
      rowBytes: this.nodes.reservedBytes,
      indexBytes: this.index.reservedBytes,
      slabBytes: this.slab.reservedBytes,
      slabUsedBytes: this.slab.usedBytes,
    };
  }

  #newChildOrder(): ChildOrder {
    return new ChildOrder(this.nodes, (child) => {
      const block = this.nodes.get(child, Column.block);
      const names = this.slab.arrayOf(block);
      const at = this.slab.offsetOf(block);
      const end = at + this.nodes.nameLength(child);
      return asciiHashCode(names, at, end) ?? hashCode(decodeUtf8(names, at, end));
    });
  }

  /** Updates all ancestors with each change, so that sums over a subtree need no walk. */
  #countDescendants(parent: NodeId, countMore: number, bytesMore: number): void {
    const { nodes } = this;
    for (let at = parent; at !== noNode; at = nodes.get(at, Column.parent)) {
      nodes.set(at, Column.descendantCount, nodes.get(at, Column.descendantCount) + countMore);
      if (bytesMore === 0) continue;
      const bytes = nodes.getLong(at, Column.descendantBytes) + bytesMore;
      nodes.setLong(at, Column.descendantBytes, bytes);
    }
  }

  #addOwned(node: NodeId, kind: NodeKind, ownerHi: number, ownerLo: number): void {
    this.nodes.setOwner(node, ownerHi, ownerLo);
    if (kind === NodeKind.ephemeral) this.ephemerals.add(node, ownerHi, ownerLo);
    else if (kind === NodeKind.container) this.containers.add(node);
    else this.ttls.add(node);
  }

  #removeOwned(node: NodeId, kind: NodeKind): void {
    if (kind === NodeKind.container) this.containers.remove(node);
    else if (kind === NodeKind.ttl) this.ttls.remove(node);
    else this.ephemerals.remove(node, this.nodes.ownerHi(node), this.nodes.ownerLo(node));
  }
}

/** Memory used by a tree, bytes. */
export interface TreeMemory {
  readonly rowBytes: number;
  readonly indexBytes: number;
  readonly slabBytes: number;
  readonly slabUsedBytes: number;
}

/** Returns the offset of the last slash; less than `start` when there is none. */
export function lastSlash(bytes: Uint8Array, start: number, end: number): number {
  let at = end - 1;
  while (at >= start && bytes[at] !== slash) at--;
  return at;
}

/** Returns the number of UTF-16 units of UTF-8 text, like Java's `String.length`. */
function charactersIn(bytes: Uint8Array, start: number, end: number): number {
  let count = end - start;
  for (let at = start; at < end; at++) {
    const byte = bytes[at] as number;
    // Continuation bytes do not count; a character of four bytes has two units.
    if (byte > 0x7f && (byte & 0xc0) === 0x80) count--;
    if (byte >= 0xf0) count++;
  }
  return count;
}

function copyBytes(
  from: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  at: number,
): void {
  if (end - start > 48) {
    target.set(from.subarray(start, end), at);
    return;
  }
  for (let i = start, to = at; i < end; i++, to++) target[to] = from[i] as number;
}

/** The marks that contain the kind of a znode. */
const kindMarks = 0b011;
/** The mark of a znode that does not count in the digest. */
const undigestedMark = 0b100;
const slash = 0x2f;
