import { assert, asZxid, type Zxid } from '@meerkat/protocol';
import { adler32 } from '../../base/checksums.ts';
import type { Disk, ReadableFile } from '../../base/ports.ts';
import { defaultThresholds, type Thresholds } from '../../base/thresholds.ts';
import { simdFor } from '../../simd/simd-checksums.ts';
import {
  bodyBytesMin,
  fileHeaderBytes,
  logMagic,
  recordEnd,
  recordHeadBytes,
  zxidInBody,
} from './log-format.ts';

/**
 * The bytes after the last readable record of a log file:
 *
 * | end | content |
 * |---|---|
 * | `empty` | a file without a header: no bytes, part of a header, or zeros |
 * | `clean` | the end of the file, or a checksum and length of zero (padding) |
 * | `partial` | an incomplete record, or one that does not end with 'B' |
 * | `mismatch` | a complete record with a wrong checksum, or with a zxid beyond 2^53 |
 * | `foreign` | a header that is not that of a log |
 */
export type LogFileEnd = 'empty' | 'clean' | 'partial' | 'mismatch' | 'foreign';

/** The methods of a disk that a reader uses. */
export type LogSource = Pick<Disk, 'sizeBytes' | 'openForReading' | 'readRange'>;

const two32 = 4294967296;

/**
 * Reads the records of a log file in order. The body of the current record is `bytes[start, end)`.
 * Checks the length of a record against the file before allocating anything, because it may be
 * damaged.
 */
export class LogFileReader {
  bytes: Uint8Array;
  /** Start of the record's body in `bytes`. */
  start = 0;
  /** End of the record's body. */
  end = 0;
  /** The record's zxid. */
  zxid: Zxid = asZxid(-1);
  /** Offset of the record in the file; after the last one, the offset behind it. */
  offset = 0;
  /** Number of the record in the file, starting at 0; after the last one, the number of records. */
  record = -1;
  /** Why `next` has returned false. */
  ending: LogFileEnd = 'clean';
  /** Whether the file then has bytes left, but too few for a record or for padding. */
  endsInRecord = false;

  readonly #file: ReadableFile;
  readonly #fileBytes: number;
  readonly #scalarRecords: number;
  #view: DataView;
  /** File offset of `bytes[0]`. */
  #base = 0;
  /** Number of bytes in the buffer. */
  #filled = 0;
  /** The records from the current one up to this file offset have correct checksums. */
  #verifiedTo = 0;
  #ended = false;

