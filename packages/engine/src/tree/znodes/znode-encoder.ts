import { copyBytes, type JuteWriter } from '@meerkat/protocol';
import { Column, Extra, extensionStart, rowStart, Stamp } from '../memory/node-layout.ts';
import { type NodeId, rootNode } from '../memory/node-table.ts';
import { OwnerColumn } from '../memory/owner-table.ts';
import { shortListMax } from './child-order.ts';
import { NodeKind } from './ephemeral-type.ts';
import type { ZnodeReader } from './znode-reader.ts';
import type { ZnodeStore } from './znode-store.ts';

/** Writes znodes into replies and snapshots, directly from their rows and without objects. */
export class ZnodeEncoder {
  readonly #store: ZnodeStore;
  readonly #znodes: ZnodeReader;

  constructor(store: ZnodeStore, znodes: ZnodeReader) {
    this.#store = store;
    this.#znodes = znodes;
  }

  /** Writes the path as a jute string; "/" for the root. */
  writePath(writer: JuteWriter, node: NodeId): void {
    if (node !== rootNode) return this.#writeNames(writer, node);
    writer.writeInt(1);
    writer.writeByte(slash);
  }

  /** Writes the last segment of the path as a jute string. */
  writeName(writer: JuteWriter, node: NodeId): void {
    const block = this.#store.nodes.get(node, Column.block);
    const length = this.#store.nodes.nameLength(node);
    const at = this.#store.slab.offsetOf(block);
    writer.writeInt(length);
    writer.writeView(this.#store.slab.viewOf(block), at, at + length);
  }

  /** Writes the names of all children as a vector, in the order of `ChildOrder`. */
  writeChildNames(writer: JuteWriter, node: NodeId): void {
    const count = this.#znodes.childCount(node);
    writer.writeInt(count);
    if (count > 1 && count <= shortListMax) {
      const { children } = this.#store.childOrder;
      const start = this.#store.childOrder.find(node);
      for (let i = start; i < start + count; i++) this.writeName(writer, children[i] as NodeId);
      return;
    }
    let child = this.#znodes.oldestChild(node);
    for (let left = count; left > 0; left--) {
      // Read early, so that the processor loads the next row while this name is copied.
      const next = this.#store.nodes.get(child, Column.previousSibling);
      this.writeName(writer, child);
      child = next;
    }
  }

  /**
   * Writes the data as a jute buffer.
   * @param length that of the data, if the caller has read it
   */
  writeData(
    writer: JuteWriter,
    node: NodeId,
    length: number = this.#store.nodes.dataLength(node),
  ): void {
    const { nodes, slab } = this.#store;
    writer.writeInt(length);
    if (length <= 0) return;
    const block = nodes.get(node, Column.block);
    const start = slab.offsetOf(block) + nodes.nameLength(node);
    writer.writeView(slab.viewOf(block), start, start + length);
  }

  /**
   * Writes the Stat for clients, 68 bytes. Its cversion counts creations and deletions, and its
   * owner is 0 unless it is a session (`DataNode.copyStat`).
   */
  writeStat(writer: JuteWriter, node: NodeId): void {
    const { nodes } = this.#store;
    // Read first: after a write to a view, V8 looks up the page of the row again.
    const isEphemeral = this.#znodes.kind(node) === NodeKind.ephemeral;
    const childCount = nodes.extra(node, Extra.childCount);
    const dataBytes = this.#store.dataBytes(node);
    const at = writer.reserve(68);
    const { view } = writer;
    this.#putSharedFields(view, at, at + 60, node);
    view.setInt32(at + 36, view.getInt32(at + 36) * 2 - childCount);
    view.setInt32(at + 44, isEphemeral ? nodes.owners.get(node, OwnerColumn.hi) : 0);
    view.setInt32(at + 48, isEphemeral ? nodes.owners.get(node, OwnerColumn.lo) : 0);
    view.setInt32(at + 52, dataBytes);
    view.setInt32(at + 56, childCount);
  }

  /** Writes a znode in snapshot format: path ("" for the root), data, ACL number and stat. */
  writeRecord(writer: JuteWriter, node: NodeId): void {
    this.#writeNames(writer, node);
    this.writeData(writer, node);
    writer.writeLongFromDouble(this.#znodes.aclId(node));
    const statAt = writer.reserve(persistedStatBytes);
    this.putPersistedStat(writer.view, statAt, node);
  }

  /** Puts the stat in snapshot format at an offset. */
  putPersistedStat(view: DataView, at: number, node: NodeId): void {
    this.#putSharedFields(view, at, at + 52, node);
    view.setInt32(at + 44, this.#znodes.ownerHi(node));
    view.setInt32(at + 48, this.#znodes.ownerLo(node));
  }

  /** Writes the path as a jute string; "" for the root. */
  #writeNames(writer: JuteWriter, node: NodeId): void {
    const { nodes, slab } = this.#store;
    const pathLength = this.#znodes.pathLength(node);
    writer.writeInt(pathLength);
    let to = writer.reserve(pathLength) + pathLength;
    for (let id = node; id !== rootNode; id = nodes.get(id, Column.parent)) {
      const block = nodes.get(id, Column.block);
      const length = nodes.nameLength(id);
      const from = slab.offsetOf(block);
      to -= length;
      copyBytes(slab.viewOf(block), from, from + length, writer.view, to);
      writer.view.setUint8(--to, slash);
    }
  }

  /** Puts the first 44 bytes of both kinds of stat, with the persisted cversion, and the pzxid. */
  #putSharedFields(view: DataView, at: number, pzxidAt: number, node: NodeId): void {
    const { nodes } = this.#store;
    const page = nodes.pageOf(node);
    const row = rowStart(node);
    const extension = nodes.extensionOf(node);
    const extras = nodes.extensionPage(extension);
    const extra = extensionStart(extension);
    const createdHighs = page[row + Stamp.created + 2] as number;
    const modifiedHighs = page[row + Stamp.modified + 2] as number;
    const czxidHi = nodes.zxidHi(node, Stamp.created, createdHighs);
    const czxidLo = page[row + Stamp.created] as number;
    const mzxidHi = nodes.zxidHi(node, Stamp.modified, modifiedHighs);
    const mzxidLo = page[row + Stamp.modified] as number;
    const ctimeHi = nodes.timeHi(node, Stamp.created, createdHighs);
    const ctimeLo = page[row + Stamp.created + 1] as number;
    const mtimeHi = nodes.timeHi(node, Stamp.modified, modifiedHighs);
    const mtimeLo = page[row + Stamp.modified + 1] as number;
    const version = page[row + Column.version] as number;
    const createCounter = extras[extra + Extra.createCounter] as number;
    const aversion = extras[extra + Extra.aversion] as number;
    const pzxidHi = czxidHi ^ (extras[extra + Extra.pzxidHi] as number);
    const pzxidLo = czxidLo ^ (extras[extra + Extra.pzxidLo] as number);
    view.setInt32(at, czxidHi);
    view.setInt32(at + 4, czxidLo);
    view.setInt32(at + 8, mzxidHi);
    view.setInt32(at + 12, mzxidLo);
    view.setInt32(at + 16, ctimeHi);
    view.setInt32(at + 20, ctimeLo);
    view.setInt32(at + 24, mtimeHi);
    view.setInt32(at + 28, mtimeLo);
    view.setInt32(at + 32, version);
    view.setInt32(at + 36, createCounter);
    view.setInt32(at + 40, aversion);
    view.setInt32(pzxidAt, pzxidHi);
    view.setInt32(pzxidAt + 4, pzxidLo);
  }
}

/** Size of a `StatPersisted`. */
export const persistedStatBytes = 60;

const slash = 0x2f;
