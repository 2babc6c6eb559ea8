import type { ClientStream, StreamReceiver } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import { CopyingSender } from './copying-sender.ts';
import type { RecordSender } from './link.ts';
import { Kind, type Notice } from './records.ts';

const { ioCreditBytes, ioWindowBytes, ioRecordBytesMin } = serverLimits;
const sender = new CopyingSender();

/** Connects a stream of an I/O thread to its `RemoteStream` in the engine's thread. */
export class Relay implements StreamReceiver {
  readonly #id: number;
  readonly #link: RelayLink;
  readonly #onClosed: () => void;
  #stream: ClientStream | null = null;
  /** Records that have overtaken the socket. */
  readonly #early: [kind: number, bytes: Uint8Array][] = [];
  /** Bytes received from the client for which no credit has arrived. */
  #receivedBytes = 0;
  /** Bytes given to the stream for which no credit was returned. */
  #sentBytes = 0;
  #isPeerKnown = false;
  #isReleased = false;
  #isMissing = false;

  constructor(id: number, link: RelayLink, onClosed: () => void) {
    this.#id = id;
    this.#link = link;
    this.#onClosed = onClosed;
  }

  /** Starts the stream, once its socket has arrived. */
  start(stream: ClientStream): void {
    this.#stream = stream;
    stream.start(this);
    this.#handleEarly();
  }

  /** Starts if no descriptor was free. A lent socket is still open in the engine's thread. */
  startWithoutSocket(): void {
    this.#isMissing = true;
    this.#link.send(Kind.missing, this.#id);
    this.#handleEarly();
  }

  /** Handles a record of the remote stream. */
  onRecord(kind: number, bytes: Uint8Array, end: number): void {
    const stream = this.#stream;
    if (this.#isMissing) {
      this.#handleWithoutSocket(kind, bytes, end);
    } else if (stream === null) {
      this.#early.push([kind, Buffer.from(bytes.subarray(0, end))]);
    } else if (kind === Kind.bytes) {
      this.#sentBytes += end;
      sender.send(stream, bytes, end);
      // Only a full stream reports when it has sent the rest.
      this.#returnCredit(stream.isFull ? stream.unsentBytes : 0);
    } else if (kind === Kind.credit) {
      this.#receivedBytes -= ioCreditBytes;
      if (this.#receivedBytes < ioWindowBytes) stream.setReading(true);
    } else if (kind === Kind.end) {
      stream.close();
    } else if (kind === Kind.recall) {
      this.#isReleased = stream.unsentBytes === 0 && !stream.isFull;
      if (this.#isReleased) stream.destroy();
      else this.#link.send(Kind.kept, this.#id);
    } else {
      stream.destroy();
    }
  }

  onBytes(bytes: Uint8Array, end: number): void {
    const stream = this.#stream as ClientStream;
    if (!this.#isPeerKnown) {
      this.#isPeerKnown = true;
      const { secure, identities, expiry, certificateClient } = stream;
      this.#link.post({
        type: 'peer',
        stream: this.#id,
        secure,
        identities,
        expiry,
        certificateClient,
      });
    }
    this.#link.send(Kind.bytes, this.#id, bytes, end);
    this.#receivedBytes += Math.max(end, ioRecordBytesMin);
    if (this.#receivedBytes >= ioWindowBytes) stream.setReading(false);
  }

  onDrain(): void {
    this.#returnCredit((this.#stream as ClientStream).unsentBytes);
  }

  onEnd(): void {
    this.#link.send(Kind.end, this.#id);
  }

  onClose(): void {
    this.#link.send(this.#isReleased ? Kind.released : Kind.close, this.#id);
    this.#onClosed();
  }

  #handleEarly(): void {
    for (const [kind, bytes] of this.#early.splice(0)) this.onRecord(kind, bytes, bytes.length);
  }

  #handleWithoutSocket(kind: number, bytes: Uint8Array, end: number): void {
    if (kind === Kind.bytes) return this.#link.send(Kind.returned, this.#id, bytes, end);
    if (kind !== Kind.recall && kind !== Kind.close) return;
    this.#isReleased = kind === Kind.recall;
    // Nothing may follow the last record of a stream, not even for a second early `close`.
    this.#isMissing = false;
    this.onClose();
  }

  #returnCredit(unsentBytes: number): void {
    for (; this.#sentBytes - unsentBytes >= ioCreditBytes; this.#sentBytes -= ioCreditBytes)
      this.#link.send(Kind.credit, this.#id);
  }
}

type RelayLink = RecordSender & { post(notice: Notice<never>): void };
