import { JuteReader, OpCode } from '@meerkat/protocol';

/**
 * A request of a client, from its arrival until it is answered, stored or proposed. Objects are
 * reused for all requests: do not keep one.
 */
export class ClientRequest {
  /** Positioned at the record, after the header. */
  readonly reader: JuteReader = new JuteReader();
  /** Offset of the header in `reader.bytes`. */
  start = 0;
  /** Monotonic time of the arrival, ms. */
  receivedMs = 0;
  /** Whether the request has waited for its turn (`WaitingRequests`). */
  wasDeferred = false;
  xid = 0;
  type: OpCode = OpCode.error;

  /**
   * Starts with the request in `bytes[start, end)`. Its header is read only if it is complete:
   * check `hasHeader` before anything else.
   */
  reset(bytes: Uint8Array, start: number, end: number, receivedMs: number): this {
    this.reader.reset(bytes, start, end);
    this.start = start;
    this.receivedMs = receivedMs;
    this.wasDeferred = false;
    if (this.hasHeader) {
      this.xid = this.reader.readInt();
      this.type = this.reader.readInt() as OpCode;
    }
    return this;
  }

  /** Returns the reader, positioned at the record again. */
  rewind(): JuteReader {
    this.reader.position = this.start + requestHeaderBytes;
    return this.reader;
  }

  /** Whether the request is long enough for a header. */
  get hasHeader(): boolean {
    return this.end - this.start >= requestHeaderBytes;
  }

  /** Offset after the request in `reader.bytes`. */
  get end(): number {
    return this.reader.end;
  }
}

/** xid and type. */
export const requestHeaderBytes = 8;
/** Size of the length in front of each frame. */
export const frameLengthBytes = 4;
