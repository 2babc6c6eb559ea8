import { once } from 'node:events';
import { type MessagePort, Worker, type WorkerOptions } from 'node:worker_threads';
import { serverLimits } from '../../base/limits.ts';
import type { ProcessMemory } from '../../memory/process-memory.ts';

/** A task needs more memory than its heap or the server has left. */
export class TaskMemoryError extends Error {}

/** A thread for long work on files, which would block clients or probes. */
export class TaskThread {
  readonly #worker: Worker;
  readonly #memory: ProcessMemory;

  /** @param program one of the `imports` of package.json */
  constructor(
    program: '#copy-worker' | '#past-worker',
    memory: ProcessMemory,
    options: WorkerOptions,
  ) {
    this.#memory = memory;
    this.#worker = new Worker(new URL(import.meta.resolve(program)), { ...options, execArgv: [] });
    // Without a listener, an error outside of `receive` would end the owner's thread.
    this.#worker.on('error', () => {});
  }

  /** Sends a message. It waits if the thread is still starting. */
  send(message: unknown, ports: MessagePort[] = []): void {
    this.#worker.postMessage(message, ports);
  }

  /**
   * Returns the next message. Rejects with the error of the thread, or when `signal` aborts. Call
   * `stop` after a rejection.
   *
   * @throws TaskMemoryError before the kernel would kill the server
   */
  async receive<Message>(signal: AbortSignal): Promise<Message> {
    const { shares, taskIntervalMs } = serverLimits.memory;
    let timer: NodeJS.Timeout | undefined;
    const full = new Promise<never>((_, reject) => {
      timer = setInterval(() => {
        if (this.#memory.share() >= shares.task) reject(new TaskMemoryError());
      }, taskIntervalMs);
    });
    try {
      const received = once(this.#worker, 'message', { signal }) as Promise<[Message]>;
      const [message] = await Promise.race([received, full]);
      return message;
    } catch (error) {
      const isHeapFull = (error as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY';
      throw isHeapFull ? new TaskMemoryError() : error;
    } finally {
      clearInterval(timer);
    }
  }

  /** Ends the thread, without waiting for that. */
  stop(): void {
    void this.#worker.terminate();
  }
}
