/**
 * The set of watched paths. Each path has a small number; its bytes are in a slab, and a hash table
 * finds it. `first` has a value per path for the owner of the table, which stores its list of
 * watches there.
 */

import { assert, decodeUtf8 } from '@meerkat/protocol';
import type { Thresholds } from '../base/thresholds.ts';
import { NumberHash } from './number-hash.ts';
import { offsetOf, PathSlab } from './path-slab.ts';

/** Numbers paths from 1; 0 means "no such path". Numbers are reused after `remove`. */
export class PathTable {
  /** For each path, its first watch; 0 when there is none. Set by the owner. */
  first: Int32Array = new Int32Array(capacityAtFirst);
  #slab: PathSlab = new PathSlab();
  #numbers = new NumberHash((path) => this.#hash[path] as number);
  #hash = new Int32Array(capacityAtFirst);
  /** Address in the slab; for a free number, the next free one. */
  #address = new Uint32Array(capacityAtFirst);
  #length = new Int32Array(capacityAtFirst);
  #used = 1;
  #free = 0;
  #count = 0;
  readonly #limits: Thresholds;

  constructor(limits: Thresholds) {
    this.#limits = limits;
  }

  /** Number of paths. */
  get count(): number {
    return this.#count;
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
    return this.#used;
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
        this.#hash[path] === hash &&
        this.#length[path] === length &&
        this.#slab.equals(this.#address[path] as number, length, bytes, start)
      ) {
        return path;
      }
    }
  }

  /**
   * Adds a path that is not in the table.
   * @returns its number; its `first` is 0
   */
  add(hash: number, bytes: Uint8Array, start: number, end: number): number {
    const path = this.#takeNumber();
    this.#hash[path] = hash;
    this.#address[path] = this.#slab.store(bytes, start, end);
    this.#length[path] = end - start;
    this.first[path] = 0;
    this.#numbers.add(path, hash);
    this.#count++;
    return path;
  }

  /** Removes a path. */
  remove(path: number): void {
    assert(path > 0 && path < this.#used, 'a path has a number of the table', path, this.#used);
    this.#numbers.remove(path, this.#hash[path] as number);
    this.#slab.release(this.#address[path] as number, this.#length[path] as number);
    this.#address[path] = this.#free;
    this.#length[path] = freeLength;
    this.#free = path;
    this.#count--;
    if (this.#count > 0) return;
    const { watchesKeptMax, watchPathsKeptBytesMax } = this.#limits;
    if (this.#length.length > watchesKeptMax || this.allocatedBytes > watchPathsKeptBytesMax) {
      this.#startAgain();
    }
  }

  /** Whether a number below `numberEnd` is in use. */
  isPath(path: number): boolean {
    return path > 0 && path < this.#used && this.#length[path] !== freeLength;
  }

  /** Returns the length of a path, bytes. */
  lengthOf(path: number): number {
    return this.#length[path] as number;
  }

  /** Returns a path as a string. */
  textOf(path: number): string {
    const address = this.#address[path] as number;
    const start = offsetOf(address);
    const end = start + (this.#length[path] as number);
    return decodeUtf8(this.#slab.bytesAt(address), start, end);
  }

  #takeNumber(): number {
    if (this.#free !== 0) {
      const path = this.#free;
      this.#free = this.#address[path] as number;
      return path;
    }
    if (this.#used === this.#length.length) this.#grow();
    return this.#used++;
  }

  #grow(): void {
    const capacity = this.#length.length * 2;
    this.first = grownInt32(this.first, capacity);
    this.#hash = grownInt32(this.#hash, capacity);
    this.#length = grownInt32(this.#length, capacity);
    const address = new Uint32Array(capacity);
    address.set(this.#address);
    this.#address = address;
  }

  /** Returns the memory of a large, empty table to the system. */
  #startAgain(): void {
    this.#slab = new PathSlab();
    this.#numbers = new NumberHash((path) => this.#hash[path] as number);
    this.first = new Int32Array(capacityAtFirst);
    this.#hash = new Int32Array(capacityAtFirst);
    this.#address = new Uint32Array(capacityAtFirst);
    this.#length = new Int32Array(capacityAtFirst);
    this.#used = 1;
    this.#free = 0;
  }
}

/** Returns a copy of `from` with room for `capacity` numbers. */
export function grownInt32(from: Int32Array, capacity: number): Int32Array<ArrayBuffer> {
  const grown = new Int32Array(capacity);
  grown.set(from);
  return grown;
}

/** Small, so that every test with some watches makes it grow. */
const capacityAtFirst = 4;
const freeLength = -1;
