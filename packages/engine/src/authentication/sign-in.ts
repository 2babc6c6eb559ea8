import { type Id, utf8Bytes } from '@meerkat/protocol';
import type { SessionClient } from '../access/sign-in-events.ts';
import type { Limits } from '../base/limits.ts';
import type { ConnectionId } from '../base/ports.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';

/**
 * Adds a proved identity to a connection, and the identity `super` if it is a superuser's. Auth
 * requests, SASL and certificates all end here. Reports the result to `state.signIns`.
 *
 * @returns null; or why the identity was not added, and the connection has to be closed
 */
export function signIn(state: ReplicaState, connection: SigningClient, id: Id): string | null {
  const isSuperuser = state.schemes.get(id.scheme)?.superusers?.includes(id.id) === true;
  const added = (isSuperuser ? [superId, id] : [id]).filter((each) => !has(connection, each));
  if (added.length === 0) return null;
  // Permissions are cached by list, so the list is replaced, never changed.
  const authIds = [...connection.authIds, ...added];
  const refusal = checkLimits(authIds, state.limits);
  if (refusal !== null) {
    state.signIns.onSignInFailed(connection, id.scheme, refusal);
    return refusal;
  }
  connection.authIds = authIds;
  if (!isSuperuser) state.identityConnections.add(connection.id, id);
  state.signIns.onSignIn(connection, id, isSuperuser);
  const session =
    connection.session && state.sessions.get(connection.session.idHi, connection.session.idLo);
  if (session) state.sessions.observer?.onClient(session, connection);
  return null;
}

/** The part of a connection that signing in reads and changes. */
export interface SigningClient extends SessionClient {
  readonly id: ConnectionId;
  authIds: readonly Id[];
}

const superId: Id = { scheme: 'super', id: '' };

function has({ authIds }: SigningClient, { scheme, id }: Id): boolean {
  return authIds.some((known) => known.scheme === scheme && known.id === id);
}

function checkLimits(ids: readonly Id[], limits: Limits): string | null {
  const { authIdsMax, authIdBytesMax } = limits;
  // The first identity is the address.
  const count = ids.length - 1;
  const bytes = ids.reduce((sum, { id }) => sum + utf8Bytes(id), 0);
  if (count <= authIdsMax && bytes <= authIdBytesMax) return null;
  return (
    `it would have ${count} identities with ${bytes} bytes. ` +
    `The limits are ${authIdsMax} identities and ${authIdBytesMax} bytes`
  );
}
