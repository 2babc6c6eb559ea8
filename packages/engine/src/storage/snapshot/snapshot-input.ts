import { JuteError } from '@meerkat/protocol';
import { adler32, adler32Seed } from '../../base/checksums.ts';
import type { ReadableFile } from '../../base/ports.ts';

/** Size for a small snapshot. A larger one gets the whole window with its second read. */
const firstWindowBytes = 32 * 1024;
const two32 = 4294967296;

/**
 * A moving window over an uncompressed snapshot: `bytes[position, filled)` was read from the file
 * and not taken yet. Computes the checksum of everything taken. Throws `JuteError` when the file
 * ends early, or states lengths above `itemBytesMax`.
 */
export class SnapshotInput {
  bytes: Uint8Array;
  view: DataView;
  position = 0;
  /** Limit for a string or buffer, bytes. */
  readonly itemBytesMax: number;

  readonly #file: ReadableFile;
  readonly #windowBytes: number;
  #filled = 0;
  /** File offset of `bytes[0]`. */
  #base = 0;
  /** Offset in `bytes` up to which the checksum was computed. */
  #summed = 0;
  #checksum: number = adler32Seed;

  constructor(file: ReadableFile, itemBytesMax: number, windowBytes: number) {
    this.bytes = new Uint8Array(Math.min(firstWindowBytes, Math.ceil(windowBytes / 2)));
    this.view = new DataView(this.bytes.buffer);
    this.#windowBytes = windowBytes;
    this.#file = file;
    this.itemBytesMax = itemBytesMax;
  }

  /** Number of bytes in `bytes`. */
  get filled(): number {
    return this.#filled;
  }

  /** Offset in the uncompressed file. */
  get offset(): number {
    return this.#base + this.position;
  }

  /** Returns the Adler-32 of everything before `position`. */
  checksum(): number {
    this.#sumUpTo(this.position);
    return this.#checksum;
  }

  /**
   * Returns the Adler-32 of everything before `position` plus `count` more bytes, which must be in
   * the window.
   */
  checksumAhead(count: number): number {
    return adler32(this.bytes, this.position, this.position + count, this.checksum());
  }

  /**
   * Fills `bytes` with `count` more bytes from `position`. Returns false when the file ends before.
   */
  has(count: number): boolean {
    if (this.position + count <= this.#filled) return true;
    const isSmall = this.#filled === this.bytes.length && this.#filled < this.#windowBytes;
    this.#sumUpTo(this.position);
    this.bytes.copyWithin(0, this.position, this.#filled);
    this.#filled -= this.position;
    this.#base += this.position;
    this.position = 0;
    this.#summed = 0;
    if (isSmall) this.#grow();
    while (this.#filled < count) {
      // The count may come from a damaged length, so the window grows only with what the file has.
      if (this.#filled === this.bytes.length) this.#grow();
      const read = this.#file.read(this.bytes, this.#filled, this.bytes.length - this.#filled);
      if (read === 0) return false;
      this.#filled += read;
    }
    return true;
  }

  /** Like `has`, but throws when the file ends before. */
  need(count: number): void {
    if (!this.has(count)) throw new JuteError(`The file ends within the next ${count} bytes`);
  }

  readInt(): number {
    this.need(4);
    this.position += 4;
    return this.view.getInt32(this.position - 4);
  }

  /** Reads a long, rounded above 2^53. */
  readLongAsDouble(): number {
    const high = this.readInt();
    return high * two32 + (this.readInt() >>> 0);
  }

  /** Skips a string or buffer. */
  skipCounted(): void {
    const length = this.readInt();
    if (length < -1 || length > this.itemBytesMax) {
      throw new JuteError(`A string or buffer has the length ${length}`);
    }
    this.need(Math.max(0, length));
    this.position += Math.max(0, length);
  }

  #sumUpTo(position: number): void {
    if (position === this.#summed) return;
    this.#checksum = adler32(this.bytes, this.#summed, position, this.#checksum);
    this.#summed = position;
  }

  #grow(): void {
    const grown = new Uint8Array(Math.max(this.#windowBytes, 2 * this.bytes.length));
    grown.set(this.bytes.subarray(0, this.#filled));
    this.bytes = grown;
    this.view = new DataView(grown.buffer);
  }
}
