import type { AclBody } from '@meerkat/api';
import { type Acl, BadVersionError, type Stat, type ZooKeeper } from '@meerkat/client';
import { type Expectation, Perms } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import { requireStat } from './expected-znode.ts';
import { aclOf, requireHashes } from './write-arguments.ts';

type AclEdit = AclBody & { readonly version: number; readonly expect: Expectation | undefined };

/**
 * Sets an ACL that a visitor has read with masked hashes, and edited.
 *
 * @param version the expected `aversion`; -1 for any
 * @param expect the further conditions for the znode
 * @param grantedBy returns the visitor's permissions in an ACL
 * @throws ApiError, and the errors of the client
 */
export async function replaceAcl(
  zk: ZooKeeper,
  path: string,
  { version, expect, acl: entries, lockOut }: AclEdit,
  grantedBy: (acl: Acl) => Promise<number>,
): Promise<Stat> {
  const [, { acl: stored, stat }] = await Promise.all([zk.sync(), zk.getAcl(path)]);
  requireStat(path, stat, expect);
  if (version !== -1 && version !== stat.aversion)
    throw new BadVersionError({ action: 'set the ACL of', path });
  const acl = requireHashes(withHashes(aclOf(entries), stored), stored);
  const [before, after] = [await grantedBy(stored), await grantedBy(acl)];
  // Without ADMIN, the engine refuses the write, and audits that.
  if (!lockOut && before & Perms.admin && before & ~after & (Perms.read | Perms.admin)) {
    const message = `With this ACL, you could no longer read ${path}, or change its ACL.`;
    const hint = 'Give yourself the permissions r and a, or send "lockOut": true.';
    throw new ApiError('LOCKOUT', message, hint, { status: 409 });
  }
  // The hashes and the permissions above are those of this znode, not of a successor.
  const czxid = Number(stat.czxid);
  return zk.setAcl(path, acl, { version: stat.aversion, expect: { ...expect, czxid } });
}

/** The entries of a user with several passwords can only be told apart by their order. */
function withHashes(edited: Acl, stored: Acl): Acl {
  return edited.map((entry) => {
    const { scheme, id } = entry;
    if (scheme !== 'digest' || !id.endsWith(':x')) return entry;
    const masked = edited.filter((each) => each.scheme === scheme && each.id === id);
    const ids = stored.flatMap((each) =>
      each.scheme === scheme && each.id.startsWith(id.slice(0, -1)) ? each.id : [],
    );
    const isClear = new Set(ids).size === 1 || ids.length === masked.length;
    if (isClear) return { ...entry, id: ids[masked.indexOf(entry)] ?? (ids[0] as string) };
    const message = `Cannot set the ACL: it has ${ids.length} hashes for digest:${id}.`;
    throw new ApiError('INVALIDACL', message, 'Replace x with the hash of the password.');
  });
}
