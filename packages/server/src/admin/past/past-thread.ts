import { MessagePort } from 'node:worker_threads';
import { MemoryShortError, SecondTree } from '../../runtime/second-tree.ts';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import { Sequence } from '../base/sequence.ts';
import { TaskThread } from '../base/task-thread.ts';
import type { Admin } from '../channel/admin.ts';
import type { PastQueries, PastReply, PastRequest, PastSettings } from './past-worker.ts';

/**
 * Reads past states in a thread of their own: a snapshot would block probes. The thread starts for
 * a query, and ends when it is idle, fails, or takes too much time or memory.
 */
export class PastThread {
  readonly #settings: PastSettings;
  readonly #memory: SecondTree;
  readonly #queryMsMax: number;
  readonly #heap: Heap;
  readonly #requests = new Sequence();
  #thread: TaskThread | undefined;
  /** Aborts when `#thread` is stopped. Each thread has its own. */
  #stopped = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(
    { main, settings: { dataDir, dataLogDir, memoryLimitBytes } }: Admin,
    queryMsMax: number = adminLimits.pastQueryMsMax,
    heap: Heap = adminLimits,
  ) {
    this.#heap = heap;
    this.#queryMsMax = queryMsMax;
    this.#settings = { dataDir, dataLogDir, memoryLimitBytes };
    this.#memory = new SecondTree(memoryLimitBytes);
    main.on('close', () => {
      this.#isClosed = true;
      this.stop();
    });
  }

  /**
   * Returns the answer to a query, after those of earlier ones. The callers check the permissions,
   * and limit the number of queries.
   *
   * @throws ApiError TOOOLD if the files lack the state, or another one of `failures`
   */
  async ask<Name extends keyof PastQueries>(
    name: Name,
    ...args: Parameters<PastQueries[Name]>
  ): Promise<Awaited<ReturnType<PastQueries[Name]>>> {
    const reply = await this.#requests.run(() => this.#send({ name, args }));
    if ('code' in reply) throw new ApiError(reply.code, reply.message, reply.hint, reply);
    if ('failure' in reply) throw errorOf(reply.failure);
    return reply.value as Awaited<ReturnType<PastQueries[Name]>>;
  }

  async #send(request: PastRequest): Promise<PastReply> {
    if (this.#isClosed) throw errorOf('stopped');
    this.#thread ??= this.#start();
    this.#thread.send(
      request,
      request.args.filter((each) => each instanceof MessagePort),
    );
    this.#stopAfter(this.#queryMsMax);
    const { signal } = this.#stopped;
    try {
      const reply = await this.#thread.receive<PastReply>(signal);
      const { isShort } = this.#memory;
      this.#stopAfter(isShort ? adminLimits.pastThreadIdleMsMin : adminLimits.pastThreadIdleMs);
      return reply;
    } catch (error) {
      if (signal.aborted) throw errorOf('stopped');
      this.stop();
      throw error instanceof MemoryShortError ? new PastMemoryError(error.message) : error;
    }
  }

  #start(): TaskThread {
    this.#stopped = new AbortController();
    return new TaskThread('#past-worker', this.#memory, {
      workerData: this.#settings,
      resourceLimits: {
        maxOldGenerationSizeMb: this.#heap.heapMegabytesMax,
        maxYoungGenerationSizeMb: this.#heap.youngHeapMegabytesMax,
      },
    });
  }

  #stopAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.stop(), delayMs).unref();
  }

  /** Ends the running query. The next one starts a new thread. */
  stop(): void {
    clearTimeout(this.#timer);
    this.#stopped.abort();
    this.#thread?.stop();
    this.#thread = undefined;
  }
}

type Heap = Readonly<Record<'heapMegabytesMax' | 'youngHeapMegabytesMax', number>>;

/** The thread was ended in the middle of a query, for lack of memory. */
export class PastMemoryError extends ApiError {
  constructor(shortage: string) {
    const hint = 'Run the command with --source, and a zoo.cfg or a backup store.';
    super('TOOLARGE', `Cannot read that state: it needs too much memory; ${shortage}.`, hint);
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
    'Choose a later time, or run `meerkat history show` with a backup as --source.',
  ],
  tooLarge: [
    'TOOLARGE',
    'the children of the znode need too much memory',
    'Run `meerkat history show` with --source.',
  ],
  disk: ['NOTSERVING', 'a file was purged meanwhile, or is unreadable', 'Try again.'],
  stopped: [
    'OPERATIONTIMEOUT',
    'it takes too long, or the server stops',
    'Run the command with --source.',
  ],
} as const;
