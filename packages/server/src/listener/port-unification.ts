import type { Socket } from 'node:net';
import { type ClientStream, type StreamReceiver, tlsFirstByte } from '../base/client-stream.ts';
import { setReceiver } from '../runtime/static-buffer-socket.ts';
import type { Negotiation } from './negotiating-stream.ts';
import { SocketStream } from './socket-stream.ts';

/** Decides by the first byte of a connection whether it is plain or uses TLS. */
export class PortUnification implements Negotiation {
  stream: ClientStream;
  readonly #socket: Socket;
  readonly #startTls: (received: Buffer) => ClientStream;

  /** @param startTls takes over the socket and the bytes that were read from it */
  constructor(socket: Socket, startTls: (received: Buffer) => ClientStream) {
    this.stream = new SocketStream(socket);
    this.#socket = socket;
    this.#startTls = startTls;
  }

  listen(receiver: StreamReceiver): void {
    this.stream.start({
      onBytes: (bytes, end) => {
        const isPlain = bytes[0] !== tlsFirstByte;
        setReceiver(this.#socket, isPlain ? receiver : null);
        if (isPlain) return receiver.onBytes(bytes, end);
        this.stream = this.#startTls(Buffer.from(bytes.subarray(0, end)));
        this.stream.start(receiver);
      },
      onDrain: () => receiver.onDrain(),
      onClose: () => receiver.onClose(),
    });
  }
}
