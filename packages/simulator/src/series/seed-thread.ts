import { Worker, type WorkerOptions } from 'node:worker_threads';
import type { SeedJob, SeedOutcome } from './seed-job.ts';

/** Runs one seed at a time on a worker thread. An idle one does not keep the process alive. */
export class SeedThread {
  readonly #options: WorkerOptions;
  #worker: Worker | null = null;
  #onEnd: (error: Error) => void = () => {};

  /**
   * @param options plant a deliberate fault. By default, the thread inherits the options of the
   * process, and with them the fault of `simulate --fault`
   */
  constructor(options: Pick<WorkerOptions, 'execArgv' | 'env'> = {}) {
    this.#options = options;
  }

  /** A seed that ends the thread has failed. The next one gets a new thread. */
  async run(job: SeedJob): Promise<SeedOutcome> {
    this.#worker ??= this.#start();
    const worker = this.#worker;
    worker.ref();
    worker.postMessage(job);
    const outcome = await new Promise<SeedOutcome>((resolve) => {
      worker.once('message', resolve);
      this.#onEnd = ({ name, message }) =>
        resolve({ seed: job.seed, hash: '-', failure: { name, message, tail: [] } });
    });
    worker.unref();
    return outcome;
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
  }

  #start(): Worker {
    const worker = new Worker(new URL('./seed-worker.ts', import.meta.url), {
      ...this.#options,
      // Most objects of a seed then die before they are copied or promoted.
      resourceLimits: { maxYoungGenerationSizeMb: 192 },
    });
    let error = new Error('the simulation waits for a promise that never settles');
    worker.on('error', (thrown: Error) => {
      error = thrown;
    });
    worker.on('exit', () => {
      this.#worker = null;
      this.#onEnd(error);
    });
    return worker;
  }
}
