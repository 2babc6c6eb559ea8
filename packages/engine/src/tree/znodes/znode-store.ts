import { assert, copyBytes, decodeUtf8 } from '@meerkat/protocol';
import { Column, Extra } from '../memory/node-layout.ts';
import { type NodeId, NodeTable, noNode, rootNode } from '../memory/node-table.ts';
import { Ephemerals, OwnedNodes } from '../memory/owned-nodes.ts';
import { OwnerColumn } from '../memory/owner-table.ts';
import { continueHash, PathIndex } from '../memory/path-index.ts';
import { addNewest, removeChild } from '../memory/siblings.ts';
import { Slab } from '../memory/slab.ts';
import { asciiHashCode, ChildOrder, hashCode } from './child-order.ts';
import { isDigestedPath } from './digest.ts';
import { type EphemeralTypeOptions, NodeKind, nodeKindOf } from './ephemeral-type.ts';
import { LargeParents } from './large-parents.ts';
import { LastParent } from './last-parent.ts';
import { charactersIn, charactersOf } from './path-bytes.ts';
import type { ZnodeChange } from './znode-change.ts';

/**
 * The memory of all znodes: their rows, names and data, the index of paths, and the lists of
 * ephemeral, container and TTL znodes. All of these agree after each call but `allocate`.
 *
 * Only the parts of `Tree` use the store. They must not keep its fields, which `clear` replaces.
 */
export class ZnodeStore {
  nodes: NodeTable = new NodeTable();
  slab: Slab;
  index: PathIndex;
  largeParents: LargeParents;
  childOrder: ChildOrder = this.#newChildOrder();
  ephemerals: Ephemerals = new Ephemerals(this.nodes);
  containers: OwnedNodes = new OwnedNodes(this.nodes);
  ttls: OwnedNodes = new OwnedNodes(this.nodes);
  /** See `Tree.approximateDataBytes`. `replaceData` does not change it. */
  approximateDataBytes = 0;
  readonly #lastParent = new LastParent();
  readonly #hashSeed: number;
  readonly #ephemeralTypes: EphemeralTypeOptions;
  readonly #bytesMax: number | undefined;

