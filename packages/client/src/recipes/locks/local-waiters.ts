import type { ConnectionState } from '../../base/states.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { countLeading } from '../primitives/sorted-arrays.ts';
import type { LockOrder, LockQueue } from './lock-queue.ts';

/** A call that waits for its turn. */
export interface LocalWaiter {
  /** The sequence number of its lock node. */
  readonly number: string;
  /** Called when it has become the first. */
  readonly wake: () => void;
}

/**
 * The calls of one client that wait in the same way for the same lock. None has its turn before an
 * earlier one, so only the first asks the server, and it leaves its list to the next.
 */
export class LocalWaiters {
  /** The lock nodes of this client that it deletes without putting another in their place. */
  readonly released: Set<string> = new Set();
  readonly #zk: ZooKeeper;
  readonly #key: string;
  /** In the order of their numbers. */
  readonly #waiters: LocalWaiter[] = [];
  #known: { readonly queue: LockQueue; readonly state: ConnectionState } | null = null;

  /** The result lasts until its last waiter has left. */
  static join(zk: ZooKeeper, parent: string, order: LockOrder, waiter: LocalWaiter): LocalWaiters {
    const key = keyOf(parent, order);
    const byKey = byClient.get(zk) ?? new Map<string, LocalWaiters>();
    const all = byKey.get(key) ?? new LocalWaiters(zk, key);
    byClient.set(zk, byKey.set(key, all));
    const at = countLeading(all.#waiters, ({ number }) => number <= waiter.number);
    all.#waiters.splice(at, 0, waiter);
    return all;
  }

  /** Notes a release, if other calls of the client may be waiting for it. */
  static noteRelease(zk: ZooKeeper, parent: string, order: LockOrder, name: string): void {
    const all = byClient.get(zk)?.get(keyOf(parent, order));
    if (all?.queue?.has(name)) all.released.add(name);
  }

  private constructor(zk: ZooKeeper, key: string) {
    this.#zk = zk;
    this.#key = key;
  }

  /**
   * The last list; null if there is none of this connection. After a reconnection, the deletion of
   * a waiter's own znode may be reported later than that of its predecessor.
   */
  get queue(): LockQueue | null {
    return this.#known?.state === this.#zk.state ? this.#known.queue : null;
  }

  set queue(queue: LockQueue | null) {
    this.#known = queue && { queue, state: this.#zk.state };
    if (queue === null) return;
    for (const name of this.released) if (!queue.has(name)) this.released.delete(name);
  }

  isFirst(waiter: LocalWaiter): boolean {
    return this.#waiters[0] === waiter;
  }

  leave(waiter: LocalWaiter): void {
    const wasFirst = this.isFirst(waiter);
    if (wasFirst) this.#waiters.shift();
    else this.#waiters.splice(this.#waiters.indexOf(waiter), 1);
    if (wasFirst) this.#waiters[0]?.wake();
    if (this.#waiters.length > 0) return;
    byClient.get(this.#zk)?.delete(this.#key);
  }
}

const byClient = new WeakMap<ZooKeeper, Map<string, LocalWaiters>>();

function keyOf(parent: string, { names, awaited }: LockOrder): string {
  return JSON.stringify([parent, names, awaited]);
}
