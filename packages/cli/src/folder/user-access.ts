/** The rights of the users in a database: their entries in ACLs, and their rules. */
import { type AclEntry, NodeExistsError, parsePerms, type ZooKeeper } from '@meerkat/client';
import type { Rule } from '@meerkat/engine';
import { parentOf } from '@meerkat/protocol';
import { changeRules, readRules, withRule } from '@meerkat/server';
import { InitError } from './init-error.ts';
import { isSubtree, isUserName, subtreeOf, superuser, type Users } from './manifest.ts';

/** Closes a new database to all but the superuser. */
export async function restrict(zk: ZooKeeper): Promise<void> {
  await zk.setAcl('/', [owner]);
  // Otherwise every user could set quotas for the others.
  for (const path of ['/zookeeper', '/zookeeper/quota'])
    await zk.setAcl(path, [owner, anyone('r')]);
}

/** @throws InitError for the name of a removed user */
export async function checkAdmission(zk: ZooKeeper, users: readonly string[]): Promise<void> {
  const blocked = (await readRules(zk)).flatMap(({ kind, client }) =>
    kind === 'block' ? client : [],
  );
  for (const name of users) {
    if (!blocked.includes(clientOf(name))) continue;
    throw new InitError(
      `Cannot create the user ${name}: a rule blocks it, and its earlier certificate would work again without that. Choose another name`,
    );
  }
}

/** Adds users to the ACL of `/`, after confining those with a subtree. Existing entries stay. */
export async function admit(zk: ZooKeeper, added: Users): Promise<void> {
  for (const name of added.users) {
    const subtree = subtreeOf(name, added);
    if (subtree !== undefined) await confine(zk, name, subtree);
  }
  await grant(zk, added);
}

/** Sets the rule that keeps a user in its subtree. */
export function confine(zk: ZooKeeper, name: string, subtree: string): Promise<void> {
  const rule: Rule = { kind: 'confine', client: clientOf(name), write: [subtree], read: [] };
  return changeRules(zk, (rules) => withRule(rules, rule));
}

/** Adds users to the ACLs of `/` and of their subtrees, which it creates. */
export async function grant(zk: ZooKeeper, added: Users): Promise<void> {
  const { users } = added;
  for (const name of users) {
    const subtree = subtreeOf(name, added);
    if (subtree === undefined) continue;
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

/** The users as a database shows them. */
export interface Access {
  /** Those in the ACL of `/`. */
  readonly admitted: Users;
  /** Those with a block that does not end. */
  readonly blocked: readonly string[];
  readonly confined: readonly string[];
  /** Whether the ACL of `/` has the superuser of `meerkat init`. */
  readonly hasSuperuser: boolean;
}

export async function readAccess(zk: ZooKeeper): Promise<Access> {
  const { acl } = await zk.getAcl('/');
  const hasSuperuser = acl.some(({ scheme, id }) => `${scheme}:${id}` === clientOf(superuser));
  const users = acl.flatMap(({ scheme, id }) => userOf(`${scheme}:${id}`) ?? []);
  const [blocked, confined]: [string[], string[]] = [[], []];
  const subtrees: Record<string, string> = {};
  for (const rule of await readRules(zk)) {
    const name = userOf(rule.client);
    if (name === null) continue;
    if (rule.kind === 'block' && rule.untilMs === undefined) blocked.push(name);
    if (rule.kind !== 'confine') continue;
    confined.push(name);
    const subtree = rule.write.find(isSubtree);
    if (subtree !== undefined) subtrees[name] = subtree;
  }
  return { admitted: { users: [...new Set(users)], subtrees }, blocked, confined, hasSuperuser };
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

/** The inverse of `clientOf`; null for the superuser, and for what cannot be a user. */
function userOf(client: string): string | null {
  const name = client.slice(clientOf('').length);
  return client === clientOf(name) && isUserName(name) && name !== superuser ? name : null;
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
