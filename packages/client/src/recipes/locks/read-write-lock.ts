import { childPath } from '@meerkat/protocol';
import { NodeExistsError } from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { untilAnswered } from '../../requests/retry.ts';
import { LeaseLostError } from '../primitives/errors.ts';
import type { Lease } from '../primitives/lease.ts';
import { deleteEphemeral, protectionPrefix } from '../primitives/znodes.ts';
import { LockLease } from './lock-lease.ts';
import { LockNode } from './lock-node.ts';
import { sequenceOf } from './lock-queue.ts';
import { type LockOptions, OrderedLock } from './ordered-lock.ts';

/** The lease of the write lock. */
export interface WriteLease extends Lease {
  /**
   * Exchanges the write lock for the read lock. No other writer gets the lock in between; waiting
   * readers do. This lease is released.
   *
   * @throws LeaseLostError if this lease is not held any more; ZooKeeperError, also for a refusal,
   *   after which the client holds neither lock
   */
  downgrade(): Promise<Lease>;
}

/**
 * A lock that many readers share, or one writer holds alone.
 *
 * Guarantee: while a writer holds the lock at a path, no other client does. The lock is granted in
 * the order of arrival, so neither readers nor writers starve: a reader waits for the writers
 * before it, a writer for all clients before it. Not reentrant. A reader cannot become a writer,
 * because two would wait for each other: release and acquire.
 *
 * ```ts
 * const lock = new ReadWriteLock(zk, '/locks/catalogue');
 * {
 *   await using reading = await lock.read.acquire();
 *   await show(reading.lost);
 * }
 * await using writing = await lock.write.acquire({ timeoutMs: 10_000 });
 * ```
 *
 * Layout: Curator's `InterProcessReadWriteLock`, `_c_<uuid>-__READ__0000000000` and `…__WRIT__…` in
 * one queue.
 */
export class ReadWriteLock {
  readonly path: string;
  /** Shared with other readers. */
  readonly read: OrderedLock;
  /** Exclusive. */
  readonly write: OrderedLock<WriteLease>;

  /** Does not send a request. @throws BadArgumentsError if the path is invalid */
  constructor(zk: ZooKeeper, path: string, options: LockOptions = {}) {
    this.path = path;
    this.read = new OrderedLock<Lease>(
      zk,
      path,
      {
        names: nodeNames,
        node: ({ data, acl }) => ({ parent: path, name: readName, data, acl }),
        awaited: writeName,
        lease: (node) => new LockLease(zk, node, options.lostWhen),
      },
      options,
    );
    this.write = new OrderedLock<WriteLease>(
      zk,
      path,
      {
        names: nodeNames,
        node: ({ data, acl }) => ({ parent: path, name: writeName, data, acl, isPlaceKept: true }),
        lease: (node) => new WriteLockLease(zk, path, options, node),
      },
      options,
    );
  }
}

const readName = '__READ__';
const writeName = '__WRIT__';
const nodeNames = [readName, writeName];

class WriteLockLease extends LockLease implements WriteLease {
  readonly #zk: ZooKeeper;
  readonly #parent: string;
  readonly #options: LockOptions;
  readonly #node: LockNode;

  constructor(zk: ZooKeeper, parent: string, options: LockOptions, node: LockNode) {
    super(zk, node, options.lostWhen);
    this.#zk = zk;
    this.#parent = parent;
    this.#options = options;
    this.#node = node;
  }

  async downgrade(): Promise<Lease> {
    if (!this.isHeld) {
      throw new LeaseLostError(
        `Cannot downgrade ${this.path}: the write lock is not held any more`,
      );
    }
    this.#node.markReleased();
    const number = sequenceOf(this.#node.name, [writeName]) ?? '';
    const path = childPath(this.#parent, `${protectionPrefix(this.#zk)}${readName}${number}`);
    try {
      return await this.#replaceNode(path);
    } catch (error) {
      this.#node.deleteInBackground();
      deleteEphemeral(this.#zk, path).catch(() => {});
      throw error;
    }
  }

  /**
   * Replaces the write node by a read node with the same sequence number. With a new number at the
   * end of the queue, the next writer would get the lock as soon as the write node is deleted.
   */
  async #replaceNode(path: string): Promise<Lease> {
    const { data, acl, lostWhen } = this.#options;
    const create = {
      op: 'create',
      path,
      mode: 'ephemeral',
      ...(data === undefined ? {} : { data }),
      ...(acl === undefined ? {} : { acl }),
    } as const;
    try {
      await untilAnswered(this.#zk, (request) =>
        this.#zk.multi([create, { op: 'delete', path: this.path }], request),
      );
    } catch (error) {
      // An earlier attempt succeeded, and its answer was lost.
      if (!(error instanceof NodeExistsError)) throw error;
    }
    const node = new LockNode(this.#zk, path);
    await node.watch().catch((error: unknown) => {
      node.markReleased();
      throw error;
    });
    return new LockLease(this.#zk, node, lostWhen);
  }
}
