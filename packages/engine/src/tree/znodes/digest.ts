/**
 * The digests of znodes and trees: CRC-32 over path, data and 60 bytes of stat, summed over all
 * znodes modulo 2^64. Source: `DigestCalculator.java` (version 2) and `AdHash.java`.
 */
import { utf8 } from '@meerkat/protocol';
import {
  crc32Initial,
  crc32UpdateInt,
  crc32UpdateLong,
  crc32UpdateView,
} from '../../base/checksums.ts';

/** The version number that is stored with digests. */
export const digestVersion = 2;

const two32 = 4294967296;

/** Returns the CRC-32 register after a znode's path. The path "/" counts as empty. */
export function pathStateOf(view: DataView, start: number, end: number): number {
  return end - start <= 1 ? crc32Initial : crc32UpdateView(crc32Initial, view, start, end);
}

/** Returns the register after the path and the data that begin a transaction's record at `at`. */
export function prefixStateAt(view: DataView, at: number): number {
  const end = at + 4 + view.getInt32(at);
  const register = pathStateOf(view, at + 4, end);
  return crc32UpdateView(register, view, end + 4, end + 4 + Math.max(0, view.getInt32(end)));
}

/**
 * Returns the digest of a znode as a signed 32-bit number, which needs no allocation. The caller
 * excludes znodes below /zookeeper.
 */
export function nodeDigest(
  prefixState: number,
  czxid: number,
  mzxid: number,
  pzxid: number,
  ctime: number,
  mtime: number,
  version: number,
  createCounter: number,
  aversion: number,
  ownerHi: number,
  ownerLo: number,
): number {
  let register = updateLong(prefixState, czxid);
  register = updateLong(register, mzxid);
  register = updateLong(register, pzxid);
  register = updateLong(register, ctime);
  register = updateLong(register, mtime);
  register = crc32UpdateLong(register, version, createCounter);
  register = crc32UpdateInt(register, aversion);
  return ~crc32UpdateLong(register, ownerHi, ownerLo);
}

/** Like `nodeDigest`, for a `StatPersisted` at an offset. Its pzxid is in another place. */
export function persistedDigest(prefixState: number, stat: DataView, at: number): number {
  let register = crc32UpdateView(prefixState, stat, at, at + 16);
  register = crc32UpdateLong(register, stat.getInt32(at + 52), stat.getInt32(at + 56));
  return ~crc32UpdateView(register, stat, at + 16, at + 52);
}

/** Whether the znode at this path counts in the tree digest: all but those below /zookeeper. */
export function isDigestedPath(path: Uint8Array, start: number, end: number): boolean {
  if (end - start < subtree.length) return true;
  for (let i = 0; i < subtree.length; i++) if (path[start + i] !== subtree[i]) return true;
  return false;
}

/** A sum modulo 2^64, in two halves. */
export class DigestSum {
  /** High half, signed. */
  hi = 0;
  /** Low half, signed. */
  lo = 0;

  /** Adds the digest of a znode. */
  add(digest: number): void {
    const lo = (this.lo + digest) | 0;
    this.hi = (this.hi + carryOf(this.lo, digest, lo)) | 0;
    this.lo = lo;
  }

  /** Subtracts the former digest of a znode. */
  subtract(digest: number): void {
    const lo = (this.lo - digest) | 0;
    this.hi = (this.hi - carryOf(lo, digest, this.lo)) | 0;
    this.lo = lo;
  }

  /** Sets the sum to 0. */
  clear(): void {
    this.hi = 0;
    this.lo = 0;
  }
}

const subtree: Uint8Array = utf8('/zookeeper/');

/** Returns the carry of an unsigned addition, without a branch: it could not be predicted. */
function carryOf(a: number, b: number, sum: number): number {
  return ((a & b) | ((a | b) & ~sum)) >>> 31;
}

function updateLong(register: number, value: number): number {
  return crc32UpdateLong(register, Math.floor(value / two32), value | 0);
}
