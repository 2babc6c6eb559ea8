/**
 * Skips a REQUEST that is too long for this leader. A server with larger limits may forward one,
 * and Java's servers forward all identities of a client. The start of the packet is kept, so that
 * the leader can refuse this one request and keep the connection.
 */
import { headBytes, type ReceivedPacket, requestHeadBytes } from './quorum-packet.ts';

export class LongRequest {
  /** The packet's head, session, cxid and type, and a null vector of ids. */
  readonly #bytes = new Uint8Array(keptBytes).fill(0xff);
  /** Bytes to skip before the next length. */
  #left: number;
  /** Number of strings in the ids that are not read yet; -1 before the count is known. */
  #stringsLeft = -1;
  /** The length or count that is being read, and how many of its bytes have arrived. */
  #number = 0;
  #numberBytes = 0;

  /**
   * @param start start of the packet in `bytes`; its head, session, cxid and type are complete
   * @param dataBytes length of its data
   */
  constructor(bytes: Uint8Array, start: number, dataBytes: number) {
    this.#bytes.set(bytes.subarray(start, start + headBytes + requestHeadBytes));
    this.#left = dataBytes - requestHeadBytes;
  }

  /** Whether the end of the packet was reached. */
  get isPassed(): boolean {
    return this.#left === 0 && this.#stringsLeft === 0;
  }

  /**
   * Skips further bytes of the packet.
   * @returns the offset where it stopped
   */
  pass(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    while (at < end && !this.isPassed) {
      if (this.#left > 0) {
        const passed = Math.min(this.#left, end - at);
        this.#left -= passed;
        at += passed;
      } else this.#takeByte(bytes[at++] as number);
    }
    return at;
  }

  /** Fills `packet` with the retained start of the request. */
  fill(packet: ReceivedPacket): void {
    packet.bytes = this.#bytes;
    packet.dataStart = headBytes;
    packet.dataEnd = headBytes + requestHeadBytes;
    packet.authStart = packet.dataEnd;
    packet.end = keptBytes;
    packet.isCut = true;
  }

  #takeByte(byte: number): void {
    this.#number = (this.#number << 8) | byte;
    if (++this.#numberBytes < 4) return;
    const number = this.#number;
    this.#numberBytes = 0;
    if (this.#stringsLeft === -1) this.#stringsLeft = 2 * Math.max(0, number);
    else {
      this.#stringsLeft--;
      this.#left = Math.max(0, number);
    }
  }
}

/** Head, session, cxid and type, and a count. */
const keptBytes = headBytes + requestHeadBytes + 4;
