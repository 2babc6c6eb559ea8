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
 * A patient client would never have its turn that way. So every fourth start goes to the oldest
 * one, unless the one before it has just left. In a short queue, three of four do: a member that
 * stops keeps the queues of the others filled, and none of its clients may be passed over for long.
 * The faster the handshakes start, the longer a queue may be and still count as short.
 */
export class FreshFirstQueue<Item extends { readonly address: string }> {
  readonly #sinceMsOf: (item: Item) => number;
  readonly #fresh = new FairQueue<Item>();
  readonly #late: Item[] = [];
  readonly #lateByAddress = new Tally();
  #takeCount = 0;
  /** The times of the starts within `shortQueueMs`, oldest first. */
  readonly #startsMs: number[] = [];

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

  countOf(address: string): number {
    return this.#fresh.countOf(address) + this.#lateByAddress.get(address);
  }

  add(item: Item): void {
    this.#fresh.add(item);
  }

  /** Removes an item, if it is in the queue. */
  remove(item: Item): void {
    this.#fresh.remove(item);
    const index = this.#late.indexOf(item);
    if (index >= 0) this.#uncount(this.#late.splice(index, 1)[0]);
  }

  /** @param drops returns true for an item that is to be removed without a turn */
  take(nowMs: number, drops: (item: Item) => boolean = () => false): Item | undefined {
    const starts = this.#startsMs;
    const oldMs = nowMs - serverLimits.tlsLate.shortQueueMs;
    while (starts[0] !== undefined && starts[0] <= oldMs) starts.shift();
    const next = this.#takeNext(nowMs, drops);
    if (next !== undefined) starts.push(nowMs);
    return next;
  }

  #takeNext(nowMs: number, drops: (item: Item) => boolean): Item | undefined {
    const { afterMs, startsPerLate, shortQueueMax } = serverLimits.tlsLate;
    const isShort = this.size <= Math.max(shortQueueMax, this.#startsMs.length);
    const isFourth = ++this.#takeCount % startsPerLate === 0;
    const isForOldest = isShort ? !isFourth : isFourth;
    const patient = isForOldest ? this.#takePatient(drops) : undefined;
    if (patient !== undefined) return patient;
    for (let next = this.#fresh.take(); next !== undefined; next = this.#fresh.take()) {
      if (this.#sinceMsOf(next) <= nowMs - afterMs) this.#addLate(next);
      else if (!drops(next)) return next;
    }
    let newest = this.#uncount(this.#late.pop());
    while (newest !== undefined && drops(newest)) newest = this.#uncount(this.#late.pop());
    return newest;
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
