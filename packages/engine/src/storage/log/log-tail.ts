import { assert } from '@meerkat/protocol';
import { adler32 } from '../../base/checksums.ts';
import { isZero, type LogSource } from './log-file-reader.ts';
import { bodyBytesMin, fileHeaderBytes, recordEnd, recordHeadBytes } from './log-format.ts';

/**
 * The bytes after the last good record of the newest log file:
 *
 * | kind | meaning |
 * |---|---|
 * | `clean` | nothing, or zeros only |
 * | `torn` | the remains of a group that was being written when the machine stopped |
 * | `damaged` | records that were durable have become unreadable |
 */
export type TailKind = 'clean' | 'torn' | 'damaged';

/** The end of a log file. */
export interface LogTail {
  readonly kind: TailKind;
  /** Number of bytes up to the last one that is not zero. */
  readonly usedBytes: number;
}

/** Disks write a sector completely or not at all. */
const sectorBytes = 512;

/**
 * Distinguishes a torn end from damage. A group is written at once, so after a crash any of its
 * sectors can be missing; missing ones read as zeros, because log files are never reused. A torn
 * end therefore lacks its last bytes, or contains a sector of zeros. Complete but wrong bytes were
 * changed after they had been written, which is damage. So is a good record behind the reach of one
 * group.
 *
 * @param offset start of the first bad record
 * @param whole whether that record is complete up to its last byte
 * @param tearBytesMax reach of unsynced writes, except for a single longer record
 */
export function classifyTail(
  disk: LogSource,
  path: string,
  offset: number,
  whole: boolean,
  tearBytesMax: number,
): LogTail {
  const restBytes = disk.sizeBytes(path) - offset;
  // The header of a file is written with its first group.
  const firstBytes = offset === 0 ? fileHeaderBytes : statedBytes(disk, path, offset, restBytes);
  const reachBytes = tearBytesMax + firstBytes;
  const bytes = disk.readRange(path, offset, Math.min(restBytes, 2 * reachBytes));
  const usedBytes = lengthUsed(bytes);
  if (usedBytes === 0) return { kind: 'clean', usedBytes };
  const next = findRecord(bytes, 1);
  // Every record of a group starts within its reach, however long the last one is.
  const isBehind = next > reachBytes || (next >= 0 && findRecord(bytes, reachBytes + 1) >= 0);
  if (isBehind) return { kind: 'damaged', usedBytes };
  if (next < 0 && !whole) return { kind: 'torn', usedBytes };
  const torn = hasZeroSector(bytes, offset, next < 0 ? usedBytes : next);
  return { kind: torn ? 'torn' : 'damaged', usedBytes };
}

/**
 * Returns the offset of a complete good record in `bytes` at or after `from`; -1 when there is
 * none.
 */
export function findRecord(bytes: Uint8Array, from: number): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const last = bytes.length - recordHeadBytes - bodyBytesMin - 1;
  for (let at = from; at <= last; at++) {
    if (bytes[at] !== 0 || view.getInt32(at) !== 0) continue;
    const length = view.getInt32(at + 8);
    const end = at + recordHeadBytes + length;
    if (length < bodyBytesMin || end >= bytes.length || bytes[end] !== recordEnd) continue;
    if (adler32(bytes, at + recordHeadBytes, end) === view.getUint32(at + 4)) return at;
  }
  return -1;
}

/** Returns the length that a record states, if the file is long enough; else 0. */
function statedBytes(disk: LogSource, path: string, offset: number, restBytes: number): number {
  const head = disk.readRange(path, offset, recordHeadBytes);
  if (head.length < recordHeadBytes) return 0;
  const length = new DataView(head.buffer, head.byteOffset).getInt32(8);
  return length > 0 && length < restBytes ? length : 0;
}

/** Checks four bytes at a time, because there are often megabytes of zeros. */
function lengthUsed(bytes: Uint8Array): number {
  let used = bytes.length;
  while (used > 0 && used % 4 !== 0 && bytes[used - 1] === 0) used--;
  if (used % 4 === 0 && bytes.byteOffset % 4 === 0) {
    const words = new Int32Array(bytes.buffer, bytes.byteOffset, used / 4);
    let last = words.length;
    while (last > 0 && words[last - 1] === 0) last--;
    used = 4 * last;
  }
  while (used > 0 && bytes[used - 1] === 0) used--;
  return used;
}

/** Whether `bytes[0, length)`, from `offset` in the file, contain a sector of zeros. */
function hasZeroSector(bytes: Uint8Array, offset: number, length: number): boolean {
  assert(length <= bytes.length, 'a sector is within the bytes', length, bytes.length);
  let at = 0;
  while (at < length) {
    const sectorEnd = Math.min(length, at + sectorBytes - ((offset + at) % sectorBytes));
    const ordinaryBytes = at === 0 ? headZerosMax : zerosMax;
    if (sectorEnd - at > ordinaryBytes && isZero(bytes, at, sectorEnd)) return true;
    at = sectorEnd;
  }
  return false;
}

/** A record starts with four zeros, the upper half of its checksum. */
const headZerosMax = 4;

/** Number of consecutive zeros that is common within a record. */
const zerosMax = 15;