  /**
   * @param from offset and number of the first record to read
   * @throws DiskError when the file cannot be opened
   */
  constructor(
    disk: LogSource,
    path: string,
    from: { offset: number; record: number } | null = null,
    limits: Thresholds = defaultThresholds,
  ) {
    this.#scalarRecords = limits.logScalarRecords;
    this.#fileBytes = disk.sizeBytes(path);
    this.bytes = new Uint8Array(
      Math.max(fileHeaderBytes, Math.min(limits.readWindowBytes, this.#fileBytes)),
    );
    this.#view = new DataView(this.bytes.buffer);
    if (from === null || from.record <= 0) {
      this.#file = disk.openForReading(path, 'none');
    } else {
      this.#file = new FileFromOffset(disk, path, from.offset);
      this.#base = from.offset;
      this.end = -1;
      this.record = from.record - 1;
    }
  }

  /**
   * Moves to the next record. Returns false at the end; `ending` then tells why.
   *
   * @param isChecked whether to verify the checksum; skipping that is ten times as fast
   */
  next(isChecked = true): boolean {
    assert(!this.#ended, 'a log file is not read beyond its end');
    if (this.record === -1 && !this.#readHeader()) return false;
    const offset = this.record === -1 ? fileHeaderBytes : this.#afterRecord();
    this.offset = offset;
    this.record++;
    if (!this.#have(offset, recordHeadBytes)) {
      this.endsInRecord = offset < this.#fileBytes;
      return this.#endWith(this.#restIsZero(offset) ? 'clean' : 'partial');
    }
    const at = offset - this.#base;
    const checksumHigh = this.#view.getInt32(at);
    const checksum = this.#view.getInt32(at + 4);
    const length = this.#view.getInt32(at + 8);
    if (length === 0 && checksum === 0 && checksumHigh === 0) return this.#endWith('clean');
    if (length <= 0 || offset + recordHeadBytes + length + 1 > this.#fileBytes) {
      // A torn head has zeros in place of some bytes, so it never states too great a length.
      this.endsInRecord = length > 0 && checksumHigh === 0 && offset < this.#fileBytes;
      return this.#endWith('partial');
    }
    if (!this.#have(offset, recordHeadBytes + length + 1)) return this.#endWith('partial');
    this.start = offset - this.#base + recordHeadBytes;
    this.end = this.start + length;
    if (this.bytes[this.end] !== recordEnd) return this.#endWith('partial');
    const right = checksumHigh === 0 && (!isChecked || offset < this.#verifiedTo || this.#verify());
    if (!right || length < bodyBytesMin) return this.#endWith('mismatch');
    const zxidAt = this.start + zxidInBody;
    const zxid = this.#view.getInt32(zxidAt) * two32 + this.#view.getUint32(zxidAt + 4);
    if (!Number.isSafeInteger(zxid)) return this.#endWith('mismatch');
    this.zxid = asZxid(zxid);
    return true;
  }

  /** Whether the checksum of the current record is correct, if `next` has not verified it. */
  get isSound(): boolean {
    const checksum = this.#view.getUint32(this.start - recordHeadBytes + 4);
    return adler32(this.bytes, this.start, this.end) === checksum;
  }

  /** Closes the file. May be called again. */
  close(): void {
    if (this.#base < 0) return;
    this.#base = -1;
    this.#ended = true;
    this.#file.close();
  }

  /** Verifies the checksum of the current record, and if that is cheap, those of the next ones. */
  #verify(): boolean {
    const at = this.start - recordHeadBytes;
    const simd = this.record < this.#scalarRecords ? null : simdFor(this.#filled - at);
    const end = simd?.verifyRecords(this.bytes, at, this.#filled) ?? at;
    this.#verifiedTo = this.#base + end;
    return end > at || this.isSound;
  }

  #readHeader(): boolean {
    const whole = this.#have(0, fileHeaderBytes);
    if (whole && this.#view.getInt32(0) === logMagic) return true;
    this.record = 0;
    const length = Math.min(this.#filled, fileHeaderBytes);
    const zero = isZero(this.bytes, 0, length);
    const beginning = !whole && beginsLikeHeader(this.bytes, length);
    return this.#endWith(zero || beginning ? 'empty' : 'foreign');
  }

  #afterRecord(): number {
    return this.#base + this.end + 1;
  }

  /**
   * Fills `bytes` with `count` bytes from file offset `offset`. Returns false when the file ends
   * before.
   */
  #have(offset: number, count: number): boolean {
    let at = offset - this.#base;
    if (at + count <= this.#filled) return true;
    this.bytes.copyWithin(0, at, this.#filled);
    this.#filled -= at;
    this.#base = offset;
    at = 0;
    if (count > this.bytes.length) this.#grow(count);
    while (this.#filled < count) {
      const room = this.bytes.length - this.#filled;
      const read = this.#file.read(this.bytes, this.#filled, room);
      if (read === 0) return false;
      this.#filled += read;
    }
    return true;
  }

  #grow(count: number): void {
    const grown = new Uint8Array(Math.max(count, 2 * this.bytes.length));
    grown.set(this.bytes.subarray(0, this.#filled));
    this.bytes = grown;
    this.#view = new DataView(grown.buffer);
  }

  /** Whether the bytes after the last record, too few for another one, are all zero. */
  #restIsZero(offset: number): boolean {
    return isZero(this.bytes, offset - this.#base, this.#filled);
  }

  #endWith(ending: LogFileEnd): false {
    this.ending = ending;
    this.#ended = true;
    return false;
  }
}

/** A file that is read from an offset on. */
class FileFromOffset implements ReadableFile {
  readonly #disk: LogSource;
  readonly #path: string;
  #position: number;

  constructor(disk: LogSource, path: string, position: number) {
    this.#disk = disk;
    this.#path = path;
    this.#position = position;
  }

  read(target: Uint8Array, offset: number, length: number): number {
    const bytes = this.#disk.readRange(this.#path, this.#position, length);
    target.set(bytes, offset);
    this.#position += bytes.length;
    return bytes.length;
  }

  close(): void {}
}

/** Whether `bytes[start, end)` are all zero. */
export function isZero(bytes: Uint8Array, start: number, end: number): boolean {
  for (let i = start; i < end; i++) if (bytes[i] !== 0) return false;
  return true;
}

/** Whether the available bytes can be the start of a header. */
function beginsLikeHeader(bytes: Uint8Array, length: number): boolean {
  for (let i = 0; i < Math.min(4, length); i++) {
    if (bytes[i] !== ((logMagic >>> (24 - 8 * i)) & 0xff)) return false;
  }
  return true;
}
