import { PathMap } from '@meerkat/protocol';
import { type Packed, packed, type Scratch, unpacked } from '@meerkat/subtree';

/** What a sorter has to know of its items. */
export interface SortedItems<Item> {
  /** Estimates the memory of an item. */
  readonly bytesOf: (item: Item) => number;
  /** Returns one item in place of two successive ones of a path; undefined if both must stay. */
  readonly join: (first: Item, second: Item) => Item | undefined;
}

/**
 * Sorts any number of items by their paths, and keeps the order of those with one path. Items that
 * exceed the memory go to a scratch in sorted runs, which are merged while they are read.
 */
export class PathSorter<Item extends { readonly path: string }> {
  readonly #scratch: Scratch;
  readonly #items: SortedItems<Item>;
  /** The blocks of each run. */
  #runs: (() => Packed<Item>)[][] = [];
  #held = new PathMap<Item[]>();
  #heldBytes = 0;

  constructor(scratch: Scratch, items: SortedItems<Item>) {
    this.#scratch = scratch;
    this.#items = items;
  }

  add(item: Item): void {
    const { bytesOf, join } = this.#items;
    const earlier = this.#held.get(item.path);
    const joined = earlier && join(earlier.at(-1) as Item, item);
    if (joined) this.#heldBytes -= bytesOf(earlier.pop() as Item);
    if (earlier) earlier.push(joined ?? item);
    else this.#held.set(item.path, [item]);
    this.#heldBytes += bytesOf(joined ?? item);
    if (this.#heldBytes > this.#scratch.heldBytesMax) this.#putAway();
  }

  clear(): void {
    this.#runs = [];
    this.#takeHeld();
  }

  /** Returns all items, and leaves the sorter empty. */
  take(): Iterable<Item> {
    if (this.#runs.length === 0) return this.#takeHeld();
    this.#putAway();
    return merged(this.#runs.splice(0).map(itemsOf));
  }

  #putAway(): void {
    const run: (() => Packed<Item>)[] = [];
    let [block, bytes] = [[] as Item[], 0];
    for (const item of this.#takeHeld()) {
      block.push(item);
      bytes += this.#items.bytesOf(item);
      if (bytes < this.#scratch.heldBytesMax / blocksPerRun) continue;
      run.push(this.#scratch.put(packed(block)));
      [block, bytes] = [[], 0];
    }
    this.#runs.push([...run, this.#scratch.put(packed(block))]);
  }

  #takeHeld(): Item[] {
    const held = this.#held;
    [this.#held, this.#heldBytes] = [new PathMap(), 0];
    return [...held.keys()].sort().flatMap((path) => held.get(path) as Item[]);
  }
}

/** A merge holds one block of each run, and so this fraction of all items. */
const blocksPerRun = 256;

function* itemsOf<Item extends object>(
  run: readonly (() => Packed<Item>)[],
): Generator<Item, void, undefined> {
  for (const read of run) yield* unpacked(read());
}

/** Merges sorted runs. Among equal paths, the earlier run comes first. */
function merged<Item extends { readonly path: string }>(
  runs: readonly Generator<Item, void, undefined>[],
): Generator<Item, void, undefined> {
  if (runs.length === 1) return runs[0] as Generator<Item, void, undefined>;
  const middle = runs.length >>> 1;
  return mergedPair(merged(runs.slice(0, middle)), merged(runs.slice(middle)));
}

function* mergedPair<Item extends { readonly path: string }>(
  earlier: Generator<Item, void, undefined>,
  later: Generator<Item, void, undefined>,
): Generator<Item, void, undefined> {
  let next = later.next();
  for (const item of earlier) {
    for (; !next.done && next.value.path < item.path; next = later.next()) yield next.value;
    yield item;
  }
  for (; !next.done; next = later.next()) yield next.value;
}
