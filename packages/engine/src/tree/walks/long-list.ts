import { assert, JuteWriter } from '@meerkat/protocol';
import { type NodeId, noNode } from '../memory/node-table.ts';
import type { ZnodeEncoder } from '../znodes/znode-encoder.ts';
import type { ZnodeReader } from '../znodes/znode-reader.ts';

/**
 * The names of a znode's children, oldest first, collected in parts while the tree changes. A list
 * of a hundred thousand names takes longer than a turn may last.
 *
 * Children that are created meanwhile are the youngest, so they are collected last. The names of
 * deleted children are left out. The list is correct in any order of the children's czxids: a tree
 * can be ahead of its log.
 */
export class LongList {
  readonly parent: NodeId;
  /** Whether the tree was emptied, so that the list is useless. */
  isClosed = false;
  readonly #znodes: ZnodeReader;
  readonly #encoder: ZnodeEncoder;
  readonly #names = new JuteWriter(64 * 1024);
  /** The youngest collected child; `noNode` when all were deleted. */
  #last: NodeId = noNode;
  /** Number of names of existing children. */
  #count = 0;
  /**
   * Offsets of the names of deleted children. The length of such a name is stored as its
   * complement.
   */
  readonly #deletedOffsets: number[] = [];
  #deletedBytes = 0;
  readonly #blocks: NameBlock[] = [];
  readonly #blockNames: number;
  /** Number of children that the last part has left. */
  #leftCount = 0;
  readonly #name = new JuteWriter(256);

  /** @param blockNames see `Thresholds.longListBlockNames` */
  constructor(znodes: ZnodeReader, encoder: ZnodeEncoder, parent: NodeId, blockNames: number) {
    this.#znodes = znodes;
    this.#encoder = encoder;
    this.parent = parent;
    this.#blockNames = blockNames;
  }

  /** Size of all names, including those of deleted children, bytes. */
  get length(): number {
    return this.#names.length;
  }

  /** Size of the complete list, if the remaining names are like the collected ones, bytes. */
  get expectedBytes(): number {
    const nameBytes = (this.length - this.#deletedBytes) / Math.max(1, this.#count);
    return nameBytes * this.#znodes.childCount(this.parent);
  }

  /** Whether more than half of the list belongs to deleted children. */
  get isMostlyDeleted(): boolean {
    return this.#deletedBytes * 2 > this.#names.length;
  }

  /**
   * Collects up to `countMax` names.
   * @returns whether the list is complete
   */
  collect(countMax: number): boolean {
    let next = this.#next();
    for (let left = countMax; left > 0 && next !== noNode; left--) {
      this.#collect(next);
      next = this.#next();
    }
    return next === noNode;
  }

  /**
   * Collects `count` names, and as many more as the parent has gained since an incomplete part.
   * Otherwise the list of a parent that grows by more than `count` in each turn would never end.
   *
   * @returns whether the list is complete
   */
  collectPart(count: number): boolean {
    const childCount = this.#znodes.childCount(this.parent);
    const gained = this.#leftCount === 0 ? 0 : childCount - this.#count - this.#leftCount;
    const isComplete = this.collect(count + Math.max(0, gained));
    this.#leftCount = childCount - this.#count;
    return isComplete;
  }

  /** Removes a child that is about to leave its place. It can belong to another znode. */
  remove(child: NodeId): void {
    const znodes = this.#znodes;
    if (znodes.parentOf(child) !== this.parent || this.#last === noNode) return;
    const offset = this.#find(child);
    if (offset === -1) return;
    const { view } = this.#names;
    const length = view.getInt32(offset);
    view.setInt32(offset, ~length);
    this.#deletedOffsets.push(offset);
    this.#deletedBytes += 4 + length;
    this.#count--;
    if (child === this.#last) this.#last = znodes.nextSibling(child);
  }

  /** Writes the complete list as a vector of names. */
  write(reply: JuteWriter): void {
    const { bytes, view, length } = this.#names;
    const count = this.#znodes.childCount(this.parent);
    assert(this.#count === count, 'a list that is written is complete', this.#count, count);
    reply.writeInt(count);
    this.#deletedOffsets.sort((a, b) => a - b);
    let from = 0;
    for (const offset of this.#deletedOffsets) {
      reply.writeBytes(bytes, from, offset);
      from = offset + 4 + ~view.getInt32(offset);
    }
    reply.writeBytes(bytes, from, length);
  }

  /** Returns the next child to collect. */
  #next(): NodeId {
    if (this.#last === noNode) return this.#znodes.oldestChild(this.parent);
    if (this.#last === this.#znodes.firstChild(this.parent)) return noNode;
    return this.#znodes.youngerSibling(this.#last);
  }

  #collect(child: NodeId): void {
    const czxid = this.#znodes.czxid(child);
    let block = this.#blocks.at(-1);
    if (block === undefined || block.count === this.#blockNames) {
      block = { offset: this.#names.length, count: 0, czxidMin: czxid, czxidMax: czxid };
      this.#blocks.push(block);
    }
    block.count++;
    if (czxid < block.czxidMin) block.czxidMin = czxid;
    if (czxid > block.czxidMax) block.czxidMax = czxid;
    this.#encoder.writeName(this.#names, child);
    this.#last = child;
    this.#count++;
  }

  /**
   * Returns the offset of a child's name; -1 when it is not collected yet. Searches only the blocks
   * with children created around the same time.
   */
  #find(child: NodeId): number {
    const czxid = this.#znodes.czxid(child);
    this.#name.clear();
    this.#encoder.writeName(this.#name, child);
    const { view } = this.#names;
    for (const block of this.#blocks) {
      if (czxid < block.czxidMin || czxid > block.czxidMax) continue;
      for (let i = 0, { offset } = block; i < block.count; i++) {
        if (this.#isNameAt(offset)) return offset;
        const length = view.getInt32(offset);
        offset += 4 + (length < 0 ? ~length : length);
      }
    }
    return -1;
  }

  #isNameAt(offset: number): boolean {
    const { bytes } = this.#names;
    const name = this.#name;
    for (let i = 0; i < name.length; i++) if (bytes[offset + i] !== name.bytes[i]) return false;
    return true;
  }
}

/** Consecutive names, with the range of their czxids. */
interface NameBlock {
  readonly offset: number;
  count: number;
  czxidMin: number;
  czxidMax: number;
}
