import { assert, asZxid, JuteWriter, type Zxid } from '@meerkat/protocol';
import { fileHeaderBytes, writeLogHeader } from './log-format.ts';

/**
 * The records of a group commit, in one reused buffer, and the places where it can be split into
 * parts of a limited size. There is room for a file header in front of the first record.
 */
export class LogGroup {
  readonly writer: JuteWriter = new JuteWriter(4096);
  /** Number of records that are not written yet. */
  count = 0;

  /** Start of the next part to write. */
  #partStart = fileHeaderBytes;
  readonly #parts: Part[] = [];
  #next = 0;

  /** Start of the open part, and its number of records. */
  #openStart = fileHeaderBytes;
  #openCount = 0;
  #openFirstZxid: Zxid = asZxid(-1);
  #openLastZxid: Zxid = asZxid(-1);

  constructor() {
    this.writer.reserve(fileHeaderBytes);
  }

  /** Size of the records that are not written yet, bytes. */
  get pendingBytes(): number {
    return this.writer.length - this.#partStart;
  }

  /** Size of the open part, bytes; 0 when the last record has closed it. */
  get openBytes(): number {
    return this.writer.length - this.#openStart;
  }

  /** Counts the record that ends at the writer's position. */
  add(zxid: Zxid, partBytesMax: number): void {
    if (this.#openCount === 0) this.#openFirstZxid = zxid;
    this.#openLastZxid = zxid;
    this.#openCount++;
    this.count++;
    if (this.openBytes >= partBytesMax) this.seal();
  }

  /** Closes the open part, if it has records. */
  seal(): void {
    if (this.#openCount === 0) return;
    this.#parts.push({
      endOffset: this.writer.length,
      count: this.#openCount,
      firstZxid: this.#openFirstZxid,
      lastZxid: this.#openLastZxid,
    });
    this.#openStart = this.writer.length;
    this.#openCount = 0;
  }

  /** Start of the next part in the writer's bytes. */
  get partStart(): number {
    return this.#partStart;
  }

  /** End of the next part. */
  get partEnd(): number {
    return this.#nextPart.endOffset;
  }

  /** Number of records in the next part. */
  get partCount(): number {
    return this.#nextPart.count;
  }

  get partFirstZxid(): Zxid {
    return this.#nextPart.firstZxid;
  }

  get partLastZxid(): Zxid {
    return this.#nextPart.lastZxid;
  }

  /**
   * Writes a file header directly in front of the next part. The bytes there are unused, or durable
   * already.
   */
  putHeader(start: number): void {
    assert(
      start + fileHeaderBytes === this.#partStart,
      'a header is directly before its records',
      start,
    );
    const length = this.writer.length;
    this.writer.length = start;
    writeLogHeader(this.writer);
    this.writer.length = length;
  }

  /**
   * Removes the next part. With the last one the buffer is emptied, and released if it has grown
   * large.
   */
  dropPart(partBytesMax: number): void {
    this.count -= this.partCount;
    this.#partStart = this.partEnd;
    this.#next++;
    if (this.#next < this.#parts.length) return;
    assert(this.count === 0, 'every record is in a part', this.count);
    this.clear();
    if (this.writer.bytes.length > 4 * partBytesMax) {
      this.writer.bytes = new Uint8Array(partBytesMax);
      this.writer.view = new DataView(this.writer.bytes.buffer);
    }
  }

  /** Removes everything. */
  clear(): void {
    this.count = 0;
    this.#parts.length = 0;
    this.#next = 0;
    this.#openCount = 0;
    this.writer.length = fileHeaderBytes;
    this.#partStart = fileHeaderBytes;
    this.#openStart = fileHeaderBytes;
  }

  get #nextPart(): Part {
    const part = this.#parts[this.#next];
    assert(part !== undefined, 'a log group has parts', this.#next, this.#parts.length);
    return part;
  }
}

/** Records that are written together. */
interface Part {
  readonly endOffset: number;
  readonly count: number;
  readonly firstZxid: Zxid;
  readonly lastZxid: Zxid;
}
