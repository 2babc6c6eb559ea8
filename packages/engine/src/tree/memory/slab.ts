import { assert, copyBytes } from '@meerkat/protocol';

/**
 * Memory for the names and data of znodes: blocks in large byte arrays, without an object for each.
 * The slab does not store lengths, so `release` needs the size that was allocated.
 *
 * A segment is an array of 1 MiB; the first ones are smaller. A page has 64 KiB and contains blocks
 * of one size class. An empty page can be used for any class again, so a burst of one size does not
 * take memory from the others. Blocks larger than `sharedBytesMax` are separate arrays.
 *
 * So are small blocks when no page is left. Members differ in how well their pages are filled, and
 * each must be able to apply a write that the leader had room for.
 */
export class Slab {
  readonly #segments: Uint8Array[] = [];
  readonly #views: DataView[] = [];
  #pages: Int32Array = new Int32Array(16 * pageFields);
  #segmentsBytes = 0;
  /** The numbers of the segments that `trim` has given up. */
  readonly #trimmed: number[] = [];
  #freePage = none;
  /** For each class, the first page with free blocks. */
  readonly #roomy: Int32Array = new Int32Array(classCount).fill(none);
  readonly #large: (LargeBlock | undefined)[] = [];
  readonly #freeLarge: number[] = [];
  #largeBytes = 0;
  #usedBytes = 0;
  /** The part of `#largeBytes` that belongs to small blocks. */
  #spilledBytes = 0;
  readonly #bytesMax: number;

  /** @param bytesMax limit for the addresses of pages, bytes */
  constructor(bytesMax: number = addressBytesMax) {
    this.#bytesMax = Math.min(bytesMax, addressBytesMax);
    this.#addSegment();
  }

  /** Size of all allocated blocks, rounded up to their classes, bytes. */
  get usedBytes(): number {
    return this.#usedBytes + this.#largeBytes;
  }

  /** Size of all arrays, bytes. */
  get reservedBytes(): number {
    return this.#segmentsBytes + this.#largeBytes;
  }

