import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import { NodeExistsError, NoNodeError } from '../../base/errors.ts';
import { validatePath } from '../../base/paths.ts';
import type { TimerHandle } from '../../base/ports.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { numbersUsedUp } from '../primitives/sequence-numbers.ts';
import {
  isSessionEnded,
  isUnanswered,
  untilAnswered,
  waitForWatch,
} from '../primitives/waiting.ts';
import { createParents, uuid } from '../primitives/znodes.ts';

/** Location and order of a queue's znodes. */
export interface QueueLayout {
  readonly path: string;
  /** The prefix of the items' names. Other children are ignored. */
  readonly prefix: string;
  readonly acl?: Acl | undefined;
  /** The parent of the lock znodes of items in work; null: an item is deleted when it is taken. */
  readonly lockPath: string | null;
  /** The time until an item is due, ms; 0 if it is due. */
  readonly dueInMs: (name: string) => number;
}

/** An item that was taken from a queue. */
export interface TakenItem {
  readonly path: string;
  readonly data: Uint8Array | null;
  /** The lock znode of the item; null if the item was deleted when it was taken. */
  readonly lockPath: string | null;
  /** The data of the lock znode, which identifies this lock. */
  readonly lockId: string;
  /**
   * The czxid of the lock znode: the next client to take the item has a greater one. Null without a
   * lock.
   */
  readonly token: bigint | null;
}

/**
 * The znodes of a queue, in the order of their names, and the locks on them. The core of all
 * queues.
 */
export class QueueNodes {
  readonly layout: QueueLayout;
  readonly #zk: ZooKeeper;
  /** Names from the last read of the children that have not been tried, the next one last. */
  #candidates: string[] = [];

  constructor(zk: ZooKeeper, layout: QueueLayout) {
    validatePath(layout.path, 'create a queue at');
    if (layout.lockPath !== null) validatePath(layout.lockPath, 'lock the items of a queue in');
    this.#zk = zk;
    this.layout = layout;
  }

