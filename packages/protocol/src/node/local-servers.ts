/**
 * The list of this account's running servers that have `admin.localSuperuser`: a private file for
 * each in the home directory. So a command finds them from every working directory.
 */
import { lstatSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { join } from 'node:path';
import { readText } from './read-file.ts';

/** An entry of the list. */
export interface LocalServer {
  /** The origin of its admin server. The key must be sent to no other. */
  readonly url: string;
  readonly clientPort: number | null;
  /** Makes its sender a superuser at `url`, until that port closes. */
  readonly key: string;
}

/**
 * Adds a server of this process, and removes the entries of killed ones.
 *
 * @returns its file, which the caller removes
 * @throws Error
 */
export function addLocalServer(server: LocalServer): string {
  // `sudo` may keep the variables of its user, who could not use a directory of root.
  if (!process.env.XDG_STATE_HOME && !isOwn(statSync(homedir())))
    throw new Error(`${homedir()} belongs to another account`);
  mkdirSync(folder(), { recursive: true, mode: 0o700 });
  for (const { file, pid } of entries()) if (!isRunning(pid)) rmSync(file, { force: true });
  const file = join(folder(), `${process.pid}-${new URL(server.url).port}@${machine()}`);
  writeSecret(file, JSON.stringify({ format, ...server }));
  return file;
}

/** Returns the servers whose process runs. The port of any other may be another account's now. */
export function localServers(): LocalServer[] {
  return entries().flatMap(({ file, pid }) => {
    try {
      if (!isRunning(pid) || !isOwn(lstatSync(file))) return [];
      const server = JSON.parse(readText(file)) as LocalServer & { format: number };
      return server.format === format ? server : [];
    } catch {
      // Its server is starting or stopping.
      return [];
    }
  });
}

/** Replaces a file by a new one that only this account can read. It follows no link. */
export function writeSecret(file: string, text: string): void {
  rmSync(file, { force: true });
  writeFileSync(file, text, { flag: 'wx', mode: 0o600 });
}

const format = 1;

function folder(): string {
  const state = process.env.XDG_STATE_HOME || join(homedir(), '.local', 'state');
  return join(state, 'meerkat', 'servers');
}

/** Machines can share a home directory. */
function machine(): string {
  return encodeURIComponent(hostname());
}

function entries(): { file: string; pid: number }[] {
  try {
    return readdirSync(folder()).flatMap((name) => {
      const [, pid, host] = /^(\d+)-\d*@(.*)$/.exec(name) ?? [];
      return host === machine() ? { file: join(folder(), name), pid: Number(pid) } : [];
    });
  } catch {
    // This account has never run such a server, or has no home directory.
    return [];
  }
}

function isOwn({ uid }: { uid: number }): boolean {
  return uid === (process.geteuid?.() ?? uid);
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
