import { open } from 'node:fs/promises';
import { fileHeaderBytes, LogFileReader, type LogSource, recordHeadBytes } from '@meerkat/engine';

/** Divides a log file into blocks, so that it can be read backwards and from any zxid. */
export class LogFileIndex {
  readonly #path: string;
  readonly #limits: IndexLimits;
  /** Each block begins where its predecessor ends, and the last one ends at `#offset`. */
  readonly #blocks: { -readonly [Field in keyof Block]: Block[Field] }[] = [];
  /** The end of the last scan, with success or not. One runs at a time. */
  #lastScan: Promise<void> = Promise.resolve();
  #offset = fileHeaderBytes;
  /** The highest zxid for which a scan is complete. */
  #throughZxid = 0;

  constructor(path: string, limits: IndexLimits) {
    this.#path = path;
    this.#limits = limits;
  }

  /**
   * Returns the blocks, oldest first. They reach up to `zxid` or further, unless the file ends or
   * is damaged before. All records up to `zxid` must have been written. Later ones are not indexed,
   * since they can be incomplete, and can still be replaced.
   */
  async blocksThrough(zxid: number): Promise<readonly Block[]> {
    const scan = this.#lastScan.then(async () => {
      while (this.#throughZxid < zxid) {
        if (!(await this.#scanWindow(zxid))) this.#throughZxid = zxid;
      }
    });
    this.#lastScan = scan.catch(() => {});
    await scan;
    return this.#blocks;
  }

  /** Returns whether further records may follow. */
  async #scanWindow(throughZxid: number): Promise<boolean> {
    const start = this.#offset;
    const window = await this.#readWindow(start);
    const reader = recordReader(window);
    while (reader.next()) {
      if (reader.zxid > throughZxid) return false;
      const bodyOffset = reader.offset + recordHeadBytes;
      const timeMs = window.readUIntBE(bodyOffset + timeInBody + 2, 6);
      this.#add(reader.zxid, timeMs, start + bodyOffset + (reader.end - reader.start) + 1);
      if (reader.zxid === throughZxid) return false;
    }
    return this.#offset > start;
  }

  /** Reads a block's worth of bytes, or the first record if that is longer. */
  async #readWindow(start: number): Promise<Buffer> {
    const window = await readRange(this.#path, start, start + this.#limits.blockBytes);
    if (window.length < recordHeadBytes) return window;
    const bodyBytes = window.readInt32BE(recordHeadBytes - 4);
    const recordBytes = recordHeadBytes + bodyBytes + 1;
    if (recordBytes <= window.length || bodyBytes > this.#limits.recordBytesMax) return window;
    return readRange(this.#path, start, start + recordBytes);
  }

  #add(zxid: number, timeMs: number, end: number): void {
    const start = this.#offset;
    this.#offset = end;
    const last = this.#blocks.at(-1);
    if (last?.lastZxid === zxid - 1 && end - last.start <= this.#limits.blockBytes) {
      last.end = end;
      last.lastZxid = zxid;
      last.earliestMs = Math.min(last.earliestMs, timeMs);
      last.latestMs = Math.max(last.latestMs, timeMs);
      return;
    }
    const range = { firstZxid: zxid, lastZxid: zxid, earliestMs: timeMs, latestMs: timeMs };
    this.#blocks.push({ path: this.#path, start, end, ...range });
  }
}

/** The sizes in which a file is read. */
export interface IndexLimits {
  /** Only a block with a single record is larger. */
  readonly blockBytes: number;
  /** A record that claims to be longer is damaged. */
  readonly recordBytesMax: number;
}

/** Records with consecutive zxids, at the offsets `[start, end)` of a file. */
export interface Block {
  readonly path: string;
  readonly start: number;
  readonly end: number;
  readonly firstZxid: number;
  readonly lastZxid: number;
  /** The range of their times, ms since 1970. */
  readonly earliestMs: number;
  readonly latestMs: number;
}

/** Reads the bytes `[start, end)` of a file; fewer at its end. */
export async function readRange(path: string, start: number, end: number): Promise<Buffer> {
  const file = await open(path);
  try {
    const buffer = Buffer.allocUnsafe(end - start);
    const { bytesRead } = await file.read(buffer, 0, buffer.length, start);
    return buffer.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}

/** Returns a reader for records in memory. On a file it would block the thread and its probes. */
export function recordReader(records: Uint8Array): LogFileReader {
  const source: LogSource = {
    sizeBytes: () => records.length,
    readRange: (_path, position, length) => records.subarray(position, position + length),
    openForReading() {
      throw new Error('records in memory have no file header');
    },
  };
  return new LogFileReader(source, '', { offset: 0, record: 1 });
}

/** Offset of the time in a transaction's header. */
const timeInBody = 20;
