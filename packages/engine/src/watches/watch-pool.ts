/**
 * The watches of one table, as rows of numbers. Each pair of watcher and path has one
 * entry, which is in three structures: the ring of its path, the list of its watcher, and a hash
 * table of both.
 */
import { assert } from '@meerkat/protocol';
import { RowPool } from '../tree/memory/row-pool.ts';
import { NumberHash } from './number-hash.ts';
import { grownInt32 } from './path-table.ts';

/** Modes of a watch, as bits (`WatcherMode.java`). */
export const WatchMode = { standard: 1, persistent: 2, persistentRecursive: 4 } as const;

/** Numbers entries from 1; 0 means none. */
export class WatchPool {
  #rows = new RowPool(rowInts);
  /** The newest entry of each watcher. */
  #firstOfWatcher = new Int32Array(capacityAtFirst);
  /** Finds entries by watcher and path. */
  #numbers = new NumberHash((entry) => this.#hashOf(entry));
  readonly #keptMax: number;

  /** @param keptMax larger arrays are released when they become empty */
  constructor(keptMax: number) {
    this.#keptMax = keptMax;
  }

  /** Number of entries. */
  get count(): number {
    return this.#rows.count;
  }

  /** Size of all rows, including free ones, bytes. */
  get reservedBytes(): number {
    return this.#rows.reservedBytes;
  }

  watcherOf(entry: number): number {
    return this.#rows.get(entry, watcherColumn);
  }

  pathOf(entry: number): number {
    return this.#rows.get(entry, pathColumn);
  }

  modesOf(entry: number): number {
    return this.#rows.get(entry, modesColumn);
  }

  setModes(entry: number, modes: number): void {
    this.#rows.set(entry, modesColumn, modes);
  }

  /** Returns the next entry in the ring of a path. */
  next(entry: number): number {
    return this.#rows.get(entry, nextColumn);
  }

  /** Returns the previous entry in the ring of a path; for the first entry, the last one. */
  previous(entry: number): number {
    return this.#rows.get(entry, previousColumn);
  }

  /** Returns the newest entry of a watcher; 0 when there is none. */
  firstOfWatcher(watcher: number): number {
    return watcher < this.#firstOfWatcher.length ? (this.#firstOfWatcher[watcher] as number) : 0;
  }

  /** Returns the next older entry of the same watcher; 0 when there is none. */
  nextOfWatcher(entry: number): number {
    return this.#rows.get(entry, nextOfWatcherColumn);
  }

  /** Returns the entry of a watcher for a path; 0 when there is none. */
  find(watcher: number, path: number): number {
    const hash = hashPair(watcher, path);
    const slots = this.#numbers.slotsFor(hash);
    const mask = slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const entry = slots[slot] as number;
      if (entry === 0) return 0;
      if (
        this.#rows.get(entry, watcherColumn) === watcher &&
        this.#rows.get(entry, pathColumn) === path
      )
        return entry;
    }
  }

  /** Adds an entry without modes that is in no ring yet. */
  add(watcher: number, path: number): number {
    assert(watcher >= 0 && path > 0, 'a watch has a watcher and a path', watcher, path);
    const entry = this.#rows.allocate();
    this.#rows.set(entry, watcherColumn, watcher);
    this.#rows.set(entry, pathColumn, path);
    this.#linkToWatcher(entry, watcher);
    this.#numbers.add(entry, hashPair(watcher, path));
    return entry;
  }

  /** Removes an entry that is in no ring. */
  remove(entry: number): void {
    assert(this.#rows.isLive(entry), 'a watch has a number of the pool', entry);
    this.#numbers.remove(entry, this.#hashOf(entry));
    this.#unlinkFromWatcher(entry);
    this.#rows.release(entry);
    if (this.count === 0 && this.#rows.rowEnd > this.#keptMax) this.#startAgain();
  }

  /**
   * Adds an entry at the end of the ring that starts with `first`, or to an empty ring (0).
   * @returns the first entry
   */
  linkLast(first: number, entry: number): number {
    if (first === 0) {
      this.#rows.set(entry, nextColumn, entry);
      this.#rows.set(entry, previousColumn, entry);
      return entry;
    }
    const last = this.#rows.get(first, previousColumn);
    this.#rows.set(last, nextColumn, entry);
    this.#rows.set(entry, previousColumn, last);
    this.#rows.set(entry, nextColumn, first);
    this.#rows.set(first, previousColumn, entry);
    return first;
  }

  /**
   * Removes an entry from the ring that starts with `first`.
   * @returns the first entry; 0 when the ring is empty
   */
  unlink(first: number, entry: number): number {
    const next = this.#rows.get(entry, nextColumn);
    if (next === entry) {
      assert(first === entry, 'the last entry of a ring is its first', first, entry);
      return 0;
    }
    const previous = this.#rows.get(entry, previousColumn);
    this.#rows.set(previous, nextColumn, next);
    this.#rows.set(next, previousColumn, previous);
    return first === entry ? next : first;
  }

  #linkToWatcher(entry: number, watcher: number): void {
    if (watcher >= this.#firstOfWatcher.length) {
      let capacity = this.#firstOfWatcher.length;
      while (capacity <= watcher) capacity *= 2;
      this.#firstOfWatcher = grownInt32(this.#firstOfWatcher, capacity);
    }
    const first = this.#firstOfWatcher[watcher] as number;
    this.#rows.set(entry, nextOfWatcherColumn, first);
    this.#rows.set(entry, previousOfWatcherColumn, 0);
    if (first !== 0) this.#rows.set(first, previousOfWatcherColumn, entry);
    this.#firstOfWatcher[watcher] = entry;
  }

  #unlinkFromWatcher(entry: number): void {
    const next = this.#rows.get(entry, nextOfWatcherColumn);
    const previous = this.#rows.get(entry, previousOfWatcherColumn);
    if (next !== 0) this.#rows.set(next, previousOfWatcherColumn, previous);
    if (previous !== 0) this.#rows.set(previous, nextOfWatcherColumn, next);
    else this.#firstOfWatcher[this.#rows.get(entry, watcherColumn)] = next;
  }

  #hashOf(entry: number): number {
    return hashPair(this.#rows.get(entry, watcherColumn), this.#rows.get(entry, pathColumn));
  }

  /** Returns the memory of a large, empty pool to the system. */
  #startAgain(): void {
    this.#rows = new RowPool(rowInts);
    this.#firstOfWatcher = new Int32Array(capacityAtFirst);
    this.#numbers = new NumberHash((entry) => this.#hashOf(entry));
  }
}

const watcherColumn = 0;
const pathColumn = 1;
const modesColumn = 2;
/** The ring of a path. The previous entry of its first is its last. */
const nextColumn = 3;
const previousColumn = 4;
const nextOfWatcherColumn = 5;
const previousOfWatcherColumn = 6;
const rowInts = 7;

/** Small, so that every test with some watches makes it grow. */
const capacityAtFirst = 4;

/** Returns the hash of a watcher and a path, with all bits mixed. */
function hashPair(watcher: number, path: number): number {
  let h = Math.imul(watcher, 0x9e3779b1) ^ Math.imul(path, 0x85ebca77);
  h = Math.imul(h ^ (h >>> 15), 0x2c1b3c6d);
  h = Math.imul(h ^ (h >>> 12), 0x297a2d39);
  return h ^ (h >>> 15);
}
