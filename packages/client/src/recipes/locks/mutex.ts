import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { Acquirable, Lease } from '../primitives/lease.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import { uuid } from '../primitives/znodes.ts';
import { LockLease } from './lock-lease.ts';
import {
  type LockLayout,
  type LockOptions,
  OrderedLock,
  type Participant,
} from './ordered-lock.ts';

/** Options of `Mutex`. */
export interface MutexOptions extends LockOptions {
  /**
   * The names of this client's lock nodes.
   *
   * - `curator` (default): `_c_<uuid>-lock-0000000000`, shared with `InterProcessMutex`.
   * - `kazoo`: `<hex>__lock__0000000000`, shared with kazoo's `Lock` in its default settings.
   *
   * This client waits for both kinds in either case. For kazoo to wait for Curator's nodes, set its
   * `extra_lock_patterns=['-lock-']`. Curator never waits for kazoo's.
   */
  readonly layout?: 'curator' | 'kazoo';
}

/**
 * An exclusive lock.
 *
 * Guarantee: at any time one client holds the lock at a path, and clients get it in the order of
 * arrival. A client whose session ends loses it. Not reentrant: a second `acquire` of the same
 * client waits for the first lease (see `ReentrantMutex`). A client that learns late that it lost
 * the lock may overlap with the next holder; see `Lease` for the remedy.
 *
 * ```ts
 * const mutex = new Mutex(zk, '/locks/nightly');
 * await using lock = await mutex.acquire({ timeoutMs: 30_000 });
 * await runReport({ signal: lock.lost, fencingToken: lock.token });
 * ```
 *
 * If the server refuses the znode of a waiter or its watch, the waiter pauses, and then joins the
 * queue again at its end.
 *
 * Layout: ephemeral sequential children of the path, which is a container; Curator's
 * `InterProcessMutex`.
 */
export class Mutex implements Acquirable {
  readonly path: string;
  readonly #lock: OrderedLock;

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: MutexOptions = {}) {
    this.path = path;
    this.#lock = new OrderedLock(zk, path, mutexLayout(zk, path, options), options);
  }

  /**
   * Waits until this client holds the lock.
   *
   * @throws WaitTimeoutError; LeaseLostError if another client deletes the lock node;
   *   SessionExpiredError; or the signal's reason
   */
  acquire(options?: WaitOptions): Promise<Lease> {
    return this.#lock.acquire(options);
  }

  /** Acquires the lock if it is free, else returns null. Waits for the server only. */
  tryAcquire(options?: WaitOptions): Promise<Lease | null> {
    return this.#lock.tryAcquire(options);
  }

  /** The holder of the lock, followed by the waiting clients in order. */
  participants(options?: WaitOptions): Promise<Participant[]> {
    return this.#lock.participants(options);
  }
}

function mutexLayout(zk: ZooKeeper, parent: string, options: MutexOptions): LockLayout<Lease> {
  const isKazoo = options.layout === 'kazoo';
  return {
    names: mutexNames,
    node: ({ data, acl }) =>
      isKazoo
        ? { parent, name: '__lock__', prefix: uuid(zk).replaceAll('-', ''), data, acl }
        : { parent, name: 'lock-', data, acl },
    lease: (node) => new LockLease(zk, node, options.lostWhen),
  };
}

/** Curator's `LockInternals.LOCK_NAME`, kazoo's `Lock._NODE_NAME`. */
const mutexNames = ['lock-', '__lock__'];
