/**
 * The checksums of ZooKeeper's files: Adler-32 for log records and snapshots
 * (`java.util.zip.Adler32`), CRC-32 for tree digests (`java.util.zip.CRC32`). Both can be computed
 * in parts.
 */
import { foldBytesMax, foldBytesMin, type SimdChecksums, simdFor } from '../simd/simd-checksums.ts';

const adlerModulus = 65521;

/**
 * Number of bytes before the modulus is needed, so that the second sum stays below 2^31, where V8
 * keeps it a small integer: 255 n (n + 1) / 2 + (n + 1) 65520 < 2^31.
 */
const adlerRunBytes = 3840;

/** Length from which reading whole words pays for the `DataView` that it needs, bytes. */
const longInputBytes = 1024;

/** Adler-32 of no bytes. */
export const adler32Seed = 1;

/**
 * Returns the Adler-32 of `bytes[start, end)` as an unsigned 32-bit number.
 *
 * @param seed the checksum of the bytes before
 */
export function adler32(
  bytes: Uint8Array,
  start = 0,
  end: number = bytes.length,
  seed: number = adler32Seed,
): number {
  const simd = simdFor(end - start);
  return simd === null ? scalarAdler32(bytes, start, end, seed) : simd.sum(bytes, start, end, seed);
}

/** `adler32` without WebAssembly. */
export function scalarAdler32(bytes: Uint8Array, start: number, end: number, seed: number): number {
  let checksum = seed;
  for (let at = start; at < end; at += adlerRunBytes) {
    checksum = adler32OfRun(bytes, at, Math.min(end, at + adlerRunBytes), checksum);
  }
  return checksum >>> 0;
}

function adler32OfRun(bytes: Uint8Array, start: number, end: number, seed: number): number {
  let low = seed & 0xffff;
  let high = (seed >>> 16) & 0xffff;
  let at = start;
  for (const wide = end - 7; at < wide; at += 8) {
    const b0 = bytes[at] as number;
    const b1 = bytes[at + 1] as number;
    const b2 = bytes[at + 2] as number;
    const b3 = bytes[at + 3] as number;
    const b4 = bytes[at + 4] as number;
    const b5 = bytes[at + 5] as number;
    const b6 = bytes[at + 6] as number;
    const b7 = bytes[at + 7] as number;
    // Each byte is weighted by its position among the eight, which keeps dependency chains short.
    high += 8 * (low + b0) + 7 * b1 + 6 * b2 + 5 * b3 + 4 * b4 + 3 * b5 + 2 * b6 + b7;
    low += b0 + b1 + b2 + b3 + b4 + b5 + b6 + b7;
  }
  for (; at < end; at++) {
    low += bytes[at] as number;
    high += low;
  }
  return ((high % adlerModulus) << 16) | (low % adlerModulus);
}

/** The CRC-32 register before the first byte. */
export const crc32Initial = -1;

/**
 * Continues a CRC-32 register over `bytes[start, end)`. Start with `crc32Initial` and end with
 * `crc32Finish`.
 * @returns the register, signed
 */
export function crc32Update(
  register: number,
  bytes: Uint8Array,
  start: number,
  end: number,
): number {
  if (end - start >= longInputBytes) {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    return crc32UpdateView(register, view, start, end);
  }
  let crc = register;
  let at = start;
  for (const wide = end - 7; at < wide; at += 8) {
    crc ^=
      (bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24);
    crc =
      (crcTable[1792 + (crc & 0xff)] as number) ^
      (crcTable[1536 + ((crc >>> 8) & 0xff)] as number) ^
      (crcTable[1280 + ((crc >>> 16) & 0xff)] as number) ^
      (crcTable[1024 + (crc >>> 24)] as number) ^
      (crcTable[768 + (bytes[at + 4] as number)] as number) ^
      (crcTable[512 + (bytes[at + 5] as number)] as number) ^
      (crcTable[256 + (bytes[at + 6] as number)] as number) ^
      (crcTable[bytes[at + 7] as number] as number);
  }
  for (; at < end; at++) {
    crc = (crc >>> 8) ^ (crcTable[(crc ^ (bytes[at] as number)) & 0xff] as number);
  }
  return crc;
}

