import type { Acl } from '../../base/acl.ts';
import { badArgument } from '../../base/arguments.ts';
import { DataInconsistencyError } from '../../base/errors.ts';
import { ofConstructors, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { Data } from '../../operations/values.ts';
import { LeaseState } from '../primitives/lease-state.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import { decodeItems, encodeItems } from './item-codec.ts';
import { QueueNodes, type TakenItem } from './queue-nodes.ts';

/** Options of work queues. */
export interface WorkQueueOptions {
  /**
   * The parent of the lock znodes of items in work. With it an item stays in the queue until
   * `done`, and another worker gets it if this one fails. Without it an item leaves the queue when
   * it is taken.
   */
  readonly lockPath?: string;
  /** The ACL of the items and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/** Options of `work`. */
export interface WorkOptions {
  readonly signal?: AbortSignal;
  /**
   * Receives the error of each item that cannot be decoded, with its bytes as `data`. Default: a
   * warning of the process.
   */
  readonly onError?: (error: DataInconsistencyError) => void;
}

/** Work that was taken from a queue. `await using` releases it unless it is `done`. */
export interface Work extends AsyncDisposable {
  /** The items that were added together. */
  readonly items: readonly Uint8Array[];
  /** The znode of the items. */
  readonly path: string;
  /**
   * Fencing token: the next worker that takes the same items has a greater one, so a resource can
   * reject a worker that was paused. Null without a `lockPath`, because no other worker can take
   * them.
   */
  readonly token: bigint | null;
  /**
   * With a `lockPath`, aborts when another worker may take the items because the connection or the
   * session was lost, or another client has deleted their lock.
   */
  readonly lost: AbortSignal;
  /**
   * Removes the items from the queue. Once it resolves, no other worker gets them.
   *
   * @throws SessionExpiredError if the session ended before the server confirmed it: another worker
   *   may get the items
   */
  done(): Promise<void>;
  /**
   * Returns the items to the queue for another worker. Does nothing after `done` or without a
   * `lockPath`.
   */
  release(): Promise<void>;
}

/**
 * The consumer side of all work queues. A new item wakes one waiting call of each object. If
 * another object takes the item first, this one pauses for up to 20 round trips, and at most a
 * second.
 *
 * An item that cannot be decoded fails its `take`, and the error has its bytes as `data`. With a
 * `lockPath`, it stays locked until that session ends.
 */
export abstract class WorkSource {
  /** The parent of the items. */
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #nodes: QueueNodes;

  /** Does not send a request. @throws BadArgumentsError if a path is invalid */
  constructor(
    zk: ZooKeeper,
    path: string,
    options: WorkQueueOptions,
    dueInMs: (name: string) => number,
    isFifo = false,
  ) {
    validateOptions(options, ['lockPath', 'acl', 'nowMs'], ofConstructors);
    this.path = path;
    this.#zk = zk;
    const { lockPath = null, acl = zk.defaultAcl } = options;
    this.#nodes = new QueueNodes(zk, { path, prefix: itemName, acl, lockPath, isFifo, dueInMs });
  }

  /**
   * Waits for work and takes it.
   *
   * @throws WaitTimeoutError; SessionExpiredError; or the signal's reason
   */
  async take(options: WaitOptions = {}): Promise<Work> {
    return this.#work(await this.#nodes.take(options, `No work arrived in queue ${this.path}`));
  }

  /** Takes work if there is any, else returns null. */
  async tryTake(options: WaitOptions = {}): Promise<Work | null> {
    const item = await this.#nodes.tryTake(options);
    return item === null ? null : this.#work(item);
  }

  /**
   * Yields work until the signal aborts. Releases the previous work if it is not `done` when the
   * loop continues. An item that cannot be decoded is reported, and the loop goes on.
   */
  async *work({ onError, ...options }: WorkOptions = {}): AsyncGenerator<Work, void, undefined> {
    for (;;) {
      let work: Work;
      try {
        work = await this.take(options);
      } catch (error) {
        const isBadItem = error instanceof DataInconsistencyError && 'data' in error;
        if (!isBadItem && options.signal?.aborted) return;
        if (!isBadItem) throw error;
        if (onError) onError(error);
        else this.#zk.ports.warn?.(`${error.message}. The worker goes on with the next item.`);
        continue;
      }
      try {
        yield work;
      } finally {
        await work.release();
      }
    }
  }

  /** Adds items in one znode. `order` goes between `queue-` and the sequence number. */
  protected async putItems(order: string, items: readonly Data[]): Promise<void> {
    await this.#nodes.put(itemName + order, encodeItems(items));
  }

  /** An item that cannot be decoded stays locked by this session, or it would stop every worker. */
  #work(item: TakenItem): Work {
    return new TakenWork(this.#zk, this.#nodes, item, decodeItems(item.data, item.path));
  }
}

/**
 * A FIFO queue of work for many producers and workers.
 *
 * Guarantee: with a `lockPath` each item is processed at least once, by one worker at a time. If a
 * worker fails or loses its session, another worker gets its items, possibly before the first one
 * notices. Without a `lockPath` it has the guarantee of `SimpleQueue`. Items are taken in the
 * order in which they were added.
 *
 * ```ts
 * const queue = new WorkQueue(zk, '/queues/images', { lockPath: '/queues/images-locks' });
 * await queue.put('cat.png', 'dog.png');
 * for await (const work of queue.work({ signal })) {
 *   await resize(work.items);
 *   await work.done();
 * }
 * ```
 *
 * Layout: Curator's `DistributedQueue`, `queue-0000000000` with the encoded items.
 */
export class WorkQueue extends WorkSource {
  /** Does not send a request. @throws BadArgumentsError if a path is invalid */
  constructor(zk: ZooKeeper, path: string, options: WorkQueueOptions = {}) {
    super(zk, path, options, () => 0, true);
  }

  /**
   * Adds items, which one worker takes together.
   *
   * @throws ZooKeeperError, with `mayHaveHappened` if they may have been added
   */
  put(...items: Data[]): Promise<void> {
    return this.putItems('', items);
  }
}

/**
 * A `WorkQueue` ordered by priority. Items of the same priority are taken in the order in which
 * they were added.
 *
 * ```ts
 * await new PriorityQueue(zk, '/queues/alerts').put(-10, 'urgent');
 * ```
 *
 * An item of higher priority overtakes a backlog at once, or within a second if a worker has
 * released it.
 *
 * Layout: Curator's `DistributedPriorityQueue`, with nine hexadecimal digits between `queue-` and
 * the sequence number.
 */
export class PriorityQueue extends WorkSource {
  /** Does not send a request. @throws BadArgumentsError if a path is invalid */
  constructor(zk: ZooKeeper, path: string, options: WorkQueueOptions = {}) {
    super(zk, path, options, () => 0);
  }

  /**
   * Adds items, which one worker takes together.
   *
   * @param priority a 32-bit integer; the smallest comes first
   * @throws BadArgumentsError; ZooKeeperError, with `mayHaveHappened` if they may have been added
   */
  async put(priority: number, ...items: Data[]): Promise<void> {
    if (priority !== (priority | 0)) {
      throw badArgument(`add items to ${this.path}`, 'priority', priority, 'a 32-bit integer');
    }
    // Like `DistributedPriorityQueue.priorityToString`: negative priorities sort before the others.
    const sign = priority >= 0 ? '1' : '0';
    await this.putItems(sign + toHex(priority >>> 0), items);
  }
}

/** Options of `DelayQueue`. */
export interface DelayQueueOptions extends WorkQueueOptions {
  /**
   * The clock for delays, ms since 1970. The clocks of producers and workers should agree. Default
   * `Date.now`.
   */
  readonly nowMs?: () => number;
}

/**
 * A `WorkQueue` whose items become available after a delay, ordered by that time.
 *
 * ```ts
 * await new DelayQueue(zk, '/queues/reminders').put({ delayMs: 60_000 }, 'call back');
 * ```
 *
 * Layout: Curator's `DistributedDelayQueue`, with `|<time in hexadecimal>|` between `queue-` and
 * the sequence number.
 */
export class DelayQueue extends WorkSource {
  readonly #nowMs: () => number;

  /** Does not send a request. @throws BadArgumentsError if a path is invalid */
  constructor(zk: ZooKeeper, path: string, options: DelayQueueOptions = {}) {
    const { nowMs = Date.now } = options;
    super(zk, path, options, (name) => Math.max(0, dueTimeMs(name) - nowMs()), true);
    this.#nowMs = nowMs;
  }

  /**
   * Adds items, which one worker takes together.
   *
   * @throws BadArgumentsError; ZooKeeperError, with `mayHaveHappened` if they may have been added
   */
  async put({ delayMs }: { readonly delayMs: number }, ...items: Data[]): Promise<void> {
    if (!Number.isSafeInteger(delayMs) || delayMs < 0) {
      throw badArgument(`add items to ${this.path}`, 'delayMs', delayMs, 'an integer from 0 on');
    }
    // A name has whole milliseconds, and a clock may have fractions.
    await this.putItems(`|${toHex(Math.ceil(this.#nowMs() + delayMs))}|`, items);
  }
}

/** When an item is due, ms since 1970; 0 if its name has no time. */
function dueTimeMs(name: string): number {
  const [, digits = ''] = name.split('|');
  return /^[0-9A-F]{1,13}$/.test(digits) ? Number.parseInt(digits, 16) : 0;
}

/** Java's `%08X`. */
function toHex(value: number): string {
  return value.toString(16).toUpperCase().padStart(8, '0');
}

/** Curator's `DistributedQueue.QUEUE_ITEM_NAME`. */
const itemName = 'queue-';

const never = new AbortController().signal;

class TakenWork implements Work {
  readonly items: readonly Uint8Array[];
  readonly path: string;
  readonly token: bigint | null;
  readonly #nodes: QueueNodes;
  readonly #item: TakenItem;
  /** Null if the item was deleted when it was taken: no other worker can take it. */
  readonly #lease: LeaseState | null;
  #finishing: Promise<void> | null = null;

  constructor(zk: ZooKeeper, nodes: QueueNodes, item: TakenItem, items: readonly Uint8Array[]) {
    this.items = items;
    this.path = item.path;
    this.token = item.lock?.token ?? null;
    const isLocked = item.lock !== null;
    this.#lease = isLocked ? new LeaseState(zk, item.path, 'disconnected') : null;
    if (this.#lease !== null) item.lock?.attach(this.#lease);
    this.#nodes = nodes;
    this.#item = item;
  }

  get lost(): AbortSignal {
    return this.#lease?.lost ?? never;
  }

  done(): Promise<void> {
    this.#finishing ??= this.#nodes.remove(this.#item);
    return this.#finishing;
  }

  release(): Promise<void> {
    this.#finishing ??= this.#nodes.unlock(this.#item.lock);
    return this.#finishing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}
