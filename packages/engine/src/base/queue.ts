/**
 * A first-in, first-out queue. Removing the first item of an array takes longer the longer the
 * array is: answering a hundred thousand syncs took half a minute. Here it takes constant time. The
 * user of a queue has to limit its length.
 */
export class Queue<Item> {
  #items: Item[] = [];
  #head = 0;

  get length(): number {
    return this.#items.length - this.#head;
  }

  /** The oldest item; undefined when the queue is empty. */
  get first(): Item | undefined {
    return this.#items[this.#head];
  }

  push(item: Item): void {
    this.#items.push(item);
  }

  /** Removes and returns the oldest item; undefined when the queue is empty. */
  shift(): Item | undefined {
    if (this.#head === this.#items.length) return undefined;
    const item = this.#items[this.#head++];
    if (this.#head === this.#items.length) {
      this.#items.length = 0;
      this.#head = 0;
    } else if (this.#head >= keptMax && this.#head * 2 >= this.#items.length) {
      // Copied when half of the array is unused, so that each item is moved once on average.
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return item;
  }
}

/** Number of removed items that are kept before a copy. Small, so that every burst causes one. */
const keptMax = 8;
