import { ErrorCode } from '@meerkat/protocol';
import { UnimplementedError } from '../../base/errors.ts';
import { validatePath } from '../../base/paths.ts';
import type { Watcher } from '../../base/watch-events.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { EventQueue } from '../primitives/event-queue.ts';
import {
  abortable,
  untilAnswered,
  type WaitOptions,
  waitForCallback,
  withTimeout,
} from '../primitives/waiting.ts';
import {
  type CacheChange,
  type CachedNode,
  CachedZnodes,
  type WatchMethod,
} from './cached-znodes.ts';

/** Options of `ZnodeCache.changes`. */
export interface ChangesOptions {
  /** Ends the iteration. */
  readonly signal?: AbortSignal;
  /** Begins with the cached znodes, each as `added`, and with `inStep`. Default true. */
  readonly initial?: boolean;
  /**
   * The greatest number of changes that wait for the reader. Further ones are dropped, and replaced
   * by `missed`. Default 10,000.
   */
  readonly lagMax?: number;
}

/** The cached znodes as of one moment. */
export interface CacheSnapshot {
  /** By path. */
  readonly nodes: ReadonlyMap<string, CachedNode>;
  /** The server had these znodes after this transaction. */
  readonly zxid: bigint;
}

/** The common part of all caches: a copy of znodes that follows the server. */
export class ZnodeCache implements AsyncDisposable {
  /** The cached znode, or the root of the cached tree. */
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #znodes: CachedZnodes;
  readonly #method: WatchMethod;
  readonly #queues = new Set<EventQueue<CacheChange>>();
  readonly #inStepListeners = new Set<() => void>();
  #watcher: Watcher | null = null;
  /** The value of `removals` that an answer of the server has confirmed. */
  #confirmedRemovals = 0;
  #closed: { readonly error: Error | null } | null = null;

  /** @internal Use `start` of a cache. */
  constructor(zk: ZooKeeper, path: string, depthMax: number, method: WatchMethod) {
    validatePath(path, 'cache');
    this.path = path;
    this.#zk = zk;
    this.#method = method;
    this.#znodes = new CachedZnodes(zk, {
      root: path,
      depthMax,
      method,
      onChange: (change) => this.#onChange(change),
      onFailure: (error) => this.#close(error),
    });
  }

  /** The number of cached znodes. */
  get size(): number {
    return this.#znodes.size;
  }

  /**
   * True if the cache is in sync with the server, as of its last answer. False during the first
   * fill and after a lost connection.
   */
  get isInStep(): boolean {
    return this.#znodes.isInStep;
  }

  /** The cached znode; `undefined` if there is none. */
  get(path: string): CachedNode | undefined {
    return this.#znodes.get(path);
  }

  /** The names of the cached children of a znode, sorted. */
  children(path: string): string[] {
    return this.#znodes.children(path);
  }

  /** All cached znodes. The cache may change during an iteration that awaits: see `snapshot`. */
  nodes(): IterableIterator<CachedNode> {
    return this.#znodes.nodes();
  }

  /**
   * Waits until the cache is in sync and copies it, as of one moment.
   *
   * @throws WaitTimeoutError; SessionExpiredError; or the signal's reason
   */
  snapshot(options: WaitOptions = {}): Promise<CacheSnapshot> {
    return withTimeout(
      this.#zk,
      options,
      `The cache of ${this.path} did not catch up with the server`,
      async (signal) => {
        await this.whenInStep(signal);
        for (let removals = this.#confirmedRemovals; removals !== this.#znodes.removals; ) {
          removals = this.#znodes.removals;
          // Any answer will do: its zxid is not older than the removals before it.
          await untilAnswered(this.#zk, () => this.#zk.exists(this.path, { signal }), signal);
          this.#confirmedRemovals = removals;
          await this.whenInStep(signal);
        }
        const nodes = new Map<string, CachedNode>();
        for (const node of this.#znodes.nodes()) nodes.set(node.path, node);
        return { nodes, zxid: this.#zk.lastZxid };
      },
    );
  }

  /**
   * Yields the cached znodes, then each change, in order. Several changes of a znode in quick
   * succession may appear as one; a dropped change is always reported by `missed`. Ends when the
   * cache is closed or the signal aborts.
   *
   * @throws SessionExpiredError
   */
  async *changes(options: ChangesOptions = {}): AsyncGenerator<CacheChange, void, undefined> {
    const { signal, initial = true, lagMax = 10_000 } = options;
    const queue = new EventQueue<CacheChange>({ lagMax, missed: { type: 'missed' } });
    const present = initial ? [...this.#znodes.nodes()] : [];
    const isInStep = initial && this.isInStep;
    this.#queues.add(queue);
    if (this.#closed !== null) queue.close(this.#closed.error);
    try {
      for (const node of present) {
        if (signal?.aborted) return;
        yield { type: 'added', node };
      }
      if (isInStep) yield { type: 'inStep' };
      yield* queue.iterate(signal);
    } finally {
      this.#queues.delete(queue);
    }
  }

  /** Stops following the server. The cached znodes remain readable. */
  async close(): Promise<void> {
    if (this.#closed !== null) return;
    this.#close(null);
    if (this.#watcher === null) return;
    const { path } = this;
    const options = { type: 'persistentRecursive', watcher: this.#watcher, local: true } as const;
    await this.#zk.removeWatches(path, options).catch(() => {});
  }

  /** `await using cache = …` closes it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal Sets the watch, fills the cache, and waits until it is in sync. */
  async fill(options: WaitOptions): Promise<this> {
    try {
      await withTimeout(
        this.#zk,
        options,
        `The cache of ${this.path} was not filled`,
        async (signal) => {
          if (this.#method === 'recursive') await this.#watch(signal);
          this.#znodes.start();
          await this.whenInStep(signal);
        },
      );
      return this;
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  /** @internal */
  async whenInStep(signal: AbortSignal): Promise<void> {
    while (!this.isInStep) {
      if (this.#closed !== null) throw this.#closed.error ?? new Error('the cache is closed');
      let listener = (): void => {};
      await waitForCallback<void>(signal, (resolve) => {
        listener = resolve;
        this.#inStepListeners.add(listener);
        return () => this.#inStepListeners.delete(listener);
      });
    }
  }

  async #watch(signal: AbortSignal): Promise<void> {
    this.#watcher = this.#znodes.watcher;
    const { watcher } = this.#znodes;
    const mode = 'persistentRecursive';
    const adding = untilAnswered(this.#zk, () => this.#zk.addWatch(this.path, watcher, { mode }));
    await abortable(adding, signal);
  }

  #onChange(change: CacheChange): void {
    for (const queue of this.#queues) queue.push(change);
    if (change.type === 'inStep') this.#notifyInStep();
  }

  #notifyInStep(): void {
    for (const listener of this.#inStepListeners) listener();
  }

  #close(error: Error | null): void {
    if (this.#closed !== null) return;
    this.#closed = { error };
    this.#znodes.close();
    for (const queue of this.#queues) queue.close(error);
    this.#notifyInStep();
  }
}

/** True if the server does not support `addWatch` (before 3.6). */
export function isAddWatchMissing(error: unknown): boolean {
  return error instanceof UnimplementedError && error.code === ErrorCode.unimplemented;
}
