import { readSync } from 'node:fs';
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { serverLimits } from '../base/limits.ts';
import { setReceiver } from './static-buffer-socket.ts';

/**
 * Keeps a TLS socket from reading its connection, so that the caller can pass the bytes to OpenSSL.
 * Node has no public way to do so. A stream in JavaScript between the two could never be removed,
 * and would cost each later record a third of its processor time.
 */
export class HandFedTls {
  readonly #secured: PrivateSocket;

  /** @param plain the socket from which `secured` was made in this tick */
  constructor(plain: Socket, secured: TLSSocket) {
    this.#secured = secured as Socket as PrivateSocket;
    setReceiver(plain, null);
    for (const { _handle: handle } of [plain, secured] as PrivateSocket[]) {
      if (handle === null) continue;
      handle.readStop();
      handle.reading = false;
      handle.readStart = stayStopped;
    }
  }

  /**
   * Returns a copy of the bytes that have arrived; null if there are none yet. It is empty when no
   * more can be read here: at their end, and on Windows, whose sockets have no descriptors.
   *
   * @throws the error of the connection
   */
  read(): Buffer | null {
    const descriptor = this.#secured._handle?.fd ?? -1;
    if (descriptor < 0) return Buffer.alloc(0);
    try {
      return Buffer.from(scratch.subarray(0, readSync(descriptor, scratch)));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return null;
      throw error;
    }
  }

  /** Passes bytes to OpenSSL, which does all its work on them during the call. */
  feed(bytes: Buffer): void {
    if (bytes.length > 0) this.#secured._handle?.receive(bytes);
  }

  /** Lets the socket read by itself from now on. */
  release(): void {
    const handle = this.#secured._handle;
    if (handle === null) return;
    handle.readStart = (Object.getPrototypeOf(handle) as Handle).readStart;
    if (handle.reading) handle.readStart();
  }
}

interface Handle {
  readonly fd: number;
  /** Whether the stream wants to read. */
  reading: boolean;
  readStart: () => number;
  readStop(): number;
  receive(bytes: Buffer): void;
}

interface PrivateSocket extends Socket {
  readonly _handle: Handle | null;
}

const scratch = new Uint8Array(serverLimits.readBufferBytes);

function stayStopped(): number {
  return 0;
}
