import { lstatSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { withSocketPath } from '../base/socket-path.ts';
import { claimPrefix, flockSuffix, heldLine, sharedSuffix } from './claim.ts';
import type { LockEnvironment } from './lock-environment.ts';

/** The process of a claim, as it describes itself. */
export interface LockOwner {
  /** In its own PID namespace. */
  readonly pid: number;
  readonly host: string;
}

/** The claim of another server that is running. */
export interface LiveClaim {
  /** Null when unknown. */
  readonly owner: LockOwner | null;
}

/** Limit for the two short lines that a claim sends. */
const replyCharactersMax = 1000;

/**
 * Looks for another server that holds the directory or is about to lock it, and removes the claims
 * of stopped servers.
 *
 * When several servers start at the same time, the one with the lowest claim name waits until the
 * others have failed, and gets the lock. Servers on different machines cannot connect to each
 * other: both may fail, but never do both get the lock.
 *
 * @param own the name of this server's claim, which must be published
 * @param onWait called when the answer takes `staleMs`
 */
export async function findLiveClaim(
  directory: string,
  own: string,
  environment: LockEnvironment,
  onWait?: (waitMs: number) => void,
): Promise<LiveClaim | null> {
  const { replyTimeoutMs, staleMs } = environment;
  const claims = otherClaims(directory, own).map((name) => {
    return { name, check: checkFor(directory, name, own, environment) };
  });
  if (claims.some(({ check }) => check === 'heartbeat')) onWait?.(staleMs);
  const results = await Promise.all(
    claims.map(async ({ name, check }) => {
      if (check === 'connect') return connectToClaim(directory, name, replyTimeoutMs, name > own);
      return check === 'heartbeat' ? waitForHeartbeat(join(directory, name), environment) : null;
    }),
  );
  for (const [at, { name }] of claims.entries()) {
    if (results[at] === null) removeStaleClaim(join(directory, name));
  }
  return results.find((claim) => claim !== null) ?? null;
}

/** Asks which process holds a directory, for an error message; null when unknown. */
export async function findOwner(
  directory: string,
  environment: LockEnvironment,
): Promise<LockOwner | null> {
  const names = otherClaims(directory, '').filter((name) => {
    return checkFor(directory, name, '', environment) === 'connect';
  });
  const claims = await Promise.all(
    names.map((name) => connectToClaim(directory, name, environment.replyTimeoutMs, false)),
  );
  return (claims.find((claim) => claim !== null) ?? findFlockClaim(directory))?.owner ?? null;
}

/** Returns the claim of the last server that has had the flock. It may have ended since. */
export function findFlockClaim(directory: string): LiveClaim | null {
  const name = otherClaims(directory, '').find((other) => other.endsWith(flockSuffix));
  if (name === undefined) return null;
  try {
    return { owner: parseOwner(readFileSync(join(directory, name), 'utf8')) };
  } catch {
    return { owner: null };
  }
}

function otherClaims(directory: string, own: string): readonly string[] {
  return readdirSync(directory).filter((name) => name.startsWith(claimPrefix) && name !== own);
}

/** How to check whether the server of a claim is running; null when it cannot be. */
function checkFor(
  directory: string,
  name: string,
  own: string,
  environment: LockEnvironment,
): 'connect' | 'heartbeat' | null {
  // Only one server has the flock.
  if (own.endsWith(flockSuffix) && name.endsWith(flockSuffix)) return null;
  if (!name.startsWith(`${claimPrefix}${environment.kernel}.`)) {
    // If the file system is local for both, the claim is from this machine before its last reboot.
    return environment.isShared || name.endsWith(sharedSuffix) ? 'heartbeat' : null;
  }
  const stats = lstatSync(join(directory, name), { throwIfNoEntry: false });
  if (stats === undefined) return null;
  return stats.isSocket() ? 'connect' : 'heartbeat';
}

/**
 * Connects to the socket of a claim. The kernel refuses the connection when no process listens,
 * also for a zombie or a copied claim, and resets it when the process exits before it accepts.
 *
 * @param waitsForDecision whether to wait until a server that is starting has the lock or has
 * failed
 */
async function connectToClaim(
  directory: string,
  name: string,
  timeoutMs: number,
  waitsForDecision: boolean,
): Promise<LiveClaim | null> {
  const claim = await withSocketPath(directory, name, (path) =>
    askSocket(path, timeoutMs, waitsForDecision),
  );
  // If the path is too long for a socket, assume that the server is running.
  return claim === false ? { owner: null } : claim;
}

/** Connects to a socket of a lock. Returns null when its process has ended. */
export function askSocket(
  path: string,
  timeoutMs: number,
  waitsForDecision = false,
): Promise<LiveClaim | null> {
  return new Promise<LiveClaim | null>((resolve) => {
    let text = '';
    const socket = connect(path);
    const finish = (isLive: boolean): void => {
      clearTimeout(deadline);
      socket.destroy();
      resolve(isLive ? { owner: parseOwner(text) } : null);
    };
    // The process listens, but is too busy to reply.
    const deadline = setTimeout(() => finish(true), timeoutMs);
    socket.setEncoding('latin1');
    socket.on('data', (piece) => {
      text += String(piece);
      const isComplete = text.endsWith(heldLine) || text.length > replyCharactersMax;
      if (isComplete || (!waitsForDecision && text.includes('\n'))) finish(true);
    });
    // A server that failed to get the lock has sent its first line. Without any data, the process
    // has no free file descriptor.
    socket.on('end', () => finish(text === ''));
    socket.on('error', (error: NodeJS.ErrnoException) => {
      finish(!['ECONNREFUSED', 'ENOENT', 'ECONNRESET', 'EPIPE'].includes(error.code ?? ''));
    });
  });
}

function parseOwner(text: string): LockOwner | null {
  try {
    const { pid, host } = JSON.parse(text.slice(0, text.indexOf('\n'))) as Partial<LockOwner>;
    return typeof pid === 'number' && typeof host === 'string' ? { pid, host } : null;
  } catch {
    return null;
  }
}

/** Waits until the server touches its claim. Returns null when it does not for `staleMs`. */
async function waitForHeartbeat(
  path: string,
  { heartbeatMs, staleMs }: LockEnvironment,
): Promise<LiveClaim | null> {
  const touchedMs = (): number | undefined => lstatSync(path, { throwIfNoEntry: false })?.mtimeMs;
  const firstMs = touchedMs();
  for (let waitedMs = 0; waitedMs < staleMs; waitedMs += heartbeatMs) {
    await delay(heartbeatMs);
    const nowMs = touchedMs();
    if (nowMs === undefined) return null;
    if (nowMs !== firstMs) return { owner: null };
  }
  return null;
}

function removeStaleClaim(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // Another user's file in a directory with the sticky bit. It stays stale.
  }
}
