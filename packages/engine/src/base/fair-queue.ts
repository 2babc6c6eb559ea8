/** A queue in which addresses take turns. The items of one address keep their order. */
export class FairQueue<Item extends { readonly address: string }> {
  readonly #byAddress = new Map<string, Set<Item>>();
  #size = 0;

  /** Number of items. */
  get size(): number {
    return this.#size;
  }

  countOf(address: string): number {
    return this.#byAddress.get(address)?.size ?? 0;
  }

  *[Symbol.iterator](): Generator<Item> {
    for (const items of this.#byAddress.values()) yield* items;
  }

  /** Adds an item, unless it is in the queue. */
  add(item: Item): void {
    const items = this.#byAddress.get(item.address) ?? new Set();
    if (items.has(item)) return;
    this.#byAddress.set(item.address, items.add(item));
    this.#size += 1;
  }

  /** Removes an item, if it is in the queue. */
  remove(item: Item): void {
    const items = this.#byAddress.get(item.address);
    if (items === undefined || !items.delete(item)) return;
    if (items.size === 0) this.#byAddress.delete(item.address);
    this.#size -= 1;
  }

  /** Removes and returns the oldest item of the next address. */
  take(): Item | undefined {
    const [items] = this.#byAddress.values();
    const [item] = items ?? [];
    if (items === undefined || item === undefined) return undefined;
    this.#byAddress.delete(item.address);
    this.#byAddress.set(item.address, items);
    this.remove(item);
    return item;
  }
}
