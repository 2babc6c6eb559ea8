import { assert } from '@meerkat/protocol';
import { Column, nameMask, rowStart, sizesColumn } from './node-layout.ts';
import { type NodeId, type NodeTable, noNode, rootNode } from './node-table.ts';
import { pageMask, pageShift, RowPool } from './row-pool.ts';
import type { Slab } from './slab.ts';

/**
 * A hash table that finds znodes by path. It stores no paths: a candidate is confirmed by comparing
 * names up to the root.
 *
 * A bucket has 64 bytes, the size of a line of the processor's cache: a header and up to 15
 * entries. The header has their number in its low four bits, and above them the number of an
 * overflow bucket.
 *
 * An entry is a hash whose low bits are replaced by the number of the znode. All but four of those
 * bits have chosen the bucket, so they need not be stored, and the number fits because the table
 * has a bucket for every eight numbers. The other bits reject most wrong candidates, and tell where
 * an entry goes when the table grows, without reading a row of the node table.
 *
 * The table grows by linear hashing: every eighth new number splits one bucket, so no request pays
 * for a whole new table. It does not shrink.
 */
export class PathIndex {
  readonly #nodes: NodeTable;
  readonly #slab: Slab;
  /** The table starts with row 0 as its only bucket. */
  readonly #buckets = new RowPool(bucketInts);
  readonly #overflow = new RowPool(bucketInts);
  /** The bits for the znode in the buckets that were not split since the last doubling. */
  #idMask = countMask;
  /** Number of buckets split since then. */
  #split = 0;

  constructor(nodes: NodeTable, slab: Slab) {
    this.#nodes = nodes;
    this.#slab = slab;
  }

  /** Size of the table, bytes. */
  get reservedBytes(): number {
    return this.#buckets.reservedBytes + this.#overflow.reservedBytes;
  }

  /** Returns the znode at `bytes[start, end)`, whose hash is given; `noNode` when there is none. */
  find(hash: number, bytes: Uint8Array, start: number, end: number): NodeId {
    return start === end ? rootNode : this.#search(hash, bytes, start, end);
  }

  /** Returns false if no znode has this hash. True is rare for the hash of a missing path. */
  mayHave(hash: number): boolean {
    return this.#search(hash, null, 0, 0) !== noNode;
  }

