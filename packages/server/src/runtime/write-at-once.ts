import { writeSync } from 'node:fs';
import type { Socket } from 'node:net';

/**
 * Writes `bytes[start, end)` to the descriptor of an idle, plain socket. `Socket.write` makes the
 * same system call, but also a request object and a callback in the next tick.
 *
 * @returns the offset of the first byte that is left for `Socket.write`
 */
export function writeAtOnce(socket: Socket, bytes: Uint8Array, start: number, end: number): number {
  const { _handle: handle, encrypted } = socket as SocketParts;
  if (encrypted === true || !socket.writable || socket.writableLength > 0) return start;
  // Windows has no descriptors for sockets.
  const descriptor = handle?.fd ?? -1;
  if (descriptor < 0) return start;
  try {
    return start + writeSync(descriptor, bytes, start, end - start);
  } catch {
    // `Socket.write` waits if the kernel's buffer is full, and ends a broken connection.
    return start;
  }
}

interface SocketParts {
  /** That of a TLS socket has the descriptor of the encrypted connection. */
  readonly _handle?: { readonly fd?: number } | null;
  readonly encrypted?: boolean;
}
