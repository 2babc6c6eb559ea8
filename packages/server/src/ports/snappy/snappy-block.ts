/**
 * Decompresses raw Snappy blocks (google/snappy, format_description.txt): the uncompressed length
 * as a varint, then literals and back references.
 *
 * ```
 * varint length | element*
 * element  00 literal        tag = (n-1)<<2, or 60..63<<2 and n-1 in 1..4 bytes, then n bytes
 *          01 copy, 4..11    tag = (offset>>8)<<5 | (n-4)<<2 | 1, offset&0xff
 *          10 copy, 1..64    tag = (n-1)<<2 | 2, offset as 2 bytes LE
 *          11 copy, 1..64    tag = (n-1)<<2 | 3, offset as 4 bytes LE
 * ```
 *
 * `snappyjs` only compresses here, because its decompressor never returns from the damaged block
 * `01 fc fa ff ff ff 00`, and fills a block that ends early with zeros.
 */

/** The bytes are not valid Snappy data. */
export class SnappyError extends Error {
  override readonly name: string = 'SnappyError';
  readonly code: string = 'ERR_SNAPPY';
}

/** Maximum compressed length of a block of `length` bytes. */
export function compressedBytesMax(length: number): number {
  return 32 + length + Math.ceil(length / 6);
}

/**
 * Reads the uncompressed length of a block.
 *
 * @throws SnappyError when the block does not begin with a length
 */
export function decompressedLength(block: Uint8Array): number {
  let length = 0;
  for (let i = 0; i < 5; i++) {
    const byte = block[i];
    if (byte === undefined) break;
    length += (byte & 0x7f) * 2 ** (7 * i);
    if (byte < 0x80) return length;
  }
  throw new SnappyError('Cannot decompress a Snappy block: it does not begin with its length');
}

/**
 * Decompresses a whole block into `target`, which has at least `decompressedLength(block)` bytes.
 *
 * @returns the number of decompressed bytes
 * @throws SnappyError when the block is damaged
 */
export function decompressBlock(block: Uint8Array, target: Uint8Array): number {
  const length = decompressedLength(block);
  if (target.length < length) {
    throw new SnappyError('Cannot decompress a Snappy block: the buffer is too short');
  }
  let at = 1;
  while ((block[at - 1] ?? 0) >= 0x80) at++;
  let out = 0;
  while (at < block.length) {
    const tag = block[at++] ?? 0;
    if ((tag & 3) === 0) {
      let count = tag >>> 2;
      if (count >= 60) {
        const bytes = count - 59;
        count = littleEndian(block, at, bytes);
        at += bytes;
      }
      count += 1;
      if (count > length - out || count > block.length - at) throw damaged(at);
      target.set(block.subarray(at, at + count), out);
      at += count;
      out += count;
      continue;
    }
    const kind = tag & 3;
    const count = kind === 1 ? ((tag >>> 2) & 7) + 4 : (tag >>> 2) + 1;
    const offsetBytes = kind === 3 ? 4 : kind;
    let offset = littleEndian(block, at, offsetBytes);
    if (kind === 1) offset += (tag >>> 5) << 8;
    at += offsetBytes;
    if (offset === 0 || offset > out || count > length - out) throw damaged(at);
    copyBack(target, out, offset, count);
    out += count;
  }
  if (out !== length) throw damaged(at);
  return out;
}

function copyBack(target: Uint8Array, out: number, offset: number, count: number): void {
  if (offset >= count) {
    target.copyWithin(out, out - offset, out - offset + count);
    return;
  }
  // The ranges overlap: each written byte is read again as part of the source.
  for (let i = out; i < out + count; i++) target[i] = target[i - offset] ?? 0;
}

function littleEndian(block: Uint8Array, at: number, bytes: number): number {
  if (at + bytes > block.length) throw damaged(at);
  let value = 0;
  for (let i = 0; i < bytes; i++) value += (block[at + i] ?? 0) * 2 ** (8 * i);
  return value;
}

function damaged(at: number): SnappyError {
  return new SnappyError(`Cannot decompress a Snappy block: byte ${at} is invalid`);
}
