import { Perms } from '@meerkat/protocol';
import { InvalidAclError } from './errors.ts';

/** One entry of a znode's access control list. */
export interface AclEntry {
  /** Bits of `Perms`, 0 to 31. */
  readonly perms: number;
  /** `world`, `auth`, `digest`, `ip`, `x509`, `sasl`, or the scheme of a server's plugin. */
  readonly scheme: string;
  /** The client, in the form of the scheme: `anyone`, '', `user:base64hash`, `10.0.0.0/8`, … */
  readonly id: string;
}

/** A znode's access control list. */
export type Acl = readonly AclEntry[];

/** All permissions for every client; the initial `defaultAcl` (`ZooDefs.Ids.OPEN_ACL_UNSAFE`). */
export const openAcl: Acl = [{ perms: Perms.all, scheme: 'world', id: 'anyone' }];

/** Read permission for every client (`ZooDefs.Ids.READ_ACL_UNSAFE`). */
export const readAcl: Acl = [{ perms: Perms.read, scheme: 'world', id: 'anyone' }];

/** All permissions for the identities of the creating session (`ZooDefs.Ids.CREATOR_ALL_ACL`). */
export const creatorAllAcl: Acl = [{ perms: Perms.all, scheme: 'auth', id: '' }];

/**
 * Checks an ACL before it is sent.
 *
 * @throws InvalidAclError when it is empty, an entry lacks scheme or id, or its permissions are not
 * 0 to 31
 */
export function validateAcl(acl: Acl, action: string, path: string): void {
  const problem = aclProblem(acl);
  if (problem !== null)
    throw new InvalidAclError({ path, message: `Cannot ${action} ${path}: acl ${problem}` });
}

/** Returns `is <value>, expected <rule>`, or null for a valid ACL. */
export function aclProblem(acl: Acl): string | null {
  const expected = findBrokenRule(acl);
  if (expected === null) return null;
  // The hash of a digest id allows guessing the password offline.
  const shown = JSON.stringify(acl)?.replace(/:[A-Za-z\d+/]{22,}=*/g, ':***');
  return `is ${shown}, expected ${expected}`;
}

/**
 * Parses permissions as zkCli writes them: letters of `cdrwa`.
 *
 * @returns the bits of `Perms`
 * @throws InvalidAclError on any other letter
 */
export function parsePerms(text: string): number {
  let perms = 0;
  for (const letter of text) {
    const bit = permissionLetters.find((entry) => entry.letter === letter);
    if (bit === undefined) {
      const message = `Cannot parse permissions: text is ${JSON.stringify(text)}, expected letters of cdrwa`;
      throw new InvalidAclError({ message });
    }
    perms |= bit.bit;
  }
  return perms;
}

/** Formats permissions as zkCli does, in the order `cdrwa`. */
export function formatPerms(perms: number): string {
  return permissionLetters
    .filter((entry) => (perms & entry.bit) !== 0)
    .map((entry) => entry.letter)
    .join('');
}

const permissionLetters = [
  { letter: 'c', bit: Perms.create },
  { letter: 'd', bit: Perms.delete },
  { letter: 'r', bit: Perms.read },
  { letter: 'w', bit: Perms.write },
  { letter: 'a', bit: Perms.admin },
] as const;

function findBrokenRule(acl: Acl): string | null {
  if (!Array.isArray(acl) || acl.length === 0) return 'an array with at least one entry';
  for (const entry of acl as Acl) {
    if (typeof entry?.scheme !== 'string' || entry.scheme === '') return 'entries with a scheme';
    if (typeof entry.id !== 'string') return 'entries with an id, which may be empty';
    if (!Number.isInteger(entry.perms) || entry.perms < 0 || entry.perms > Perms.all) {
      return 'entries whose perms are bits of Perms, 0 to 31';
    }
  }
  return null;
}
