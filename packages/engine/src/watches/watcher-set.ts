/** The watchers of one event, in order and without duplicates. Reused for every event. */

/** A set of watchers that keeps their order. */
export class WatcherSet {
  /** The first `count` elements are the set. */
  watchers: Int32Array = new Int32Array(2);
  count = 0;
  /** For each watcher, the event for which it was added last. */
  #event = new Uint32Array(2);
  #currentEvent = 0;

  /** Starts a new event with an empty set. */
  begin(): void {
    this.count = 0;
    this.#currentEvent++;
    if (this.#currentEvent > 0xffffffff) {
      this.#event.fill(0);
      this.#currentEvent = 1;
    }
  }

  /** Empties the set within an event. Its former members cannot be added again. */
  clear(): void {
    this.count = 0;
  }

  /** Adds a watcher, unless it was added for this event before. */
  add(watcher: number): void {
    if (watcher >= this.#event.length) this.#growWatchers(watcher);
    if (this.#event[watcher] === this.#currentEvent) return;
    this.#event[watcher] = this.#currentEvent;
    if (this.count === this.watchers.length) this.#grow();
    this.watchers[this.count++] = watcher;
  }

  #grow(): void {
    const grown = new Int32Array(this.watchers.length * 2);
    grown.set(this.watchers);
    this.watchers = grown;
  }

  #growWatchers(watcher: number): void {
    let capacity = this.#event.length;
    while (capacity <= watcher) capacity *= 2;
    const grown = new Uint32Array(capacity);
    grown.set(this.#event);
    this.#event = grown;
  }
}
