import type { Extension } from '../state/extension.ts';
import type { Needs } from '../state/needs.ts';
import { KeeperMembers } from './keeper-members.ts';
import { SecretPasswords } from './secret-passwords.ts';

/** Returns the features that members agree on beside ZAB. No other code of a member names them. */
export function extensionsOf(context: Needs<'state' | 'lease'>): Extension[] {
  return [new KeeperMembers(context), new SecretPasswords(context)];
}
