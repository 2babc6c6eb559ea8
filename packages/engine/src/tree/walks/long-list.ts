import { assert, JuteWriter } from '@meerkat/protocol';
import { type NodeId, noNode } from '../memory/node-table.ts';
import type { ZnodeEncoder } from '../znodes/znode-encoder.ts';
import type { ZnodeReader } from '../znodes/znode-reader.ts';

/**
 * The names of a znode's children, oldest first, collected in parts while the tree changes. A list
 * of a hundred thousand names takes longer than a turn may last.
 *
 * Children that are created meanwhile are the youngest, so they are collected last. The names of
 * deleted children are left out.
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
  /** Offset and creation zxid of every `markSpacing`th name. */
  readonly #marks: { readonly offset: number; readonly czxid: number }[] = [];
  #untilMark = 0;
  /** Number of children that the last part has left. */
  #leftCount = 0;
  readonly #name = new JuteWriter(256);

  constructor(znodes: ZnodeReader, encoder: ZnodeEncoder, parent: NodeId) {
    this.#znodes = znodes;
    this.#encoder = encoder;
    this.parent = parent;
  }

  /** Size of all names, including those of deleted children, bytes. */
  get length(): number {
    return this.#names.length;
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

  /** Removes a child that is about to be deleted. It can belong to another znode. */
  remove(child: NodeId): void {
    const znodes = this.#znodes;
    if (znodes.parentOf(child) !== this.parent || this.#last === noNode) return;
    if (znodes.czxid(child) > znodes.czxid(this.#last)) return;
    const offset = this.#find(child);
    // Not collected yet: the same multi has created it and the last one.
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
    if (this.#untilMark === 0) {
      this.#marks.push({ offset: this.#names.length, czxid: this.#znodes.czxid(child) });
      this.#untilMark = markSpacing;
    }
    this.#untilMark--;
    this.#encoder.writeName(this.#names, child);
    this.#last = child;
    this.#count++;
  }

  /**
   * Returns the offset of a child's name; -1 when it is not in the list. Searches only the names of
   * children created around the same time.
   */
  #find(child: NodeId): number {
    const czxid = this.#znodes.czxid(child);
    const first = this.#marksBelow(czxid);
    let offset = first === 0 ? 0 : (this.#marks[first - 1]?.offset ?? 0);
    const end = this.#marks[this.#marksBelow(czxid + 1)]?.offset ?? this.#names.length;
    this.#name.clear();
    this.#encoder.writeName(this.#name, child);
    const { view } = this.#names;
    while (offset < end) {
      if (this.#isNameAt(offset)) return offset;
      const length = view.getInt32(offset);
      offset += 4 + (length < 0 ? ~length : length);
    }
    return -1;
  }

  /** Returns the number of marks for children created before `czxid`. */
  #marksBelow(czxid: number): number {
    let low = 0;
    let high = this.#marks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#marks[middle]?.czxid ?? 0) < czxid) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #isNameAt(offset: number): boolean {
    const { bytes } = this.#names;
    const name = this.#name;
    for (let i = 0; i < name.length; i++) if (bytes[offset + i] !== name.bytes[i]) return false;
    return true;
  }
}

const markSpacing = 1024;
