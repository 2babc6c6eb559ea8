import { assert } from '@meerkat/protocol';

/**
 * The fixed-size part of every znode: a row of 32-bit integers. Rows are in pages, so growing
 * copies nothing. A 64-bit value takes two columns, high half first.
 *
 * Rare values (an owner, a place in a list of owned znodes) are in side pages, which exist only
 * where a znode needs one.
 */
export class NodeTable {
  /** Pages of `pageRows` rows. The first page starts small and is replaced as it grows. */
  readonly pages: Int32Array[] = [new Int32Array(firstRows * rowInts)];
  readonly #sidePages: Int32Array[] = [noSidePage];
  #freeHead = 0;
  #nextId = 1;
  /** The first number without a row. */
  #end = firstRows;
  #count = 0;

  /** Number of rows in use. */
  get count(): number {
    return this.#count;
  }

  /** Size of all pages, bytes. */
  get reservedBytes(): number {
    let bytes = this.#end * rowInts * 4;
    for (const page of this.#sidePages) if (page !== noSidePage) bytes += page.length * 4;
    return bytes;
  }

  /** Returns a row of zeros. Its number is never 0, and can have been used before. */
  allocate(): NodeId {
    let id = this.#freeHead;
    if (id !== 0) {
      this.#freeHead = this.get(id, Column.parent);
      this.#pageOf(id).fill(0, rowStart(id), rowStart(id) + rowInts);
    } else {
      id = this.#nextId++;
      assert(id < idsMax, 'the tree is full', id);
      if (id === this.#end) this.#grow();
    }
    this.#count++;
    return id;
  }

  /** Releases a row. It matches no name until it is used again. */
  release(id: NodeId): void {
    assert(this.isLive(id), 'a released row is in use', id);
    if (this.#sidePages[id >>> pageShift] !== noSidePage) this.setOwner(id, 0, 0);
    this.set(id, Column.nameLength, freeMark);
    this.set(id, Column.parent, this.#freeHead);
    this.#freeHead = id;
    this.#count--;
  }

  /** Whether a row is in use. */
  isLive(id: NodeId): boolean {
    return id > 0 && id < this.#nextId && this.get(id, Column.nameLength) !== freeMark;
  }

  get(id: NodeId, column: Column): number {
    return (this.pages[id >>> pageShift] as Int32Array)[rowStart(id) + column] as number;
  }

  set(id: NodeId, column: Column, value: number): void {
    (this.pages[id >>> pageShift] as Int32Array)[rowStart(id) + column] = value;
  }

  /** Returns a 64-bit value as a double. */
  getLong(id: NodeId, column: LongColumn): number {
    const page = this.pages[id >>> pageShift] as Int32Array;
    const at = rowStart(id) + column;
    return (page[at] as number) * two32 + ((page[at + 1] as number) >>> 0);
  }

  setLong(id: NodeId, column: LongColumn, value: number): void {
    const page = this.pages[id >>> pageShift] as Int32Array;
    const at = rowStart(id) + column;
    page[at] = Math.floor(value / two32);
    page[at + 1] = value | 0;
  }

  /** Sets a 64-bit value from two halves. */
  setHalves(id: NodeId, column: LongColumn, hi: number, lo: number): void {
    const page = this.pages[id >>> pageShift] as Int32Array;
    const at = rowStart(id) + column;
    page[at] = hi;
    page[at + 1] = lo;
  }

  nameLength(id: NodeId): number {
    return this.get(id, Column.nameLength) & nameLengthMask;
  }

  /**
   * Returns the `marks` that were passed to `setName`: two bits of kind, and one for "not
   * digested".
   */
  marks(id: NodeId): number {
    return this.get(id, Column.nameLength) >>> marksShift;
  }

  setName(id: NodeId, length: number, marks: number): void {
    assert(length <= nameLengthMax, 'a name is shorter than a frame', length);
    this.set(id, Column.nameLength, length | (marks << marksShift));
  }

  ownerHi(id: NodeId): number {
    return this.#side(id, sideOwnerHi);
  }

  ownerLo(id: NodeId): number {
    return this.#side(id, sideOwnerLo);
  }

  setOwner(id: NodeId, hi: number, lo: number): void {
    this.#setSide(id, sideOwnerHi, hi);
    this.#setSide(id, sideOwnerLo, lo);
  }

  /** Returns the next znode in the list that contains this one. */
  nextOwned(id: NodeId): NodeId {
    return this.#side(id, sideNext);
  }

  previousOwned(id: NodeId): NodeId {
    return this.#side(id, sidePrevious);
  }

  setNextOwned(id: NodeId, next: NodeId): void {
    this.#setSide(id, sideNext, next);
  }

  setPreviousOwned(id: NodeId, previous: NodeId): void {
    this.#setSide(id, sidePrevious, previous);
  }

  #pageOf(id: NodeId): Int32Array {
    return this.pages[id >>> pageShift] as Int32Array;
  }

  #side(id: NodeId, field: number): number {
    const page = this.#sidePages[id >>> pageShift] as Int32Array;
    // A missing page is an empty array, whose values are undefined.
    return page[((id & pageMask) << 2) + field] ?? 0;
  }

  #setSide(id: NodeId, field: number, value: number): void {
    let page = this.#sidePages[id >>> pageShift] as Int32Array;
    if (page === noSidePage) {
      if (value === 0) return;
      page = new Int32Array(Math.min(this.#end, pageRows) << 2);
      this.#sidePages[id >>> pageShift] = page;
    }
    page[((id & pageMask) << 2) + field] = value;
  }

  #grow(): void {
    if (this.#end < pageRows) {
      const side = this.#sidePages[0] as Int32Array;
      this.pages[0] = doubled(this.pages[0] as Int32Array);
      if (side !== noSidePage) this.#sidePages[0] = doubled(side);
      this.#end *= 2;
      return;
    }
    this.pages.push(new Int32Array(pageRows * rowInts));
    this.#sidePages.push(noSidePage);
    this.#end += pageRows;
  }
}

/** The number of a znode. Reused after the znode is deleted. */
export type NodeId = number;

/** No znode. */
export const noNode: NodeId = 0;

/** The root, which always exists. */
export const rootNode: NodeId = 1;

/** The columns of a row. Those that a look-up reads come first, in one cache line. */
export const Column = {
  parent: 0,
  /** Length of the name in bytes, and marks; see `nameLength` and `marks`. */
  nameLength: 1,
  /** The block that contains the name, followed by the data. */
  block: 2,
  /** Size of the data, bytes; -1 for null. */
  dataLength: 3,
  firstChild: 4,
  nextSibling: 5,
  previousSibling: 6,
  childCount: 7,
  aclId: 8,
  /** CRC-32 register after path and data. */
  prefixState: 9,
  version: 10,
  /** Number of children ever created: the persisted cversion. */
  createCounter: 11,
  aversion: 12,
  czxid: 13,
  mzxid: 15,
  pzxid: 17,
  ctime: 19,
  mtime: 21,
  /** The znode's digest as counted in the tree digest. */
  digest: 23,
  /** Number of descendants. */
  descendantCount: 24,
  /** Size of the descendants' data, bytes. */
  descendantBytes: 25,
} as const;

/** A column with one integer. */
export type Column = (typeof Column)[keyof typeof Column];

/** A column whose value also takes the next one. */
export type LongColumn = 13 | 15 | 17 | 19 | 21 | 25;

/** Number of integers in a row. */
export const rowInts = 27;

/** `id >>> pageShift` is the page of a row. */
export const pageShift = 13;

/** `(id & pageMask) * rowInts` is the offset of a row in its page. */
export const pageMask = 0x1fff;

/** The bits of `nameLength` in its column. */
export const nameLengthMask = 0x0fff_ffff;

/** Limit for the length of a name, bytes. Frames are shorter. */
export const nameLengthMax: number = nameLengthMask;

const pageRows = 1 << pageShift;
const firstRows = 32;
const idsMax = 0x7fff_0000;
const marksShift = 28;
/** Marks a free row: no other marks use the sign bit. */
const freeMark = -1;
const two32 = 4294967296;

const sideOwnerHi = 0;
const sideOwnerLo = 1;
const sideNext = 2;
const sidePrevious = 3;
const noSidePage = new Int32Array(0);

function doubled(page: Int32Array): Int32Array {
  const larger = new Int32Array(page.length * 2);
  larger.set(page);
  return larger;
}

function rowStart(id: NodeId): number {
  return (id & pageMask) * rowInts;
}
