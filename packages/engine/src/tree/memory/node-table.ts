import {
  Column,
  dataMask,
  dataShift,
  Extra,
  extendedBit,
  extensionInts,
  extensionStart,
  linkColumn,
  marksMask,
  marksShift,
  nameMask,
  rowInts,
  rowStart,
  Stamp,
  sizesColumn,
  timeHiBits,
  timeHiMask,
  wideStamp,
} from './node-layout.ts';
import { OwnerTable } from './owner-table.ts';
import { pageShift, RowPool } from './row-pool.ts';

/**
 * The fixed-size part of every znode: a row, and for some an extension (`node-layout.ts`). A znode
 * gets its extension with the first value that needs it, and keeps it until it is released.
 */
export class NodeTable {
  readonly owners: OwnerTable = new OwnerTable();
  readonly #rows = new RowPool(rowInts);
  readonly #extensions = new RowPool(extensionInts);
  readonly #pages = this.#rows.pages;
  readonly #extensionPages = this.#extensions.pages;

  /** Number of znodes. */
  get count(): number {
    return this.#rows.count;
  }

  /** Size of the rows and extensions in use, bytes. */
  get usedBytes(): number {
    return 4 * (this.#rows.count * rowInts + this.#extensions.count * extensionInts);
  }

  /** Size of all pages, bytes. */
  get reservedBytes(): number {
    return this.#rows.reservedBytes + this.#extensions.reservedBytes + this.owners.reservedBytes;
  }

  /**
   * Returns a znode with null as its data and a stat of zeros. Its number is at most the highest
   * `count` so far.
   *
   * @param marks three bits for the caller
   */
  allocate(
    parent: NodeId,
    block: number,
    nameLength: number,
    marks: number,
    aclId: number,
  ): NodeId {
    const id = this.#rows.allocate();
    const page = this.pageOf(id);
    const row = rowStart(id);
    page[row + Column.parent] = parent;
    page[row + Column.block] = block;
    page[row + sizesColumn] = Math.min(nameLength, nameMask) | (marks << marksShift);
    page[row + linkColumn] = aclId;
    if (nameLength >= nameMask) this.setExtra(id, Extra.nameLength, nameLength);
    return id;
  }

  release(id: NodeId): void {
    const extension = this.extensionOf(id);
    if (extension !== 0) this.#extensions.release(extension);
    this.pageOf(id)[rowStart(id) + sizesColumn] = 0;
    this.#rows.release(id);
  }

  /** Replaces the block of each znode. */
  moveBlocks(move: (block: number) => number): void {
    for (let id = 1; id < this.#rows.rowEnd; id++) {
      if (this.isLive(id)) this.set(id, Column.block, move(this.get(id, Column.block)));
    }
  }

  /** Whether a znode exists. Accepts any number. */
  isLive(id: NodeId): boolean {
    return this.#rows.isLive(id);
  }

  /** Returns the page that has a row at `rowStart(id)`. Valid until the next `allocate`. */
  pageOf(id: NodeId): Int32Array {
    return this.#pages[id >>> pageShift] as Int32Array;
  }

  get(id: NodeId, column: Column | typeof sizesColumn): number {
    return (this.#pages[id >>> pageShift] as Int32Array)[rowStart(id) + column] as number;
  }

  set(id: NodeId, column: Column, value: number): void {
    (this.#pages[id >>> pageShift] as Int32Array)[rowStart(id) + column] = value;
  }

  /** Returns the number of a znode's extension. Without one it is 0, an extension of zeros. */
  extensionOf(id: NodeId): number {
    const page = this.pageOf(id);
    const row = rowStart(id);
    return (page[row + linkColumn] as number) & ((page[row + sizesColumn] as number) >> 31);
  }

  /** Like `extensionOf`, but adds a missing extension. */
  extend(id: NodeId): number {
    return this.extensionOf(id) || this.#addExtension(id);
  }

  /** Returns the page that has an extension at `extensionStart`. Valid until the next is added. */
  extensionPage(extension: number): Int32Array {
    return this.#extensionPages[extension >>> pageShift] as Int32Array;
  }

  extra(id: NodeId, column: Extra): number {
    const extension = this.extensionOf(id);
    if (extension === 0) return 0;
    return this.extensionPage(extension)[extensionStart(extension) + column] as number;
  }

  setExtra(id: NodeId, column: Extra, value: number): void {
    const extension = value === 0 ? this.extensionOf(id) : this.extend(id);
    this.extensionPage(extension)[extensionStart(extension) + column] = value;
  }

  marks(id: NodeId): number {
    return (this.get(id, sizesColumn) >>> marksShift) & marksMask;
  }

  nameLength(id: NodeId): number {
    const length = this.get(id, sizesColumn) & nameMask;
    return length === nameMask ? this.extra(id, Extra.nameLength) : length;
  }

  /** Returns the size of the data, bytes; -1 for null. */
  dataLength(id: NodeId): number {
    const bits = (this.get(id, sizesColumn) >>> dataShift) & dataMask;
    return bits === dataMask ? this.extra(id, Extra.dataLength) : bits - 1;
  }

  setDataLength(id: NodeId, length: number): void {
    const bits = Math.min(length + 1, dataMask);
    const page = this.pageOf(id);
    const at = rowStart(id) + sizesColumn;
    page[at] = ((page[at] as number) & ~(dataMask << dataShift)) | (bits << dataShift);
    if (bits === dataMask) this.setExtra(id, Extra.dataLength, length);
  }

  aclId(id: NodeId): number {
    const page = this.pageOf(id);
    const row = rowStart(id);
    if ((page[row + sizesColumn] as number) < 0) return this.extra(id, Extra.aclId);
    return page[row + linkColumn] as number;
  }

  setAclId(id: NodeId, aclId: number): void {
    if (this.extensionOf(id) !== 0) this.setExtra(id, Extra.aclId, aclId);
    else this.pageOf(id)[rowStart(id) + linkColumn] = aclId;
  }

  zxid(id: NodeId, stamp: Stamp): number {
    const page = this.pageOf(id);
    const at = rowStart(id) + stamp;
    return joinHalves(this.zxidHi(id, stamp, page[at + 2] as number), page[at] as number);
  }

  timeMs(id: NodeId, stamp: Stamp): number {
    const page = this.pageOf(id);
    const at = rowStart(id) + stamp;
    return joinHalves(this.timeHi(id, stamp, page[at + 2] as number), page[at + 1] as number);
  }

  /** Returns the high half of a zxid, given the third column of its stamp. */
  zxidHi(id: NodeId, stamp: Stamp, highs: number): number {
    return highs === wideStamp ? this.extra(id, zxidHiColumn(stamp)) : highs >>> timeHiBits;
  }

  /** Returns the high half of a time, given the third column of its stamp. */
  timeHi(id: NodeId, stamp: Stamp, highs: number): number {
    return highs === wideStamp ? this.extra(id, timeHiColumn(stamp)) : highs & timeHiMask;
  }

  /** Sets a zxid and a time. `Stamp.created` is set once, and is also the first pzxid. */
  setStamp(id: NodeId, stamp: Stamp, zxid: number, timeMs: number): void {
    this.setStampHalves(id, stamp, highHalf(zxid), zxid | 0, highHalf(timeMs), timeMs | 0);
  }

  /** Like `setStamp`, for any 64-bit values. */
  setStampHalves(
    id: NodeId,
    stamp: Stamp,
    zxidHi: number,
    zxidLo: number,
    timeHi: number,
    timeLo: number,
  ): void {
    const fits = ((zxidHi >>> (32 - timeHiBits)) | (timeHi >>> timeHiBits)) === 0;
    const highs = fits ? (zxidHi << timeHiBits) | timeHi : wideStamp;
    const page = this.pageOf(id);
    const at = rowStart(id) + stamp;
    page[at] = zxidLo;
    page[at + 1] = timeLo;
    page[at + 2] = highs;
    if (highs !== wideStamp) return;
    this.setExtra(id, zxidHiColumn(stamp), zxidHi);
    this.setExtra(id, timeHiColumn(stamp), timeHi);
  }

  pzxid(id: NodeId): number {
    return joinHalves(this.pzxidHi(id), this.pzxidLo(id));
  }

  pzxidHi(id: NodeId): number {
    const highs = this.pageOf(id)[rowStart(id) + Stamp.created + 2] as number;
    return this.zxidHi(id, Stamp.created, highs) ^ this.extra(id, Extra.pzxidHi);
  }

  pzxidLo(id: NodeId): number {
    const czxidLo = this.pageOf(id)[rowStart(id) + Stamp.created] as number;
    return czxidLo ^ this.extra(id, Extra.pzxidLo);
  }

  /** Sets the values that change with a znode's children. */
  setChildStat(id: NodeId, pzxidHi: number, pzxidLo: number, createCounter: number): void {
    const page = this.pageOf(id);
    const created = rowStart(id) + Stamp.created;
    const hi = pzxidHi ^ this.zxidHi(id, Stamp.created, page[created + 2] as number);
    const lo = pzxidLo ^ (page[created] as number);
    const extension = (hi | lo | createCounter) === 0 ? this.extensionOf(id) : this.extend(id);
    if (extension === 0) return;
    const extras = this.extensionPage(extension);
    const at = extensionStart(extension);
    extras[at + Extra.pzxidHi] = hi;
    extras[at + Extra.pzxidLo] = lo;
    extras[at + Extra.createCounter] = createCounter;
  }

  /** Returns the size of the descendants' data, bytes. */
  descendantBytes(id: NodeId): number {
    const hi = this.extra(id, Extra.descendantBytesHi);
    return joinHalves(hi, this.extra(id, Extra.descendantBytesLo));
  }

  /** Adds to the sums over the descendants of one znode. */
  addDescendants(id: NodeId, count: number, bytes: number): void {
    const extension = this.extend(id);
    const extras = this.extensionPage(extension);
    const at = extensionStart(extension);
    extras[at + Extra.descendantCount] = (extras[at + Extra.descendantCount] as number) + count;
    const hi = extras[at + Extra.descendantBytesHi] as number;
    const sum = joinHalves(hi, extras[at + Extra.descendantBytesLo] as number) + bytes;
    extras[at + Extra.descendantBytesHi] = highHalf(sum);
    extras[at + Extra.descendantBytesLo] = sum | 0;
  }

  #addExtension(id: NodeId): number {
    const aclId = this.aclId(id);
    const extension = this.#extensions.allocate();
    const page = this.pageOf(id);
    page[rowStart(id) + sizesColumn] = this.get(id, sizesColumn) | extendedBit;
    page[rowStart(id) + linkColumn] = extension;
    this.setExtra(id, Extra.aclId, aclId);
    return extension;
  }
}

/** The number of a znode. Reused after the znode is deleted. */
export type NodeId = number;

/** No znode. */
export const noNode: NodeId = 0;

/** The root, which always exists. */
export const rootNode: NodeId = 1;

/** Returns the high 32 bits of an integer, signed. */
export function highHalf(value: number): number {
  return Math.floor(value / two32) | 0;
}

/** Returns a 64-bit integer as a double. */
export function joinHalves(hi: number, lo: number): number {
  return hi * two32 + (lo >>> 0);
}

const two32 = 4294967296;

function zxidHiColumn(stamp: Stamp): Extra {
  return stamp === Stamp.created ? Extra.czxidHi : Extra.mzxidHi;
}

function timeHiColumn(stamp: Stamp): Extra {
  return stamp === Stamp.created ? Extra.ctimeHi : Extra.mtimeHi;
}
