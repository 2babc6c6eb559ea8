import { readSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { serverLimits } from '../base/limits.ts';
import { type StreamHandle, socketOver } from './static-buffer-socket.ts';

/** Receives the connections of a server, each in two steps. */
export interface Acceptor {
  /**
   * Returns whether the connection is worth a socket. Otherwise it is closed.
   *
   * @param received the bytes that the peer has sent so far, valid during the call
   * @param hasEnded whether the peer has closed its side behind them, or reset the connection
   */
  wants(received: Buffer, hasEnded: boolean): boolean;
  /** Takes over a socket and the bytes that were read from it. It may read on after this tick. */
  onSocket(socket: Socket, received: Buffer): void;
}

/**
 * Passes the connections of a listening server to an acceptor. A `Socket` is the dearest part of a
 * new connection, and Node's own cannot read into the shared buffer. So this takes each handle
 * before Node does. If a version of Node lacks the private parts for that, its sockets are passed,
 * with nothing read.
 *
 * @param server created with `pauseOnConnect`
 */
export function acceptSockets(server: Server, acceptor: Acceptor): void {
  server.on('connection', (socket) => {
    if (acceptor.wants(noBytes, false)) acceptor.onSocket(socket, noBytes);
    else socket.destroy();
  });
  const listening = (server as { _handle?: ListeningHandle | null })._handle;
  const ordinary = listening?.onconnection;
  if (!listening || typeof ordinary !== 'function') return;
  listening.onconnection = (error, handle) => {
    if (typeof handle?.useUserBuffer !== 'function') return ordinary.call(listening, error, handle);
    const { received, hasEnded } = readArrived(handle.fd);
    if (acceptor.wants(received, hasEnded))
      acceptor.onSocket(socketOver(handle), Buffer.from(received));
    else handle.close();
  };
}

/** Reads what has arrived, as far as it fits. Sockets on Windows have no descriptors to read. */
function readArrived(descriptor: number): { received: Buffer; hasEnded: boolean } {
  let length = 0;
  let hasEnded = false;
  try {
    while (descriptor >= 0 && !hasEnded && length < scratch.length) {
      const count = readSync(descriptor, scratch, length, scratch.length - length, null);
      length += count;
      hasEnded = count === 0;
    }
  } catch (error) {
    hasEnded = (error as NodeJS.ErrnoException).code === 'ECONNRESET';
  }
  return { received: scratch.subarray(0, length), hasEnded };
}

interface ListeningHandle {
  /** Without a handle after an error. */
  onconnection?: (error: number, handle?: AcceptedHandle) => void;
}

interface AcceptedHandle extends StreamHandle {
  readonly fd: number;
  close(): void;
}

const scratch = Buffer.alloc(serverLimits.readAtAcceptBytesMax);
const noBytes = Buffer.alloc(0);
