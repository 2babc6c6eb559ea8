/**
 * One table of watches. Like `DataTree`, a replica has one for data and one for children
 * (`WatchManager.java`).
 *
 * Stores which connection watches which path in which modes, and removes one-shot watches when they
 * fire. `watch-table.ts` decides which events there are.
 *
 * The ring of a path starts with the recursive watches, newest first, followed by the others in the
 * order in which they were set. So an ancestor with many ordinary watches costs nothing.
 */

import { assert } from '@meerkat/protocol';
import type { Thresholds } from '../base/thresholds.ts';
import { AncestorHashes, type PathHash } from './path-hash.ts';
import { PathTable } from './path-table.ts';
import { WatchMode, WatchPool } from './watch-pool.ts';
import { WatcherLoad } from './watcher-load.ts';
import type { WatcherSet } from './watcher-set.ts';

/** A path and its watchers. */
export interface WatchedPath {
  readonly path: string;
  readonly watchers: readonly number[];
}

/** The watches of one table. Paths are UTF-8 in `bytes[start, end)`. */
export class WatchIndex {
  #paths: PathTable;
  #pool: WatchPool;
  readonly #pathHash: PathHash;
  readonly #limits: Thresholds;
  readonly #ancestors: AncestorHashes;
  /** The number of watches per watcher. */
  readonly load: WatcherLoad = new WatcherLoad();
  /** Number of recursive watches. Without any, ancestors are skipped. */
  #recursiveCount = 0;
  /** Marks watchers that count in `watcherCount`. */
  #watcherFlags = new Uint8Array(2);
  #watcherCount = 0;

  constructor(pathHash: PathHash, limits: Thresholds) {
    this.#paths = new PathTable(limits);
    this.#pool = new WatchPool(limits.watchesKeptMax);
    this.#pathHash = pathHash;
    this.#limits = limits;
    this.#ancestors = new AncestorHashes(pathHash);
  }

  /** Number of watches: pairs of watcher and path, in any modes. */
  get watchCount(): number {
    return this.#pool.count;
  }

  /** Number of watched paths. */
  get pathCount(): number {
    return this.#paths.count;
  }

  /**
   * Number of watchers. As in ZooKeeper, a watcher whose watches have all fired counts until it is
   * removed (`WatchManager.watch2Paths`).
   */
  get watcherCount(): number {
    return this.#watcherCount;
  }

  /** See `PathTable`. */
  get pathBytes(): number {
    return this.#paths.allocatedBytes;
  }

  /** The memory that the watches occupy, without free space, bytes. */
  get usedBytes(): number {
    return this.watchCount * watchBytes + this.pathCount * pathRowBytes + this.#paths.textBytes;
  }

