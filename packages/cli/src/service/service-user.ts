/** The user of the service, and the directories in which it writes. */
import { spawnSync } from 'node:child_process';
import {
  chownSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { errorText, shellWord } from '@meerkat/protocol';

/** The ids of a user. */
export interface User {
  readonly uid: number;
  readonly gid: number;
}

/** As in Debian's packages of Meerkat and ZooKeeper. */
const name = 'zookeeper';

/** The places that the unit hides, with `ProtectHome`. */
export const hiddenPlaces: RegExp = /^\/(home|root|run\/user)(\/|$)/;

/** The places that it makes read-only, with `ProtectSystem` and `ReadWritePaths`. */
const readOnlyPlaces = /^\/(usr|boot|efi|etc(?!\/(meerkat|zookeeper)(\/|$)))(\/|$)/;

/** Runs a program of the system, and returns its output. @throws Error when it fails */
export function runTool(program: string, ...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8' });
  if (status === 0) return stdout.trim();
  const command = [program, ...args].map(shellWord).join(' ');
  throw new Error(`Cannot run ${command}: ${error?.message ?? stderr.trim()}`);
}

/** Returns the user of the service, and creates it as the Debian package does. */
export function serviceUser(): User {
  if (lacks('passwd')) {
    if (lacks('group')) runTool('groupadd', '--system', name);
    const account = ['--home-dir', '/nonexistent', '--shell', '/usr/sbin/nologin'];
    runTool('useradd', '--system', '--gid', name, ...account, name);
  }
  return { uid: Number(runTool('id', '-u', name)), gid: Number(runTool('id', '-g', name)) };
}

/** Returns the user of the service; null if it does not exist. */
export function findServiceUser(): User | null {
  return lacks('passwd') ? null : serviceUser();
}

function lacks(table: 'passwd' | 'group'): boolean {
  return spawnSync('getent', [table, name]).status !== 0;
}

/** Gives a directory with its content to the user. Links in it are not followed. */
export function handOver(path: string, { uid, gid }: User): void {
  mkdirSync(path, { recursive: true, mode: 0o750 });
  runTool('chown', '-R', `${uid}:${gid}`, realpathSync(path));
}

/**
 * Acts with the permissions of the user. New files are then its own from the first moment, and a
 * link that it has made cannot lead root to other files.
 */
export async function asUser<T>({ uid, gid }: User, action: () => T | Promise<T>): Promise<T> {
  if (uid === 0) return action();
  process.setgroups?.(runTool('id', '-G', name).split(' ').map(Number));
  process.setegid?.(gid);
  process.seteuid?.(uid);
  try {
    return await action();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
  }
}

/**
 * Checks that the service can write to the directory of a key, and creates it if its parent exists.
 *
 * @param needsLinks whether its file system must have hard links
 */
export async function prepareDirectory(
  key: string,
  path: string,
  user: User,
  needsLinks = false,
): Promise<void> {
  const refusal = (why: string): Error => new Error(`Cannot use ${path} as ${key}: ${why}`);
  const parent = dirname(path);
  if (!existsSync(parent)) throw refusal(`${parent} does not exist. Mount or create it`);
  const real = realpathSync(existsSync(path) ? path : parent);
  if ([path, real].some((each) => hiddenPlaces.test(each) || readOnlyPlaces.test(each))) {
    throw refusal('the service cannot write there. Choose a place below /mnt, /srv or /var');
  }
  try {
    // NFS may refuse root, and a local directory the user.
    await asUser(user, () => mkdirSync(path, { recursive: true, mode: 0o700 })).catch(() => {
      if (existsSync(path)) return;
      mkdirSync(path, { mode: 0o700 });
      chownSync(path, user.uid, user.gid);
    });
    await asUser(user, () => probe(path, needsLinks));
  } catch (error) {
    const remedy =
      (error as NodeJS.ErrnoException).syscall === 'link'
        ? 'Use a file system with hard links'
        : `Let it reach the directory, and run: chown -R ${name}: ${shellWord(path)}. On a shared file system, it needs the id ${user.uid} on all members`;
    throw refusal(`the user ${name} cannot write there (${errorText(error)}). ${remedy}`);
  }
}

function probe(path: string, needsLinks: boolean): void {
  const scratch = mkdtempSync(join(path, '.set-up-'));
  try {
    writeFileSync(join(scratch, 'file'), '');
    if (needsLinks) linkSync(join(scratch, 'file'), join(scratch, 'link'));
  } finally {
    rmSync(scratch, { recursive: true });
  }
}
