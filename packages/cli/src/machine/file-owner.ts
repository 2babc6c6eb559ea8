/**
 * The rule for commands that run as root: a file that another account can change is used with the
 * permissions of that account, and so are the files that it names. A link or a setting of that
 * account then reaches nothing that the account could not reach by itself.
 */

import { randomUUID } from 'node:crypto';
import { closeSync, lstatSync, openSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { launcherFile } from '../base/invocation.ts';
import { findService } from './service.ts';
import { asUser, asUserSync, findUser, root, type User, userWithId } from './service-user.ts';
import { usualAccount } from './unit-properties.ts';

/**
 * Returns the account that decides what root finds at a path; null if there is none, and unless
 * this process acts as root. That is the owner of the file, or of a link on the way. The user of
 * the service also counts if it can write to the file, or to a directory on the way.
 */
export function ownerOf(path: string): User | null {
  if (process.geteuid?.() !== 0) return null;
  for (const { stats, isLast } of reachableEntries(resolve(path))) {
    const user = serviceThatWrites(stats);
    if (user !== null) return user;
    if ((isLast || stats.isSymbolicLink()) && !isTrusted(stats.uid)) return userWithId(stats);
  }
  return null;
}

/**
 * Returns the `ownerOf` a file, or else the first one of the paths that the file names.
 *
 * @param named called only if root may read the file itself
 */
export function firstOwnerOf(file: string, named: () => readonly string[]): User | null {
  if (process.geteuid?.() !== 0) return null;
  let owner = ownerOf(file);
  if (owner === null) for (const path of named()) owner ??= ownerOf(path);
  return owner;
}

/** Whether a user may open a file. */
export function canRead(user: User, file: string): boolean {
  return asUserSync(user, () => {
    try {
      closeSync(openSync(file, 'r'));
      return true;
    } catch {
      return false;
    }
  });
}

/**
 * Refuses a directory that root takes as the word of the operator, if another account can put files
 * into it.
 *
 * @throws Error
 */
export function requireOwnDirectory(path: string): void {
  // For a name that does not exist, only the service and the owners of links count.
  const owner = ownerOf(join(path, randomUUID()));
  if (owner === null) return;
  throw new Error(
    `Cannot use ${path} as root: the user ${owner.uid} can change its files. Keep it in a directory of root, such as /root`,
  );
}

/** The permissions for the operator's paths while `asUserWith` runs. */
const namedPaths = new Map<string, User>();

/** Returns the user with whose permissions a path is used; null for those of the process. */
export function userFor(path: string): User | null {
  return namedPaths.get(resolve(path)) ?? ownerOf(path);
}

/** Runs a synchronous access to a path with the permissions of `userFor`. */
export function asOwnerOf<T>(path: string, access: () => T): T {
  return asUserSync(userFor(path), access);
}

/**
 * Like `asUser`, but `userFor` keeps the present permissions for some paths. The ids are those of
 * all threads, so the action must have no asynchronous call on a path pending while it uses these.
 *
 * @param named paths from the operator's options, never from a file of that user
 */
export async function asUserWith<T>(
  user: User,
  named: readonly string[],
  action: () => T | Promise<T>,
): Promise<T> {
  for (const path of named) namedPaths.set(resolve(path), ownerOf(path) ?? root);
  try {
    return await asUser(user, action);
  } finally {
    namedPaths.clear();
  }
}

/** The user of `sudo` is the operator, and the owner of this program runs as root anyway. */
function isTrusted(uid: number): boolean {
  if (uid === 0 || `${uid}` === process.env.SUDO_UID) return true;
  return uid === statSync(launcherFile ?? process.execPath, { throwIfNoEntry: false })?.uid;
}

function serviceThatWrites(stats: Stats): User | null {
  const { uid, gid, mode } = stats;
  const isOfGroup = gid !== 0 && (mode & 0o020) !== 0 && (stats.isFile() || stats.isDirectory());
  // In a directory with the sticky bit, such as /tmp, nobody can replace the files of another user.
  const isOfAll =
    (mode & 0o002) !== 0 && (stats.isFile() || (stats.isDirectory() && (mode & 0o1000) === 0));
  if (isTrusted(uid) && !isOfGroup && !isOfAll) return null;
  const user = findUser(findService() ?? { account: usualAccount, otherGroups: [] });
  if (user === null || isTrusted(user.uid)) return null;
  const isInGroup = isOfGroup && [user.gid, ...user.groups].includes(gid);
  return user.uid === uid || isInGroup || isOfAll ? user : null;
}

/**
 * Yields the directories, the links and the file on the way to an absolute path, as far as they
 * exist. It leaves out those below a directory that only root may enter, such as /root.
 */
function* reachableEntries(
  path: string,
  linksLeft = linksMax,
): Generator<{ stats: Stats; isLast: boolean }> {
  const names = path.split('/');
  let [directory, isPrivate] = ['/', false];
  for (const [index, name] of names.entries()) {
    const entry = join(directory, name);
    const stats = statsOf(entry);
    if (stats === undefined) return;
    if (!isPrivate) yield { stats, isLast: index === names.length - 1 };
    if (stats.isSymbolicLink()) {
      const target = resolve(directory, readlinkSync(entry), ...names.slice(index + 1));
      if (linksLeft > 0) yield* reachableEntries(target, linksLeft - 1);
      return;
    }
    isPrivate ||= stats.uid === 0 && (stats.mode & 0o011) === 0;
    directory = entry;
  }
}

/** As in Linux, which fails a path with more. */
const linksMax = 40;

function statsOf(path: string): Stats | undefined {
  try {
    return lstatSync(path);
  } catch {
    // The access itself reports that.
    return undefined;
  }
}
