import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { badArgument } from '../../base/arguments.ts';
import { ofConstructors, validateOptions } from '../../base/option-spellings.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { Data } from '../../operations/values.ts';
import { retry } from '../../requests/retry.ts';
import type { Acquirable, Lease } from '../primitives/lease.ts';
import type { LostWhen } from '../primitives/lease-state.ts';
import { releaseIfLate, type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { readChildren, readZnode } from '../primitives/znodes.ts';
import { type FindPredecessor, LockNode, type LockNodeOptions } from './lock-node.ts';
import { type LockOrder, LockQueue, sortBySequence } from './lock-queue.ts';
import { OwnLeases } from './own-leases.ts';

/** Options of locks. */
export interface LockOptions {
  /** The data of this client's lock nodes, for example its host name. Default: none. */
  readonly data?: Data;
  /** The ACL of the lock nodes and of missing parents. Default: the client's `defaultAcl`. */
  readonly acl?: Acl;
  /** Default `disconnected`: `lost` aborts as soon as the connection is lost. */
  readonly lostWhen?: LostWhen;
}

/** A client that holds a lock or waits for it. */
export interface Participant {
  readonly path: string;
  /** The data of its lock node, null if there is none. Curator and kazoo set it, too. */
  readonly data: Uint8Array | null;
}

/** The lock nodes of one kind of lock: their names, their order, and the lease they lead to. */
export interface LockLayout<L extends Lease> extends LockOrder {
  readonly node: (options: LockOptions) => LockNodeOptions;
  readonly lease: (node: LockNode) => L;
}

/**
 * A lock that is granted in the order of arrival, through a queue of lock nodes. Mutexes, both
 * sides of read/write locks and elections are built on it; they differ in their `LockLayout`.
 */
export class OrderedLock<L extends Lease = Lease> implements Acquirable<L> {
  readonly path: string;
  readonly #zk: ZooKeeper;
  readonly #layout: LockLayout<L>;
  readonly #options: LockOptions;

  constructor(zk: ZooKeeper, path: string, layout: LockLayout<L>, options: LockOptions) {
    validateOptions(options, ['data', 'acl', 'lostWhen', 'layout'], ofConstructors);
    validatePath(path, 'lock');
    this.path = path;
    this.#zk = zk;
    this.#layout = layout;
    this.#options = options;
  }

  /**
   * Waits until this client holds the lock.
   *
   * @throws WaitTimeoutError; LeaseLostError if another client deletes the lock node;
   *   SessionExpiredError; or the signal's reason
   */
  acquire(options: WaitOptions = {}): Promise<L> {
    if (options.timeoutMs === 0) {
      const expected = 'a time from 1 ms. Call tryAcquire() to wait for no holder';
      return Promise.reject(badArgument(`acquire ${this.path}`, 'timeoutMs', 0, expected));
    }
    const unfinished = `Lock ${this.path} was not acquired`;
    const call = this.#withNode(options, unfinished, async (node, signal) => {
      await node.waitForTurn(this.#layout, signal);
      return this.#layout.lease(node);
    });
    return OwnLeases.awaitedBy(call, this.#zk, { parent: this.path, count: 1 }, options);
  }

  /** Acquires the lock if it is free, else returns null. Waits for the server only. */
  tryAcquire(options: WaitOptions = {}): Promise<L | null> {
    const unfinished = `The attempt to acquire lock ${this.path} did not complete`;
    return this.#withNode(options, unfinished, async (node, signal) => {
      const find: FindPredecessor = (children, own) =>
        new LockQueue(children, this.#layout).predecessorOf(own);
      const predecessor = await node.findPredecessor(find, signal);
      if (predecessor === null) return this.#layout.lease(node);
      await node.delete();
      return null;
    });
  }

  /** The clients that hold the lock or wait for it, in order, as of the time of the call. */
  participants(options: WaitOptions = {}): Promise<Participant[]> {
    const unfinished = `The participants of ${this.path} were not read`;
    return withTimeout(this.#zk, options, unfinished, async (signal) => {
      const children = await readChildren(this.#zk, this.path, signal);
      const reads = sortBySequence(children, this.#layout.names).map(async (name) => {
        const path = childPath(this.path, name);
        const znode = await readZnode(this.#zk, path, signal);
        return znode === null ? [] : [{ path, data: znode.data?.slice() ?? null }];
      });
      return (await Promise.all(reads)).flat();
    });
  }

  /** Runs `acquire` with a new lock node, which is deleted if the call fails. */
  #withNode<T extends L | null>(
    options: WaitOptions,
    unfinished: string,
    acquire: (node: LockNode, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const attempt = async (signal: AbortSignal): Promise<T> => {
      const node = await LockNode.create(this.#zk, this.#layout.node(this.#options), signal);
      try {
        return await acquire(node, signal);
      } catch (error) {
        node.deleteInBackground();
        throw error;
      }
    };
    const run = (signal: AbortSignal): Promise<T> => retry(this.#zk, () => attempt(signal), signal);
    return withTimeout(this.#zk, options, unfinished, run, releaseIfLate);
  }
}
