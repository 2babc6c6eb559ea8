/**
 * The positions of a znode's values in `NodeTable`.
 *
 * Most znodes of a large tree never have a child or a second ACL. Their row of 56 bytes is all that
 * they need. Other znodes also have an extension of 64 bytes.
 */
import { pageMask } from './row-pool.ts';

/** The columns of a row that are plain integers. Those that a look-up reads come first. */
export const Column = {
  parent: 0,
  /** The block that contains the name, followed by the data. */
  block: 1,
  version: 4,
  /** The znode's digest as counted in the tree digest. */
  digest: 11,
  nextSibling: 12,
  previousSibling: 13,
} as const;
export type Column = (typeof Column)[keyof typeof Column];

/**
 * From the lowest bit: 12 bits for the length of the name, 16 for the length of the data plus one,
 * three marks, and whether there is an extension. A length of all ones is in the extension.
 */
export const sizesColumn = 2;
export const nameMask = 0xfff;
export const dataShift = 12;
export const dataMask = 0xffff;
export const marksShift = 28;
export const marksMask = 0b111;
export const extendedBit: number = 1 << 31;

/** The number of the extension if there is one, otherwise that of the ACL. */
export const linkColumn = 3;

/**
 * The zxid and the time of a transaction, in three columns: the low half of the zxid, the low half
 * of the time, and both high halves. These have 21 and 11 bits, enough for zxids up to 2^53 and
 * times up to the year 2248. For other values the column is `wideStamp`, and the halves are in the
 * extension.
 */
export const Stamp = { created: 5, modified: 8 } as const;
export type Stamp = (typeof Stamp)[keyof typeof Stamp];
export const timeHiBits = 11;
export const timeHiMask: number = (1 << timeHiBits) - 1;
export const wideStamp = -1;

/** The columns of an extension. All are 0 for a znode without one. */
export const Extra = {
  firstChild: 0,
  childCount: 1,
  /** Number of children ever created: the persisted cversion. */
  createCounter: 2,
  aversion: 3,
  /** The bits in which the pzxid differs from the czxid. */
  pzxidHi: 4,
  pzxidLo: 5,
  descendantCount: 6,
  /** Size of the descendants' data, bytes. */
  descendantBytesHi: 7,
  descendantBytesLo: 8,
  // The values that have no room in the row.
  aclId: 9,
  nameLength: 10,
  dataLength: 11,
  czxidHi: 12,
  ctimeHi: 13,
  mzxidHi: 14,
  mtimeHi: 15,
} as const;
export type Extra = (typeof Extra)[keyof typeof Extra];

/** Number of integers in a row. */
export const rowInts = 14;

/** Number of integers in an extension. */
export const extensionInts = 16;

/** Returns the offset of a row in its page. */
export function rowStart(row: number): number {
  return (row & pageMask) * rowInts;
}

/** Returns the offset of an extension in its page. */
export function extensionStart(extension: number): number {
  return (extension & pageMask) * extensionInts;
}
