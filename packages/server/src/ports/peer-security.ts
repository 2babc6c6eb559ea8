import type { Socket } from 'node:net';
import type { DialTarget, ExpectedServer, PeerProtocol } from '@meerkat/engine';

/**
 * Runs TLS and SASL on new sockets between members. A socket that fails is destroyed, and the
 * reason is logged. The callback is not called for it.
 */
export interface PeerSecurity {
  /** Authenticates the peer of an accepted socket, within a time limit. */
  accept(socket: Socket, protocol: PeerProtocol, onDone: (peer: AuthenticatedPeer) => void): void;
  /**
   * Authenticates the peer of a dialled socket, checks its names and sends the hello. Destroy the
   * socket to cancel.
   */
  dial(socket: Socket, target: DialTarget, onDone: (peer: AuthenticatedPeer) => void): void;
  /** Destroys the accepted sockets that are not authenticated yet. */
  close(): void;
}

/** A connection after TLS and SASL. */
export interface AuthenticatedPeer {
  /** The given socket, or the TLS socket above it. The peer may have closed it already. */
  readonly socket: Socket;
  readonly isTls: boolean;
  /** Bytes for the engine that were read from the socket before. */
  readonly received: Uint8Array;
  /** See `PeerNetwork.checkPeer`. Implementations outside Meerkat have this published name. */
  checkClaim(expected: ExpectedServer): string | null;
}
