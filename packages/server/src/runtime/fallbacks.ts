import type { Socket } from 'node:net';
import type { Log } from '../logging/log.ts';
import { canFeedByHand, sampleTlsSocket } from './hand-fed-tls.ts';
import { readBufferSymbols, usesStaticBuffer } from './static-buffer-socket.ts';

/**
 * Logs, once for each, the private parts of Node that this version lacks. All threads run the same
 * version, so the main thread checks for them. `IoThreadPool` logs a failure of `SocketChannel`.
 */
export class Fallbacks {
  readonly #log: Log;
  #hasCheckedAccepted = false;

  constructor(log: Log) {
    this.#log = log;
  }

  /** Checks a socket of `acceptSockets`. */
  checkAccepted(socket: Socket): void {
    if (!this.#hasCheckedAccepted && !usesStaticBuffer(socket)) {
      this.#warn('read into a shared buffer', 'Each read allocates memory, which is slower');
    }
    this.#hasCheckedAccepted = true;
  }

  /** Checks the parts that TLS uses. Call it once. */
  checkTls(socket: Socket = sampleTlsSocket()): void {
    if (!canFeedByHand(socket)) {
      this.#warn(
        'pass a handshake to OpenSSL',
        'The server uses ordinary TLS sockets, which have the same limits but are slower',
      );
    }
    if (readBufferSymbols(socket) === null) {
      this.#warn('decrypt into a shared buffer', 'Each read allocates memory, which is slower');
    }
    if (typeof Reflect.get(socket, '_writev') !== 'function') {
      this.#warn('give each reply a TLS record', 'kazoo and the C client may get replies late');
    }
  }

  #warn(what: string, consequence: string): void {
    this.#log.warn(
      `Cannot ${what}: Node.js ${process.version} lacks a private part that Meerkat uses. Use an earlier Node.js, or the single executable. ${consequence}`,
    );
  }
}
