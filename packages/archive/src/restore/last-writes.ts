import { counterOf } from '@meerkat/protocol';
import type { Stamp } from '../base/point.ts';
import { timelineOf } from './refusals.ts';

/** A value with the transaction that has written it. */
export type Written<Value> = Stamp & { readonly value: Value };

/**
 * Finds the last write of one value after a point. In a timeline the zxid decides, since a clock
 * can be set back. Only times can compare two timelines: an abandoned one, or an earlier attempt at
 * a restore, has older values under higher zxids.
 */
export class LastWrites<Value> {
  readonly #point: Stamp;
  readonly #byTimeline = new Map<number, Written<Value>>();
  /** By the zxid of a restore, which has copied the value with its time. */
  readonly #copies = new Map<number, Written<Value>>();

  constructor(point: Stamp) {
    this.#point = point;
  }

  /** Order and repetitions do not matter. */
  add({ zxid, timeMs }: Stamp, value: Value): void {
    const [writes, key] =
      counterOf(zxid) === 0 ? [this.#copies, zxid] : [this.#byTimeline, timelineOf(zxid)];
    if (zxid > (writes.get(key)?.zxid ?? 0)) writes.set(key, { zxid, timeMs, value });
  }

  /** Returns the transaction with the highest zxid. */
  highest(): Written<Value> | undefined {
    return [...this.#byTimeline.values()].sort((a, b) => a.zxid - b.zxid).at(-1);
  }

  /** Returns undefined if the value at the point is the last one. */
  last(): Written<Value> | undefined {
    const own = this.#byTimeline.get(timelineOf(this.#point.zxid));
    const highestZxid = this.highest()?.zxid ?? 0;
    const copies = [...this.#copies.values()].filter(({ zxid }) => zxid > highestZxid);
    return [...this.#byTimeline.values(), ...copies]
      .filter(({ timeMs }) => own !== undefined || timeMs >= this.#point.timeMs)
      .sort((a, b) => a.timeMs - b.timeMs || a.zxid - b.zxid)
      .at(-1);
  }
}
