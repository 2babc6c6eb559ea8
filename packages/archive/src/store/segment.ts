import {
  fileHeaderBytes,
  follows,
  LogFileReader,
  recordHeadBytes,
  timeIn,
  writeLogHeader,
} from '@meerkat/engine';
import { asZxid, formatZxid, JuteError, JuteWriter, type Zxid } from '@meerkat/protocol';
import { memoryFile } from '../base/memory-file.ts';
import { startsWith } from './chunks.ts';

/**
 * Consecutive committed transactions as a log file, without padding. The field `dbid` of its
 * header, which servers ignore, has the zxid before the first one: zxids alone do not show a
 * missing segment at the end of an epoch.
 */
export interface Segment {
  readonly bytes: Uint8Array;
  readonly previousZxid: Zxid;
  readonly firstZxid: Zxid;
  /** The time of the first transaction, ms since 1970. */
  readonly firstTimeMs: number;
  readonly end: LogPosition & { readonly record: Uint8Array };
}

/** A place in a history. */
export interface LogPosition {
  readonly zxid: Zxid;
  /** The transaction with this zxid; null at the snapshot that begins a range. */
  readonly record: Uint8Array | null;
}

/** Makes a segment of records. */
export class SegmentBuilder {
  readonly #writer: JuteWriter;
  readonly #previousZxid: Zxid;
  #firstZxid: Zxid | null = null;
  #lastZxid: Zxid;
  #lastStart = 0;

  /** @param writer is overwritten, and then has the bytes of the segment */
  constructor(previousZxid: Zxid, writer: JuteWriter = new JuteWriter()) {
    this.#writer = writer.clear();
    this.#previousZxid = previousZxid;
    this.#lastZxid = previousZxid;
    this.#writer.writeBytes(header(previousZxid), 0, fileHeaderBytes);
  }

  get sizeBytes(): number {
    return this.#writer.length;
  }

  /** Appends the current record of a reader. */
  add({ bytes, start, end, zxid }: LogFileReader): void {
    this.#firstZxid ??= zxid;
    this.#lastZxid = zxid;
    this.#lastStart = this.sizeBytes + recordHeadBytes;
    this.#writer.writeBytes(bytes, start - recordHeadBytes, end + 1);
  }

  /** Returns the segment; null without records. */
  finish(): Segment | null {
    if (this.#firstZxid === null) return null;
    const bytes = this.#writer.written();
    return {
      bytes,
      previousZxid: this.#previousZxid,
      firstZxid: this.#firstZxid,
      firstTimeMs: timeIn(bytes, fileHeaderBytes + recordHeadBytes),
      end: { zxid: this.#lastZxid, record: bytes.slice(this.#lastStart, -1) },
    };
  }
}

/**
 * Checks the header, the checksums and the zxids of a stored segment.
 *
 * @throws JuteError with the reason
 */
export function parseSegment(bytes: Uint8Array): Segment {
  const previous = bytes.subarray(dbidOffset, fileHeaderBytes).reduce((a, b) => a * 256 + b, 0);
  if (!Number.isSafeInteger(previous) || !startsWith(bytes, header(previous))) {
    throw new JuteError('its header is not that of a log');
  }
  const previousZxid = asZxid(previous);
  const reader = segmentReader(bytes);
  let firstZxid: Zxid | undefined;
  let zxid = previousZxid;
  let lastOffset = 0;
  while (reader.next() && follows(zxid, reader.zxid)) {
    zxid = reader.zxid;
    firstZxid ??= zxid;
    lastOffset = reader.offset;
  }
  if (firstZxid === undefined || reader.offset !== bytes.length) {
    throw new JuteError(`the transaction after ${formatZxid(zxid)} is damaged or missing`);
  }
  const firstTimeMs = timeIn(bytes, fileHeaderBytes + recordHeadBytes);
  const record = bytes.slice(lastOffset + recordHeadBytes, -1);
  return { bytes, previousZxid, firstZxid, firstTimeMs, end: { zxid, record } };
}

/** Returns the transactions in `(afterZxid, throughZxid]`; null if there are none. */
export function sliceSegment(
  whole: Segment,
  afterZxid: number,
  throughZxid: number,
): Segment | null {
  if (afterZxid < whole.firstZxid && throughZxid >= whole.end.zxid) return whole;
  let previousZxid = whole.previousZxid;
  let builder: SegmentBuilder | undefined;
  for (const reader = segmentReader(whole.bytes); reader.next(false); previousZxid = reader.zxid) {
    if (reader.zxid <= afterZxid || reader.zxid > throughZxid) continue;
    builder ??= new SegmentBuilder(previousZxid);
    builder.add(reader);
  }
  return builder?.finish() ?? null;
}

/** Returns a reader for the bytes of a segment. It need not be closed. */
export function segmentReader(bytes: Uint8Array): LogFileReader {
  return new LogFileReader(memoryFile(bytes), '');
}

const dbidOffset = 8;

function header(previousZxid: number): Uint8Array {
  const writer = new JuteWriter(fileHeaderBytes);
  writeLogHeader(writer);
  writer.length = dbidOffset;
  writer.writeLongFromDouble(previousZxid);
  return writer.written();
}
