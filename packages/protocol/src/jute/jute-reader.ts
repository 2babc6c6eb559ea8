import { JuteError } from './jute-error.ts';
import { decodeUtf8 } from './utf8.ts';

const two32 = 4294967296;

/**
 * Decodes jute values from a range of bytes. Every read is bounds-checked and throws `JuteError`. A
 * length is checked against the remaining bytes before memory is allocated.
 *
 * The encoding: ZooKeeper's `BinaryInputArchive.java`.
 */
export class JuteReader {
  /** The input. Buffers returned by `readBuffer` are views of it. */
  bytes: Uint8Array = empty;
  /** Offset of the next read. */
  position = 0;
  /** End of the range. */
  end = 0;
  /** A view of all of `bytes`. */
  view: DataView = emptyView;

  constructor(bytes?: Uint8Array, start = 0, end?: number) {
    if (bytes !== undefined) this.reset(bytes, start, end ?? bytes.length);
  }

  /** Sets the range to `bytes[start, end)`, so that a reader can be reused. */
  reset(bytes: Uint8Array, start: number, end: number): this {
    if (bytes !== this.bytes) {
      this.bytes = bytes;
      this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    }
    // One offset that V8 stores as a double would slow down all readers.
    this.position = start | 0;
    this.end = end | 0;
    return this;
  }

  /** Number of bytes that have not been read. */
  get remaining(): number {
    return this.end - this.position;
  }

  readByte(): number {
    const at = this.#take(1);
    return this.view.getInt8(at);
  }

  /** Reads one byte; every nonzero value is true. */
  readBoolean(): boolean {
    return this.readByte() !== 0;
  }

  readInt(): number {
    const at = this.#take(4);
    return this.view.getInt32(at);
  }

  /**
   * Reads a 64-bit integer as a double. Values beyond ±2^53 are rounded, which keeps their order.
   */
  readLongAsDouble(): number {
    const at = this.#take(8);
    return this.view.getInt32(at) * two32 + this.view.getUint32(at + 4);
  }

  /** Reads a 64-bit integer that must be within ±2^53: a zxid or a time. */
  readSafeLong(): number {
    const value = this.readLongAsDouble();
    if (!Number.isSafeInteger(value)) {
      throw new JuteError(`Cannot read a zxid or a time: the value is about ${value}, above 2^53`);
    }
    return value;
  }

  /** Reads a buffer as a view of the input, or null when its length is -1. Copy it to keep it. */
  readBuffer(): Uint8Array | null {
    const length = this.readInt();
    if (length === -1) return null;
    const at = this.#takeCounted(length);
    return this.bytes.subarray(at, at + length);
  }

  /**
   * Skips a buffer or a string.
   *
   * @returns its length, -1 for null. It ends at `position`
   */
  skipBuffer(): number {
    const length = this.readInt();
    if (length !== -1) this.#takeCounted(length);
    return length;
  }

  /**
   * Reads a string, or null when its length is -1. Malformed UTF-8 is decoded to U+FFFD: see
   * `decodeUtf8`.
   */
  readNullableString(): string | null {
    const length = this.readInt();
    if (length === -1) return null;
    const at = this.#takeCounted(length);
    return decodeUtf8(this.bytes, at, at + length);
  }

  /** Reads a string that must not be null. */
  readString(): string {
    const value = this.readNullableString();
    if (value === null) throw new JuteError('Cannot read a string: it is null');
    return value;
  }

  /**
   * Reads the count of a vector, -1 for null. Lower counts are empty vectors, as in Java
   * (`BinaryInputArchive.BinaryIndex`).
   *
   * @param elementBytesMin the minimum size of an element, to reject counts that the input cannot
   * contain
   */
  readVectorCount(elementBytesMin: number): number {
    const count = this.readInt();
    if (count < 0) return count === -1 ? -1 : 0;
    if (count * elementBytesMin > this.remaining) {
      throw new JuteError(
        `Cannot read a vector: the count is ${count}, but only ${this.remaining} bytes are left`,
      );
    }
    return count;
  }

  #take(length: number): number {
    const at = this.position;
    if (at + length > this.end) throw this.#lengthError(length);
    this.position = at + length;
    return at;
  }

  #takeCounted(length: number): number {
    if (length < 0) throw this.#lengthError(length);
    return this.#take(length);
  }

  /** If both callers formatted the length, V8 would do it ahead of their checks, for every read. */
  #lengthError(length: number): JuteError {
    if (length < 0) return new JuteError(`Cannot read a buffer: the length is ${length}`);
    return new JuteError(`Cannot read ${length} bytes: only ${this.end - this.position} are left`);
  }
}

const empty = new Uint8Array(0);
const emptyView = new DataView(empty.buffer);
