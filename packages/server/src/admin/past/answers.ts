import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { AdminContext } from '../access/admin-context.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { Answers } from '../base/query-types.ts';
import { Sequence } from '../base/sequence.ts';
import { Slots } from '../base/slots.ts';
import type { PastFolders, PastReply, PastRequest } from './past-worker.ts';
import type { PastQueries } from './queries.ts';

/** Reads past states in a thread of their own: a snapshot would block clients or probes. */
export function pastAnswers(context: AdminContext): Answers<PastQueries> {
  const { dataDir, dataLogDir } = context.config.replica;
  const thread = new PastThread({ dataDir, dataLogDir });
  context.onClose(() => thread.close());
  return {
    pastPoint: (...args) => thread.ask('pastPoint', args),
    pastLevel: (...args) => thread.ask('pastLevel', args),
    pastData: (...args) => thread.ask('pastData', args),
  };
}

/** A worker that starts for a query, and ends when it is idle, fails, or takes too long. */
class PastThread {
  readonly #folders: PastFolders;
  readonly #waiting = new Slots(adminLimits.logSearchesMax, 'reads of past states');
  readonly #requests = new Sequence();
  #worker: Worker | undefined;
  #stopped = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(folders: PastFolders) {
    this.#folders = folders;
  }

  async ask<Name extends keyof PastQueries>(
    name: Name,
    args: Parameters<PastQueries[Name]>,
  ): Promise<ReturnType<PastQueries[Name]>> {
    const reply = await this.#waiting.run(() =>
      this.#requests.run(() => this.#send({ name, args })),
    );
    if ('failure' in reply) throw errorOf(reply.failure);
    return reply.value as ReturnType<PastQueries[Name]>;
  }

  close(): void {
    this.#isClosed = true;
    this.#stop();
  }

  async #send(request: PastRequest): Promise<PastReply> {
    if (this.#isClosed) throw errorOf('stopped');
    this.#worker ??= this.#start();
    this.#worker.postMessage(request);
    this.#stopAfter(adminLimits.pastQueryMsMax);
    const { signal } = this.#stopped;
    try {
      const [reply] = (await once(this.#worker, 'message', { signal })) as [PastReply];
      this.#stopAfter(adminLimits.pastThreadIdleMs);
      return reply;
    } catch (error) {
      if (signal.aborted) throw errorOf('stopped');
      this.#stop();
      throw error;
    }
  }

  #start(): Worker {
    this.#stopped = new AbortController();
    return new Worker(new URL(import.meta.resolve('#past-worker')), {
      workerData: this.#folders,
      execArgv: [],
      resourceLimits: {
        maxOldGenerationSizeMb: adminLimits.heapMegabytesMax,
        maxYoungGenerationSizeMb: adminLimits.youngHeapMegabytesMax,
      },
    }).on('error', () => {});
  }

  #stopAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#stop(), delayMs).unref();
  }

  #stop(): void {
    clearTimeout(this.#timer);
    this.#stopped.abort();
    void this.#worker?.terminate();
    this.#worker = undefined;
  }
}

function errorOf(failure: keyof typeof failures): ApiError {
  const [code, reason, hint] = failures[failure];
  return new ApiError(code, `Cannot read that state: ${reason}.`, hint);
}

const failures = {
  missing: [
    'TOOOLD',
    'the snapshots and logs of this member do not have it',
    'Choose a later time, or run "meerkat show" on a backup.',
  ],
  tooLarge: ['TOOLARGE', 'the children of the znode need too much memory', 'Run "meerkat show".'],
  disk: ['NOTSERVING', 'a file was purged meanwhile, or is unreadable', 'Try again.'],
  stopped: ['OPERATIONTIMEOUT', 'it takes too long, or the server stops', 'Run "meerkat show".'],
} as const;
