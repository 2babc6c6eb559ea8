import type { Zxid } from '@meerkat/protocol';

/** A place in a history, as an operator names it. It includes the transactions at that place. */
export type Point =
  | { readonly kind: 'latest' }
  | { readonly kind: 'zxid'; readonly zxid: Zxid }
  | { readonly kind: 'time'; readonly timeMs: number };

/** The zxid and the time of a transaction. */
export interface Stamp {
  readonly zxid: Zxid;
  /** Time on the leader, ms since 1970. */
  readonly timeMs: number;
}

/** Whether a transaction is at or before a point. */
export function includes(point: Point, { zxid, timeMs }: Stamp): boolean {
  if (point.kind === 'latest') return true;
  return point.kind === 'zxid' ? zxid <= point.zxid : timeMs <= point.timeMs;
}

/** Returns the last point that excludes a zxid or time. */
export function pointBefore(point: Point): Point {
  if (point.kind === 'zxid') return { kind: 'zxid', zxid: (point.zxid - 1) as Zxid };
  return point.kind === 'time' ? { kind: 'time', timeMs: point.timeMs - 1 } : point;
}
