import { once } from 'node:events';
import { type MessagePort, Worker, type WorkerOptions } from 'node:worker_threads';
import { serverLimits } from '../../base/limits.ts';
import { prepareTrim } from '../../runtime/malloc.ts';
import { MemoryShortError, type SecondTree } from '../../runtime/second-tree.ts';

/** A thread for long work on files, which would block clients or probes. */
export class TaskThread {
  readonly #worker: Worker;
  readonly #memory: SecondTree;

  /** @param program one of the `imports` of package.json */
  constructor(
    program: '#copy-worker' | '#index-worker' | '#past-worker',
    memory: SecondTree,
    options: WorkerOptions,
  ) {
    this.#memory = memory;
    const trim = prepareTrim(true);
    this.#worker = new Worker(new URL(import.meta.resolve(program)), { ...options, execArgv: [] });
    // Without a listener, an error outside of `receive` would end the owner's thread.
    this.#worker.on('error', () => {}).on('exit', trim);
  }

  /** Sends a message. It waits if the thread is still starting. */
  send(message: unknown, ports: MessagePort[] = []): void {
    this.#worker.postMessage(message, ports);
  }

  /**
   * Returns the next message. Rejects with the error of the thread, or when `signal` aborts. Call
   * `stop` after a rejection.
   *
   * @throws MemoryShortError before the kernel would kill the server
   */
  async receive<Message>(signal: AbortSignal): Promise<Message> {
    let timer: NodeJS.Timeout | undefined;
    const full = new Promise<never>((_, reject) => {
      timer = setInterval(() => {
        const shortage = this.#memory.shortage(0);
        if (shortage !== null) reject(new MemoryShortError(shortage));
      }, serverLimits.memory.busyIntervalMs);
    });
    try {
      const received = once(this.#worker, 'message', { signal }) as Promise<[Message]>;
      const [message] = await Promise.race([received, full]);
      return message;
    } catch (error) {
      const isHeapFull = (error as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY';
      throw isHeapFull ? new MemoryShortError('the heap has no room for a second tree') : error;
    } finally {
      clearInterval(timer);
    }
  }

  /** Ends the thread, without waiting for that. */
  stop(): void {
    void this.#worker.terminate();
  }
}
