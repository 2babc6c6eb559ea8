import { NoAuthError } from '../../base/errors.ts';
import { recipeLimits } from '../../base/limits.ts';
import type { Stat } from '../../base/stat.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { ChildrenAndStat } from '../../operations/children.ts';
import { retry, untimed } from '../../requests/retry.ts';
import { countLeading } from '../primitives/sorted-arrays.ts';
import { abortable, SerialExecutor, sleep } from '../primitives/waiting.ts';
import { unlessMissing } from '../primitives/znodes.ts';
import { NewItems } from './new-items.ts';
import { QueueItems } from './queue-items.ts';
import type { QueueLayout } from './queue-layout.ts';
import { WatchedChildren } from './watched-children.ts';

/**
 * Tells the consumers of one queue object which item to try next. They share one list of names and
 * one watch, and no two of them try the same item, so waiting ones add no requests.
 */
export class QueueOrder {
  readonly #zk: ZooKeeper;
  readonly #layout: QueueLayout;
  readonly #items: QueueItems;
  readonly #locks: WatchedChildren | null;
  readonly #newItems: NewItems;
  readonly #waiters = new SerialExecutor();
  /** The names that consumers are trying to take. */
  readonly #reserved = new Set<string>();
  /** The items that were due and free in the last list and have not been tried, the next last. */
  #names: string[] = [];
  /** The listed items whose last attempt was forbidden. */
  #forbidden = new Set<string>();
  /** The number of calls so far, and of those that began before the last look at the server. */
  #calls = 0;
  #checkedCalls = 0;
  #lastTried = '';
  #listedAtMs = 0;
  #listedParent: Stat | null = null;
  /** The number of items in a row that other clients had taken. */
  #misses = 0;
  /** The time of the last attempt if another client had taken its item, ms; else 0. */
  #missMs = 0;
  #consumers = 0;
  #wake: () => void = () => {};

  constructor(zk: ZooKeeper, layout: QueueLayout) {
    this.#zk = zk;
    this.#layout = layout;
    const { path, lockPath, acl } = layout;
    const wake = (): void => this.#wake();
    this.#items = new QueueItems(zk, layout, wake);
    this.#newItems = new NewItems(zk, path);
    this.#locks = lockPath === null ? null : new WatchedChildren(zk, lockPath, acl, wake);
  }