  /**
   * Reads the buckets of `count` hashes, so that the processor waits for all of them at once.
   * @returns a value without meaning, which keeps the compiler from removing the reads
   */
  prefetch(hashes: Int32Array, count: number): number {
    let bits = 0;
    for (let i = 0; i < count; i++) {
      const mixed = mix(hashes[i] as number);
      const bucket = (mixed & this.#idMaskOf(mixed)) >>> countBits;
      const page = pageOf(this.#buckets, bucket);
      bits |= (page[startOf(bucket)] as number) | (page[startOf(bucket) + entriesMax] as number);
    }
    return bits;
  }

  /** Adds a znode whose name and parent are set. */
  insert(id: NodeId, hash: number): void {
    while (id >= (this.#buckets.count + 1) * bucketLoad) this.#splitNext();
    const mixed = mix(hash);
    const idMask = this.#idMaskOf(mixed);
    this.#put((mixed & idMask) >>> countBits, (mixed & ~idMask) | id);
  }

  /** Removes a znode. The last entry of its bucket takes its place. */
  remove(id: NodeId, hash: number): void {
    const mixed = mix(hash);
    const idMask = this.#idMaskOf(mixed);
    let bucket = (mixed & idMask) >>> countBits;
    const last = this.#takeLast(bucket);
    if ((last & idMask) === id) return;
    for (let pool = this.#buckets; ; pool = this.#overflow) {
      const page = pageOf(pool, bucket);
      const first = startOf(bucket);
      const header = page[first] as number;
      for (let at = first + (header & countMask); at > first; at--) {
        if (((page[at] as number) & idMask) !== id) continue;
        page[at] = last;
        return;
      }
      bucket = header >>> countBits;
      assert(bucket !== 0, 'a removed znode is in its bucket', id);
    }
  }

  /** Returns the first candidate that has the path; without a path, the first of all. */
  #search(hash: number, path: Uint8Array | null, start: number, end: number): NodeId {
    const mixed = mix(hash);
    const idMask = this.#idMaskOf(mixed);
    let bucket = (mixed & idMask) >>> countBits;
    let page = pageOf(this.#buckets, bucket);
    for (;;) {
      const first = startOf(bucket);
      const header = page[first] as number;
      const last = first + (header & countMask);
      for (let at = first + 1; at <= last; at++) {
        const entry = page[at] as number;
        if (((entry ^ mixed) & ~idMask) !== 0) continue;
        if (path === null || this.#isAt(entry & idMask, path, start, end)) return entry & idMask;
      }
      bucket = header >>> countBits;
      if (bucket === 0) return noNode;
      page = pageOf(this.#overflow, bucket);
    }
  }

  /** A bucket that was split has one more bit. A branch would be mispredicted half of the time. */
  #idMaskOf(mixed: number): number {
    const idMask = this.#idMask;
    const splitBit = (((mixed & idMask) >>> countBits) - this.#split) >>> 31;
    return (idMask << splitBit) | 1;
  }

  #put(bucket: number, entry: number): void {
    let pool = this.#buckets;
    for (let row = bucket; ; pool = this.#overflow) {
      const page = pageOf(pool, row);
      const first = startOf(row);
      const header = page[first] as number;
      if (header < entriesMax) {
        page[first] = header + 1;
        page[first + header + 1] = entry;
        return;
      }
      row = header >>> countBits || this.#addOverflow(pool, row);
    }
  }

  #addOverflow(pool: RowPool, row: number): number {
    const added = this.#overflow.allocate();
    pageOf(pool, row)[startOf(row)] = (added << countBits) | entriesMax;
    return added;
  }

  /**
   * Removes and returns the last entry of a bucket. Releases an overflow bucket without entries.
   */
  #takeLast(bucket: number): number {
    let page = pageOf(this.#buckets, bucket);
    let first = startOf(bucket);
    while ((page[first] as number) > entriesMax) {
      const next = (page[first] as number) >>> countBits;
      const nextPage = pageOf(this.#overflow, next);
      if (nextPage[startOf(next)] === 1) {
        const entry = nextPage[startOf(next) + 1] as number;
        page[first] = entriesMax;
        this.#overflow.release(next);
        return entry;
      }
      page = nextPage;
      first = startOf(next);
    }
    const count = page[first] as number;
    assert(count > 0, 'the bucket of a removed znode has an entry', bucket);
    page[first] = count - 1;
    return page[first + count] as number;
  }

  /** Splits the next bucket by the lowest stored bit of the hashes, which goes to the numbers. */
  #splitNext(): void {
    const from = this.#split++;
    const to = this.#buckets.allocate();
    const bit = this.#idMask + 1;
    const page = pageOf(this.#buckets, from);
    const toPage = pageOf(this.#buckets, to);
    const first = startOf(from);
    const toFirst = startOf(to);
    const header = page[first] as number;
    let moved = 0;
    for (let i = 1; i <= (header & countMask); i++) {
      // Writes the entry to both buckets and counts it in one, which needs no branch.
      const entry = page[first + i] as number;
      page[first + i - moved] = entry;
      toPage[toFirst + moved + 1] = entry & ~bit;
      moved += (0 - (entry & bit)) >>> 31;
    }
    page[first] = (header & countMask) - moved;
    toPage[toFirst] = moved;
    this.#splitOverflow(header >>> countBits, from, to, bit);
    if (this.#split < bit >>> countBits) return;
    this.#idMask |= bit;
    this.#split = 0;
  }

  /** Moves the entries of a chain of overflow buckets to the two halves of their bucket. */
  #splitOverflow(chain: number, from: number, to: number, bit: number): void {
    for (let row = chain; row !== 0;) {
      const page = pageOf(this.#overflow, row);
      const header = page[startOf(row)] as number;
      for (let i = 1; i <= (header & countMask); i++) {
        const entry = page[startOf(row) + i] as number;
        this.#put((entry & bit) === 0 ? from : to, entry & ~bit);
      }
      this.#overflow.release(row);
      row = header >>> countBits;
    }
  }

  /** Whether the znode's path is `bytes[start, end)`. Compares names from the end. */
  #isAt(id: NodeId, bytes: Uint8Array, start: number, end: number): boolean {
    const nodes = this.#nodes;
    let to = end;
    let node = id;
    while (node !== rootNode) {
      const page = nodes.pageOf(node);
      const at = rowStart(node);
      let length = (page[at + sizesColumn] as number) & nameMask;
      if (length === nameMask) length = nodes.nameLength(node);
      const from = to - length;
      if (from <= start || bytes[from - 1] !== slash) return false;
      const block = page[at + Column.block] as number;
      if (!isName(this.#slab.viewOf(block), this.#slab.offsetOf(block), bytes, from, to))
        return false;
      to = from - 1;
      node = page[at + Column.parent] as number;
    }
    return to === start;
  }
}

/**
 * Continues the hash of a path over `bytes[start, end)`: over "/name" it turns the parent's hash
 * into the child's. The root has the seed. The function is not linear, so names that collide under
 * one seed do not collide under another, and clients cannot fill one bucket.
 */
export function continueHash(hash: number, bytes: Uint8Array, start: number, end: number): number {
  let h = hash;
  for (let at = start; at < end; at++) {
    h = Math.imul(h ^ (bytes[at] as number), 0x01000193);
    h ^= h >>> 13;
  }
  return h;
}

const slash = 0x2f;
const countBits = 4;
const bucketInts = 1 << countBits;
const countMask = bucketInts - 1;
const entriesMax = bucketInts - 1;
/** Numbers of znodes per bucket. With more, the highest would not fit into an entry. */
const bucketLoad = bucketInts / 2;
/** The part of the table that each znode causes, bytes. */
export const indexEntryBytes: number = (4 * bucketInts) / bucketLoad;

/** Whether `names` has `bytes[start, end)` at an offset. Compares four bytes at a time. */
function isName(
  names: DataView,
  offset: number,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  let bits = 0;
  let at = start;
  const distance = offset - start;
  for (; at + 4 <= end; at += 4) {
    const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8);
    const word = low | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24);
    bits |= word ^ names.getInt32(at + distance, true);
  }
  for (; at < end; at++) bits |= (bytes[at] as number) ^ names.getUint8(at + distance);
  return bits === 0;
}

function pageOf(pool: RowPool, bucket: number): Int32Array {
  return pool.pages[bucket >>> pageShift] as Int32Array;
}

function startOf(bucket: number): number {
  return (bucket & pageMask) << countBits;
}

/** Spreads a hash over all bits, because buckets are chosen by the low ones. */
function mix(hash: number): number {
  let h = hash ^ (hash >>> 15);
  h = Math.imul(h, 0x2c1b3c6d);
  h ^= h >>> 12;
  h = Math.imul(h, 0x297a2d39);
  return h ^ (h >>> 15);
}
