import type { Acl } from '../../base/acl.ts';
import { lacking, ofConstructors, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { type Data, toBytes } from '../../operations/values.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { QueueNodes } from './queue-nodes.ts';

/** Options of `SimpleQueue`. */
export interface SimpleQueueOptions {
  /** The ACL of the items and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
}

/**
 * A FIFO queue of bytes.
 *
 * Guarantee: an item leaves the queue only as the result of a call, in the order in which the items
 * were added. It is taken once, unless a client cannot find out whether its deletion has happened,
 * as when its session ends first. An item is lost if its consumer crashes. To prevent that, use
 * `WorkQueue` with a `lockPath`.
 *
 * ```ts
 * const queue = new SimpleQueue(zk, '/queues/mail');
 * await queue.put('hello');
 * const bytes = await queue.take({ timeoutMs: 5000 });
 * ```
 *
 * A deletion cannot be recalled. If it is in flight at `timeoutMs` or at an abort, the call goes on
 * until the client knows the outcome or its session ends.
 *
 * Layout: ZooKeeper's queue recipe and Curator's `SimpleDistributedQueue`, `qn-0000000000` with the
 * bytes. A take has an ephemeral znode in `<path>-receipts` for a moment.
 */
export class SimpleQueue {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #nodes: QueueNodes;

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: SimpleQueueOptions = {}) {
    validateOptions(options, ['acl'], ofSimpleQueues);
    this.path = path;
    this.#zk = zk;
    const dueInMs = (): number => 0;
    this.#nodes = new QueueNodes(zk, {
      path,
      prefix: 'qn-',
      acl: options.acl ?? zk.defaultAcl,
      isFifo: true,
      lockPath: null,
      dueInMs,
    });
  }

  /**
   * Adds an item at the end.
   *
   * @throws ZooKeeperError, with `mayHaveHappened` if it may have been added
   */
  async put(item: Data): Promise<void> {
    await this.#nodes.put('qn-', toBytes(item));
  }

  /**
   * Waits for an item and takes it.
   *
   * @throws WaitTimeoutError; SessionExpiredError; or the signal's reason
   */
  async take(options: WaitOptions = {}): Promise<Uint8Array> {
    const { data } = await this.#nodes.take(options, `No item arrived in queue ${this.path}`);
    return data ?? new Uint8Array(0);
  }

  /** Takes the first item; null if the queue is empty. */
  async tryTake(options: WaitOptions = {}): Promise<Uint8Array | null> {
    const item = await this.#nodes.tryTake(options);
    return item === null ? null : (item.data ?? new Uint8Array(0));
  }

  /** Reads the first item without taking it; null if the queue is empty. */
  peek(options: WaitOptions = {}): Promise<Uint8Array | null> {
    return withTimeout(this.#zk, options, `Queue ${this.path} was not read`, (signal) =>
      this.#nodes.peek(signal),
    );
  }
}

const ofSimpleQueues = lacking({ lockPath: 'a WorkQueue' }, ofConstructors);
