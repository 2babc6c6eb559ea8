import type { Id } from '@meerkat/protocol';
import type { AuthClient } from '../access/auth-provider.ts';
import { IdentityConnections } from '../access/identity-connections.ts';
import type { AuthRefusal } from '../access/scheme.ts';
import type { ReplicaState } from '../transactions/replica-state.ts';
import { askScheme, signInByCertificate } from './authenticate.ts';
import type { SigningClient } from './sign-in.ts';

/**
 * Returns the identities that a connection would have after its TLS handshake and an auth request,
 * for a client without a connection. Reports to `state.signIns`, but counts no connection.
 *
 * @param client has its address as an identity
 * @param certificateIds the subject of its verified certificate, if it has one
 */
export function identify(
  state: ReplicaState,
  client: AuthClient,
  certificateIds: readonly Id[],
  credential: { readonly scheme: string; readonly auth: Uint8Array } | null,
): readonly Id[] | AuthRefusal {
  const uncounted = { ...state, identityConnections: new IdentityConnections(0) };
  const signing: SigningClient = { ...client, id: 0, session: null, mustSignIn: true };
  for (const id of certificateIds) {
    const reason = signInByCertificate(uncounted, signing, id);
    if (reason !== null) return { reason };
  }
  if (credential === null) return signing.authIds;
  return askScheme(uncounted, signing, credential.scheme, credential.auth) ?? signing.authIds;
}
