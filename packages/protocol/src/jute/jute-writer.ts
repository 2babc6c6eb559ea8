import { copyBytes } from './copy-bytes.ts';
import { encodeUtf8, utf8Bytes } from './utf8.ts';

const two32 = 4294967296;

/**
 * Encodes jute values into a growing buffer. `clear` keeps the buffer for reuse.
 *
 * The encoding: ZooKeeper's `BinaryOutputArchive.java`.
 */
export class JuteWriter {
  /** The buffer, of which the first `length` bytes are used. Replaced when it grows. */
  bytes: Uint8Array;
  /** A view of all of `bytes`. */
  view: DataView;
  /** Number of written bytes. */
  length = 0;

  constructor(capacityBytes = 1024) {
    this.bytes = new Uint8Array(capacityBytes);
    this.view = new DataView(this.bytes.buffer);
  }

  /** Discards the written bytes and keeps the buffer. */
  clear(): this {
    this.length = 0;
    return this;
  }

  /** The written bytes, as a view that is valid until the next write. */
  written(): Uint8Array {
    return this.bytes.subarray(0, this.length);
  }

  /** A copy of the written bytes. */
  toBytes(): Uint8Array {
    return this.bytes.slice(0, this.length);
  }

  /** Reserves `count` bytes and returns their offset. */
  reserve(count: number): number {
    const at = this.length;
    const end = at + count;
    if (end > this.bytes.length) this.#grow(end);
    this.length = end;
    return at;
  }

  writeByte(value: number): void {
    const at = this.reserve(1);
    this.bytes[at] = value;
  }

  writeBoolean(value: boolean): void {
    this.writeByte(value ? 1 : 0);
  }

  writeInt(value: number): void {
    const at = this.reserve(4);
    this.view.setInt32(at, value);
  }

  /** Writes a 64-bit integer given as a double: a zxid or a time, within ±2^53. */
  writeLongFromDouble(value: number): void {
    const at = this.reserve(8);
    this.view.setInt32(at, Math.floor(value / two32));
    // `|` computes modulo 2^32, which is exact for safe integers.
    this.view.setInt32(at + 4, value | 0);
  }

  /** Writes a 64-bit integer given as two halves. */
  writeLong(hi: number, lo: number): void {
    const at = this.reserve(8);
    this.view.setInt32(at, hi);
    this.view.setInt32(at + 4, lo);
  }

  /** Writes a buffer; null has the length -1. */
  writeBuffer(value: Uint8Array | null): void {
    if (value === null) {
      this.writeInt(-1);
      return;
    }
    this.writeInt(value.length);
    this.writeBytes(value, 0, value.length);
  }

  /** Writes bytes without a length. */
  writeBytes(source: Uint8Array, start: number, end: number): void {
    const count = end - start;
    const at = this.reserve(count);
    if (count <= 48) {
      const target = this.bytes;
      for (let i = 0; i < count; i++) target[at + i] = source[start + i] as number;
    } else {
      this.bytes.set(
        start === 0 && end === source.length ? source : source.subarray(start, end),
        at,
      );
    }
  }

  /** Like `writeBytes`, and faster for a caller that has a view already. */
  writeView(source: DataView, start: number, end: number): void {
    const at = this.reserve(end - start);
    copyBytes(source, start, end, this.view, at);
  }

  /** Writes a string; null has the length -1. */
  writeString(value: string | null): void {
    if (value === null) {
      this.writeInt(-1);
      return;
    }
    const count = utf8Bytes(value);
    this.writeInt(count);
    const at = this.reserve(count);
    encodeUtf8(value, this.bytes, at);
  }

  /** Starts a frame and reserves its length. Returns the argument of `endFrame`. */
  beginFrame(): number {
    return this.reserve(4);
  }

  /** Ends a frame: writes its length at `start`. */
  endFrame(start: number): void {
    this.view.setInt32(start, this.length - start - 4);
  }

  #grow(bytesMin: number): void {
    let capacity = Math.max(64, this.bytes.length);
    while (capacity < bytesMin) capacity *= 2;
    const grown = new Uint8Array(capacity);
    grown.set(this.bytes);
    this.bytes = grown;
    this.view = new DataView(grown.buffer);
  }
}
