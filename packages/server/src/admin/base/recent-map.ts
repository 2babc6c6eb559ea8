/** A map that forgets the entries that were set longest ago. */
export class RecentMap<Key, Value> extends Map<Key, Value> {
  readonly #sizeMax: number;
  /** A new iterator would have to skip the places of all deleted entries. */
  #oldest: Iterator<Key, undefined> | null = null;

  constructor(sizeMax: number) {
    super();
    this.#sizeMax = sizeMax;
  }

  override set(key: Key, value: Value): this {
    // An iterator that does not advance keeps the outdated tables of its map in memory.
    if (this.delete(key)) this.#oldest = null;
    super.set(key, value);
    if (this.size <= this.#sizeMax) return this;
    this.#oldest ??= this.keys();
    this.delete(this.#oldest.next().value as Key);
    return this;
  }
}