  /**
   * Copies the watches into new arrays if the present ones are large and nearly empty.
   * @returns whether it has done so
   */
  trim(): boolean {
    const [paths, pool] = [this.#paths, this.#pool];
    const { watchesKeptMax, watchPathsKeptBytesMax } = this.#limits;
    const keptBytes = watchPathsKeptBytesMax + 8 * this.usedBytes;
    if (pool.reservedBytes + paths.allocatedBytes <= keptBytes) return false;
    this.#paths = new PathTable(this.#limits);
    this.#pool = new WatchPool(watchesKeptMax);
    for (let path = 1; path < paths.numberEnd; path++) {
      if (!paths.isPath(path)) continue;
      const bytes = paths.bytesOf(path);
      const hash = this.#pathHash.of(bytes, 0, bytes.length);
      const copy = this.#paths.add(hash, bytes, 0, bytes.length);
      let entry = paths.firstOf(path);
      do {
        this.#pool.setModes(this.#linkEntry(pool.watcherOf(entry), copy), pool.modesOf(entry));
        entry = pool.next(entry);
      } while (entry !== paths.firstOf(path));
    }
    return true;
  }

  /** See `PathSlab.growthFor`. */
  growthFor(length: number): number {
    return this.#paths.growthFor(length);
  }

  /**
   * Adds a mode to the watch of a watcher on a path.
   * @returns false when the watch has it already
   */
  add(watcher: number, bytes: Uint8Array, start: number, end: number, mode: number): boolean {
    const hash = this.#pathHash.of(bytes, start, end);
    const known = this.#paths.find(hash, bytes, start, end);
    const path = known === 0 ? this.#paths.add(hash, bytes, start, end) : known;
    const found = known === 0 ? 0 : this.#pool.find(watcher, path);
    const entry = found === 0 ? this.#addEntry(watcher, path) : found;
    const modes = this.#pool.modesOf(entry);
    if ((modes & mode) !== 0) return false;
    this.#pool.setModes(entry, modes | mode);
    if (mode === WatchMode.persistentRecursive) {
      this.#recursiveCount++;
      this.#moveFirst(entry);
    }
    return true;
  }

  /** Whether a watcher watches a path in one of these modes. */
  has(watcher: number, bytes: Uint8Array, start: number, end: number, modes: number): boolean {
    const entry = this.#find(watcher, bytes, start, end);
    return entry !== 0 && (this.#pool.modesOf(entry) & modes) !== 0;
  }

  /**
   * Removes modes from the watch of a watcher on a path.
   * @returns false when the watch had none of them
   */
  remove(watcher: number, bytes: Uint8Array, start: number, end: number, modes: number): boolean {
    const entry = this.#find(watcher, bytes, start, end);
    if (entry === 0) return false;
    const before = this.#pool.modesOf(entry);
    const after = before & ~modes;
    if (after === before) return false;
    if (after !== 0) {
      this.#pool.setModes(entry, after);
      if ((before & ~after & WatchMode.persistentRecursive) !== 0) {
        this.#recursiveCount--;
        this.#moveLast(entry);
      }
      return true;
    }
    this.#removeEntry(entry);
    if (this.#pool.firstOfWatcher(watcher) === 0) this.#dropWatcher(watcher);
    return true;
  }

  /**
   * Removes up to `watchesMax` watches of a watcher.
   * @returns whether none is left
   */
  removeWatcher(watcher: number, watchesMax: number): boolean {
    for (let left = watchesMax; left > 0; left--) {
      const entry = this.#pool.firstOfWatcher(watcher);
      if (entry === 0) break;
      this.#removeEntry(entry);
    }
    if (this.#pool.firstOfWatcher(watcher) !== 0) return false;
    this.#dropWatcher(watcher);
    return true;
  }

  /** Adds the watchers of this path to `roll`, and removes their one-shot watches. */
  take(roll: WatcherSet, hash: number, bytes: Uint8Array, start: number, end: number): void {
    const path = this.#paths.find(hash, bytes, start, end);
    if (path === 0) return;
    const pool = this.#pool;
    let entry = this.#paths.firstOf(path);
    assert(entry !== 0, 'a watched path has a watch', path);
    const last = pool.previous(entry);
    for (;;) {
      const next = pool.next(entry);
      const modes = pool.modesOf(entry);
      roll.add(pool.watcherOf(entry));
      const isLast = entry === last;
      if (modes === WatchMode.standard) this.#removeEntry(entry);
      else pool.setModes(entry, modes & ~WatchMode.standard);
      if (isLast) return;
      entry = next;
    }
  }

  /** Adds the watchers of recursive watches on ancestors of this path to `roll`. */
  takeAncestors(roll: WatcherSet, bytes: Uint8Array, start: number, end: number): void {
    if (this.#recursiveCount === 0 || end - start < 2) return;
    const ancestors = this.#ancestors;
    ancestors.begin(bytes, start, end);
    while (ancestors.next()) {
      this.#takeRecursive(roll, ancestors.hash, bytes, start, ancestors.end);
    }
  }

  /** Returns all watchers by number. See `WatchTable.watchers`. */
  *watchers(): IterableIterator<number> {
    for (let watcher = 0; watcher < this.#watcherFlags.length; watcher++) {
      if (this.#watcherFlags[watcher] === 1) yield watcher;
    }
  }

  /** Returns the paths of a watcher, newest watch first unless `trim` has moved them. */
  *pathsOf(watcher: number): IterableIterator<string> {
    const [pool, table] = [this.#pool, this.#paths];
    // The list can change between two steps, so the numbers are copied first. Removed watches are
    // skipped.
    const paths: number[] = [];
    let entry = pool.firstOfWatcher(watcher);
    for (; entry !== 0; entry = pool.nextOfWatcher(entry)) paths.push(pool.pathOf(entry));
    for (const path of paths) {
      if (pool.find(watcher, path) !== 0) yield table.textOf(path);
    }
  }

  /** Returns all watched paths with their watchers. */
  *pathsWatched(): IterableIterator<WatchedPath> {
    // `trim` may replace both between two steps.
    const [pool, paths] = [this.#pool, this.#paths];
    for (let path = 1; path < paths.numberEnd; path++) {
      if (!paths.isPath(path)) continue;
      yield { path: paths.textOf(path), watchers: watchersOf(pool, paths.firstOf(path)) };
    }
  }

  /** Returns the watchers of a path. */
  watchersAt(bytes: Uint8Array, start: number, end: number): number[] {
    const path = this.#paths.find(this.#pathHash.of(bytes, start, end), bytes, start, end);
    return path === 0 ? [] : watchersOf(this.#pool, this.#paths.firstOf(path));
  }

  #find(watcher: number, bytes: Uint8Array, start: number, end: number): number {
    const path = this.#paths.find(this.#pathHash.of(bytes, start, end), bytes, start, end);
    return path === 0 ? 0 : this.#pool.find(watcher, path);
  }

  #takeRecursive(
    roll: WatcherSet,
    hash: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const path = this.#paths.find(hash, bytes, start, end);
    if (path === 0) return;
    const first = this.#paths.firstOf(path);
    let entry = first;
    do {
      if ((this.#pool.modesOf(entry) & WatchMode.persistentRecursive) === 0) return;
      roll.add(this.#pool.watcherOf(entry));
      entry = this.#pool.next(entry);
    } while (entry !== first);
  }

  #linkEntry(watcher: number, path: number): number {
    const entry = this.#pool.add(watcher, path);
    this.#paths.setFirst(path, this.#pool.linkLast(this.#paths.firstOf(path), entry));
    return entry;
  }

  #addEntry(watcher: number, path: number): number {
    const entry = this.#linkEntry(watcher, path);
    this.load.add(watcher, this.#paths.lengthOf(path));
    this.#addWatcher(watcher);
    return entry;
  }

  #removeEntry(entry: number): void {
    const path = this.#pool.pathOf(entry);
    if ((this.#pool.modesOf(entry) & WatchMode.persistentRecursive) !== 0) this.#recursiveCount--;
    this.load.remove(this.#pool.watcherOf(entry), this.#paths.lengthOf(path));
    const first = this.#pool.unlink(this.#paths.firstOf(path), entry);
    this.#paths.setFirst(path, first);
    this.#pool.remove(entry);
    if (first === 0) this.#paths.remove(path);
    assert(this.#recursiveCount >= 0, 'recursive watches are counted', this.#recursiveCount);
  }

  #moveFirst(entry: number): void {
    const path = this.#pool.pathOf(entry);
    this.#pool.linkLast(this.#pool.unlink(this.#paths.firstOf(path), entry), entry);
    this.#paths.setFirst(path, entry);
  }

  #moveLast(entry: number): void {
    const path = this.#pool.pathOf(entry);
    this.#paths.setFirst(
      path,
      this.#pool.linkLast(this.#pool.unlink(this.#paths.firstOf(path), entry), entry),
    );
  }

  #addWatcher(watcher: number): void {
    if (watcher >= this.#watcherFlags.length) {
      let capacity = this.#watcherFlags.length;
      while (capacity <= watcher) capacity *= 2;
      const grown = new Uint8Array(capacity);
      grown.set(this.#watcherFlags);
      this.#watcherFlags = grown;
    }
    if (this.#watcherFlags[watcher] === 0) this.#watcherCount++;
    this.#watcherFlags[watcher] = 1;
  }

  #dropWatcher(watcher: number): void {
    if (this.#watcherFlags[watcher] === 1) {
      this.#watcherFlags[watcher] = 0;
      this.#watcherCount--;
    }
  }
}

/** Size of the row of a watch, and of its part of a hash table. */
export const watchBytes = 36;
/** The same for a path. */
const pathRowBytes = 24;

/** Returns the watchers in the ring that starts with `first`. */
function watchersOf(pool: WatchPool, first: number): number[] {
  const watchers: number[] = [];
  let entry = first;
  do {
    watchers.push(pool.watcherOf(entry));
    entry = pool.next(entry);
  } while (entry !== first);
  return watchers;
}