  /**
   * Calls `tryTake` with the items that are due and free, in order, until it succeeds.
   *
   * @param tryTake returns null if another client was faster
   * @param waits whether to wait for an item, behind earlier consumers, instead of returning null
   */
  async takeFirst<T>(
    tryTake: (name: string) => Promise<T | null>,
    waits: boolean,
    signal: AbortSignal,
  ): Promise<T | null> {
    const call = ++this.#calls;
    const reserve = (): Promise<string | null> => this.#reserve(call, waits, signal);
    this.#consumers++;
    try {
      for (;;) {
        const name = await (waits ? this.#waiters.enqueue(signal, reserve) : reserve());
        if (name === null) return null;
        const item = await this.#try(name, tryTake);
        if (item !== null) return item;
      }
    } finally {
      if (--this.#consumers === 0) {
        this.#missMs = 0;
        this.#items.release();
        this.#locks?.forget();
      }
    }
  }

  /** Drops the list, so that the next consumer begins with the first item on the server. */
  reset(): void {
    this.#names = [];
    this.#misses = 0;
    this.#items.forget();
    this.#locks?.forget();
    this.#wake();
  }

  async #try<T>(name: string, tryTake: (name: string) => Promise<T | null>): Promise<T | null> {
    const { clock } = this.#zk.ports;
    const startMs = clock.nowMs();
    try {
      const item = await tryTake(name);
      this.#missMs = item === null ? clock.nowMs() - startMs : 0;
      this.#misses = item === null ? this.#misses + 1 : 0;
      if (this.#misses > missesMin + this.#names.length / namesPerRequest) this.reset();
      return item;
    } catch (error) {
      // The item stays first, unless it is forbidden again although the queue can be listed.
      if (!this.#forbidden.has(name)) this.reset();
      if (error instanceof NoAuthError) this.#forbidden.add(name);
      throw error;
    } finally {
      this.#reserved.delete(name);
      // A waiting consumer has left the item out of its list.
      this.#wake();
    }
  }

  async #reserve(call: number, waits: boolean, signal: AbortSignal): Promise<string | null> {
    const mayBeOvertaken =
      !this.#layout.isFifo && this.#names.length > 0 && call > this.#checkedCalls;
    if (mayBeOvertaken) {
      const calls = this.#calls;
      if (await this.#isOutdated(signal)) this.#names = [];
      this.#checkedCalls = calls;
    }
    const read = ({ path }: Parent): Promise<ChildrenAndStat | null> =>
      unlessMissing(this.#zk.getChildrenWithStat(path, { ...untimed, signal }));
    while (this.#names.length === 0) {
      if (waits) await this.#listOrWait(signal);
      else if ((await retry(this.#zk, () => this.#list(read), signal)) > 0) return null;
    }
    this.#lastTried = this.#names.pop() as string;
    this.#reserved.add(this.#lastTried);
    return this.#lastTried;
  }

  /**
   * Adds the new items that come before a listed one, and returns true if they are not known. A
   * Stat is much smaller than a list.
   */
  async #isOutdated(signal: AbortSignal): Promise<boolean> {
    const ageMs = this.#zk.ports.clock.nowMs() - this.#listedAtMs;
    if (ageMs > recipeLimits.queueListAgeMsMax) return true;
    const now = await retry(
      this.#zk,
      (request) => this.#zk.exists(this.#layout.path, request),
      signal,
    );
    const then = this.#listedParent;
    if (now === null || then === null) return true;
    const added = this.#newItems.takeBetween(then, now);
    if (added?.length !== 0 && this.#names.length > namesPerRequest) this.#newItems.follow();
    if (added === null) return true;
    this.#listedParent = now;
    for (const name of added) this.#insert(name);
    return false;
  }

  /** An item before a listed one is due, too. Any other one can wait for the next list. */
  #insert(name: string): void {
    const at = countLeading(this.#names, (other) => other > name);
    if (at > 0 && name.startsWith(this.#layout.prefix)) this.#names.splice(at, 0, name);
  }

  /** Fills `#names`. Returns the time until the first free item is due, ms; Infinity for none. */
  async #list(read: (parent: Parent) => Promise<ChildrenAndStat | null>): Promise<number> {
    const { prefix, dueInMs } = this.#layout;
    const parent = await read(this.#items);
    const items = parent?.children.filter((name) => name.startsWith(prefix)) ?? [];
    // To try a single new item costs no more than to ask whether it is locked, unless it is.
    const mayBeLocked = (name: string): boolean => this.#missMs > 0 || name === this.#lastTried;
    const needsLocks = items.length > 1 || items.some(mayBeLocked);
    const locks = needsLocks && this.#locks !== null ? await read(this.#locks) : null;
    const taken = new Set([...(locks?.children ?? []), ...this.#reserved]);
    const free = items.filter((name) => !taken.has(name)).sort();
    this.#names = free.filter((name) => dueInMs(name) <= 0).reverse();
    this.#forbidden = new Set(items.filter((name) => this.#forbidden.has(name)));
    this.#listedAtMs = this.#zk.ports.clock.nowMs();
    this.#listedParent = parent?.stat ?? null;
    const first = this.#names.at(-1) ?? free[0];
    return first === undefined ? Infinity : dueInMs(first);
  }

  /** Fills `#names`, or waits until an item may have been added, unlocked, or become due. */
  async #listOrWait(signal: AbortSignal): Promise<void> {
    const { clock } = this.#zk.ports;
    if (this.#missMs > 0) await this.#letOthersGoFirst(signal);
    const woken = new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    const list = (): Promise<number> => this.#list((parent) => abortable(parent.read(), signal));
    const dueInMs = await retry(this.#zk, list, signal);
    if (dueInMs <= 0) return;
    this.#misses = 0;
    if (dueInMs === Infinity) return abortable(woken, signal);
    const timer = clock.startTimer(Math.min(dueInMs, timerMsMax), this.#wake);
    await abortable(woken, signal).finally(() => clock.cancelTimer(timer));
  }

  /**
   * A new item wakes the consumers of all clients, and one gets it. Until they win again, those
   * that have lost look at a random time, so most find it taken with one request. The more they
   * are, the longer their attempts took, and the sooner the first of them looks.
   */
  #letOthersGoFirst(signal: AbortSignal): Promise<void> {
    const spanMs = Math.min(this.#missMs * missesPerPause, recipeLimits.consumerPauseMsMax);
    return sleep(this.#zk, this.#zk.ports.random.below(Math.ceil(spanMs)), signal);
  }
}

type Parent = Pick<WatchedChildren, 'path' | 'read'>;

/** After more misses in a row, plus one for `namesPerRequest` names, a new list is cheaper. */
const missesMin = 3;
const namesPerRequest = 200;

/** The longest pause of a consumer, in attempts. Taking and finishing an item lasts about five. */
const missesPerPause = 20;

/** The longest delay of a timer in Node. */
const timerMsMax = 0x7fffffff;
