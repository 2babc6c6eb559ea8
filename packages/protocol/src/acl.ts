import { Perms } from './opcodes.ts';
import type { Acl, Id } from './records/generated.ts';

/** The id that matches every client (`ZooDefs.Ids.ANYONE_ID_UNSAFE`). */
export const anyoneIdUnsafe: Id = { scheme: 'world', id: 'anyone' };

/** A placeholder that the server replaces by the ids of the creator (`ZooDefs.Ids.AUTH_IDS`). */
export const authIds: Id = { scheme: 'auth', id: '' };

/** All permissions for all clients (`OPEN_ACL_UNSAFE`). */
export const openAclUnsafe: readonly Acl[] = [{ perms: Perms.all, id: anyoneIdUnsafe }];

/** All permissions for the creator only (`CREATOR_ALL_ACL`). */
export const creatorAllAcl: readonly Acl[] = [{ perms: Perms.all, id: authIds }];

/** Formats an ACL entry as `scheme:id:perms`. */
export function formatAcl(acl: Acl): string {
  return `${acl.id.scheme}:${acl.id.id}:${formatPerms(acl.perms)}`;
}

/** Formats permissions as letters in ZooKeeper's order, `cdrwa` (`ZKUtil.getPermString`). */
export function formatPerms(perms: number): string {
  let letters = '';
  for (const [letter, perm] of permLetters) {
    if ((perms & perm) !== 0) letters += letter;
  }
  return letters;
}

const permLetters: readonly (readonly [string, number])[] = [
  ['c', Perms.create],
  ['d', Perms.delete],
  ['r', Perms.read],
  ['w', Perms.write],
  ['a', Perms.admin],
];
