import type { Writable } from 'node:stream';

/**
 * Gives each frame a TLS record of its own, as the Java server does.
 *
 * kazoo and the C client depend on that. They read one frame and then poll the socket, so a second
 * frame of the same record would wait inside OpenSSL until the reply to the next ping arrives.
 *
 * A record costs a system call. So this ends when the client itself puts two frames in one record:
 * such a client treats TLS as a stream. Those two write each request separately.
 */
export class RecordPerFrame {
  readonly #socket: Writable;
  readonly #received = new FrameEnds();
  readonly #sent = new FrameEnds();
  /** The method with which Node joins the writes that wait. */
  readonly #writev: unknown;
  #isActive = true;

  constructor(socket: Writable) {
    this.#socket = socket;
    this.#writev = Reflect.get(socket, '_writev');
    Reflect.set(socket, '_writev', null);
  }

  /** Whether bytes have to be sent with `send`. */
  get isActive(): boolean {
    return this.#isActive;
  }

  /** Looks at the content of one received record, `bytes[0, end)`. */
  onRecord(bytes: Uint8Array, end: number): void {
    if (!this.#isActive || this.#received.next(bytes, 0, end) === end) return;
    this.#isActive = false;
    Reflect.set(this.#socket, '_writev', this.#writev);
  }

  /** Writes each frame separately. Returns the number of writes. */
  send(bytes: Buffer): number {
    let writes = 0;
    for (let start = 0; start < bytes.length && !this.#socket.destroyed; writes++) {
      const end = this.#sent.next(bytes, start, bytes.length);
      this.#socket.write(bytes.subarray(start, end));
      start = end;
    }
    return writes;
  }
}

/** Finds the ends of frames in a stream. The text of a four-letter word is one very long frame. */
class FrameEnds {
  #lengthBytes = 0;
  #missingBytes = 0;

  /** Skips to the end of the current frame or to `end`, whichever is first, and returns it. */
  next(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    for (; this.#lengthBytes < 4; this.#lengthBytes++) {
      if (at === end) return end;
      this.#missingBytes = this.#missingBytes * 256 + (bytes[at++] as number);
    }
    const skipped = Math.min(this.#missingBytes, end - at);
    this.#missingBytes -= skipped;
    if (this.#missingBytes === 0) this.#lengthBytes = 0;
    return at + skipped;
  }
}
