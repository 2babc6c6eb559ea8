import type { Command, WorkerReply, WorldRunner } from '../recording/commands.ts';
import type { Batch } from '../recording/recording.ts';

/** Runs a world in a Web Worker that has loaded `worker/main.ts`. One player uses it at a time. */
export class WorkerRunner implements WorldRunner {
  readonly #worker: Worker;
  /** The worker answers in order. */
  readonly #waiting: ((reply: WorkerReply) => void)[] = [];
  #failure: string | null = null;

  constructor(worker: Worker) {
    this.#worker = worker;
    worker.onmessage = ({ data }: MessageEvent<WorkerReply>) => this.#waiting.shift()?.(data);
    worker.onerror = ({ message }) => this.#fail(message || 'its script could not be loaded');
  }

  run(command: Command): Promise<Batch> {
    return new Promise((resolve, reject) => {
      this.#waiting.push((reply) => {
        if ('batch' in reply) resolve(reply.batch);
        else reject(new Error(`The simulation has stopped: ${reply.error}. Reload the page.`));
      });
      if (this.#failure === null) this.#worker.postMessage(command);
      else this.#fail(this.#failure);
    });
  }

  /** Ends the worker. Pending and later commands reject. */
  close(): void {
    this.#worker.terminate();
    this.#fail('it was closed');
  }

  #fail(error: string): void {
    this.#failure = error;
    for (const settle of this.#waiting.splice(0)) settle({ error });
  }
}
