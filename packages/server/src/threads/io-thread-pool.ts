import type { Socket } from 'node:net';
import type { ClientStream } from '../base/client-stream.ts';
import { serverLimits } from '../base/limits.ts';
import type { Log } from '../logging/log.ts';
import { IoThread, type IoThreadOptions } from './io-thread.ts';
import type { ProgramTypes } from './records.ts';

/** Spreads sockets over I/O threads, and replaces threads that fail. */
export class IoThreadPool<Types extends ProgramTypes> {
  /** Number of threads that have failed after their start. */
  failures = 0;
  readonly #options: IoThreadOptions<Types>;
  readonly #log: Log;
  readonly #threads = new Set<IoThread<Types>>();
  #lastUpdate: Types['update'] | undefined;
  #isClosed = false;

  constructor(options: IoThreadOptions<Types>, log: Log) {
    this.#options = options;
    this.#log = log;
  }

  /** The threads that accept sockets. A stuck one would cost its clients a second reconnect. */
  get responsive(): IoThread<Types>[] {
    return [...this.#threads].filter((thread) => thread.isResponsive);
  }

  /** Whether any thread is behind with long replies. */
  get isCongested(): boolean {
    for (const thread of this.#threads) if (thread.isCongested) return true;
    return false;
  }

  /** Number of open streams. */
  get streamCount(): number {
    return [...this.#threads].reduce((sum, thread) => sum + thread.streamCount, 0);
  }

  /** Number of running threads. */
  get size(): number {
    return [...this.#threads].filter((thread) => thread.isReady).length;
  }

  /** The sum of the numbers that the threads publish. */
  get gauge(): number {
    return [...this.#threads].reduce((sum, thread) => sum + thread.gauge, 0);
  }

  /** Adds threads. Never rejects: if some cannot start, it logs one line. */
  async start(count: number): Promise<void> {
    const errors = await Promise.all(Array.from({ length: count }, () => this.#startThread()));
    const error = errors.find((one) => one !== null);
    if (error === undefined || this.#isClosed) return;
    this.#log.warn(
      `Cannot start an I/O thread: ${error.message}. Check that TMPDIR is writable, or set ioThreads=0. Without one, the main thread serves all connections, and TLS handshakes delay other clients`,
      { running: this.size },
    );
  }

  /**
   * Moves a socket to the thread with the fewest, among those with room if any has some. Returns
   * null if no thread is responsive.
   */
  adopt(socket: Socket, origin: Types['origin']): ClientStream | null {
    let best: IoThread<Types> | null = null;
    const { responsive } = this;
    const withRoom = responsive.filter((thread) => thread.hasRoom);
    for (const thread of withRoom.length > 0 ? withRoom : responsive) {
      if (best === null || thread.streamCount < best.streamCount) best = thread;
    }
    return best?.adopt(socket, origin) ?? null;
  }

  /** Sends a value to all threads. Threads that start later receive the last one. */
  update(update: Types['update']): void {
    this.#lastUpdate = update;
    for (const thread of this.#threads) thread.update(update);
  }

  /** Ends all threads and closes their streams. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#threads].map((thread) => thread.close()));
  }

  async #startThread(): Promise<Error | null> {
    const thread = new IoThread(this.#options);
    this.#threads.add(thread);
    const ended = thread.ended.finally(() => this.#threads.delete(thread));
    if (this.#lastUpdate !== undefined) thread.update(this.#lastUpdate);
    if (!(await thread.started)) return await ended;
    void ended.then((error) => this.#replace(error));
    return null;
  }

  #replace(error: Error): void {
    if (this.#isClosed) return;
    this.failures += 1;
    const isReplaced = this.failures <= serverLimits.ioReplacementsMax;
    this.#log.error(
      isReplaced
        ? 'an I/O thread has failed and is replaced; its clients reconnect and keep their sessions'
        : 'an I/O thread has failed, and too many have been replaced; restart the server to use all threads again',
      { error: error.stack, running: this.size },
    );
    if (isReplaced) void this.start(1);
  }
}
