/** The rights of the users in a database: their entries in ACLs, and their rules. */
import { type AclEntry, NodeExistsError, parsePerms, type ZooKeeper } from '@meerkat/client';
import type { Rule } from '@meerkat/engine';
import { parentOf } from '@meerkat/protocol';
import { changeRules, readRules, withRule } from '@meerkat/server';
import { InitError } from './init-error.ts';
import { isSubtree, subtreeOf, superuser, type Users } from './manifest.ts';

/** Closes a new database to all but the superuser. */
export async function restrict(zk: ZooKeeper): Promise<void> {
  await zk.setAcl('/', [owner]);
  // Otherwise every user could set quotas for the others.
  for (const path of ['/zookeeper', '/zookeeper/quota'])
    await zk.setAcl(path, [owner, anyone('r')]);
}

/**
 * Adds users to the ACL of `/`, after confining those with a subtree. Existing entries stay.
 *
 * @throws InitError for the name of a removed user
 */
export async function admit(zk: ZooKeeper, added: Users): Promise<void> {
  const { users } = added;
  const blocked = (await readRules(zk)).flatMap(({ kind, client }) =>
    kind === 'block' ? client : [],
  );
  for (const name of users) {
    if (!blocked.includes(clientOf(name))) continue;
    throw new InitError(
      `Cannot create the user ${name}: a rule blocks it, and its earlier certificate would work again without that. Choose another name`,
    );
  }
  for (const name of users) {
    const subtree = subtreeOf(name, added);
    if (subtree === undefined) continue;
    await changeRules(zk, (rules) => withRule(rules, confinementOf(name, subtree)));
    await createWithAncestors(zk, subtree, [owner]);
    await addEntries(zk, subtree, [entryOf(name, 'cdrwa')]);
  }
  // Everything except changing the ACL.
  await addEntries(
    zk,
    '/',
    users.map((name) => entryOf(name, 'cdrw')),
  );
}

/** Returns the users of a manifest, with those that the ACL of `/` and the rules show. */
export async function admittedUsers(zk: ZooKeeper, known: Users): Promise<Users> {
  const names = (await zk.getAcl('/')).acl.flatMap(({ scheme, id }) =>
    scheme === 'x509' ? (/^CN=([a-z\d][a-z\d._-]{0,63})$/.exec(id)?.[1] ?? []) : [],
  );
  const added = names.filter((name) => name !== superuser && !known.users.includes(name));
  const confined = (await readRules(zk)).flatMap((rule) => {
    const name = added.find((each) => clientOf(each) === rule.client);
    const [subtree] = rule.kind === 'confine' ? rule.write.filter(isSubtree) : [];
    return name === undefined || subtree === undefined ? [] : [[name, subtree] as const];
  });
  const subtrees = { ...known.subtrees, ...Object.fromEntries(confined) };
  return { users: [...known.users, ...added], ...(confined.length > 0 && { subtrees }) };
}

/** Blocks a user, and takes it out of the ACL of `/`. Its znodes stay. */
export async function expel(zk: ZooKeeper, name: string): Promise<void> {
  await changeRules(zk, (rules) => withRule(rules, { kind: 'block', client: clientOf(name) }));
  const { acl, stat } = await zk.getAcl('/');
  const rest = acl.filter(({ scheme, id }) => `${scheme}:${id}` !== clientOf(name));
  if (rest.length < acl.length) await zk.setAcl('/', rest, { version: stat.aversion });
}

/** Clients look for their ancestors, and try to create them. */
async function createWithAncestors(zk: ZooKeeper, path: string, acl: AclEntry[]): Promise<void> {
  const parent = parentOf(path);
  if (parent !== '/') await createWithAncestors(zk, parent, [owner, anyone('cr')]);
  await zk.create(path, null, { acl }).catch((error: unknown) => {
    if (!(error instanceof NodeExistsError)) throw error;
  });
}

async function addEntries(zk: ZooKeeper, path: string, entries: AclEntry[]): Promise<void> {
  const { acl, stat } = await zk.getAcl(path);
  const added = entries.filter(
    ({ scheme, id }) => !acl.some((entry) => entry.scheme === scheme && entry.id === id),
  );
  if (added.length > 0) await zk.setAcl(path, [...acl, ...added], { version: stat.aversion });
}

function confinementOf(name: string, subtree: string): Rule {
  return { kind: 'confine', client: clientOf(name), write: [subtree], read: [] };
}

function clientOf(name: string): string {
  return `x509:CN=${name}`;
}

function entryOf(name: string, permissions: string): AclEntry {
  return { scheme: 'x509', id: `CN=${name}`, perms: parsePerms(permissions) };
}

function anyone(permissions: string): AclEntry {
  return { scheme: 'world', id: 'anyone', perms: parsePerms(permissions) };
}

const owner = entryOf(superuser, 'cdrwa');
