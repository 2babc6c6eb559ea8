/** Keeps values outside the memory while one repair lasts. */
export interface Scratch {
  /** Estimated memory of the values that a user collects before it puts them away. */
  readonly heldBytesMax: number;
  /** Stores a value that `structuredClone` can copy. Returns a function that reads a copy of it. */
  put<Value>(value: Value): () => Value;
}

/** A list that has only its last item in memory. A list of one item never uses its scratch. */
export class Shelf<Item> {
  readonly #scratch: Scratch;
  readonly #items: (() => Item)[] = [];

  constructor(scratch: Scratch) {
    this.#scratch = scratch;
  }

  get length(): number {
    return this.#items.length;
  }

  push(item: Item): void {
    const last = this.#items.pop();
    if (last !== undefined) this.#items.push(this.#scratch.put(last()));
    this.#items.push(() => item);
  }

  *[Symbol.iterator](): Generator<Item, void, undefined> {
    for (const read of this.#items) yield read();
  }
}
