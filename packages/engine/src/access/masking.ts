/**
 * The forms of identities that may be shown. The id of the digest scheme contains an unsalted hash
 * of the password, with which passwords can be guessed offline (CVE-2019-0201).
 */
import type { Acl, Id } from '@meerkat/protocol';

/** Returns the name of an identity in whoAmI and in logs (`AuthUtil.getUser`). */
export function userName({ scheme, id }: Id): string {
  return scheme === 'digest' ? id.replace(hash, '') : id;
}

/** Returns an ACL entry with `x` in place of a password's hash. */
export function maskedEntry(entry: Acl): Acl {
  const { scheme, id } = entry.id;
  if (scheme !== 'digest') return entry;
  return { perms: entry.perms, id: { scheme, id: id.replace(hash, ':x') } };
}

const hash = /:.*/s;
