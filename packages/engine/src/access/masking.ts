/**
 * The forms of identities that may be shown. The id of the digest scheme contains an unsalted hash
 * of the password, with which passwords can be guessed offline (CVE-2019-0201).
 */
import { type Acl, type Id, utf8 } from '@meerkat/protocol';
import type { Schemes } from './scheme.ts';

/** Returns the name of an identity in whoAmI and in rules (`AuthUtil.getUser`). */
export function userName({ scheme, id }: Id): string {
  return scheme === 'digest' ? id.replace(hash, '') : id;
}

/**
 * Returns an identity for logs and for other users: with its name only. Digest credentials without
 * a colon are their own user name, and are hidden.
 */
export function publicId(schemes: Schemes, id: Id): Id {
  if (id.scheme !== 'digest') return id;
  const known = publicIds.get(id);
  if (known !== undefined) return known;
  const name = userName(id);
  const proved = schemes.get('digest')?.authenticate(utf8(name), anyClient);
  const isOwnPassword = Array.isArray(proved) && proved.includes(id.id);
  const shown = { scheme: 'digest', id: name.includes('\uFFFD') || isOwnPassword ? '***' : name };
  publicIds.set(id, shown);
  return shown;
}

/** Each result takes a hash, and a client has its identities in many lines. */
const publicIds = new WeakMap<Id, Id>();
/** The digest scheme ignores the client. */
const anyClient = { address: '', port: 0, secure: false, authIds: [] };

/** Returns an ACL entry with `x` in place of a password's hash. */
export function maskedEntry(entry: Acl): Acl {
  const { scheme, id } = entry.id;
  if (scheme !== 'digest') return entry;
  return { perms: entry.perms, id: { scheme, id: id.replace(hash, ':x') } };
}

const hash = /:.*/s;