/** Like `crc32Update`, and faster for a caller that has a view already. */
export function crc32UpdateView(
  register: number,
  view: DataView,
  start: number,
  end: number,
): number {
  const simd = end - start < foldBytesMin ? null : simdFor(end - start);
  if (simd === null) return lookUpRange(register, view, start, end);
  return crc32UpdateFolded(register, view, start, end, simd);
}

/** `crc32UpdateView` for long inputs, which WebAssembly shortens first. */
export function crc32UpdateFolded(
  register: number,
  view: DataView,
  start: number,
  end: number,
  simd: SimdChecksums,
): number {
  let crc = register;
  let at = start;
  while (end - at >= foldBytesMin) {
    const next = Math.min(end, at + foldBytesMax);
    crc = lookUpRange(0, simd.view, 0, simd.foldCrc(crc, view, at, next));
    at = next;
  }
  return lookUpRange(crc, view, at, end);
}

function lookUpRange(register: number, view: DataView, start: number, end: number): number {
  let crc = register;
  let at = start;
  for (const wide = end - 7; at < wide; at += 8) {
    const first = crc ^ view.getInt32(at, true);
    crc = lookUpWord(0, view.getInt32(at + 4, true)) ^ lookUpWord(1024, first);
  }
  if (end - at >= 4) {
    crc = lookUpWord(0, crc ^ view.getInt32(at, true));
    at += 4;
  }
  for (; at < end; at++) crc = (crc >>> 8) ^ (crcTable[(crc ^ view.getUint8(at)) & 0xff] as number);
  return crc;
}

/** Combines the entries for a little-endian word in the four tables from index `table` on. */
function lookUpWord(table: number, word: number): number {
  return (
    (crcTable[table + 768 + (word & 0xff)] as number) ^
    (crcTable[table + 512 + ((word >>> 8) & 0xff)] as number) ^
    (crcTable[table + 256 + ((word >>> 16) & 0xff)] as number) ^
    (crcTable[table + (word >>> 24)] as number)
  );
}

/**
 * Continues a CRC-32 register over a big-endian 32-bit integer.
 * @returns the register
 */
export function crc32UpdateInt(register: number, value: number): number {
  return (
    (crcTable[768 + ((register ^ (value >>> 24)) & 0xff)] as number) ^
    (crcTable[512 + (((register >>> 8) ^ (value >>> 16)) & 0xff)] as number) ^
    (crcTable[256 + (((register >>> 16) ^ (value >>> 8)) & 0xff)] as number) ^
    (crcTable[((register >>> 24) ^ value) & 0xff] as number)
  );
}

/** Continues a CRC-32 register over a big-endian 64-bit integer in two halves. */
export function crc32UpdateLong(register: number, hi: number, lo: number): number {
  return (
    (crcTable[1792 + ((register ^ (hi >>> 24)) & 0xff)] as number) ^
    (crcTable[1536 + (((register >>> 8) ^ (hi >>> 16)) & 0xff)] as number) ^
    (crcTable[1280 + (((register >>> 16) ^ (hi >>> 8)) & 0xff)] as number) ^
    (crcTable[1024 + (((register >>> 24) ^ hi) & 0xff)] as number) ^
    (crcTable[768 + (lo >>> 24)] as number) ^
    (crcTable[512 + ((lo >>> 16) & 0xff)] as number) ^
    (crcTable[256 + ((lo >>> 8) & 0xff)] as number) ^
    (crcTable[lo & 0xff] as number)
  );
}

/** Returns the CRC-32 of a register as an unsigned 32-bit number. */
export function crc32Finish(register: number): number {
  return ~register >>> 0;
}

/** Returns the CRC-32 of `bytes[start, end)` as an unsigned 32-bit number. */
export function crc32(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  return crc32Finish(crc32Update(crc32Initial, bytes, start, end));
}

/**
 * Eight tables of 256 values. Table k has the register after a byte and k zero bytes, so that the
 * look-ups for eight bytes do not depend on each other.
 */
const crcTable: Int32Array = makeCrcTable();

function makeCrcTable(): Int32Array {
  const table = new Int32Array(8 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 1 ? (crc >>> 1) ^ 0xedb88320 : crc >>> 1;
    table[byte] = crc;
  }
  for (let at = 256; at < table.length; at++) {
    const before = table[at - 256] as number;
    table[at] = (before >>> 8) ^ (table[before & 0xff] as number);
  }
  return table;
}
