import type { Socket } from 'node:net';
import type { Id } from '@meerkat/protocol';
import type { ClientStream, Expiry, StreamReceiver } from '../base/client-stream.ts';

/** The stream of a port that accepts TLS: the plain socket, then the result of a handshake. */
export class NegotiatingStream implements ClientStream {
  readonly #negotiation: Negotiation;

  constructor(negotiation: Negotiation) {
    this.#negotiation = negotiation;
  }

  get secure(): boolean {
    return this.#negotiation.stream.secure;
  }

  get identities(): readonly Id[] {
    return this.#negotiation.stream.identities;
  }

  get expiry(): Expiry | undefined {
    return this.#negotiation.stream.expiry;
  }

  get certificateClient(): string | undefined {
    return this.#negotiation.stream.certificateClient;
  }

  get unsentBytes(): number {
    return this.#negotiation.stream.unsentBytes;
  }

  get isFull(): boolean {
    return this.#negotiation.stream.isFull;
  }

  get idleSocket(): Socket | null {
    return this.#negotiation.stream.idleSocket ?? null;
  }

  start(receiver: StreamReceiver): void {
    this.#negotiation.listen(receiver);
  }

  send(bytes: Buffer): boolean {
    return this.#negotiation.stream.send(bytes);
  }

  setReading(reading: boolean): void {
    this.#negotiation.stream.setReading(reading);
  }

  close(): void {
    this.#negotiation.stream.close();
  }

  destroy(): void {
    this.#negotiation.stream.destroy();
  }
}

/** The first steps of a connection, which can replace its stream. */
export interface Negotiation {
  /** The current stream. */
  readonly stream: ClientStream;
  /** Starts reading. The receiver gets only the bytes of the final stream. */
  listen(receiver: StreamReceiver): void;
}
