import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { StreamReceiver } from '../../base/client-stream.ts';
import type { FedTls, StartTls } from '../../runtime/hand-fed-tls.ts';
import { startReading } from '../../runtime/static-buffer-socket.ts';

/**
 * The fallback for `HandFedTls`: an ordinary TLS socket over a stream in JavaScript, which relays
 * the bytes of the connection for its whole life. It needs no private part of Node.
 */
export class RelayedTls implements FedTls, StreamReceiver {
  readonly secured: TLSSocket;
  readonly #plain: Socket;
  readonly #relay: Duplex;
  /** The results for `read`; null after `release`. The connection is paused while there is one. */
  #arrived: Buffer[] | null = [];

  constructor(plain: Socket, startTls: StartTls) {
    this.#plain = plain;
    this.#relay = new Duplex({
      read: () => {
        if (this.#arrived === null) plain.resume();
      },
      writev: (writes, done) => {
        plain.write(Buffer.concat(writes.map(({ chunk }) => chunk as Buffer)), () => done());
      },
      final: (done) => void plain.end(() => done()),
    });
    this.secured = startTls(this.#relay).once('close', () => plain.destroy());
    plain.on('error', (error) => this.secured.destroy(error));
    startReading(plain, this);
  }

  read(): Buffer | null {
    const bytes = this.#arrived?.shift() ?? null;
    if (bytes === null) this.#plain.resume();
    return bytes;
  }

  feed(bytes: Buffer): void {
    if (bytes.length > 0) this.#relay.push(bytes);
  }

  release(): void {
    const arrived = this.#arrived ?? [];
    this.#arrived = null;
    for (const bytes of arrived) this.feed(bytes);
    if (this.#plain.readableEnded) this.#relay.push(null);
    else this.#plain.resume();
  }

  onBytes(bytes: Uint8Array, end: number): void {
    const copy = Buffer.from(bytes.subarray(0, end));
    this.#arrived?.push(copy);
    if (this.#arrived !== null || !this.#relay.push(copy)) this.#plain.pause();
  }

  onEnd(): void {
    if (this.#arrived === null) this.#relay.push(null);
    else this.#arrived.push(Buffer.alloc(0));
  }

  onDrain(): void {}

  onClose(): void {
    this.secured.destroy();
  }
}
