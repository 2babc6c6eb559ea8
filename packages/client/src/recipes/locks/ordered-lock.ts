import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { NoNodeError } from '../../base/errors.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { Data } from '../../operations/values.ts';
import type { Acquirable, Lease } from '../primitives/lease.ts';
import type { LostWhen } from '../primitives/lease-state.ts';
import { untilAnswered, type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import {
  type FindPredecessor,
  LockNode,
  type LockNodeOptions,
  sortBySequence,
} from './lock-node.ts';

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
export interface LockLayout<L extends Lease> {
  /** The names, without sequence numbers, of all lock nodes in the queue. */
  readonly names: readonly string[];
  readonly node: (options: LockOptions) => LockNodeOptions;
  readonly findPredecessor: FindPredecessor;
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
    const unfinished = `Lock ${this.path} was not acquired`;
    return withTimeout(this.#zk, options, unfinished, async (signal) => {
      const node = await this.#createNode(signal);
      try {
        await node.waitForTurn(this.#layout.findPredecessor, signal);
        return this.#layout.lease(node);
      } catch (error) {
        node.deleteInBackground();
        throw error;
      }
    });
  }

  /** Acquires the lock if it is free, else returns null. Waits for the server only. */
  tryAcquire(options: WaitOptions = {}): Promise<L | null> {
    const unfinished = `The attempt to acquire lock ${this.path} did not complete`;
    return withTimeout(this.#zk, options, unfinished, async (signal) => {
      const node = await this.#createNode(signal);
      try {
        const predecessor = await node.findPredecessor(this.#layout.findPredecessor, signal);
        if (predecessor === null) return this.#layout.lease(node);
      } catch (error) {
        node.deleteInBackground();
        throw error;
      }
      await node.delete();
      return null;
    });
  }

  /** The clients that hold the lock or wait for it, in order, as of the time of the call. */
  async participants(options: WaitOptions = {}): Promise<Participant[]> {
    const children = await untilAnswered(this.#zk, () => this.#children(options), options.signal);
    const names = sortBySequence(children, this.#layout.names);
    const read = names.map((name) =>
      readParticipant(this.#zk, childPath(this.path, name), options),
    );
    return (await Promise.all(read)).filter((participant) => participant !== null);
  }

  async #children(options: WaitOptions): Promise<string[]> {
    try {
      return await this.#zk.getChildren(this.path, options);
    } catch (error) {
      if (error instanceof NoNodeError) return [];
      throw error;
    }
  }

  #createNode(signal: AbortSignal): Promise<LockNode> {
    return LockNode.create(this.#zk, this.#layout.node(this.#options), signal);
  }
}

/** For exclusive locks: each node waits for the one directly before it in the queue. */
export function directPredecessor(names: readonly string[]): FindPredecessor {
  return (children, own) => {
    const queue = sortBySequence(children, names);
    return queue[queue.indexOf(own) - 1] ?? null;
  };
}

async function readParticipant(
  zk: ZooKeeper,
  path: string,
  options: WaitOptions,
): Promise<Participant | null> {
  try {
    const { data } = await untilAnswered(zk, () => zk.getData(path, options), options.signal);
    return { path, data: data?.slice() ?? null };
  } catch (error) {
    if (error instanceof NoNodeError) return null;
    throw error;
  }
}
