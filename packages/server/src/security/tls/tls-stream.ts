import type { TLSSocket } from 'node:tls';
import type { Id } from '@meerkat/protocol';
import type { ClientStream, Expiry, StreamReceiver } from '../../base/client-stream.ts';
import { SocketStream } from '../../listener/socket-stream.ts';
import { RecordPerFrame } from '../../runtime/record-per-frame.ts';
import { shareReadBuffer } from '../../runtime/static-buffer-socket.ts';

/** A stream over a TLS socket. It delivers no bytes before `admit`. */
export class TlsStream extends SocketStream implements ClientStream, StreamReceiver {
  override readonly secure: boolean = true;
  override identities: readonly Id[] = [];
  expiry: Expiry | undefined;
  certificateClient: string | undefined;
  #receiver: StreamReceiver | null = null;
  /** Node decrypts all of a read even if the socket is paused meanwhile. The rest waits here. */
  readonly #held: Uint8Array[] = [];
  #isPaused = true;
  /** Whether the end of the client's bytes waits behind held ones. */
  #isEndHeld = false;
  readonly #records: RecordPerFrame;
  readonly #socket: TLSSocket;

  constructor(socket: TLSSocket) {
    super(shareReadBuffer(socket));
    this.#socket = socket;
    this.#records = new RecordPerFrame(socket);
  }

  override start(receiver: StreamReceiver): void {
    this.#receiver = receiver;
    super.start(this);
  }

  /** Starts delivering the bytes of a peer that has passed all checks, to a new receiver. */
  admit(receiver: StreamReceiver | null, identities: readonly Id[]): void {
    this.#receiver = receiver;
    this.identities = identities;
    this.setReading(true);
  }

  protected override write(bytes: Buffer): boolean {
    // OpenSSL copies a write at once, though Node counts it as unsent until the next turn. Writes
    // in the meantime are queued without a copy.
    const isIdle = this.#socket.writableLength === 0;
    if (this.#records.isActive) return this.#records.send(bytes) <= 1 && isIdle;
    return super.write(bytes) || isIdle;
  }

  override setReading(reading: boolean): void {
    this.#isPaused = !reading;
    if (this.#held.length === 0 && !this.#isEndHeld) super.setReading(reading);
    else if (reading) setImmediate(() => this.#deliverHeld());
  }

  onBytes(bytes: Uint8Array, end: number): void {
    this.#records.onRecord(bytes, end);
    if (!this.#isPaused && this.#held.length === 0) {
      this.#receiver?.onBytes(bytes, end);
      return;
    }
    this.#held.push(bytes.slice(0, end));
    super.setReading(false);
  }

  onDrain(): void {
    this.#receiver?.onDrain();
  }

  onEnd(): void {
    this.#isEndHeld = this.#held.length > 0;
    if (this.#isEndHeld) return;
    if (this.#receiver?.onEnd === undefined) setImmediate(() => this.close());
    else this.#receiver.onEnd();
  }

  onClose(): void {
    this.#isEndHeld = false;
    this.#held.length = 0;
    this.#receiver?.onClose();
    this.#receiver = null;
  }

  #deliverHeld(): void {
    while (!this.#isPaused) {
      const bytes = this.#held.shift();
      if (bytes === undefined) return this.#isEndHeld ? this.onEnd() : super.setReading(true);
      this.#receiver?.onBytes(bytes, bytes.length);
    }
  }
}
