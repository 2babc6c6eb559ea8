import { type Acl, Perms, unconfinedReaders } from '@meerkat/protocol';
import type { RuleReaders } from '../tree/description.ts';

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

/**
 * Returns a client that may read a value with this ACL where the rules admit `to`, and could not
 * read it where they admit `from`; else null.
 */
export function gainedReader(
  acl: readonly Acl[],
  from: RuleReaders,
  to: RuleReaders,
): string | null {
  if (from === undefined) return null;
  const gained = (to ?? [unconfinedReaders]).filter((client) => !from.includes(client));
  if (gained.length === 0) return null;
  // A client has one certificate, so no other rule is that of its owner.
  const entries = readersOf(acl).filter((id) => !(id.startsWith('x509:') && from.includes(id)));
  return gained.find((client) => entries.some((id) => !isOtherUser(id, client))) ?? null;
}

/** Whether an id of an ACL and the client of a rule are two users of one scheme. */
function isOtherUser(id: string, client: string): boolean {
  const [scheme] = id.split(':', 1);
  if (scheme === 'ip' || !client.startsWith(`${scheme}:`)) return false;
  return id !== client && !id.startsWith(`${client}:`);
}

/** Returns an ACL without the readers that another one lacks. Their other permissions stay. */
export function withCommonReaders(acl: readonly Acl[], other: readonly Acl[]): Acl[] {
  const entries = acl
    .map((entry) => (isWider([entry], other) ? { ...entry, perms: entry.perms & ~toRead } : entry))
    .filter(({ perms }) => perms !== 0);
  // Servers refuse an empty ACL.
  return entries.length > 0 ? asStored(entries) : [{ perms: 0, id: anyone }];
}

/** Removes duplicates, as servers do, so that the ACL is recognized when it is read again. */
export function asStored(acl: readonly Acl[]): Acl[] {
  return [...new Map(acl.map((entry) => [JSON.stringify(entry), entry])).values()];
}

/** Whether a server has hidden the hash in an ACL entry. */
export function isMasked({ id }: Acl): boolean {
  return id.scheme === 'digest' && id.id.endsWith(':x');
}

function readersOf(acl: readonly Acl[]): string[] {
  return acl.filter(({ perms }) => (perms & toRead) !== 0).map(({ id }) => `${id.scheme}:${id.id}`);
}

/** A client with ADMIN can give itself READ. */
const toRead = Perms.read | Perms.admin;

const anyone = { scheme: 'world', id: 'anyone' };
