import { childPath } from '@meerkat/protocol';
import type { Acl } from '../../base/acl.ts';
import type { TimerHandle } from '../../base/ports.ts';
import type { Stat } from '../../base/stat.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { ChildrenAndStat } from '../../operations/children.ts';
import type { WatchOptions } from '../../requests/call-options.ts';
import { retry, untimed } from '../../requests/retry.ts';
import { createParents } from '../../znodes/create-parents.ts';
import { SerialExecutor, waitForWatch } from '../primitives/waiting.ts';
import { unlessMissing } from '../primitives/znodes.ts';

/** Location and order of a queue's znodes. */
export interface QueueLayout {
  readonly path: string;
  /** The prefix of the items' names. Other children are ignored. */
  readonly prefix: string;
  readonly acl: Acl;
  /** The parent of the lock znodes of items in work; null: an item is deleted when it is taken. */
  readonly lockPath: string | null;
  /** False if a new item can come before older ones. */
  readonly isFifo: boolean;
  /** The time until an item is due, ms; 0 if it is due. */
  readonly dueInMs: (name: string) => number;
}

/**
 * Tells the consumers of one queue object which item to try next. They share one list of names and
 * one watch, and no two of them try the same item, so their number adds no requests.
 */
export class QueueOrder {
  readonly #zk: ZooKeeper;
  readonly #layout: QueueLayout;
  readonly #waiters = new SerialExecutor();
  /** The names that consumers are trying to take. */
  readonly #reserved = new Set<string>();
  /** The free items of the last list that have not been tried, the next one last. */
  #names: string[] = [];
  #listedAtMs = 0;
  #listedParent: Stat | null = null;
  /** The number of items in a row that other clients had taken. */
  #misses = 0;
  /** Whether the last consumer had to wait. The next one then sets its watch at once. */
  #wasEmpty = false;
  #wake: () => void = () => {};

  constructor(zk: ZooKeeper, layout: QueueLayout) {
    this.#zk = zk;
    this.#layout = layout;
  }

  /** Reserves the first item that is due and free, until `finish`; null if there is none. */
  async tryReserve(signal: AbortSignal): Promise<string | null> {
    if (!this.#layout.isFifo && this.#isDue && (await this.#isOutdated(signal))) this.#names = [];
    while (!this.#isDue) {
      if (!(await retry(this.#zk, (request) => this.#list(request), signal))) return null;
    }
    return this.#reserveFirst();
  }

  /** As `tryReserve`, but waits for an item, behind the consumers that wait already. */
  reserve(signal: AbortSignal): Promise<string> {
    return this.#waiters.enqueue(signal, async () => {
      let name = this.#wasEmpty && !this.#isDue ? null : await this.tryReserve(signal);
      while (name === null) {
        await this.#waitForChange(signal);
        name =
          !this.#wasEmpty && this.#isDue ? this.#reserveFirst() : await this.tryReserve(signal);
      }
      return name;
    });
  }

  /** Ends a reservation. `missed`: another client was faster. `failed`: the item may be free. */
  finish(name: string, outcome: 'taken' | 'missed' | 'failed'): void {
    this.#reserved.delete(name);
    this.#misses = outcome === 'missed' ? this.#misses + 1 : 0;
    const isBehind = this.#misses > missesMin + this.#names.length / namesPerRequest;
    if (outcome === 'failed' || isBehind) this.#names = [];
    // A waiting consumer has left the item out of its list.
    if (outcome !== 'taken') this.#wake();
  }

  get #dueInMs(): number {
    const name = this.#names.at(-1);
    return name === undefined ? Infinity : this.#layout.dueInMs(name);
  }

  get #isDue(): boolean {
    return this.#dueInMs <= 0;
  }

  #reserveFirst(): string {
    const name = this.#names.pop() as string;
    this.#reserved.add(name);
    return name;
  }

  /** Whether an item may have come before the listed ones. A Stat is much smaller than a list. */
  async #isOutdated(signal: AbortSignal): Promise<boolean> {
    if (this.#zk.ports.clock.nowMs() - this.#listedAtMs > listAgeMsMax) return true;
    const now = await retry(
      this.#zk,
      (request) => this.#zk.exists(this.#layout.path, request),
      signal,
    );
    const then = this.#listedParent;
    if (now === null || now.czxid !== then?.czxid) return true;
    // The deletion of a child leaves this sum as it is; a creation adds two.
    return now.cversion + now.numChildren !== then.cversion + then.numChildren;
  }

  /** Reads the names again. Returns whether an item is due and free. */
  async #list(request: WatchOptions): Promise<boolean> {
    const { path, prefix, lockPath } = this.#layout;
    const parent = await this.#children(path, request);
    const items = parent?.children.filter((name) => name.startsWith(prefix)) ?? [];
    const locks =
      lockPath === null || items.length === 0 ? null : await this.#children(lockPath, request);
    const taken = new Set([...(locks?.children ?? []), ...this.#reserved]);
    this.#names = items
      .filter((name) => !taken.has(name))
      .sort()
      .reverse();
    this.#listedAtMs = this.#zk.ports.clock.nowMs();
    this.#listedParent = parent?.stat ?? null;
    this.#misses = 0;
    return this.#isDue;
  }

  /** Null if the znode is missing. For a watch, creates it instead. */
  async #children(path: string, request: WatchOptions): Promise<ChildrenAndStat | null> {
    for (;;) {
      const read = await unlessMissing(this.#zk.getChildrenWithStat(path, request));
      if (read !== null || request.watch === undefined) return read;
      await createParents(this.#zk, childPath(path, 'item'), { acl: this.#layout.acl });
    }
  }

  /** Reads the names, and unless an item is due and free, waits until that may have changed. */
  async #waitForChange(signal: AbortSignal): Promise<void> {
    const { path, lockPath } = this.#layout;
    const { clock } = this.#zk.ports;
    let timer: TimerHandle | null = null;
    const read = async (watch: () => void): Promise<boolean> => {
      this.#wake = watch;
      const isEmpty = !(await this.#list({ ...untimed, watch }));
      signal.throwIfAborted();
      this.#wasEmpty = isEmpty;
      if (isEmpty && this.#names.length > 0)
        timer = clock.startTimer(Math.min(this.#dueInMs, timerMsMax), watch);
      return isEmpty;
    };
    try {
      const paths = lockPath === null ? path : [path, lockPath];
      await waitForWatch(this.#zk, { path: paths, type: 'children', signal, read });
    } finally {
      if (timer !== null) clock.cancelTimer(timer);
    }
  }
}

/** After more misses in a row, plus one for `namesPerRequest` names, a new list is cheaper. */
const missesMin = 3;
const namesPerRequest = 200;

/** An item that a worker releases does not change the Stat of the queue; a new list shows it. */
const listAgeMsMax = 1000;

/** The longest delay of a timer in Node. */
const timerMsMax = 0x7fffffff;