  /**
   * Adds an item.
   *
   * @throws NumbersUsedUpError; ZooKeeperError, with `mayHaveHappened` if the item may have been
   *   added
   */
  async put(name: string, data: Uint8Array | null): Promise<void> {
    const { path, acl = this.#zk.defaultAcl } = this.layout;
    const prefix = childPath(path, name);
    const failed = `No item was added to queue ${path}`;
    const options = { mode: 'persistentSequential', acl, parents: 'container' } as const;
    let item: string;
    try {
      item = await this.#zk.create(prefix, data, options);
    } catch (error) {
      // At its end the counter returns the same number again and again.
      throw error instanceof NodeExistsError ? numbersUsedUp('2147483647', path, failed) : error;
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

  /** The first item that is due, without taking it; null if there is none. */
  async peek(signal: AbortSignal): Promise<Uint8Array | null> {
    for (const name of (await this.#list(signal)).reverse()) {
      if (this.layout.dueInMs(name) > 0) continue;
      const data = await this.#read(childPath(this.layout.path, name), signal);
      if (data !== undefined) return data;
    }
    return null;
  }

  /** Takes the first item that is due and not locked; null if there is none. */
  async tryTake(signal: AbortSignal): Promise<TakenItem | null> {
    for (let isFresh = false; ; ) {
      const name = this.#candidates.pop();
      if (name === undefined) {
        if (isFresh) return null;
        this.#candidates = await this.#list(signal);
        isFresh = true;
        continue;
      }
      if (this.layout.dueInMs(name) > 0) {
        // The items behind it are due even later, and new ones may arrive until then.
        this.#candidates = [];
        if (isFresh) return null;
        continue;
      }
      const item = await this.#tryTakeItem(name, signal);
      if (item !== null) return item;
    }
  }

  /** Waits for an item and takes it. */
  async take(signal: AbortSignal): Promise<TakenItem> {
    for (;;) {
      const item = await this.tryTake(signal);
      if (item !== null) return item;
      await this.#waitForChange(signal);
    }
  }

  /**
   * Deletes an item after its work is done, then its lock.
   *
   * @throws SessionExpiredError if the session ended before the server confirmed the deletion
   */
  async remove({ path, lockPath, lockId }: TakenItem): Promise<void> {
    if (lockPath === null) return;
    try {
      await untilAnswered(this.#zk, () => this.#zk.delete(path));
    } catch (error) {
      if (!(error instanceof NoNodeError)) throw error;
    }
    await this.#deleteLock(lockPath, lockId, true);
  }

  /** Unlocks an item without deleting it, so that another client can take it. */
  async release({ lockPath, lockId }: TakenItem): Promise<void> {
    if (lockPath !== null) await this.#deleteLock(lockPath, lockId, true);
  }

  /** The names of the items in reverse order: the first one last. */
  async #list(signal: AbortSignal, watch?: () => void): Promise<string[]> {
    const names = await this.#names(this.layout.path, signal, watch);
    const items = names.filter((name) => name.startsWith(this.layout.prefix));
    return items.sort((a, b) => (a < b ? 1 : a > b ? -1 : 0));
  }

  /**
   * The children of a path. Creates the path if it is missing, so that there is a znode to watch.
   */
  async #names(path: string, signal: AbortSignal, watch?: () => void): Promise<string[]> {
    const options = watch === undefined ? { signal } : { signal, watch };
    for (;;) {
      try {
        return await untilAnswered(this.#zk, () => this.#zk.getChildren(path, options), signal);
      } catch (error) {
        if (!(error instanceof NoNodeError)) throw error;
      }
      const { acl = this.#zk.defaultAcl } = this.layout;
      await createParents(this.#zk, childPath(path, 'item'), { acl, signal });
    }
  }

  /** Waits until an item is added, is due, or is unlocked. */
  async #waitForChange(signal: AbortSignal): Promise<void> {
    const { path, lockPath, dueInMs } = this.layout;
    const { clock } = this.#zk.ports;
    let timer: TimerHandle | null = null;
    let watcher = (): void => {};
    const read = async (watch: () => void): Promise<boolean> => {
      watcher = watch;
      const [names, locks] = await Promise.all([
        this.#list(signal, watch),
        lockPath === null ? [] : this.#names(lockPath, signal, watch),
      ]);
      const locked = new Set(locks);
      const free = names.filter((name) => !locked.has(name));
      const nextInMs = Math.min(...free.slice(-1).map(dueInMs));
      if (nextInMs <= 0) return false;
      if (nextInMs < timerMsMax) timer = clock.startTimer(nextInMs, watch);
      return true;
    };
    try {
      await waitForWatch(this.#zk, { path, type: 'children', signal, read });
    } finally {
      if (timer !== null) clock.cancelTimer(timer);
      if (lockPath !== null) {
        const options = { type: 'children', watcher, local: true } as const;
        this.#zk.removeWatches(lockPath, options).catch(() => {});
      }
    }
  }

  /** The data of a znode; `undefined` if it does not exist. */
  async #read(path: string, signal: AbortSignal): Promise<Uint8Array | null | undefined> {
    try {
      const get = (): ReturnType<ZooKeeper['getData']> => this.#zk.getData(path, { signal });
      const { data } = await untilAnswered(this.#zk, get, signal);
      return data?.slice() ?? null;
    } catch (error) {
      if (error instanceof NoNodeError) return undefined;
      throw error;
    }
  }

  async #tryTakeItem(name: string, signal: AbortSignal): Promise<TakenItem | null> {
    const { lockPath } = this.layout;
    const path = childPath(this.layout.path, name);
    if (lockPath !== null) return this.#tryLockItem(path, childPath(lockPath, name), signal);
    const data = await this.#read(path, signal);
    if (data === undefined) return null;
    try {
      await this.#zk.delete(path);
      return { path, data, lockPath: null, lockId: '', token: null };
    } catch (error) {
      // Without an answer the item may or may not be taken. Leave it: another client takes it if it
      // still exists.
      if (error instanceof NoNodeError || isUnanswered(error)) return null;
      throw error;
    }
  }

  async #tryLockItem(
    path: string,
    lockPath: string,
    signal: AbortSignal,
  ): Promise<TakenItem | null> {
    const lockId = uuid(this.#zk);
    try {
      const token = await this.#createLock(lockPath, lockId, signal);
      if (token === null) return null;
      const data = await this.#read(path, signal);
      if (data !== undefined) return { path, data, lockPath, lockId, token };
    } catch (error) {
      this.#deleteLock(lockPath, lockId, false).catch(() => {});
      throw error;
    }
    await this.#deleteLock(lockPath, lockId, true);
    return null;
  }

  /**
   * Creates the lock znode of an item and returns its czxid. Returns null if the item is locked, be
   * it by another consumer of the same session.
   */
  async #createLock(lockPath: string, lockId: string, signal: AbortSignal): Promise<bigint | null> {
    const { acl = this.#zk.defaultAcl } = this.layout;
    for (;;) {
      try {
        const { stat } = await this.#zk.createWithStat(lockPath, lockId, {
          mode: 'ephemeral',
          acl,
        });
        return stat.czxid;
      } catch (error) {
        if (error instanceof NodeExistsError) return await this.#ownLockToken(lockPath, lockId);
        if (error instanceof NoNodeError) await createParents(this.#zk, lockPath, { acl, signal });
        else if (isUnanswered(error)) await this.#zk.connected({ signal });
        else throw error;
      }
    }
  }

  /** The czxid of a lock if it is this one; its create may have succeeded without an answer. */
  async #ownLockToken(lockPath: string, lockId: string): Promise<bigint | null> {
    try {
      const { data, stat } = await untilAnswered(this.#zk, () => this.#zk.getData(lockPath));
      return data !== null && decoder.decode(data) === lockId ? stat.czxid : null;
    } catch (error) {
      if (error instanceof NoNodeError) return null;
      throw error;
    }
  }

  /**
   * Deletes this lock, but never a later one of another client. A deletion whose answer was lost
   * may have made room for that.
   *
   * @param isOwn true if the lock znode certainly has this `lockId`
   */
  async #deleteLock(lockPath: string, lockId: string, isOwn: boolean): Promise<void> {
    for (let isSure = isOwn; ; isSure = false) {
      try {
        // The server must have applied the requests of the previous connection before the read.
        if (!isSure) await untilAnswered(this.#zk, () => this.#zk.sync(lockPath));
        if (!isSure && (await this.#ownLockToken(lockPath, lockId)) === null) return;
        await this.#zk.delete(lockPath);
        return;
      } catch (error) {
        if (error instanceof NoNodeError || isSessionEnded(error)) return;
        if (!isUnanswered(error)) throw error;
      }
    }
  }
}

/** The longest delay of a timer in Node. Before it ends, the list will have changed. */
const timerMsMax = 0x7fffffff;

const decoder = new TextDecoder();
