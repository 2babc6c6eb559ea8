import { Tally } from '@meerkat/engine';
import { FairQueue } from './fair-queue.ts';
import { serverLimits } from './limits.ts';

/**
 * The order in which TLS handshakes start. Addresses take turns.
 *
 * A client gives an attempt only a few seconds. If more arrive than the processor can serve, the
 * oldest one is about to leave, and strict order would waste all work. So one that has waited for a
 * while is *late*. Late ones come after the others, and the newest of them first.
 *
 * A short backlog needs no such order, which would let a few clients wait until they give up. So
 * the first one is late only after a longer wait, or when a waiting client has left.
 *
 * A patient client would never have its turn that way. So every fourth start goes to the oldest
 * one, unless the one before it has just left.
 */
export class FreshFirstQueue<Item extends { readonly address: string }> {
  readonly #sinceMsOf: (item: Item) => number;
  readonly #fresh = new FairQueue<Item>();
  readonly #late: Item[] = [];
  readonly #lateByAddress = new Tally();
  #takeCount = 0;
  /** The time of the last `take`, and the wait of the last item that it has returned. */
  #takenMs = 0;
  #lastWaitMs = 0;
  /** When a client has last left that had waited for `afterMs`. */
  #leftMs = Number.NEGATIVE_INFINITY;

  /** @param sinceMsOf returns when an item has begun to wait */
  constructor(sinceMsOf: (item: Item) => number) {
    this.#sinceMsOf = sinceMsOf;
  }

  get size(): number {
    return this.#fresh.size + this.#late.length;
  }

  /** Number of items that were not found late yet. */
  get freshCount(): number {
    return this.#fresh.size;
  }

  /** Whether some are late, or the last one has waited for this long and more follow. */
  isBehindBy(waitMs: number): boolean {
    return this.#late.length > 0 || (this.size > 0 && this.#lastWaitMs >= waitMs);
  }

  countOf(address: string): number {
    return this.#fresh.countOf(address) + this.#lateByAddress.get(address);
  }

  add(item: Item): void {
    if (this.size === 0) this.#lastWaitMs = 0;
    this.#fresh.add(item);
  }

  /** Removes an item, if it is in the queue. */
  remove(item: Item): void {
    const { size } = this;
    this.#fresh.remove(item);
    const index = this.#late.indexOf(item);
    if (index >= 0) this.#uncount(this.#late.splice(index, 1)[0]);
    if (this.size < size) this.#onLeft(item);
  }

  /** Removes and returns all items. */
  takeAll(): Item[] {
    const items = this.#late.splice(0);
    for (const item of items) this.#uncount(item);
    for (let next = this.#fresh.take(); next !== undefined; next = this.#fresh.take())
      items.push(next);
    return items;
  }

  /** @param hasLeft returns true for an item that is to be removed without a turn */
  take(nowMs: number, hasLeft: (item: Item) => boolean = () => false): Item | undefined {
    this.#takenMs = nowMs;
    const next = this.#takeNext(nowMs, (item) => {
      const isGone = hasLeft(item);
      if (isGone) this.#onLeft(item);
      return isGone;
    });
    if (next !== undefined) this.#lastWaitMs = nowMs - this.#sinceMsOf(next);
    return next;
  }

  #takeNext(nowMs: number, drops: (item: Item) => boolean): Item | undefined {
    const { afterMs, firstAfterMs, startsPerLate } = tlsLate;
    const patient = ++this.#takeCount % startsPerLate === 0 ? this.#takePatient(drops) : undefined;
    if (patient !== undefined) return patient;
    for (let next = this.#fresh.take(); next !== undefined; next = this.#fresh.take()) {
      const isOverloaded = this.#late.length > 0 || nowMs - this.#leftMs < firstAfterMs;
      const lateMs = this.#sinceMsOf(next) + (isOverloaded ? afterMs : firstAfterMs);
      if (lateMs <= nowMs) this.#addLate(next);
      else if (!drops(next)) return next;
    }
    let newest = this.#uncount(this.#late.pop());
    while (newest !== undefined && drops(newest)) newest = this.#uncount(this.#late.pop());
    return newest;
  }

  #onLeft(item: Item): void {
    if (this.#takenMs - this.#sinceMsOf(item) >= tlsLate.afterMs) this.#leftMs = this.#takenMs;
  }

  #addLate(item: Item): void {
    this.#late.push(item);
    this.#lateByAddress.add(item.address, 1);
  }

  #takePatient(drops: (item: Item) => boolean): Item | undefined {
    const late = this.#late;
    const count = late.length;
    while (late[0] !== undefined && drops(late[0])) this.#uncount(late.shift());
    return late.length === count ? this.#uncount(late.shift()) : undefined;
  }

  #uncount(item: Item | undefined): Item | undefined {
    if (item !== undefined) this.#lateByAddress.add(item.address, -1);
    return item;
  }
}

const { tlsLate } = serverLimits;
