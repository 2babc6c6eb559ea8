import { FairQueue } from './fair-queue.ts';
import { serverLimits } from './limits.ts';

/**
 * The order in which TLS handshakes start. Addresses take turns.
 *
 * A client gives an attempt only a few seconds. If more arrive than the processor can serve, the
 * oldest one is about to leave, and strict order would waste all work. So one that has waited for a
 * second is *late*, and gets only every fourth start while newer ones wait.
 */
export class FreshFirstQueue<Item extends { readonly address: string }> {
  readonly #sinceMsOf: (item: Item) => number;
  readonly #fresh = new FairQueue<Item>();
  readonly #late = new FairQueue<Item>();
  #takeCount = 0;

  /** @param sinceMsOf returns when an item has begun to wait */
  constructor(sinceMsOf: (item: Item) => number) {
    this.#sinceMsOf = sinceMsOf;
  }

  get size(): number {
    return this.#fresh.size + this.#late.size;
  }

  /** Number of items that were not found late yet. */
  get freshCount(): number {
    return this.#fresh.size;
  }

  countOf(address: string): number {
    return this.#fresh.countOf(address) + this.#late.countOf(address);
  }

  add(item: Item): void {
    this.#fresh.add(item);
  }

  /** Removes an item, if it is in the queue. */
  remove(item: Item): void {
    this.#fresh.remove(item);
    this.#late.remove(item);
  }

  /** @param drops returns true for an item that is to be removed without a turn */
  take(nowMs: number, drops: (item: Item) => boolean = () => false): Item | undefined {
    const { afterMs, startsPerLate } = serverLimits.tlsLate;
    const late = ++this.#takeCount % startsPerLate === 0 ? this.#takeLate(drops) : undefined;
    if (late !== undefined) return late;
    for (let next = this.#fresh.take(); next !== undefined; next = this.#fresh.take()) {
      if (this.#sinceMsOf(next) <= nowMs - afterMs) this.#late.add(next);
      else if (!drops(next)) return next;
    }
    return this.#takeLate(drops);
  }

  #takeLate(drops: (item: Item) => boolean): Item | undefined {
    let next = this.#late.take();
    while (next !== undefined && drops(next)) next = this.#late.take();
    return next;
  }
}
