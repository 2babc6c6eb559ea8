/** The user of the service. */
import { spawnSync } from 'node:child_process';
import { runTool } from './run-tool.ts';
import type { Account, Service } from './unit-properties.ts';

/** The ids with which a process runs. */
export interface User {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

/** Returns the ids of a service; null if its user or group does not exist. */
export function findUser({ account, otherGroups }: Service): User | null {
  const [name, , uid, ownGid] = entryOf('passwd', account.user);
  const gid = account.group === '' ? ownGid : entryOf('group', account.group)[2];
  if (name === undefined || gid === undefined) return null;
  const others = otherGroups.flatMap((group) => entryOf('group', group)[2] ?? []);
  const groups = [...runTool('id', '-G', name).split(' '), ...others].map(Number);
  return { uid: Number(uid), gid: Number(gid), groups };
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
 */
export async function asUser<T>(
  { uid, gid, groups }: User,
  action: () => T | Promise<T>,
): Promise<T> {
  if (uid === 0) return action();
  process.setgroups?.(groups);
  process.setegid?.(gid);
  process.seteuid?.(uid);
  try {
    return await action();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
  }
}

/** The fields of an entry; none if it does not exist. */
function entryOf(table: 'passwd' | 'group', key: string): string[] {
  const { status, stdout } = spawnSync('getent', [table, key], { encoding: 'utf8' });
  return status === 0 ? stdout.split(':') : [];
}
