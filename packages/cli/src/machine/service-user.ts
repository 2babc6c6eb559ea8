/** Finds the user of the service and other accounts, and lets root act as one of them. */
import { spawnSync } from 'node:child_process';
import { errorText } from '@meerkat/protocol';
import { runTool } from './run-tool.ts';
import type { Account, Service } from './unit-properties.ts';

/** The ids with which a process runs. */
export interface User {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

export const root: User = { uid: 0, gid: 0, groups: [] };

/** Returns the ids of a service; null if its user or group does not exist. */
export function findUser({
  account,
  otherGroups,
}: Pick<Service, 'account' | 'otherGroups'>): User | null {
  const [name, , uid, ownGid] = entryOf('passwd', account.user);
  const gid = account.group === '' ? ownGid : entryOf('group', account.group)[2];
  if (name === undefined || gid === undefined) return null;
  const others = otherGroups.flatMap((group) => entryOf('group', group)[2] ?? []);
  const groups = [...runTool('id', '-G', name).split(' '), ...others].map(Number);
  return { uid: Number(uid), gid: Number(gid), groups };
}

/** Returns the owner of a file. One without an entry gets the file's group, unless that is 0. */
export function userWithId({ uid, gid }: Pick<User, 'uid' | 'gid'>): User {
  const known = findUser({ account: { user: `${uid}`, group: '' }, otherGroups: [] });
  return known ?? { uid, gid: gid || uid, groups: [] };
}

/** Returns the name of a user or a group; undefined if it does not exist. */
export function nameOf(table: 'passwd' | 'group', id: number | string): string | undefined {
  return entryOf(table, `${id}`)[0];
}

/** Creates a user as the Debian package does. @param uid default: a free one */
export function createUser(account: Account, uid?: number): void {
  const group = account.group || account.user;
  if (nameOf('group', group) === undefined) runTool('groupadd', '--system', group);
  if (nameOf('passwd', account.user) !== undefined) return;
  const ids = ['--gid', group, ...(uid === undefined ? [] : ['--uid', `${uid}`])];
  const login = ['--home-dir', '/nonexistent', '--shell', '/usr/sbin/nologin'];
  runTool('useradd', '--system', ...ids, ...login, account.user);
}

/**
 * Acts with the permissions of the user. New files are then its own from the first moment, and a
 * link that it has made cannot lead root to other files.
 *
 * @param user null keeps the present permissions
 */
export async function asUser<T>(user: User | null, action: () => T | Promise<T>): Promise<T> {
  const restore = switchTo(user);
  try {
    return await action();
  } finally {
    restore();
  }
}

/** Like `asUser`, but no other code of this process runs meanwhile. */
export function asUserSync<T>(user: User | null, action: () => T): T {
  const restore = switchTo(user);
  try {
    return action();
  } finally {
    restore();
  }
}

/** Gives up root for good, so that a module or a program of the user cannot return to it. */
export function becomeUser({ uid, gid, groups }: User): void {
  changingTo(uid, () => {
    process.setgroups?.(groups);
    process.setgid?.(gid);
    process.setuid?.(uid);
  });
  // Messages would offer their commands with `sudo -u`, although the operator has used root.
  delete process.env.SUDO_USER;
}

/** Returns a function that restores the present ids. */
function switchTo(user: User | null): () => void {
  const uid = process.geteuid?.();
  if (user === null || uid === undefined || user.uid === uid) return () => {};
  const present = { uid, gid: process.getegid?.() ?? 0, groups: process.getgroups?.() ?? [] };
  changingTo(user.uid, () => setEffectiveIds(user));
  return () => setEffectiveIds(present);
}

function setEffectiveIds({ uid, gid, groups }: User): void {
  process.seteuid?.(0);
  process.setgroups?.(groups);
  process.setegid?.(gid);
  process.seteuid?.(uid);
}

function changingTo(uid: number, change: () => void): void {
  try {
    change();
  } catch (cause) {
    throw new Error(
      `Cannot change from root to the user ${uid}, who can change the files of this command: ${errorText(cause)}. Run it as that user`,
      { cause },
    );
  }
}

/** The fields of an entry; none if it does not exist. */
function entryOf(table: 'passwd' | 'group', key: string): string[] {
  const { status, stdout } = spawnSync('getent', [table, key], { encoding: 'utf8' });
  return status === 0 ? stdout.split(':') : [];
}