  /**
   * @param largeChildrenMin see `Thresholds.largeParentChildrenMin`
   * @param bytesMax see `TreeCapacity.treeBytesMax`
   */
  constructor(
    hashSeed: number,
    ephemeralTypes: EphemeralTypeOptions,
    largeChildrenMin: number,
    bytesMax?: number,
  ) {
    this.#bytesMax = bytesMax;
    this.slab = new Slab(bytesMax);
    this.index = new PathIndex(this.nodes, this.slab);
    this.largeParents = new LargeParents(this.nodes, largeChildrenMin);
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

  /** Finds the parent for a creation, whose path ends at `end`. Valid until the next call. */
  findParent({ bytes, view, path }: ZnodeChange, end: number): Pick<LastParent, 'node' | 'hash'> {
    const parent = this.#lastParent;
    if (parent.isAt(view, path.start, end)) return parent;
    const hash = this.hashOf(bytes, path.start, end);
    parent.set(this.index.find(hash, bytes, path.start, end), hash, view, path.start, end);
    return parent;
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
    const { start, end } = change.path;
    const node = this.allocate(parent, change, nameStart, charactersOf(change, start, end));
    if (parent === noNode) return node;
    this.largeParents.changed(parent, addNewest(this.nodes, parent, node));
    this.childOrder.changed(parent);
    this.#countDescendants(parent, 1, change.dataBytes);
    this.index.insert(node, hash);
    return node;
  }

  /**
   * The first step of `insert`. The znode is not yet in the index, in the list of its parent, or in
   * the sums of its ancestors.
   *
   * @param characters length of the path in UTF-16 units
   */
  allocate(parent: NodeId, change: ZnodeChange, nameStart: number, characters: number): NodeId {
    const { bytes, view, dataBytes, ownerHi, ownerLo } = change;
    const { start, end } = change.path;
    const { nodes, slab } = this;
    const kind = nodeKindOf(ownerHi, ownerLo, this.#ephemeralTypes);
    const marks = kind | (isDigestedPath(bytes, start, end) ? 0 : undigestedMark);
    const nameLength = end - nameStart;
    assert(dataBytes >= 0, 'data does not end before its start', dataBytes);
    const block = slab.allocate(nameLength + dataBytes);
    const node = nodes.allocate(parent, block, nameLength, marks, change.aclId);
    if (change.hasData) nodes.setDataLength(node, dataBytes);
    const target = slab.viewOf(block);
    const at = slab.offsetOf(block);
    copyBytes(view, nameStart, end, target, at);
    copyBytes(view, change.dataStart, change.dataEnd, target, at + nameLength);
    this.approximateDataBytes += characters + dataBytes;
    // The root counts under both its names, "" and "/".
    if (parent === noNode) this.approximateDataBytes += 1 + dataBytes;
    if (kind !== NodeKind.persistent) this.#addOwned(node, kind, ownerHi, ownerLo);
    return node;
  }

  /** Makes a znode the newest of its siblings, and of its session's ephemeral znodes. */
  makeNewest(node: NodeId): void {
    const { nodes } = this;
    const parent = nodes.get(node, Column.parent);
    removeChild(nodes, node);
    addNewest(nodes, parent, node);
    this.childOrder.changed(parent);
    if (this.kind(node) !== NodeKind.ephemeral) return;
    const ownerHi = nodes.owners.get(node, OwnerColumn.hi);
    const ownerLo = nodes.owners.get(node, OwnerColumn.lo);
    this.ephemerals.remove(node, ownerHi, ownerLo);
    this.ephemerals.add(node, ownerHi, ownerLo);
  }

  /** Removes a znode without children. */
  remove(node: NodeId, path: Uint8Array, start: number, end: number): void {
    const { nodes } = this;
    assert(node !== rootNode && nodes.isLive(node), 'a removed znode exists', node);
    assert(nodes.extra(node, Extra.childCount) === 0, 'a removed znode has no children', node);
    const dataBytes = this.dataBytes(node);
    this.approximateDataBytes -= charactersIn(path, start, end) + dataBytes;
    const kind = this.kind(node);
    if (kind !== NodeKind.persistent) this.#removeOwned(node, kind);
    this.index.remove(node, this.hashOf(path, start, end));
    const parent = nodes.get(node, Column.parent);
    this.childOrder.changed(parent);
    this.largeParents.changed(parent, removeChild(nodes, node));
    this.#countDescendants(parent, -1, -dataBytes);
    this.slab.release(nodes.get(node, Column.block), nodes.nameLength(node) + dataBytes);
    nodes.release(node);
    if (node === this.#lastParent.node) this.#lastParent.node = noNode;
  }

  /** Returns the size of a znode's data, bytes; 0 for null. */
  dataBytes(node: NodeId): number {
    return Math.max(0, this.nodes.dataLength(node));
  }

  /** Replaces the data of a znode. Stat and digest stay the same. */
  replaceData(node: NodeId, data: DataView | null, dataStart: number, dataEnd: number): void {
    const { nodes, slab } = this;
    assert(dataEnd >= dataStart, 'data does not end before its start', dataStart, dataEnd);
    const length = data === null ? -1 : dataEnd - dataStart;
    if (length !== nodes.dataLength(node)) this.#resizeData(node, length);
    if (data === null) return;
    const block = nodes.get(node, Column.block);
    const at = slab.offsetOf(block) + nodes.nameLength(node);
    copyBytes(data, dataStart, dataEnd, slab.viewOf(block), at);
  }

  /** @param length -1 for null */
  #resizeData(node: NodeId, length: number): void {
    const { nodes, slab } = this;
    const nameLength = nodes.nameLength(node);
    const bytesBefore = nameLength + this.dataBytes(node);
    const dataLength = Math.max(0, length);
    const bytesMore = nameLength + dataLength - bytesBefore;
    if (bytesMore !== 0) this.#countDescendants(nodes.get(node, Column.parent), 0, bytesMore);
    const block = nodes.get(node, Column.block);
    if (!slab.isSameClass(bytesBefore, nameLength + dataLength)) {
      const moved = slab.allocate(nameLength + dataLength);
      const from = slab.offsetOf(block);
      const names = slab.viewOf(block);
      copyBytes(names, from, from + nameLength, slab.viewOf(moved), slab.offsetOf(moved));
      slab.release(block, bytesBefore);
      nodes.set(node, Column.block, moved);
    }
    nodes.setDataLength(node, length);
  }

  /** Removes all znodes, including the root. */
  clear(): void {
    this.nodes = new NodeTable();
    this.slab = new Slab(this.#bytesMax);
    this.index = new PathIndex(this.nodes, this.slab);
    this.childOrder = this.#newChildOrder();
    this.largeParents = new LargeParents(this.nodes, this.largeParents.childrenMin);
    this.ephemerals = new Ephemerals(this.nodes);
    this.containers = new OwnedNodes(this.nodes);
    this.ttls = new OwnedNodes(this.nodes);
    this.approximateDataBytes = 0;
    this.#lastParent.node = noNode;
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
      nodes.addDescendants(at, countMore, bytesMore);
    }
  }

  #addOwned(node: NodeId, kind: NodeKind, ownerHi: number, ownerLo: number): void {
    this.nodes.owners.set(node, OwnerColumn.hi, ownerHi);
    this.nodes.owners.set(node, OwnerColumn.lo, ownerLo);
    if (kind === NodeKind.ephemeral) this.ephemerals.add(node, ownerHi, ownerLo);
    else if (kind === NodeKind.container) this.containers.add(node);
    else this.ttls.add(node);
  }

  #removeOwned(node: NodeId, kind: NodeKind): void {
    if (kind === NodeKind.container) this.containers.remove(node);
    else if (kind === NodeKind.ttl) this.ttls.remove(node);
    else
      this.ephemerals.remove(
        node,
        this.nodes.owners.get(node, OwnerColumn.hi),
        this.nodes.owners.get(node, OwnerColumn.lo),
      );
  }
}

/** Memory used by a tree, bytes. */
export interface TreeMemory {
  readonly rowBytes: number;
  readonly indexBytes: number;
  readonly slabBytes: number;
  readonly slabUsedBytes: number;
}

/** The marks that contain the kind of a znode. */
const kindMarks = 0b011;
/** The mark of a znode that does not count in the digest. */
const undigestedMark = 0b100;
