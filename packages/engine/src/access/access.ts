/** Validates the ACLs that clients send. `permissions.ts` evaluates ACLs. */
import { type Acl, ErrorCode, type Id } from '@meerkat/protocol';
import { defaultLimits, type Limits } from '../base/limits.ts';
import type { RequestedAcl } from './acl-wire.ts';
import type { Schemes } from './scheme.ts';

export { openAcl } from '../tree/znodes/acl-table.ts';

/** The result of `fixupAcl`. */
export type FixedAcl =
  | { readonly error: typeof ErrorCode.invalidAcl | typeof ErrorCode.marshallingError }
  | { readonly error: typeof ErrorCode.ok; readonly acl: readonly Acl[] };

const invalid: FixedAcl = { error: ErrorCode.invalidAcl };
/** Java throws an exception for a null id, which has this result. */
const malformed: FixedAcl = { error: ErrorCode.marshallingError };

/**
 * Returns the ACL to store for the one that a client has sent (`PrepRequestProcessor.fixupACL`).
 * Removes duplicates, replaces `auth` by the client's proved identities, and refuses unknown
 * schemes and malformed ids. The id of an `auth` entry may be anything, including null.
 */
export function fixupAcl(
  acl: readonly RequestedAcl[] | null,
  ids: readonly Id[],
  schemes: Schemes,
  limits: Pick<Limits, 'aclEntriesMax' | 'aclCharactersMax'> = defaultLimits,
): FixedAcl {
  if (acl === null || acl.length === 0 || acl.length > limits.aclEntriesMax) return invalid;
  const fixed: Acl[] = [];
  let characters = 0;
  for (const entry of withoutDuplicates(acl)) {
    const { scheme, id } = entry.id;
    if (scheme === 'auth') {
      const proved = ids.filter((own) => schemes.get(own.scheme)?.isProved === true);
      if (proved.length === 0) return invalid;
      for (const own of proved) {
        fixed.push({ perms: entry.perms, id: own });
        characters += own.scheme.length + own.id.length;
      }
      // A short `auth` entry stands for all identities of the client, and can be repeated.
      if (characters > limits.aclCharactersMax) return invalid;
    } else if (scheme === null || (scheme !== 'world' && !schemes.has(scheme))) {
      return invalid;
    } else if (id === null) {
      return malformed;
    } else if (scheme === 'world' ? id === 'anyone' : schemes.get(scheme)?.isValid(id) === true) {
      fixed.push({ perms: entry.perms, id: { scheme, id } });
    } else {
      return invalid;
    }
  }
  return { error: ErrorCode.ok, acl: fixed };
}

function withoutDuplicates(acl: readonly RequestedAcl[]): readonly RequestedAcl[] {
  if (acl.length === 1) return acl;
  const seen = new Set<string>();
  return acl.filter((entry) => {
    const key = `${entry.perms}\0${entry.id.scheme}\0${entry.id.id}`;
    if (seen.has(key)) return false;
    seen.add(key);
    return true;
  });
}
