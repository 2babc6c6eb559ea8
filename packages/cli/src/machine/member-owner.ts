/** Applies the rule of `file-owner.ts` to a member, whose files are used by one account. */
import { dataPathsOf } from '@meerkat/server/offline';
import { canRead, firstOwnerOf, userFor } from './file-owner.ts';
import { asUserSync, type User } from './service-user.ts';

/**
 * Returns the account that can change the settings of a member, or else its data; null as for
 * `ownerOf`.
 *
 * @param place a zoo.cfg, a data directory, or one of its files
 */
export function ownerOfMember(place: string): User | null {
  return firstOwnerOf(place, () => dataPathsOf(place));
}

/** Runs a synchronous read of a zoo.cfg, which also opens `myid` and the dynamic file. */
export function readAsMember<T>(file: string, read: () => T): T {
  const owner = userFor(file) ?? ownerOfMember(file);
  // A zoo.cfg that only root can read is the operator's own.
  const isOperators = owner !== null && userFor(file) === null && !canRead(owner, file);
  return asUserSync(isOperators ? null : owner, read);
}
