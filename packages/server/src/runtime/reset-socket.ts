import type { Socket } from 'node:net';

/**
 * Closes a socket, and has the kernel drop its unsent bytes. After an ordinary close, it keeps them
 * for minutes. Node cannot reset a TLS socket, but closes it with its private `_parent`.
 */
export function resetSocket(socket: Socket): void {
  try {
    ((socket as { _parent?: Socket | null })._parent ?? socket).resetAndDestroy();
  } catch {
    // It has no TCP handle.
    socket.destroy();
  }
}
