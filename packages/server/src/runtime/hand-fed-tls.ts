import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { createSecureContext, TLSSocket } from 'node:tls';
import { serverLimits } from '../base/limits.ts';
import { readAtOnce } from './read-at-once.ts';
import { setReceiver } from './static-buffer-socket.ts';

/** A TLS socket that gets the bytes of its connection from the caller, until `release`. */
export interface FedTls {
  readonly secured: TLSSocket;
  /**
   * Returns a copy of the bytes that have arrived; null if there are none yet. It is empty when no
   * more can be read here: at their end, and on Windows, whose sockets have no descriptors.
   *
   * @throws the error of the connection
   */
  read(): Buffer | null;
  /** Passes bytes to OpenSSL, which does all its work on them during the call. */
  feed(bytes: Buffer): void;
  /** Lets the socket read by itself from now on. */
  release(): void;
}

/** Starts the server's side of a handshake over a stream. */
export type StartTls = (stream: Duplex) => TLSSocket;

/**
 * Keeps a TLS socket from reading its connection, so that the caller can pass the bytes to OpenSSL.
 * Node has no public way to do so. A stream in JavaScript between the two could never be removed,
 * and would cost each later record a third of its processor time.
 */
export class HandFedTls implements FedTls {
  static #hasParts: boolean | undefined;
  readonly secured: TLSSocket;

  /** Whether this Node has all that is needed for this connection. */
  static supports(plain: Socket): boolean {
    HandFedTls.#hasParts ??= canFeedByHand(sampleTlsSocket());
    const hasDescriptor = (handleOf(plain)?.fd ?? -1) >= 0;
    return HandFedTls.#hasParts && (hasDescriptor || process.platform === 'win32');
  }

  constructor(plain: Socket, startTls: StartTls) {
    this.secured = startTls(plain);
    setReceiver(plain, null);
    for (const handle of [plain, this.secured].map(handleOf)) {
      if (handle === null) continue;
      handle.readStop();
      handle.reading = false;
      handle.readStart = stayStopped;
    }
  }

  read(): Buffer | null {
    const descriptor = handleOf(this.secured)?.fd ?? -1;
    if (descriptor < 0) return Buffer.alloc(0);
    const count = readAtOnce(descriptor, scratch, scratch.length);
    return count === null ? null : Buffer.from(scratch.subarray(0, count));
  }

  feed(bytes: Buffer): void {
    if (bytes.length > 0) handleOf(this.secured)?.receive(bytes);
  }

  release(): void {
    const handle = handleOf(this.secured);
    if (handle === null) return;
    handle.readStart = (Object.getPrototypeOf(handle) as Handle).readStart;
    if (handle.reading) handle.readStart();
  }
}

/** Whether a TLS socket has the private parts that `HandFedTls` uses. */
export function canFeedByHand(secured: Socket): boolean {
  const handle = handleOf(secured);
  if (typeof handle?.fd !== 'number' || !('reading' in handle)) return false;
  const methods = ['receive', 'readStart', 'readStop'] as const;
  return methods.every((name) => typeof handle[name] === 'function');
}

/** Creates a TLS socket without a connection, whose parts can be examined in this tick. */
export function sampleTlsSocket(): TLSSocket {
  // Without `ca`, Node would load all its root certificates.
  const socket = new TLSSocket(new Socket(), { secureContext: createSecureContext({ ca: [] }) });
  process.nextTick(() => socket.destroy());
  return socket.on('error', () => {});
}

interface Handle {
  readonly fd: number;
  /** Whether the stream wants to read. */
  reading: boolean;
  readStart: () => number;
  readStop(): number;
  receive(bytes: Buffer): void;
}

function handleOf(socket: Socket): Handle | null {
  return (socket as { _handle?: Handle | null })._handle ?? null;
}

const scratch = new Uint8Array(serverLimits.readBufferBytes);

function stayStopped(): number {
  return 0;
}
