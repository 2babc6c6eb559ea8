/**
 * Branded types for numbers that must not be confused.
 *
 * No 64-bit value is a BigInt, which is slow to create and is an object for the garbage collector.
 * Zxids and times are doubles, since every reader checks that they are below 2^53. Session ids,
 * ephemeral owners and digests use all 64 bits and are two signed 32-bit numbers, `…Hi` and `…Lo`.
 */

declare const brand: unique symbol;

/**
 * A transaction id: the epoch in the high 32 bits, the counter in the low 32. At most 2^53 - 1; -1
 * means none.
 */
export type Zxid = number & { readonly [brand]: 'Zxid' };

/**
 * The number of a request on a connection. Negative numbers are for ZooKeeper's special packets.
 */
export type Xid = number & { readonly [brand]: 'Xid' };

/** The largest zxid that is exact as a double: epoch 2^21 - 1, counter 2^32 - 1. */
export const zxidMax: number = Number.MAX_SAFE_INTEGER;

const two32 = 4294967296;

/** Converts a number to a zxid without checking it. */
export function asZxid(value: number): Zxid {
  return value as Zxid;
}

/** The epoch of a zxid. */
export function epochOf(zxid: Zxid): number {
  return Math.floor(zxid / two32);
}

/** The counter of a zxid within its epoch. */
export function counterOf(zxid: Zxid): number {
  return zxid % two32;
}

/** Creates a zxid from its epoch and counter. */
export function makeZxid(epoch: number, counter: number): Zxid {
  return (epoch * two32 + counter) as Zxid;
}

/** Formats a zxid like ZooKeeper: `0x` and lower-case hexadecimal digits. */
export function formatZxid(zxid: number): string {
  if (zxid < 0) return `-${formatZxid(-zxid)}`;
  // V8 formats two halves much faster than one number above 2^32.
  return formatLong(Math.floor(zxid / 2 ** 32), zxid | 0);
}

/**
 * Formats a 64-bit id, given as two halves, like ZooKeeper: lower-case hexadecimal without leading
 * zeros.
 */
export function formatLong(hi: number, lo: number): string {
  const high = hi >>> 0;
  const low = (lo >>> 0).toString(16);
  return high === 0 ? `0x${low}` : `0x${high.toString(16)}${low.padStart(8, '0')}`;
}
