/**
 * The stream format of snappy-java's `SnappyOutputStream`, in which ZooKeeper writes `.snappy`
 * snapshots:
 *
 * ```
 * 82 'S' 'N' 'A' 'P' 'P' 'Y' 00 | int32 version 1 | int32 compatible version 1
 * ( int32 compressed length | raw Snappy block of at most 32 KB uncompressed )*
 * ```
 *
 * The header may occur again in place of a length, where streams were concatenated.
 */
import { createRequire } from 'node:module';
import type * as SnappyJs from 'snappyjs';
import {
  compressedBytesMax,
  decompressBlock,
  decompressedLength,
  SnappyError,
} from './snappy-block.ts';

const header: Uint8Array = Buffer.from('82534e41505059000000000100000001', 'hex');
const headerHead = 0x82534e41 | 0;
const blockBytes = 32 * 1024;
/** Java allows blocks of 512 MB, but no writer of snapshots uses them. */
const decompressedBytesMax = 64 * 1024 * 1024;

/** Compresses a stream in blocks of 32 KB. */
export class SnappyStreamWriter {
  /** The library is loaded only when it is needed, which it is not on most servers. */
  readonly #snappy = createRequire(import.meta.url)('snappyjs') as typeof SnappyJs;
  readonly #block = new Uint8Array(blockBytes);
  #filled = 0;
  #headerWritten = false;

  /** @returns the blocks that are complete, to be written in this order */
  write(bytes: Uint8Array): readonly Uint8Array[] {
    const pieces: Uint8Array[] = this.#header();
    let at = 0;
    while (at < bytes.length) {
      const count = Math.min(blockBytes - this.#filled, bytes.length - at);
      this.#block.set(bytes.subarray(at, at + count), this.#filled);
      this.#filled += count;
      at += count;
      if (this.#filled === blockBytes) pieces.push(this.#compress());
    }
    return pieces;
  }

  /** @returns the remaining blocks */
  end(): readonly Uint8Array[] {
    const pieces = this.#header();
    if (this.#filled > 0) pieces.push(this.#compress());
    return pieces;
  }

  #header(): Uint8Array[] {
    if (this.#headerWritten) return [];
    this.#headerWritten = true;
    return [header];
  }

  #compress(): Uint8Array {
    const block = this.#snappy.compress(this.#block.subarray(0, this.#filled));
    this.#filled = 0;
    const piece = Buffer.allocUnsafe(4 + block.length);
    piece.writeInt32BE(block.length, 0);
    piece.set(block, 4);
    return piece;
  }
}

/**
 * Reads compressed bytes into `target` and returns their number, less than its length at the end.
 */
export type ReadCompressed = (target: Uint8Array) => number;

/** Decompresses a stream block by block. */
export class SnappyStreamReader {
  readonly #readCompressed: ReadCompressed;
  #compressed: Buffer = Buffer.alloc(compressedBytesMax(blockBytes));
  #decompressed = new Uint8Array(blockBytes);
  #headerRead = false;

  constructor(readCompressed: ReadCompressed) {
    this.#readCompressed = readCompressed;
  }

  /**
   * Returns the next decompressed bytes, valid until the next call; null at the end.
   *
   * @throws SnappyError when the stream is truncated or damaged
   */
  next(): Uint8Array | null {
    if (!this.#headerRead) {
      this.#headerRead = true;
      if (this.#readCompressed(this.#compressed.subarray(0, 4)) < 4) throw truncated();
      if (this.#compressed.readInt32BE(0) !== headerHead) throw noHeader();
      this.#restOfHeader();
    }
    for (;;) {
      const got = this.#readCompressed(this.#compressed.subarray(0, 4));
      if (got === 0) return null;
      if (got < 4) throw truncated();
      const length = this.#compressed.readInt32BE(0);
      if (length === headerHead) this.#restOfHeader();
      else return this.#block(length);
    }
  }

  #restOfHeader(): void {
    const rest = this.#compressed.subarray(4, header.length);
    if (this.#readCompressed(rest) < rest.length) throw truncated();
    if (!rest.subarray(0, 4).equals(header.subarray(4, 8))) throw noHeader();
    const compatible = this.#compressed.readInt32BE(12);
    if (compatible > 1) {
      throw new SnappyError(`Cannot decompress a Snappy stream: it requires version ${compatible}`);
    }
  }

  #block(length: number): Uint8Array {
    if (length <= 0 || length > compressedBytesMax(decompressedBytesMax)) {
      throw new SnappyError(`Cannot decompress a Snappy stream: a block has ${length} bytes`);
    }
    if (this.#compressed.length < length) this.#compressed = Buffer.alloc(length);
    const block = this.#compressed.subarray(0, length);
    if (this.#readCompressed(block) < length) throw truncated();
    const size = decompressedLength(block);
    if (size > decompressedBytesMax) {
      throw new SnappyError(`Cannot decompress a Snappy stream: a block has ${size} bytes`);
    }
    if (this.#decompressed.length < size) this.#decompressed = new Uint8Array(size);
    return this.#decompressed.subarray(0, decompressBlock(block, this.#decompressed));
  }
}

function truncated(): SnappyError {
  return new SnappyError('Cannot decompress a Snappy stream: it is truncated');
}

function noHeader(): SnappyError {
  return new SnappyError('Cannot decompress a Snappy stream: it does not begin with a header');
}
