import { rememberedEventsMax } from '../base/limits.ts';

/**
 * How far the persistent watches of a session have got in the history. A server replays whole
 * transactions, and a connection can end within one, so the events after that position are
 * remembered to recognise them when they come again.
 */
export class EventPosition {
  /** All events up to this transaction have arrived, or were reported as a gap. */
  completeZxid = 0;
  /** The transaction of the newest event. */
  newestZxid = 0;
  /** Events after `completeZxid`. They are counted, because a multi can cause one several times. */
  readonly #events = new Map<string, { delivered: number; received: number }>();

  /** Notes that the server has sent the events of all watches up to `zxid`. */
  advance(zxid: number): void {
    if (zxid < this.newestZxid) return;
    this.completeZxid = zxid;
    if (this.#events.size > 0) this.#events.clear();
  }

  /** Expects the events after `completeZxid` again. */
  rewind(): void {
    for (const counts of this.#events.values()) counts.received = 0;
  }

  /** Notes an event. Returns false when it was delivered before the last `rewind`. */
  admit(zxid: number, type: string, path: string): boolean {
    this.newestZxid = Math.max(this.newestZxid, zxid);
    // The distance is a small number, which is formatted much faster than a zxid.
    const key = `${zxid - this.completeZxid}${type}${path}`;
    const counts = this.#events.get(key) ?? { delivered: 0, received: 0 };
    if (++counts.received <= counts.delivered) return false;
    counts.delivered++;
    if (this.#events.size < rememberedEventsMax) this.#events.set(key, counts);
    return true;
  }
}
