/**
 * The set of watched paths. Each path has a small number; its bytes are in a slab, and a hash table
 * finds it. `firstOf` has a value per path for the owner of the table, which stores its list of
 * watches there.
 */

import { assert, decodeUtf8 } from '@meerkat/protocol';
import type { Thresholds } from '../base/thresholds.ts';
import { RowPool } from '../tree/memory/row-pool.ts';
import { NumberHash } from './number-hash.ts';
import { blockBytesOf, offsetOf, PathSlab } from './path-slab.ts';

/** Numbers paths from 1; 0 means "no such path". Numbers are reused after `remove`. */
export class PathTable {
  #rows = new RowPool(rowInts);
  #slab: PathSlab = new PathSlab();
  #numbers = new NumberHash((path) => this.#rows.get(path, hashColumn));
  #textBytes = 0;
  readonly #limits: Thresholds;

  constructor(limits: Thresholds) {
    this.#limits = limits;
  }

  /** Number of paths. */
  get count(): number {
    return this.#rows.count;
  }

  /** The part of `allocatedBytes` that paths occupy. */
  get textBytes(): number {
    return this.#textBytes;
  }

  /** Memory for the texts of the paths, bytes, including free space. */
  get allocatedBytes(): number {
    return this.#slab.allocatedBytes;
  }

  /** See `PathSlab.growthFor`. */
  growthFor(length: number): number {
    return this.#slab.growthFor(length);
  }

  /** All used numbers are below this one. */
  get numberEnd(): number {
    return this.#rows.rowEnd;
  }

  /**
   * Returns the number of a path; 0 when it is not in the table.
   *
   * @param hash `PathHash` of `bytes[start, end)`
   */
  find(hash: number, bytes: Uint8Array, start: number, end: number): number {
    const slots = this.#numbers.slotsFor(hash);
    const mask = slots.length - 1;
    const length = end - start;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const path = slots[slot] as number;
      if (path === 0) return 0;
      if (
        this.#rows.get(path, hashColumn) === hash &&
        this.#rows.get(path, lengthColumn) === length &&
        this.#slab.equals(this.#addressOf(path), length, bytes, start)
      ) {
        return path;
      }
    }
  }

  /**
   * Adds a path that is not in the table.
   * @returns its number; it has no first watch
   */
  add(hash: number, bytes: Uint8Array, start: number, end: number): number {
    const path = this.#rows.allocate();
    this.#rows.set(path, hashColumn, hash);
    this.#rows.set(path, addressColumn, this.#slab.store(bytes, start, end));
    this.#rows.set(path, lengthColumn, end - start);
    this.#numbers.add(path, hash);
    this.#textBytes += blockBytesOf(end - start);
    return path;
  }

  /** Removes a path. */
  remove(path: number): void {
    assert(this.isPath(path), 'a path has a number of the table', path);
    this.#numbers.remove(path, this.#rows.get(path, hashColumn));
    this.#slab.release(this.#addressOf(path), this.#rows.get(path, lengthColumn));
    this.#textBytes -= blockBytesOf(this.lengthOf(path));
    this.#rows.release(path);
    if (this.count > 0) return;
    const { watchesKeptMax, watchPathsKeptBytesMax } = this.#limits;
    if (this.numberEnd > watchesKeptMax || this.allocatedBytes > watchPathsKeptBytesMax) {
      this.#startAgain();
    }
  }

  /** Whether a number below `numberEnd` is in use. */
  isPath(path: number): boolean {
    return this.#rows.isLive(path);
  }

  /** Returns the length of a path, bytes. */
  lengthOf(path: number): number {
    return this.#rows.get(path, lengthColumn);
  }

  /** Returns the first watch of a path; 0 when there is none. */
  firstOf(path: number): number {
    return this.#rows.get(path, firstColumn);
  }

  setFirst(path: number, entry: number): void {
    this.#rows.set(path, firstColumn, entry);
  }

  /** Returns the bytes of a path, which are valid until it is removed. */
  bytesOf(path: number): Uint8Array {
    const address = this.#addressOf(path);
    const start = offsetOf(address);
    return this.#slab.bytesAt(address).subarray(start, start + this.lengthOf(path));
  }

  /** Returns a path as a string. */
  textOf(path: number): string {
    return decodeUtf8(this.bytesOf(path), 0, this.lengthOf(path));
  }

  #addressOf(path: number): number {
    return this.#rows.get(path, addressColumn) >>> 0;
  }

  /** Returns the memory of a large, empty table to the system. */
  #startAgain(): void {
    this.#slab = new PathSlab();
    this.#numbers = new NumberHash((path) => this.#rows.get(path, hashColumn));
    this.#rows = new RowPool(rowInts);
  }
}

/** Returns a copy of `from` with room for `capacity` numbers. */
export function grownInt32(from: Int32Array, capacity: number): Int32Array<ArrayBuffer> {
  const grown = new Int32Array(capacity);
  grown.set(from);
  return grown;
}

const lengthColumn = 0;
const hashColumn = 1;
/** The address in the slab. */
const addressColumn = 2;
const firstColumn = 3;
const rowInts = 4;
