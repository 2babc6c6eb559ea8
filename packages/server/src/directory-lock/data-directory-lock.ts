/**
 * Locks a data directory, so that no second server writes the same files.
 *
 * The kernel holds the lock, so it ends with its process, however that ends. Process ids would not
 * do: a zombie still has one, other PID namespaces use the same ones, and they are reused.
 *
 * - Each server publishes a claim in the directory (`claim.ts`), and only then looks for other
 *   claims (`live-claims.ts`). Of two servers, the one that published later sees the other. This
 *   works across containers that share nothing but the directory.
 * - Where a server can take the flock of the directory (`flock.ts`), that proves it alive, and its
 *   claim is a plain file, which programs can copy. Elsewhere the claim is a socket that it listens
 *   on.
 * - On Linux, the server first listens on a socket in the abstract namespace, with a name derived
 *   from the directory. This also works on file systems without sockets.
 * - Servers on other machines cannot be reached by sockets. They touch their claims periodically.
 */
import { closeSync, readdirSync, rmSync, statSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Claim, unpublishedPrefix } from './claim.ts';
import { tryFlock } from './flock.ts';
import {
  askSocket,
  findFlockClaim,
  findLiveClaim,
  findOwner,
  type LockOwner,
} from './live-claims.ts';
import { type LockEnvironment, lockEnvironmentOf } from './lock-environment.ts';

/** The lock file of early versions. */
const legacyFileName = 'meerkat.lock';

/** Pause between attempts to take the abstract name or the flock. */
const retryMs = 20;

/** Another server uses the directory. */
export class DirectoryLockedError extends Error {
  override readonly name: string = 'DirectoryLockedError';

  constructor(directory: string, owner: LockOwner | null) {
    const where = owner === null || owner.host === hostname() ? '' : ` on host ${owner.host}`;
    const other =
      owner === null ? 'another server' : `the server with process id ${owner.pid}${where}`;
    super(
      `Cannot use the data directory ${directory}: ${other} uses it; stop that server, or change dataDir`,
    );
  }
}

/** Events of a lock. */
export interface LockEvents {
  /** Acquiring the lock takes `waitMs`, because a server on another machine may have it. */
  readonly onWait?: (waitMs: number) => void;
  /** Another server has taken the lock, because this one did not touch its claim in time. */
  readonly onLost?: () => void;
}

/** The lock of a directory, held until `release` or the end of the process. */
export class DataDirectoryLock {
  readonly #claim: Claim;
  readonly #nameSocket: Server | null;
  /** The descriptor that holds the flock. */
  #flock: number | null;

  private constructor(claim: Claim, nameSocket: Server | null, flock: number | null) {
    this.#claim = claim;
    this.#nameSocket = nameSocket;
    this.#flock = flock;
  }

  /**
   * Locks a directory, which must exist.
   *
   * @param environment replaced by tests
   * @throws DirectoryLockedError when another server has the lock, or the system's error when the
   *   directory is not writable
   */
  static async acquire(
    directory: string,
    events: LockEvents = {},
    environment: LockEnvironment = lockEnvironmentOf(directory),
  ): Promise<DataDirectoryLock> {
    const nameSocket = environment.hasAbstractNames
      ? await takeAbstractName(directory, environment)
      : null;
    let claim: Claim | null = null;
    let flock: number | null = null;
    try {
      if (environment.hasFlock === true) flock = await takeFlock(directory, environment);
      claim = await Claim.publish(directory, environment, flock !== null);
      const other = await findLiveClaim(directory, claim.name, environment, events.onWait);
      if (other !== null) throw new DirectoryLockedError(directory, other.owner);
      claim.hold(() => events.onLost?.());
      removeLeftovers(directory);
      return new DataDirectoryLock(claim, nameSocket, flock);
    } catch (error) {
      claim?.release();
      if (flock !== null) closeSync(flock);
      nameSocket?.close();
      throw error;
    }
  }

  /** Releases the lock. Idempotent. */
  release(): void {
    this.#claim.release();
    if (this.#flock !== null) closeSync(this.#flock);
    this.#flock = null;
    this.#nameSocket?.close();
  }
}

/**
 * Listens on a name that consists of the directory's device and inode. A killed process keeps the
 * name until all its threads have ended, so this waits while the owner does not reply.
 *
 * @throws DirectoryLockedError
 */
async function takeAbstractName(directory: string, environment: LockEnvironment): Promise<Server> {
  const { dev, ino } = statSync(directory, { bigint: true });
  const name = `\0meerkat-data-directory-${dev}-${ino}`;
  const startMs = performance.now();
  for (;;) {
    const socket = await bindAbstractName(name);
    if (socket !== 'taken') return socket;
    const isLive = (await askSocket(name, environment.replyTimeoutMs)) !== null;
    const owner = isLive ? await findOwner(directory, environment) : null;
    if (owner !== null || performance.now() - startMs >= environment.replyTimeoutMs) {
      throw new DirectoryLockedError(directory, owner);
    }
    await delay(retryMs);
  }
}

/**
 * Takes the flock of the directory, for which it waits as `takeAbstractName` does.
 *
 * @returns its descriptor; null when there is no flock, or a program other than a server has it
 * @throws DirectoryLockedError
 */
async function takeFlock(directory: string, environment: LockEnvironment): Promise<number | null> {
  const startMs = performance.now();
  for (;;) {
    const flock = tryFlock(directory);
    if (flock !== 'taken') return flock;
    if (performance.now() - startMs >= environment.replyTimeoutMs) break;
    await delay(retryMs);
  }
  const other = findFlockClaim(directory);
  if (other !== null) throw new DirectoryLockedError(directory, other.owner);
  return null;
}

async function bindAbstractName(name: string): Promise<Server | 'taken'> {
  const server = createServer((socket) => socket.destroy());
  return await new Promise((resolve, reject) => {
    // The listener stays, so that a failure to accept a connection is not an uncaught error.
    server.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve('taken');
      else reject(error);
    });
    server.listen({ path: name, exclusive: true }, () => {
      // The lock does not keep the process alive.
      server.unref();
      resolve(server);
    });
  });
}

/** Removes the files of servers that were killed while they published a claim. */
function removeLeftovers(directory: string): void {
  for (const name of readdirSync(directory)) {
    if (name === legacyFileName || name.startsWith(unpublishedPrefix)) {
      rmSync(join(directory, name), { force: true });
    }
  }
}
