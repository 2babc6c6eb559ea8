import type { Id } from '@meerkat/protocol';
import type { ClientStream, Expiry, StreamReceiver } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import type { RecordSender } from './link.ts';
import { Kind } from './records.ts';

const { ioCreditBytes, ioWindowBytes, ioRecordBytesMin } = serverLimits;

/**
 * A stream whose socket is in an I/O thread, where a `Relay` is its counterpart.
 *
 * It behaves like a stream of the engine's thread, and closes once, also when its thread fails.
 *
 * Each side returns credit for the bytes that it has consumed. A paused stream holds the bytes that
 * arrive and returns none, so the relay stops reading after `ioWindowBytes`. The rings themselves
 * never wait for a client.
 */
export class RemoteStream implements ClientStream {
  secure = false;
  identities: readonly Id[] = [];
  expiry: Expiry | undefined;
  certificateClient: string | undefined;
  /** Set if the socket is lent. Otherwise a stream whose socket does not arrive is closed. */
  lender: Lender | null = null;
  readonly #id: number;
  readonly #link: RecordSender;
  #receiver: StreamReceiver | null = null;
  readonly #held: Uint8Array[] = [];
  /** Bytes sent for which no credit has arrived. */
  #sentBytes = 0;
  /** Bytes delivered for which no credit was returned. */
  #deliveredBytes = 0;
  #isPaused = false;
  #isWritable = true;
  /** Whether the client has closed its half of the connection, or the socket was released. */
  #hasEnded = false;
  #onRecalled: ((isReleased: boolean) => void) | null = null;

  constructor(id: number, link: RecordSender) {
    this.#id = id;
    this.#link = link;
  }

  /** Rounded down, because less than a unit of credit is never confirmed. */
  get unsentBytes(): number {
    return this.#sentBytes - (this.#sentBytes % ioCreditBytes);
  }

  get isFull(): boolean {
    return this.#sentBytes >= ioWindowBytes || !this.#isWritable;
  }

  start(receiver: StreamReceiver): void {
    this.#receiver = receiver;
  }

  send(bytes: Buffer): boolean {
    if (!this.#isWritable) return true;
    this.#sentBytes += bytes.length;
    this.#link.send(Kind.bytes, this.#id, bytes);
    return true;
  }

  setReading(reading: boolean): void {
    this.#isPaused = !reading;
    if (reading && (this.#held.length > 0 || this.#hasEnded)) this.#scheduleCatchUp();
  }

  close(): void {
    if (this.#isWritable) this.#closeWith(Kind.end);
  }

  destroy(): void {
    this.#closeWith(Kind.close);
  }

  /**
   * Asks the thread to close its descriptor of a lent socket. Nothing may be sent until it answers
   * or the stream closes. A released stream delivers its remaining bytes, and ends with `onEnd`.
   */
  recall(onAnswer: (isReleased: boolean) => void): void {
    this.#onRecalled = onAnswer;
    this.#link.send(Kind.recall, this.#id);
  }

  /** Handles a record of the relay, except for `Kind.close`. */
  onRecord(kind: number, bytes: Uint8Array, end: number): void {
    if (kind === Kind.bytes) {
      if (!this.#isWritable) return;
      if (this.#isPaused || this.#held.length > 0) this.#held.push(bytes.slice(0, end));
      else this.#deliver(bytes, end);
    } else if (kind === Kind.credit) {
      this.#sentBytes -= ioCreditBytes;
      if (this.unsentBytes === 0) this.#receiver?.onDrain();
    } else if (kind === Kind.missing) {
      if (this.lender === null) this.destroy();
      else this.lender.onMissing();
    } else if (kind === Kind.returned) {
      this.lender?.onReturned(Buffer.from(bytes.subarray(0, end)));
    } else if (kind === Kind.kept) {
      this.#onRecalled?.(false);
    } else {
      if (kind === Kind.released) this.#onRecalled?.(true);
      this.#hasEnded = true;
      this.#scheduleCatchUp();
    }
  }

  /** The thread has stopped responding, or responds again. */
  onStuck(isStuck: boolean): void {
    this.#receiver?.onStuck?.(isStuck);
  }

  /** The socket is closed, or its thread has ended. */
  onSocketClosed(): void {
    this.#isWritable = false;
    this.#sentBytes = 0;
    this.#held.length = 0;
    this.#receiver?.onClose();
  }

  #closeWith(kind: number): void {
    this.#isWritable = false;
    this.#held.length = 0;
    this.#link.send(kind, this.#id);
  }

  #deliver(bytes: Uint8Array, end: number): void {
    this.#deliveredBytes += Math.max(end, ioRecordBytesMin);
    for (; this.#deliveredBytes >= ioCreditBytes; this.#deliveredBytes -= ioCreditBytes)
      this.#link.send(Kind.credit, this.#id);
    this.#receiver?.onBytes(bytes, end);
  }

  #scheduleCatchUp(): void {
    setImmediate(() => {
      while (!this.#isPaused && this.#held.length > 0) {
        const bytes = this.#held.shift() as Uint8Array;
        this.#deliver(bytes, bytes.length);
      }
      // The replies to the last bytes are sent at the end of their turn, which comes first.
      if (!this.#isPaused && this.#hasEnded) setImmediate(() => this.#reportEnd());
    });
  }

  #reportEnd(): void {
    if (this.#receiver?.onEnd === undefined) this.close();
    else this.#receiver.onEnd();
  }
}

/** Has its own descriptor of a socket, and continues with it if the thread has received none. */
export interface Lender {
  /** The stream has to be recalled, even after `close`. */
  onMissing(): void;
  /** Receives the bytes that were sent before the recall, in order. */
  onReturned(bytes: Buffer): void;
}
