import type { Server, Socket } from 'node:net';
import { readAtOnce } from './read-at-once.ts';
import { type StreamHandle, socketOver } from './static-buffer-socket.ts';

/** A connection that has been accepted. It ends with either `open` or `close`. */
export interface Arrival {
  /** The bytes that were read from it. */
  readonly received: Buffer;
  /** Reads on, and returns whether the peer has closed its side or reset the connection. */
  hasEnded(): boolean;
  /** Returns the address of the peer; empty if that is unknown. */
  address(): string;
  /** Returns its socket, which may read the further bytes after this tick. */
  open(): Socket;
  close(): void;
}

/**
 * Passes on the connections of a listening server before they have a `Socket`. That is the dearest
 * part of a new connection, and Node's own cannot read into the shared buffer. If a version of Node
 * lacks the private parts for this, its sockets are used, and nothing is read before `open`.
 *
 * @param server created with `pauseOnConnect`
 */
export function acceptSockets(server: Server, onArrival: (arrival: Arrival) => void): void {
  server.on('connection', (socket) => {
    socket.on('error', () => {});
    const close = (): void => void socket.destroy();
    const hasEnded = (): boolean => socket.destroyed;
    const address = (): string => socket.remoteAddress ?? '';
    onArrival({ received: noBytes, hasEnded, address, open: () => socket, close });
  });
  const listening = (server as { _handle?: ListeningHandle | null })._handle;
  const ordinary = listening?.onconnection;
  if (!listening || typeof ordinary !== 'function') return;
  listening.onconnection = (error, handle) => {
    if (typeof handle?.useUserBuffer === 'function') onArrival(new ArrivedHandle(handle));
    else ordinary.call(listening, error, handle);
  };
}

class ArrivedHandle implements Arrival {
  received: Buffer = noBytes;
  readonly #handle: AcceptedHandle;
  #hasEnded = false;

  constructor(handle: AcceptedHandle) {
    this.#handle = handle;
  }

  hasEnded(): boolean {
    while (this.#read());
    return this.#hasEnded;
  }

  address(): string {
    const peer = { address: '' };
    this.#handle.getpeername?.(peer);
    return peer.address;
  }

  open(): Socket {
    return socketOver(this.#handle);
  }

  /** A reset is one packet instead of two, and a peer that has left waits for neither. */
  close(): void {
    if (this.#hasEnded) this.#handle.reset();
    else this.#handle.close();
  }

  /** Returns whether bytes have arrived. Sockets on Windows have no descriptors to read. */
  #read(): boolean {
    const { fd } = this.#handle;
    const room = scratch.length - this.received.length;
    if (fd < 0 || room === 0 || this.#hasEnded) return false;
    try {
      const count = readAtOnce(fd, scratch, room);
      this.#hasEnded = count === 0;
      if (!count) return false;
      this.received = Buffer.concat([this.received, scratch.subarray(0, count)]);
      return true;
    } catch {
      this.#hasEnded = true;
      return false;
    }
  }
}

interface ListeningHandle {
  /** Without a handle after an error. */
  onconnection?: (error: number, handle?: AcceptedHandle) => void;
}

interface AcceptedHandle extends StreamHandle {
  readonly fd: number;
  getpeername?(into: { address: string }): number;
  close(): void;
  reset(): void;
}

/** A client's end can be seen only behind its first message, so this has room for a TLS hello. */
const scratch = Buffer.alloc(4096);
const noBytes = Buffer.alloc(0);
