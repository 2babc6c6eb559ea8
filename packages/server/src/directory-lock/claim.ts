import { randomBytes } from 'node:crypto';
import { closeSync, openSync, readdirSync, renameSync, rmSync, utimes, writeSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { withSocketPath } from '../base/socket-path.ts';
import type { LockEnvironment } from './lock-environment.ts';

/**
 * Claims are named `meerkat.lock.<kernel>.<random>`. A name is never used twice, so stale claims
 * can be removed safely.
 */
export const claimPrefix = 'meerkat.lock.';
/** Ends the name if the server may have mounted the directory from another machine. */
export const sharedSuffix = '.shared';
/** Ends the name if the claim is a plain file of a server that has the flock of the directory. */
export const flockSuffix = '.flock';
/** The prefix of a socket that does not listen yet and would look like a stale claim. */
export const unpublishedPrefix = 'meerkat.lock-new.';

/** The last line that a claim sends: its server has the lock. */
export const heldLine = 'held\n';

/**
 * A file or socket by which other servers notice that a server locks the directory, or tries to.
 */
export class Claim {
  readonly name: string;
  readonly #directory: string;
  readonly #environment: LockEnvironment;
  /** Null when the claim is a plain file. */
  #server: Server | null = null;
  /** Connections of other servers that wait for the result. */
  readonly #waiting = new Set<Socket>();
  #state: 'undecided' | 'held' | 'released' = 'undecided';
  #heartbeat: NodeJS.Timeout | null = null;

  private constructor(directory: string, environment: LockEnvironment, suffix: string) {
    this.#directory = directory;
    this.#environment = environment;
    this.name = `${claimPrefix}${environment.kernel}.${randomBytes(8).toString('hex')}${suffix}`;
  }

  /**
   * Creates a claim that other servers can see.
   *
   * @throws the system's error when the directory is not writable
   */
  static async publish(
    directory: string,
    environment: LockEnvironment,
    hasFlock: boolean,
  ): Promise<Claim> {
    const suffix = environment.isShared ? sharedSuffix : '';
    const claim = new Claim(directory, environment, hasFlock ? flockSuffix : suffix);
    if (!hasFlock) claim.#server = await claim.#listen();
    if (claim.#server === null) claim.#createFile();
    // Also on a local file system, which this machine may export.
    claim.#scheduleHeartbeat(null);
    return claim;
  }

  /**
   * Tells other servers that this one has the lock.
   *
   * @param onLost called when another server has replaced the claim by its own
   */
  hold(onLost: () => void): void {
    this.#state = 'held';
    for (const socket of this.#waiting) this.#answer(socket);
    this.#waiting.clear();
    this.#scheduleHeartbeat(onLost);
  }

  /** Removes the claim. Idempotent. */
  release(): void {
    if (this.#state === 'released') return;
    this.#state = 'released';
    if (this.#heartbeat !== null) clearTimeout(this.#heartbeat);
    rmSync(this.#path, { force: true });
    this.#server?.close();
    for (const socket of this.#waiting) socket.destroy();
    this.#waiting.clear();
  }

  get #path(): string {
    return join(this.#directory, this.name);
  }

  #createFile(): void {
    const descriptor = openSync(this.#path, 'wx');
    try {
      writeSync(descriptor, ownerLine());
    } catch {
      // The line only improves a message, so a full disk does not prevent the lock.
    } finally {
      closeSync(descriptor);
    }
  }

  /** Returns null when it cannot create a socket. A missing write permission is detected later. */
  async #listen(): Promise<Server | null> {
    if (!this.#environment.hasSockets) return null;
    const unpublished = unpublishedPrefix + randomBytes(8).toString('hex');
    const server = createServer((socket) => this.#onConnection(socket));
    const listens = await withSocketPath(this.#directory, unpublished, (path) => {
      return new Promise<boolean>((resolve) => {
        // The listener stays, so that a failure to accept a connection is not an uncaught error.
        server.on('error', () => resolve(false));
        // Servers of other users must be able to connect.
        server.listen({ path, exclusive: true, readableAll: true, writableAll: true }, () =>
          resolve(true),
        );
      });
    });
    if (!listens) return null;
    server.unref();
    try {
      renameSync(join(this.#directory, unpublished), this.#path);
      return server;
    } catch {
      // The server that has the lock has just removed the socket as a leftover.
      server.close();
      return null;
    }
  }

  #onConnection(socket: Socket): void {
    socket.on('error', () => {});
    socket.on('close', () => this.#waiting.delete(socket));
    socket.unref();
    socket.write(ownerLine());
    if (this.#state === 'held') this.#answer(socket);
    else this.#waiting.add(socket);
  }

  #answer(socket: Socket): void {
    socket.end(heldLine);
    // Frees the descriptor even if the other server does not close the connection.
    socket.setTimeout(this.#environment.replyTimeoutMs, () => socket.destroy());
  }

  /** Touches the claim periodically, one call at a time, because a file server can hang. */
  #scheduleHeartbeat(onLost: (() => void) | null): void {
    if (this.#heartbeat !== null) clearTimeout(this.#heartbeat);
    this.#heartbeat = setTimeout(() => {
      const now = new Date();
      utimes(this.#path, now, now, (error) => {
        if (this.#state === 'released') return;
        if (error?.code === 'ENOENT' && !this.#restore()) onLost?.();
        else this.#scheduleHeartbeat(onLost);
      });
    }, this.#environment.heartbeatMs).unref();
  }

  /** Creates a deleted claim again. Returns false when another server has the lock. */
  #restore(): boolean {
    try {
      const names = readdirSync(this.#directory);
      if (names.some((name) => name.startsWith(claimPrefix))) return false;
      this.#createFile();
    } catch {
      // The file server has failed; the next heartbeat tries again.
    }
    return true;
  }
}

function ownerLine(): string {
  return `${JSON.stringify({ format: 1, pid: process.pid, host: hostname() })}\n`;
}
