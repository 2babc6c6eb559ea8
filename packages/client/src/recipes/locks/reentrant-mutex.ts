import { validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { MultiOperation } from '../../operations/multi.ts';
import { isTimed, problemListeners, timedSignals } from '../../requests/waits.ts';
import type { Lease } from '../primitives/lease.ts';
import { abortable, releaseIfLate, type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { Mutex, type MutexOptions } from './mutex.ts';

/** Options of `ReentrantMutex.acquire`. */
export interface ReentrantAcquireOptions extends WaitOptions {
  /** The object that owns the lock, compared by identity: a request, a job, a transaction. */
  readonly owner: object;
}

/**
 * An exclusive lock that its owner can acquire again while holding it.
 *
 * Guarantee: that of `Mutex`. In addition, an owner that holds the lock acquires it again at once,
 * and the lock is released when the owner has released each of its leases. In Java's Curator the
 * owner is the current thread; here the caller passes an object.
 *
 * ```ts
 * const mutex = new ReentrantMutex(zk, '/locks/orders');
 * await using outer = await mutex.acquire({ owner: request });
 * await using inner = await mutex.acquire({ owner: request }); // at once, the same token
 * ```
 *
 * Layout: that of `Mutex`.
 */
export class ReentrantMutex {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #mutex: Mutex;
  readonly #entries = new WeakMap<object, Entry>();

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: MutexOptions = {}) {
    this.path = path;
    this.#zk = zk;
    this.#mutex = new Mutex(zk, path, options);
  }

  /**
   * Waits until the owner holds the lock; returns at once if it does already. Concurrent calls with
   * the same owner share one lock node.
   *
   * @throws like `Mutex.acquire`
   */
  acquire(options: ReentrantAcquireOptions): Promise<Lease> {
    validateOptions(options, ['owner']);
    const { owner } = options;
    const unfinished = `Lock ${this.path} was not acquired`;
    const problem = (): Error | null => this.#entries.get(owner)?.problem ?? null;
    const run = async (signal: AbortSignal): Promise<Lease> => {
      for (;;) {
        const entry = this.#entries.get(owner) ?? this.#enter(owner, options);
        entry.count++;
        try {
          const lease = await abortable(entry.lease, signal);
          if (lease.isHeld) return new ReentrantLease(lease, () => this.#exit(owner, entry));
          // The owner lost the lock: the next round joins the queue again.
          if (this.#entries.get(owner) === entry) this.#entries.delete(owner);
        } catch (error) {
          await this.#exit(owner, entry);
          throw error;
        }
        await this.#exit(owner, entry);
      }
    };
    return withTimeout(this.#zk, options, unfinished, run, { ...releaseIfLate, problem });
  }

  #enter(owner: object, options: WaitOptions): Entry {
    const controller = new AbortController();
    if (isTimed(options)) timedSignals.add(controller.signal);
    const lease = this.#mutex.acquire({ signal: controller.signal });
    lease.catch(() => {});
    const entry: Entry = { lease, controller, count: 0, problem: null };
    problemListeners.set(controller.signal, (problem) => {
      entry.problem = problem;
    });
    this.#entries.set(owner, entry);
    return entry;
  }

  async #exit(owner: object, entry: Entry): Promise<void> {
    entry.count--;
    if (entry.count > 0) return;
    if (this.#entries.get(owner) === entry) this.#entries.delete(owner);
    entry.controller.abort(new Error('all callers have aborted'));
    const lease = await entry.lease.catch(() => null);
    await lease?.release();
  }
}

interface Entry {
  readonly lease: Promise<Lease>;
  readonly controller: AbortController;
  /** Number of callers that wait for the lease or have not released it. */
  count: number;
  /** The refusal because of which they wait. */
  problem: Error | null;
}

/** One of several leases of the same owner and lock. */
class ReentrantLease implements Lease {
  readonly #lease: Lease;
  readonly #exit: () => Promise<void>;
  #releasing: Promise<void> | null = null;

  constructor(lease: Lease, exit: () => Promise<void>) {
    this.#lease = lease;
    this.#exit = exit;
  }

  get path(): string {
    return this.#lease.path;
  }

  get token(): bigint {
    return this.#lease.token;
  }

  get lost(): AbortSignal {
    return this.#lease.lost;
  }

  get isHeld(): boolean {
    return this.#releasing === null && this.#lease.isHeld;
  }

  get check(): MultiOperation {
    return this.#lease.check;
  }

  release(): Promise<void> {
    this.#releasing ??= this.#exit();
    return this.#releasing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}
