import {
  type ConnectRequest,
  type JuteReader,
  type JuteWriter,
  readConnectRequest,
  writeConnectResponse,
} from '@meerkat/protocol';
import type { ClientConnection } from '../connections/client-connection.ts';
import { passwordBytes } from '../sessions/public-password.ts';
import type { Session } from '../sessions/session.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';

/** The state of the replica that a handshake depends on. */
export interface HandshakeMode {
  /** Whether only read-only clients are served. */
  readonly isReadOnly: boolean;
}

/** The result of a connection's first frame. */
export type HandshakeOutcome =
  /** The connection is closed without an answer. */
  | { readonly kind: 'refused'; readonly reason: string }
  /** The password is wrong: the answer has a timeout of 0, and the connection is closed. */
  | { readonly kind: 'expired' }
  | { readonly kind: 'renewed'; readonly session: Session }
  /** The write route has to find out whether the session lives. */
  | { readonly kind: 'asked'; readonly idHi: number; readonly idLo: number }
  /** The caller has to propose the createSession of a new session. */
  | { readonly kind: 'new' };

/**
 * Reads a ConnectRequest, and sets the negotiated values of the connection.
 *
 * @throws JuteError when the bytes are not a ConnectRequest
 */
export function readHandshake(
  { config }: ReplicaState,
  connection: ClientConnection,
  reader: JuteReader,
): ConnectRequest {
  const request = readConnectRequest(reader);
  connection.hasReadOnlyField = request.readOnly !== null;
  connection.sessionTimeoutMs = Math.min(
    Math.max(request.timeOut, config.minSessionTimeoutMs),
    config.maxSessionTimeoutMs,
  );
  return request;
}

/** Checks a ConnectRequest (`ZooKeeperServer.processConnectRequest`). */
export function checkHandshake(
  state: ReplicaState,
  request: ConnectRequest,
  mode: HandshakeMode,
): HandshakeOutcome {
  if (mode.isReadOnly && request.readOnly !== true) {
    return {
      kind: 'refused',
      reason: 'there is no leader, and the client does not accept read-only servers',
    };
  }
  if (request.lastZxidSeen > state.lastProcessedZxid) {
    const seen = `0x${request.lastZxidSeen.toString(16)}`;
    const own = `0x${state.lastProcessedZxid.toString(16)}`;
    return {
      kind: 'refused',
      reason: `the client has seen zxid ${seen}, and this server is at ${own}`,
    };
  }
  return checkSession(state, request, mode);
}

function checkSession(
  state: ReplicaState,
  request: ConnectRequest,
  mode: HandshakeMode,
): HandshakeOutcome {
  const { sessionIdHi, sessionIdLo } = request;
  if (sessionIdHi === 0 && sessionIdLo === 0) return checkNewSession(state, mode);
  const session = state.sessions.get(sessionIdHi, sessionIdLo);
  if (mode.isReadOnly && session?.isLocal !== true) {
    // An unknown session may live at another member, because this one may be behind.
    return { kind: 'refused', reason: 'a session can be renewed only by a server with a leader' };
  }
  // ZooKeeper closes the session's other connection before it checks the password. Here a client
  // without the password cannot do that.
  const verdict = state.passwords.check(sessionIdHi, sessionIdLo, request.passwd);
  if (verdict === 'wrong') return { kind: 'expired' };
  if (verdict === 'public') {
    // The session's owner tries again: this member may not have heard of a change yet.
    return session === undefined ? { kind: 'expired' } : { kind: 'refused', reason: computedText };
  }
  const isAlone = state.config.ensemble === null;
  if (session !== undefined && !session.closing && (session.isLocal || isAlone)) {
    return { kind: 'renewed', session };
  }
  return { kind: 'asked', idHi: sessionIdHi, idLo: sessionIdLo };
}

const computedText =
  "it asks for a session with the password that follows from its id, not with the session's own";

/** Without a leader, only local sessions can be created. */
function checkNewSession(
  { config }: ReplicaState,
  { isReadOnly }: HandshakeMode,
): HandshakeOutcome {
  if (!isReadOnly || config.ensemble?.localSessionsEnabled === true) return { kind: 'new' };
  return { kind: 'refused', reason: 'there is no leader, and localSessionsEnabled is false' };
}

/** Writes the answer: for `session`, or for an expired one when it is null. */
export function writeHandshakeAnswer(
  { passwords }: ReplicaState,
  writer: JuteWriter,
  connection: ClientConnection,
  session: Session | null,
  isReadOnly: boolean,
): void {
  const frame = writer.beginFrame();
  writeConnectResponse(writer, {
    protocolVersion: 0,
    timeOut: session === null ? 0 : connection.sessionTimeoutMs,
    sessionIdHi: session?.idHi ?? 0,
    sessionIdLo: session?.idLo ?? 0,
    passwd: session === null ? noPassword : passwords.passwordOf(session),
    readOnly: connection.hasReadOnlyField ? isReadOnly : null,
  });
  writer.endFrame(frame);
}

const noPassword = new Uint8Array(passwordBytes);
