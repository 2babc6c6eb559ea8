import type { Id, JuteReader } from '@meerkat/protocol';
import type { AuthRefusal } from '../access/scheme.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import { type SigningClient, signIn } from './sign-in.ts';

/**
 * Handles an auth request: adds the identities that it proves to the connection
 * (`ZooKeeperServer.processPacket`).
 *
 * @returns null on success
 * @throws JuteError
 */
export function authenticate(
  state: ReplicaState,
  connection: SigningClient,
  reader: JuteReader,
): AuthRefusal | null {
  reader.readInt();
  const name = reader.readNullableString() ?? '';
  return askScheme(state, connection, name, reader.readBuffer());
}

/**
 * Adds the identity of a client's certificate, and those that the provider of `ssl.authProvider`
 * derives from it. The provider gets no credentials: an auth request could contain the same bytes.
 *
 * @returns null; or why the connection has to be closed
 */
export function signInByCertificate(
  state: ReplicaState,
  connection: SigningClient,
  id: Id,
): string | null {
  const { certificateScheme } = state.config.access;
  const refusal = signIn(state, connection, id);
  if (refusal !== null || certificateScheme === 'x509') return refusal;
  return askScheme(state, connection, certificateScheme, new Uint8Array(0))?.reason ?? null;
}

/** Adds the identities that credentials prove. Returns null on success. */
export function askScheme(
  state: ReplicaState,
  connection: SigningClient,
  name: string,
  credentials: Uint8Array | null,
): AuthRefusal | null {
  const scheme = state.schemes.get(name);
  // An unknown name is not reported: it is the password of a client that swaps its arguments.
  const result = scheme?.authenticate(credentials, connection) ?? {
    reason: `the scheme is unknown; this server has ${[...state.schemes.keys()].join(', ')}`,
  };
  if ('reason' in result) {
    state.signIns.onSignInFailed(connection, scheme === undefined ? null : name, result.reason);
    return result;
  }
  for (const id of result) {
    const reason = signIn(state, connection, { scheme: name, id });
    if (reason !== null) return { reason };
  }
  return null;
}
