import { type ReplicaState, userName } from '@meerkat/engine';
import { type Id, utf8 } from '@meerkat/protocol';

/**
 * Returns the name of an identity for visitors of the admin server. Digest credentials without a
 * colon are their own user name, and are hidden.
 */
export function publicName(state: ReplicaState, id: Id): string {
  const name = userName(id);
  if (id.scheme !== 'digest') return name;
  const proved = state.schemes.get('digest')?.authenticate(utf8(name), anyClient);
  const isOwnPassword = Array.isArray(proved) && proved.includes(id.id);
  return name.includes('\uFFFD') || isOwnPassword ? '***' : name;
}

/** The digest scheme ignores the client. */
const anyClient = { address: '', port: 0, secure: false, authIds: [] };
