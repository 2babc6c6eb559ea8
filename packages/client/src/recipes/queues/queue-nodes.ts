import { childPath } from '@meerkat/protocol';
import { NoNodeError } from '../../base/errors.ts';
import { validatePath } from '../../base/paths.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { RequestOptions } from '../../requests/request.ts';
import { retry, untimed } from '../../requests/retry.ts';
import { LockNode } from '../locks/lock-node.ts';
import { releaseClaim, tryClaim } from '../primitives/claims.ts';
import { LeaseLostError } from '../primitives/errors.ts';
import { isInContact } from '../primitives/lease-state.ts';
import { explainFailedCreate, numbersUsedUp } from '../primitives/sequence-numbers.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { readChildren, readZnode, syncAndRead, unlessMissing } from '../primitives/znodes.ts';
import { ItemDeleter, type Taker } from './item-deleter.ts';
import type { QueueLayout } from './queue-layout.ts';
import { QueueOrder } from './queue-order.ts';

/** An item that was taken from a queue. */
export interface TakenItem {
  readonly path: string;
  readonly data: Uint8Array | null;
  /** Tells the item from a later one of its name: a new parent counts from 0 again. */
  readonly czxid: bigint;
  /** The lock znode of the item; null if the item was deleted when it was taken. */
  readonly lock: LockNode | null;
}

/**
 * The znodes of a queue, in the order of their names, and the locks on them. The core of all
 * queues.
 */
export class QueueNodes {
  readonly layout: QueueLayout;
  readonly #zk: ZooKeeper;
  readonly #order: QueueOrder;
  readonly #deleter: ItemDeleter;

  constructor(zk: ZooKeeper, layout: QueueLayout) {
    validatePath(layout.path, 'create a queue at');
    if (layout.lockPath !== null) validatePath(layout.lockPath, 'lock the items of a queue in');
    this.#zk = zk;
    this.layout = layout;
    this.#order = new QueueOrder(zk, layout);
    this.#deleter = new ItemDeleter(zk, layout.path, layout.acl);
  }

  /**
   * Adds an item. Like a call of the client, it reports every error: it has no signal that could
   * end its repetitions, and a quota is how a queue holds back its producers.
   *
   * @throws NumbersUsedUpError; ZooKeeperError, with `mayHaveHappened` if the item may have been
   *   added
   */
  async put(name: string, data: Uint8Array | null): Promise<void> {
    const { path, acl } = this.layout;
    const prefix = childPath(path, name);
    const failed = `No item was added to queue ${path}`;
    const options = { mode: 'persistentSequential', acl, parents: 'container' } as const;
    let item: string;
    try {
      item = await this.#zk.create(prefix, data, options);
    } catch (error) {
      throw explainFailedCreate(error, path, failed);
    }
    const number = item.slice(prefix.length);
    if (!number.startsWith('-')) return;
    // The item would be out of order: delete it, unless a client has taken it.
    try {
      await this.#zk.delete(item);
    } catch (error) {
      if (error instanceof NoNodeError) return;
      throw error;
    }
    throw numbersUsedUp(number, path, failed);
  }

  /** The data of the first item, without taking it; null if there is none. */
  async peek(signal: AbortSignal): Promise<Uint8Array | null> {
    const { path, prefix } = this.layout;
    for (;;) {
      const names = await readChildren(this.#zk, path, signal);
      const first = names.sort().find((name) => name.startsWith(prefix));
      if (first === undefined) return null;
      const znode = await readZnode(this.#zk, childPath(path, first), signal);
      if (znode !== null) return znode.data?.slice() ?? null;
    }
  }

  /** Takes the first item that is due and not locked; null if there is none. */
  tryTake(options: WaitOptions): Promise<TakenItem | null> {
    const unfinished = `Queue ${this.layout.path} was not read`;
    return this.#takeNext(options, unfinished, false);
  }

  /** Waits for an item and takes it. @param unfinished as for `withTimeout` */
  async take(options: WaitOptions, unfinished: string): Promise<TakenItem> {
    const item = await this.#takeNext(options, unfinished, true);
    return item as TakenItem;
  }

  /**
   * Deletes an item after its work is done, and its lock.
   *
   * @throws SessionExpiredError if the session ended before the server confirmed the deletion
   */
  async remove({ path, czxid, lock }: TakenItem): Promise<void> {
    if (lock === null) return;
    const both = [path, lock.path].map((one) => ({ op: 'delete', path: one }) as const);
    if (await tryRelease(this.#zk, lock, () => this.#zk.multi(both, untimed))) return;
    const attempt = async (request: RequestOptions): Promise<void> => {
      const { stat } = await syncAndRead(this.#zk, path);
      if (stat.czxid === czxid) await this.#zk.delete(path, request);
    };
    try {
      await unlessMissing(retry(this.#zk, attempt));
    } finally {
      await this.unlock(lock);
    }
  }

  /** Deletes the lock of an item, if it has one, so that another client can take it. */
  async unlock(lock: LockNode | null): Promise<void> {
    if (lock === null) return;
    if (await tryRelease(this.#zk, lock, () => this.#zk.delete(lock.path, untimed))) return;
    await releaseClaim(this.#zk, lock);
  }

  #takeNext(options: WaitOptions, unfinished: string, waits: boolean): Promise<TakenItem | null> {
    let current: Taker | null = null;
    const run = (signal: AbortSignal): Promise<TakenItem | null> => {
      const taker = { signal, mayHaveItem: false };
      current = taker;
      return this.#order.takeFirst(
        (name) => retry(this.#zk, () => this.#tryTakeItem(name, taker), signal),
        waits,
        signal,
      );
    };
    return withTimeout(this.#zk, options, unfinished, run, {
      undo: (item) => (item === null ? undefined : this.#putBack(item)),
      mustFinish: () => current?.mayHaveItem === true,
    });
  }

  /** Returns null if another client was faster. */
  async #tryTakeItem(name: string, taker: Taker): Promise<TakenItem | null> {
    const { lockPath, acl } = this.layout;
    const { signal } = taker;
    const path = childPath(this.layout.path, name);
    if (lockPath === null) return unlessMissing(this.#deleteItem(path, taker));
    const claim = await tryClaim(this.#zk, childPath(lockPath, name), acl, signal);
    if (claim === null) return null;
    const lock = new LockNode(this.#zk, claim.path, claim.token);
    try {
      const znode = await readZnode(this.#zk, path, signal);
      if (znode !== null) {
        await lock.watch(signal);
        return { path, data: znode.data?.slice() ?? null, czxid: znode.stat.czxid, lock };
      }
    } catch (error) {
      await this.unlock(lock);
      if (error instanceof LeaseLostError && !signal.aborted) return null;
      throw error;
    }
    await this.unlock(lock);
    return null;
  }

  async #deleteItem(path: string, taker: Taker): Promise<TakenItem> {
    return { ...(await this.#deleter.take(path, taker)), lock: null };
  }

  /** Unlocks an item that no caller has received. */
  #putBack({ lock }: TakenItem): Promise<void> {
    this.#order.reset();
    return this.unlock(lock);
  }
}

/**
 * Deletes a lock with one request, if it is known to be this client's. After a failure that is not
 * known any more: a deletion whose answer was lost may have made room for another client's lock.
 */
async function tryRelease(
  zk: ZooKeeper,
  lock: LockNode,
  request: () => Promise<unknown>,
): Promise<boolean> {
  const isOwn = !lock.hasEnded && isInContact(zk);
  lock.markReleased();
  return isOwn && (await request().catch(() => null)) !== null;
}
