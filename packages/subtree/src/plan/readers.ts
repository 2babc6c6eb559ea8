import { type Acl, Perms } from '@meerkat/protocol';

/**
 * Whether an ACL may show a value to a client from which another ACL hides it. Ids are compared as
 * text, so a range of addresses does not cover its parts. A masked hash in `other` covers its user.
 */
export function isWider(acl: readonly Acl[], other: readonly Acl[]): boolean {
  const known = new Set(readersOf(other));
  return (
    !known.has('world:anyone') &&
    readersOf(acl).some(
      (reader) => !known.has(reader) && !known.has(reader.replace(/^(digest:.*:).*/s, '$1x')),
    )
  );
}

/** Whether a server has hidden the hash in an ACL entry. */
export function isMasked({ id }: Acl): boolean {
  return id.scheme === 'digest' && id.id.endsWith(':x');
}

/** A client with ADMIN can give itself READ. */
function readersOf(acl: readonly Acl[]): string[] {
  return acl
    .filter(({ perms }) => (perms & (Perms.read | Perms.admin)) !== 0)
    .map(({ id }) => `${id.scheme}:${id.id}`);
}
