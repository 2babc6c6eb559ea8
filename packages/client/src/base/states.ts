import type { SessionId } from './ids.ts';

/**
 * The state of a client. It starts as `connecting`; `expired`, `closed` and `authFailed` are final.
 *
 * ```
 * connecting ──> connected | connectedReadOnly    a server accepted the session
 * connected, connectedReadOnly ──> disconnected   connection lost, the client reconnects
 * disconnected ──> connected | connectedReadOnly  the session resumes (a new one starts if only a
 *                                                 read-only server knew it)
 * disconnected ──> expired                        reported by a server, or no server was reached
 *                                                 for 4/3 of the session timeout
 * connecting ──> expired                          the session of option `session` has expired
 * any state but final ones ──> authFailed         a server rejected the credentials
 * any state but final ones ──> closed             `close()`
 * ```
 *
 * While `disconnected`, the session may have expired without the client's knowledge: the holder of
 * a lock must stop its work.
 */
export type ConnectionState =
  | ConnectingState
  | ConnectedState
  | DisconnectedState
  | ExpiredState
  | ClosedState
  | AuthFailedState;

/** No server has accepted the session yet. The client tries all servers in turn without end. */
export interface ConnectingState {
  readonly status: 'connecting';
}

/** A server serves the session; read-only when that server has no quorum. */
export interface ConnectedState {
  readonly status: 'connected' | 'connectedReadOnly';
  /** The session's id, as in ZooKeeper's logs and in `ephemeralOwner`. */
  readonly sessionId: SessionId;
  /** The session timeout granted by the server, ms. */
  readonly sessionTimeoutMs: number;
  /** The server, `host:port`. */
  readonly server: string;
  /** True when the session is older than this connection. */
  readonly resumed: boolean;
}

/** The connection was lost; the client is reconnecting. */
export interface DisconnectedState {
  readonly status: 'disconnected';
  /** The reason. */
  readonly cause: Error;
}

/** The session has expired, and its ephemeral znodes and watches with it. Open a new client. */
export interface ExpiredState {
  readonly status: 'expired';
  /**
   * `server`: a server reported it, or created a new session instead. `client`: no server has
   * sent a message or accepted a TCP connection for 4/3 of the session timeout. If the servers were
   * down, they keep the session and its ephemeral znodes for another timeout after their restart.
   */
  readonly by: 'server' | 'client';
}

/** `close()` was called. */
export interface ClosedState {
  readonly status: 'closed';
}

/** A server rejected the credentials; the client does not reconnect. */
export interface AuthFailedState {
  readonly status: 'authFailed';
  /** The reason, for SASL. */
  readonly cause?: Error;
}

/** True when no other state can follow. */
export function isFinal(state: ConnectionState): boolean {
  return state.status === 'expired' || state.status === 'closed' || state.status === 'authFailed';
}

/** True when a server serves the session. */
export function isConnected(state: ConnectionState): state is ConnectedState {
  return state.status === 'connected' || state.status === 'connectedReadOnly';
}
