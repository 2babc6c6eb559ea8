/** The rights of the users in a database: their entries in ACLs, and their rules. */
import {
  type AclEntry,
  NodeExistsError,
  NoNodeError,
  parsePerms,
  type ZooKeeper,
} from '@meerkat/client';
import { type Rule, reservedPaths } from '@meerkat/engine';
import { parentOf } from '@meerkat/protocol';
import { changeRules, readRules, withRule } from '@meerkat/server';
import { commandLine } from '../base/command-line.ts';
import { InitError } from './init-error.ts';
import { isSubtree, isUserName, subtreeOf, superuser, type Users } from './manifest.ts';

/**
 * Closes a new database to all but the superuser. `/` comes last, because its ACL tells the members
 * that the database is ready for the users.
 */
async function restrict(zk: ZooKeeper): Promise<void> {
  // Otherwise every user could set quotas for the others.
  for (const path of ['/zookeeper', '/zookeeper/quota'])
    await zk.setAcl(path, [owner, anyone('r')]);
  await zk.setAcl('/', [owner]);
}

/**
 * @param folder the path of the ensemble folder, for the remedy
 * @throws InitError for the name of a removed user, and for a subtree that another user may be
 *   using
 */
export async function checkAdmission(zk: ZooKeeper, added: Users, folder: string): Promise<void> {
  const rules = await readRules(zk);
  for (const name of added.users) {
    if (rules.some(({ kind, client }) => kind === 'block' && client === clientOf(name))) {
      throw new InitError(
        `Cannot create the user ${name}: a rule blocks it, and its earlier certificate would work again without that. Choose another name`,
      );
    }
    const subtree = subtreeOf(name, added);
    // To name the subtree of another confined user is the way to share it, or to take it over.
    if (subtree === undefined || reservedPaths(rules).includes(subtree)) continue;
    if (await isFreeFor(zk, name, subtree)) continue;
    const handOver = ['shell', '--folder', folder, 'setAcl', subtree, `${clientOf(name)}:cdrwa`];
    throw new InitError(
      `Cannot confine ${name} to ${subtree}: that znode is in use, and all other users would lose it. Choose another subtree, or first hand it over: ${commandLine(handOver)}`,
    );
  }
}

/** Whether the ACL of a znode names a user, or the znode is missing, or empty and of no user. */
async function isFreeFor(zk: ZooKeeper, name: string, path: string): Promise<boolean> {
  try {
    const { acl, stat } = await zk.getAcl(path);
    const named = acl.map(({ scheme, id }) => `${scheme}:${id}`);
    if (named.includes(clientOf(name))) return true;
    const isOfNobody = named.every((id) => id === 'world:anyone' || id === clientOf(superuser));
    return isOfNobody && stat.numChildren === 0 && stat.dataLength === 0;
  } catch (error) {
    if (error instanceof NoNodeError) return true;
    throw error;
  }
}

/** Adds users to the ACL of `/`, after confining those with a subtree. Existing entries stay. */
export async function admit(zk: ZooKeeper, added: Users): Promise<void> {
  await confineAll(zk, added);
  await grant(zk, added);
}

/**
 * Gives a new database its rules and ACLs. The rules come first, so no user is ever in without its
 * own.
 */
export async function initialise(
  zk: ZooKeeper,
  users: Users,
  removed: readonly string[],
): Promise<void> {
  for (const name of removed) await expel(zk, name);
  await confineAll(zk, users);
  await restrict(zk);
  await grant(zk, users);
}

async function confineAll(zk: ZooKeeper, users: Users): Promise<void> {
  for (const name of users.users) {
    const subtree = subtreeOf(name, users);
    if (subtree !== undefined) await confine(zk, name, subtree);
  }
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
  /** Those with permissions in the ACL of `/`. */
  readonly admitted: Users;
  /** Those whose entry in that ACL has no permissions, as a restore leaves it for later users. */
  readonly waiting: readonly string[];
  /** Those with a block that does not end. */
  readonly blocked: readonly string[];
  readonly confined: readonly string[];
  /** The subtrees that each confined user may write, and those that it may only read. */
  readonly confinements: ReadonlyMap<string, Record<'write' | 'read', readonly string[]>>;
  /** Whether the ACL of `/` has the superuser of `meerkat init`. */
  readonly hasSuperuser: boolean;
  /**
   * Whether the ACL of `/` was never set. The members then let only superusers use the database.
   */
  readonly isNew: boolean;
}

export async function readAccess(zk: ZooKeeper): Promise<Access> {
  const { acl, stat } = await zk.getAcl('/');
  const hasSuperuser = acl.some(({ scheme, id }) => `${scheme}:${id}` === clientOf(superuser));
  const usersOf = (entries: readonly AclEntry[]): string[] =>
    entries.flatMap(({ scheme, id }) => userOf(`${scheme}:${id}`) ?? []);
  const users = usersOf(acl.filter(({ perms }) => perms !== 0));
  const waiting = usersOf(acl.filter(({ perms }) => perms === 0));
  const blocked: string[] = [];
  const confinements = new Map<string, Extract<Rule, { kind: 'confine' }>>();
  const subtrees: Record<string, string> = {};
  for (const rule of await readRules(zk)) {
    const name = userOf(rule.client);
    if (name === null) continue;
    if (rule.kind === 'block' && rule.untilMs === undefined) blocked.push(name);
    if (rule.kind !== 'confine') continue;
    confinements.set(name, rule);
    const subtree = rule.write.find(isSubtree);
    if (subtree !== undefined) subtrees[name] = subtree;
  }
  const admitted = { users: [...new Set(users)], subtrees };
  const [confined, isNew] = [[...confinements.keys()], stat.aversion === 0];
  return { admitted, waiting, blocked, confined, confinements, hasSuperuser, isNew };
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
  const isIn = (list: readonly AclEntry[], { scheme, id }: AclEntry): boolean =>
    list.some((entry) => entry.scheme === scheme && entry.id === id);
  const kept = acl.filter((entry) => entry.perms !== 0 || !isIn(entries, entry));
  const added = entries.filter((entry) => !isIn(kept, entry));
  if (added.length > 0) await zk.setAcl(path, [...kept, ...added], { version: stat.aversion });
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