  /** Whether a block of `bytes` bytes, at least one, is within the limit. Large ones always are. */
  canAllocate(bytes: number): boolean {
    if (bytes > sharedBytesMax) return true;
    if (this.#usedBytes + this.#spilledBytes >= this.#bytesMax) return false;
    return this.#hasPage || this.#roomy[classOf(bytes)] !== none;
  }

  /** Allocates a block of at least `bytes` bytes with arbitrary content; `noBlock` for 0 bytes. */
  allocate(bytes: number): BlockRef {
    assert(bytes >= 0, 'a block has no negative size', bytes);
    if (bytes === 0) return noBlock;
    if (bytes > sharedBytesMax) return this.#allocateLarge(bytes);
    const sizeClass = classOf(bytes);
    const size = sizeOfClass(sizeClass);
    let page = this.#roomy[sizeClass] as number;
    if (page === none) {
      if (!this.#hasPage) return this.#allocateLarge(size);
      page = this.#takePage(sizeClass);
    }
    const pages = this.#pages;
    const at = page * pageFields;
    let block = pages[at + freeBlockField] as number;
    if (block !== noBlock) {
      pages[at + freeBlockField] = this.viewOf(block).getInt32(this.offsetOf(block), true);
    } else {
      const used = pages[at + carvedField] as number;
      block = page * pageUnits + (used >>> unitShift);
      pages[at + carvedField] = used + size;
    }
    pages[at + liveField] = (pages[at + liveField] as number) + 1;
    if (!this.#hasRoom(page, size)) this.#unlink(page, sizeClass);
    this.#usedBytes += size;
    return block;
  }

  /**
   * Releases a block.
   *
   * @param bytes the allocated size, or any size of the same class
   */
  release(block: BlockRef, bytes: number): void {
    if (block === noBlock) return;
    if (block < 0) {
      this.#releaseLarge(block);
      return;
    }
    const sizeClass = classOf(bytes);
    const page = block >>> pageUnitShift;
    const pages = this.#pages;
    const at = page * pageFields;
    const live = pages[at + liveField] as number;
    assert(live > 0, 'a released block lies in a page in use', page, live);
    assert(pages[at + classField] === sizeClass, 'a block is released with its size', bytes, block);
    const size = sizeOfClass(sizeClass);
    const hadRoom = this.#hasRoom(page, size);
    this.#usedBytes -= size;
    pages[at + liveField] = live - 1;
    if (live === 1) {
      if (hadRoom) this.#unlink(page, sizeClass);
      this.#freeWholePage(page);
      return;
    }
    this.viewOf(block).setInt32(this.offsetOf(block), pages[at + freeBlockField] as number, true);
    pages[at + freeBlockField] = block;
    if (!hadRoom) this.#link(page, sizeClass);
  }

  /** Gives up the segments of full size without a block, so that their memory is collected. */
  trim(): void {
    const used = new Set(this.#usedPages().map((page) => Math.floor(page / segmentPages)));
    for (const [number, { length }] of this.#segments.entries()) {
      if (length < segmentBytes || used.has(number)) continue;
      this.#setSegment(number, 0);
      this.#trimmed.push(number);
    }
    this.#relink(this.#allPages());
  }

  /**
   * Moves blocks into the gaps of released ones, and pages to the first segments. Then it trims. It
   * needs no further memory, and moves nothing for few gaps.
   */
  compact(moveAll: MoveAll): void {
    this.trim();
    const [all, used] = [this.#allPages(), this.#usedPages()];
    const unplacedCounts = new Float64Array(classCount);
    const count = (page: number, blocks: number): number => {
      const sizeClass = this.#field(page, classField);
      unplacedCounts[sizeClass] = (unplacedCounts[sizeClass] as number) + blocks;
      return unplacedCounts[sizeClass];
    };
    for (const page of used) count(page, this.#field(page, liveField));
    // The first pages of each class stay, until they have room for all its blocks.
    const surplus = used.filter((page) => {
      const bytes = page === 0 ? pageBytes - unitBytes : pageBytes;
      const capacity = Math.floor(bytes / sizeOfClass(this.#field(page, classField)));
      return count(page, -capacity) <= -capacity;
    });
    const neededCount = used.length - surplus.length;
    if (all.length - neededCount < all.length / segmentPages + segmentPages) return;
    this.#vacate(new Set(surplus), moveAll);
    // One more stays, since the first page may lack the room for a block.
    const high = all.slice(neededCount + 1).filter((page) => this.#field(page, liveField) > 0);
    this.#vacate(new Set(high), moveAll);
    this.trim();
  }

  /** Whether blocks for both sizes are equally large, so that one can be reused for the other. */
  isSameClass(bytes: number, otherBytes: number): boolean {
    if (bytes === otherBytes) return true;
    if (bytes === 0 || otherBytes === 0) return false;
    if (bytes > sharedBytesMax || otherBytes > sharedBytesMax) return false;
    return classOf(bytes) === classOf(otherBytes);
  }

  /** Returns the array that contains a block. */
  arrayOf(block: BlockRef): Uint8Array {
    if (block < 0) return (this.#large[~block] as LargeBlock).array;
    return this.#segments[block >>> segmentUnitShift] as Uint8Array;
  }

  /** Returns a view of the array that contains a block. */
  viewOf(block: BlockRef): DataView {
    if (block < 0) return (this.#large[~block] as LargeBlock).view;
    return this.#views[block >>> segmentUnitShift] as DataView;
  }

  /** Returns the offset of a block in its array. */
  offsetOf(block: BlockRef): number {
    return block < 0 ? 0 : (block & segmentUnitMask) << unitShift;
  }

  /** Whether there is an empty page, or room for another segment. */
  get #hasPage(): boolean {
    const count = this.#segments.length - this.#trimmed.length;
    return this.#freePage !== none || count * segmentBytes < this.#bytesMax;
  }

  #field(page: number, field: number): number {
    return this.#pages[page * pageFields + field] as number;
  }

  /** In the order of their addresses. */
  #allPages(): number[] {
    return this.#segments.flatMap(({ length }, number) =>
      Array.from({ length: length / pageBytes }, (_, i) => number * segmentPages + i),
    );
  }

  #usedPages(): number[] {
    return this.#allPages().filter((page) => this.#field(page, liveField) > 0);
  }

  /** Lets `allocate` use only these pages, the first ones first. */
  #relink(pages: readonly number[]): void {
    this.#freePage = none;
    this.#roomy.fill(none);
    for (const page of pages.toReversed()) {
      const sizeClass = this.#field(page, classField);
      if (this.#field(page, liveField) === 0) this.#freeWholePage(page);
      else if (this.#hasRoom(page, sizeOfClass(sizeClass))) this.#link(page, sizeClass);
    }
  }

  #vacate(pages: ReadonlySet<number>, moveAll: MoveAll): void {
    if (pages.size === 0) return;
    this.#relink(this.#allPages().filter((page) => !pages.has(page)));
    moveAll((block) => {
      const page = block >>> pageUnitShift;
      if (block <= noBlock || !pages.has(page)) return block;
      const size = sizeOfClass(this.#field(page, classField));
      const [moved, from] = [this.allocate(size), this.offsetOf(block)];
      copyBytes(this.viewOf(block), from, from + size, this.viewOf(moved), this.offsetOf(moved));
      this.#usedBytes -= size;
      this.#pages[page * pageFields + liveField] = this.#field(page, liveField) - 1;
      return moved;
    });
    for (const page of pages) assert(this.#field(page, liveField) === 0, 'all blocks move', page);
    this.#relink(this.#allPages());
  }

  #hasRoom(page: number, size: number): boolean {
    const at = page * pageFields;
    if ((this.#pages[at + freeBlockField] as number) !== noBlock) return true;
    return (this.#pages[at + carvedField] as number) + size <= pageBytes;
  }

  #takePage(sizeClass: number): number {
    if (this.#freePage === none) this.#addSegment();
    const page = this.#freePage;
    const at = page * pageFields;
    assert((this.#pages[at + liveField] as number) === 0, 'a free page holds no block', page);
    this.#freePage = this.#pages[at + nextField] as number;
    this.#pages[at + classField] = sizeClass;
    this.#pages[at + freeBlockField] = noBlock;
    // The first unit stays unused, because its number means "no block".
    this.#pages[at + carvedField] = page === 0 ? unitBytes : 0;
    this.#link(page, sizeClass);
    return page;
  }

  #freeWholePage(page: number): void {
    this.#pages[page * pageFields + nextField] = this.#freePage;
    this.#freePage = page;
  }

  #link(page: number, sizeClass: number): void {
    const pages = this.#pages;
    const head = this.#roomy[sizeClass] as number;
    pages[page * pageFields + nextField] = head;
    pages[page * pageFields + previousField] = none;
    if (head !== none) pages[head * pageFields + previousField] = page;
    this.#roomy[sizeClass] = page;
  }

  #unlink(page: number, sizeClass: number): void {
    const pages = this.#pages;
    const next = pages[page * pageFields + nextField] as number;
    const previous = pages[page * pageFields + previousField] as number;
    if (next !== none) pages[next * pageFields + previousField] = previous;
    if (previous !== none) pages[previous * pageFields + nextField] = next;
    else this.#roomy[sizeClass] = next;
  }

  #addSegment(): void {
    const number = this.#trimmed.pop() ?? this.#segments.length;
    // A small tree takes little memory: pages that a small segment lacks are never used.
    const pages = number < smallSegments ? segmentPages >> (smallSegments - number) : segmentPages;
    this.#setSegment(number, pages);
    const first = number * segmentPages;
    if ((first + segmentPages) * pageFields > this.#pages.length) {
      const grown = new Int32Array(this.#pages.length * 2);
      grown.set(this.#pages);
      this.#pages = grown;
    }
    // In reverse, so that pages are used in the order of their addresses.
    for (let page = first + pages - 1; page >= first; page--) this.#freeWholePage(page);
  }

  #setSegment(number: number, pages: number): void {
    const buffer = new ArrayBuffer(pages * pageBytes);
    this.#segmentsBytes += buffer.byteLength - (this.#segments[number]?.length ?? 0);
    this.#segments[number] = new Uint8Array(buffer);
    this.#views[number] = new DataView(buffer);
  }

  #allocateLarge(bytes: number): BlockRef {
    const array = new Uint8Array(bytes);
    this.#largeBytes += bytes;
    if (bytes <= sharedBytesMax) this.#spilledBytes += bytes;
    const index = this.#freeLarge.pop() ?? this.#large.length;
    this.#large[index] = { array, view: new DataView(array.buffer) };
    return ~index;
  }

  #releaseLarge(block: BlockRef): void {
    const index = ~block;
    const array = this.#large[index]?.array;
    assert(array !== undefined, 'a released block is in use', block);
    this.#largeBytes -= array.length;
    if (array.length <= sharedBytesMax) this.#spilledBytes -= array.length;
    this.#large[index] = undefined;
    this.#freeLarge.push(index);
  }
}

/**
 * The address of a block: a number of 16-byte units, or the complement of a large block's number.
 */
export type BlockRef = number;

/** Calls `move` with each block in use, and keeps the result in place of that block. */
export type MoveAll = (move: (block: BlockRef) => BlockRef) => void;

/** No block. */
export const noBlock: BlockRef = 0;

/** Size above which a block is a separate array, bytes. */
export const sharedBytesMax: number = 16 * 1024;

/** Returns the size of the block for `bytes` bytes. */
export function blockBytesFor(bytes: number): number {
  return bytes > sharedBytesMax ? bytes : sizeOfClass(classOf(bytes));
}

interface LargeBlock {
  readonly array: Uint8Array;
  readonly view: DataView;
}

const unitShift = 4;
const unitBytes = 1 << unitShift;
const segmentPages = 16;
/** Number of small segments. Each has half the size of the next. */
const smallSegments = 3;
const segmentUnitShift = 16;
const segmentUnitMask = 0xffff;
const pageBytes = 1 << 16;
const segmentBytes = segmentPages * pageBytes;
const pageUnitShift = 12;
const pageUnits = 1 << pageUnitShift;
/** 2^31 units of 16 bytes: 32 GiB. */
const addressBytesMax = 2 ** 35;

/** End of a list of pages. */
const none = -1;

// Number of fields of a page.
const pageFields = 8;
const classField = 0;
const liveField = 1;
/** The first released block of the page. Each one begins with the address of the next. */
const freeBlockField = 2;
/** Bytes of the page that were cut into blocks so far. */
const carvedField = 3;
const nextField = 4;
const previousField = 5;

/** Sixteen classes in steps of 16 bytes, then eight for each doubling. */
const fineBytesMax = 256;
const fineClasses = 16;
const classCount: number = classOf(sharedBytesMax) + 1;

function classOf(bytes: number): number {
  if (bytes <= fineBytesMax) return (bytes + 15) >>> unitShift;
  const doubling = 31 - Math.clz32(bytes - 1);
  return fineClasses + 1 + (doubling - 8) * 8 + (((bytes - 1) >>> (doubling - 3)) - 8);
}

function sizeOfClass(sizeClass: number): number {
  if (sizeClass <= fineClasses) return sizeClass << unitShift;
  const step = sizeClass - fineClasses - 1;
  return ((step & 7) + 9) << ((step >>> 3) + 5);
}
