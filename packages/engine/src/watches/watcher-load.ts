import { grownInt32 } from './path-table.ts';

/** The number of watches of each watcher in one table, and the total length of their paths. */
export class WatcherLoad {
  #counts = new Int32Array(2);
  #pathBytes = new Float64Array(2);

  countOf(watcher: number): number {
    return this.#counts[watcher] ?? 0;
  }

  pathBytesOf(watcher: number): number {
    return this.#pathBytes[watcher] ?? 0;
  }

  add(watcher: number, pathLength: number): void {
    if (watcher >= this.#counts.length) this.#grow(watcher);
    this.#counts[watcher] = this.countOf(watcher) + 1;
    this.#pathBytes[watcher] = this.pathBytesOf(watcher) + pathLength;
  }

  remove(watcher: number, pathLength: number): void {
    this.#counts[watcher] = this.countOf(watcher) - 1;
    this.#pathBytes[watcher] = this.pathBytesOf(watcher) - pathLength;
  }

  #grow(watcher: number): void {
    let capacity = this.#counts.length;
    while (capacity <= watcher) capacity *= 2;
    this.#counts = grownInt32(this.#counts, capacity);
    const pathBytes = new Float64Array(capacity);
    pathBytes.set(this.#pathBytes);
    this.#pathBytes = pathBytes;
  }
}
