import type { Socket } from 'node:net';
import type { Stream, StreamHandler } from '../base/ports.ts';

/** Time limit for sending the remaining bytes after a close, ms. */
const lingerMs = 1000;

/** A stream over a socket of Node, plain or TLS, which is attached later. */
export class SocketStream implements Stream {
  readonly #handler: StreamHandler;
  #socket: Socket | null = null;
  #isClosed = false;

  constructor(handler: StreamHandler) {
    this.#handler = handler;
  }

  get unsentBytes(): number {
    return this.#socket?.writableLength ?? 0;
  }

  /** Sets the socket. @param openEvent after which bytes may be written */
  attach(socket: Socket, openEvent: 'connect' | 'secureConnect'): void {
    const handler = this.#handler;
    let failure: Error | null = null;
    if (openEvent !== 'connect') socket.on('connect', () => handler.onAccepted?.());
    socket.on(openEvent, () => {
      if (!socket.destroyed) handler.onOpen();
    });
    socket.on('data', (chunk: Buffer) => {
      // Views of a plain array are cheaper to create than those of a Buffer.
      handler.onBytes(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
    });
    socket.on('drain', () => handler.onDrained());
    socket.on('error', (error) => {
      failure = error;
    });
    socket.on('close', () => handler.onClosed(failure));
    this.#socket = socket;
  }

  /** Closes the stream, since no socket could be created. */
  fail(cause: Error): void {
    if (!this.#isClosed) this.#handler.onClosed(cause);
  }

  /** True after `close`. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  write(bytes: Uint8Array): boolean {
    const socket = this.#socket;
    if (socket === null) return true;
    // TLS keeps the array for a while. Copying a small one is cheaper than a new buffer for the
    // caller.
    const isCopied = 'encrypted' in socket && bytes.length <= copiedBytesMax;
    socket.write(isCopied ? bytes.slice() : bytes);
    // Node keeps the array only if the system did not accept all bytes at once.
    return isCopied || socket.writableLength === 0;
  }

  close(): void {
    this.#isClosed = true;
    const socket = this.#socket;
    if (socket === null) return;
    socket.removeAllListeners();
    // Ignore late errors, for example of a DNS lookup.
    socket.on('error', () => {});
    if (socket.connecting || socket.writableLength === 0) {
      socket.destroy();
      return;
    }
    socket.destroySoon();
    // A server that has stopped reading must not keep the process alive.
    setTimeout(() => socket.destroy(), lingerMs).unref();
  }
}

const copiedBytesMax = 64 * 1024;
