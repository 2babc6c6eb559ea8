import { once } from 'node:events';
import { type MessagePort, Worker, type WorkerOptions } from 'node:worker_threads';

/** A thread for long work on files, which would block clients or probes. */
export class TaskThread {
  readonly #worker: Worker;

  /** @param program one of the `imports` of package.json */
  constructor(program: '#copy-worker' | '#past-worker', options: WorkerOptions) {
    this.#worker = new Worker(new URL(import.meta.resolve(program)), { ...options, execArgv: [] });
    // Without a listener, an error outside of `receive` would end the owner's thread.
    this.#worker.on('error', () => {});
  }

  /** Sends a message. It waits if the thread is still starting. */
  send(message: unknown, ports: MessagePort[] = []): void {
    this.#worker.postMessage(message, ports);
  }

  /** Returns the next message. Rejects with the error of the thread, or when `signal` aborts. */
  async receive<Message>(signal: AbortSignal): Promise<Message> {
    const [message] = (await once(this.#worker, 'message', { signal })) as [Message];
    return message;
  }

  /** Ends the thread, without waiting for that. */
  stop(): void {
    void this.#worker.terminate();
  }
}
