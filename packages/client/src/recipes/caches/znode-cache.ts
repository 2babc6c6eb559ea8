import { ErrorCode } from '@meerkat/protocol';
import { UnimplementedError } from '../../base/errors.ts';
import { ofUntimedCalls, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { EventQueue } from '../primitives/event-queue.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import {
  type CacheChange,
  type CachedNode,
  CachedZnodes,
  type WatchMethod,
} from './cached-znodes.ts';
import { SortedChildren } from './sorted-children.ts';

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

/**
 * The common part of all caches: a copy of znodes that follows the server. It reads in rounds, so
 * it starts and reports a change within a few round trips, also on a busy tree. At `inStep`, it has
 * all changes from before its last round, and maybe some later ones.
 *
 * If the client may not read the root, `start` fails with `NoAuthError`, and a running cache keeps
 * its znodes and sets `problem`. A forbidden znode below the root is left out with its subtree.
 * Meerkat sends access notices, so the cache follows a new ACL, rule or identity without polling.
 *
 * A server without these notices, such as ZooKeeper, reports neither a new ACL nor the changes that
 * it hides. The cache then tries the forbidden znodes again in turn, and every 20 s compares the
 * Stat of its root and of the next 1,000 znodes with the server's. A hidden creation and deletion
 * that offset each other take two such turns. Until then, `isInStep` and `snapshot` do not show the
 * change.
 */
export class ZnodeCache implements AsyncDisposable {
  /** The cached znode, or the root of the cached tree. */
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #znodes: CachedZnodes;
  readonly #queues = new Set<EventQueue<CacheChange>>();
  #closed: { readonly error: Error | null } | null = null;

  /** @internal Use `start` of a cache. */
  constructor(zk: ZooKeeper, path: string, depthMax: number, method: WatchMethod | 'children') {
    this.path = path;
    this.#zk = zk;
    this.#znodes = new CachedZnodes(zk, {
      root: path,
      depthMax,
      method,
      onChange: (change) => {
        for (const queue of this.#queues) queue.push(change);
      },
      onEnd: (error) => {
        this.#closed = { error };
        for (const queue of this.#queues) queue.close(error);
      },
    });
  }

  /** The number of cached znodes. */
  get size(): number {
    return this.#znodes.copy.size;
  }

  /**
   * True while the cache follows the server, a few round trips behind at most. False from a lost
   * connection or a refused read until it has caught up, and after its end. ZooKeeper does not
   * report a change that an ACL has hidden, so there it takes 20 s for each 1,000 cached znodes.
   */
  get isInStep(): boolean {
    return this.#znodes.isInStep;
  }

  /**
   * The error because of which the cache is behind or incomplete; null if there is none. The cache
   * keeps trying.
   */
  get problem(): Error | null {
    return this.#znodes.problem;
  }

  /** The errors of znodes that the client may not read, by path. Their subtrees are left out. */
  get unreadable(): Map<string, Error> {
    return new Map(this.#znodes.forbidden.errors);
  }

  /** The cached znode; `undefined` if there is none. */
  get(path: string): CachedNode | undefined {
    return this.#znodes.copy.get(path);
  }

  /** The names of the cached children of a znode, sorted. */
  children(path: string): string[] {
    return this.#znodes.copy.children(path);
  }

  /** All cached znodes. The cache may change during an iteration that awaits: see `snapshot`. */
  nodes(): IterableIterator<CachedNode> {
    return this.#znodes.copy.nodes();
  }

  /**
   * Copies the cache, as of one moment. Waits until no read is pending, which may never happen if
   * the znodes change in every round trip: set a `timeoutMs` then.
   *
   * @throws WaitTimeoutError; NoAuthError; SessionExpiredError; or the signal's reason
   */
  snapshot(options: WaitOptions = {}): Promise<CacheSnapshot> {
    const unfinished = `The cache of ${this.path} did not catch up with the server`;
    return withTimeout(this.#zk, options, unfinished, async (signal) => {
      // The wait also lets the events arrive that `lastZxid` already covers.
      do await this.#znodes.whenExact(signal);
      while (!this.#znodes.isExact);
      const nodes = new Map<string, CachedNode>();
      for (const node of this.nodes()) nodes.set(node.path, node);
      return { nodes, zxid: this.#zk.lastZxid };
    });
  }

  /**
   * Yields the cached znodes, then each change, in order. Several changes of a znode in quick
   * succession may appear as one; a dropped change is always reported by `missed`. Ends when the
   * cache is closed or the signal aborts.
   *
   * @throws SessionExpiredError
   */
  async *changes(options: ChangesOptions = {}): AsyncGenerator<CacheChange, void, undefined> {
    validateOptions(options, ['signal', 'initial', 'lagMax'], ofUntimedCalls);
    const { signal, initial = true, lagMax = 10_000 } = options;
    const queue = new EventQueue<CacheChange>({ lagMax, missed: { type: 'missed' } });
    const present = initial ? [...this.#znodes.copy.nodes()] : [];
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

  /**
   * Stops following the server, and removes the watches. After a second, it leaves that to the
   * background. The cached znodes remain readable.
   */
  close(): Promise<void> {
    return this.#znodes.close();
  }

  /** `await using cache = …` closes it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal Sets the watch, fills the cache, and waits until it is in sync. */
  async fill(options: WaitOptions): Promise<this> {
    await this.#znodes.fill(options);
    return this;
  }

  /** @internal */
  sortedChildren(): SortedChildren<CachedNode> {
    return new SortedChildren(this.#znodes.copy, (node) => node);
  }

  /** @internal */
  whenInStep(signal: AbortSignal): Promise<void> {
    return this.#znodes.whenInStep(signal);
  }
}

/** True if the server does not support `addWatch` (before 3.6). */
export function isAddWatchMissing(error: unknown): boolean {
  return error instanceof UnimplementedError && error.code === ErrorCode.unimplemented;
}
