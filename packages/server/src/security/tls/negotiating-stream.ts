import type { Id } from '@meerkat/protocol';
import type { ClientStream, StreamReceiver } from '../../listener/client-stream.ts';
import type { ClientHandshake } from './client-handshake.ts';

/** The stream of a port that accepts TLS: the plain socket, then the result of a handshake. */
export class NegotiatingStream implements ClientStream {
  readonly #handshake: ClientHandshake;

  constructor(handshake: ClientHandshake) {
    this.#handshake = handshake;
  }

  get secure(): boolean {
    return this.#handshake.stream.secure;
  }

  get identities(): readonly Id[] {
    return this.#handshake.stream.identities;
  }

  get unsentBytes(): number {
    return this.#handshake.stream.unsentBytes;
  }

  get isFull(): boolean {
    return this.#handshake.stream.isFull;
  }

  start(receiver: StreamReceiver): void {
    this.#handshake.listen(receiver);
  }

  send(bytes: Buffer): boolean {
    return this.#handshake.stream.send(bytes);
  }

  setReading(reading: boolean): void {
    this.#handshake.stream.setReading(reading);
  }

  close(): void {
    this.#handshake.stream.close();
  }

  destroy(): void {
    this.#handshake.stream.destroy();
  }
}
