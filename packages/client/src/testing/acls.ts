import { type Acl, openAcl, parsePerms } from '../base/acl.ts';

/** Forbids everything but a change of the ACL. */
export const adminOnlyAcl: Acl = openAcl.map((entry) => ({ ...entry, perms: parsePerms('a') }));
