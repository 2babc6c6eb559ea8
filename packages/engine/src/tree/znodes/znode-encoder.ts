import type { JuteWriter } from '@meerkat/protocol';
import { Column, type NodeId, pageMask, pageShift, rowInts } from '../memory/node-table.ts';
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
    const length = this.#znodes.pathLength(node);
    if (length === 0) {
      writer.writeInt(1);
      writer.writeByte(slash);
      return;
    }
    writer.writeInt(length);
    const at = writer.reserve(length);
    this.#znodes.copyPath(node, writer.bytes, at);
  }

  /** Writes the last segment of the path as a jute string. */
  writeName(writer: JuteWriter, node: NodeId): void {
    const block = this.#store.nodes.get(node, Column.block);
    const length = this.#store.nodes.nameLength(node);
    const at = this.#store.slab.offsetOf(block);
    writer.writeInt(length);
    writer.writeBytes(this.#store.slab.arrayOf(block), at, at + length);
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

  /** Writes the data as a jute buffer. */
  writeData(writer: JuteWriter, node: NodeId): void {
    const length = this.#znodes.dataLength(node);
    writer.writeInt(length);
    if (length <= 0) return;
    const start = this.#znodes.dataStart(node);
    writer.writeBytes(this.#znodes.dataArray(node), start, start + length);
  }

  /**
   * Writes the Stat for clients, 68 bytes. Its cversion counts creations and deletions, and its
   * owner is 0 unless it is a session (`DataNode.copyStat`).
   */
  writeStat(writer: JuteWriter, node: NodeId): void {
    const page = this.#store.nodes.pages[node >>> pageShift] as Int32Array;
    const row = (node & pageMask) * rowInts;
    const isEphemeral = this.#znodes.kind(node) === NodeKind.ephemeral;
    const childCount = page[row + Column.childCount] as number;
    const at = writer.reserve(68);
    const view = writer.view;
    view.setInt32(at, page[row + Column.czxid] as number);
    view.setInt32(at + 4, page[row + Column.czxid + 1] as number);
    view.setInt32(at + 8, page[row + Column.mzxid] as number);
    view.setInt32(at + 12, page[row + Column.mzxid + 1] as number);
    view.setInt32(at + 16, page[row + Column.ctime] as number);
    view.setInt32(at + 20, page[row + Column.ctime + 1] as number);
    view.setInt32(at + 24, page[row + Column.mtime] as number);
    view.setInt32(at + 28, page[row + Column.mtime + 1] as number);
    view.setInt32(at + 32, page[row + Column.version] as number);
    view.setInt32(at + 36, (page[row + Column.createCounter] as number) * 2 - childCount);
    view.setInt32(at + 40, page[row + Column.aversion] as number);
    view.setInt32(at + 44, isEphemeral ? this.#store.nodes.ownerHi(node) : 0);
    view.setInt32(at + 48, isEphemeral ? this.#store.nodes.ownerLo(node) : 0);
    view.setInt32(at + 52, Math.max(0, page[row + Column.dataLength] as number));
    view.setInt32(at + 56, childCount);
    view.setInt32(at + 60, page[row + Column.pzxid] as number);
    view.setInt32(at + 64, page[row + Column.pzxid + 1] as number);
  }

  /** Writes a znode in snapshot format: path ("" for the root), data, ACL number and stat. */
  writeRecord(writer: JuteWriter, node: NodeId): void {
    const length = this.#znodes.pathLength(node);
    writer.writeInt(length);
    const at = writer.reserve(length);
    this.#znodes.copyPath(node, writer.bytes, at);
    this.writeData(writer, node);
    writer.writeLongFromDouble(this.#znodes.aclId(node));
    this.#writePersistedStat(writer, node);
  }

  /** Writes the stat in snapshot format, 60 bytes. */
  #writePersistedStat(writer: JuteWriter, node: NodeId): void {
    writer.writeLongFromDouble(this.#znodes.czxid(node));
    writer.writeLongFromDouble(this.#znodes.mzxid(node));
    writer.writeLongFromDouble(this.#znodes.ctime(node));
    writer.writeLongFromDouble(this.#znodes.mtime(node));
    writer.writeInt(this.#znodes.version(node));
    writer.writeInt(this.#znodes.createCounter(node));
    writer.writeInt(this.#znodes.aversion(node));
    writer.writeLong(this.#znodes.ownerHi(node), this.#znodes.ownerLo(node));
    writer.writeLongFromDouble(this.#znodes.pzxid(node));
  }
}

const slash = 0x2f;
