import { isFinal } from '@meerkat/client/browser';
import {
  DelayQueue,
  type DelayQueueOptions,
  PriorityQueue,
  SimpleQueue,
  type WaitOptions,
  WaitTimeoutError,
  type Work,
  WorkQueue,
  type WorkSource,
} from '@meerkat/client/recipes';
import { textOf } from '@meerkat/world';
import { exclusive, LeaseLedger } from '../world/lease-ledger.ts';
import type { Outstanding } from '../world/progress-checker.ts';
import {
  isInterruption,
  isRefusal,
  isRefused,
  type RecipeProcess,
} from '../world/recipe-process.ts';
import { RecipeScenario } from '../world/recipe-scenario.ts';

/** The history of an item. */
interface Item {
  /** `put` has resolved. */
  isAcknowledged: boolean;
  /** The number of times that the item was taken. */
  taken: number;
  /** `done` has resolved: the item must not be delivered again. */
  isDone: boolean;
}

type Source<T> = Record<'take' | 'tryTake', (limits: WaitOptions) => Promise<T | null>>;

/** Processes put numbered items into a queue and take them. */
abstract class QueueScenario extends RecipeScenario {
  protected readonly items: Map<string, Item> = new Map();
  protected abstract readonly path: string;
  /** How long a cancelled take may wait for the answer to the deletion of its item. */
  protected readonly graceMs: number = 0;
  #takenCount = 0;

  /** Consumers never rest for long, so an item that is free has to be taken. */
  override outstanding(): Outstanding[] {
    if (!this.host.truth.children(this.path).some((name) => this.isFree(name))) return [];
    const detail = `no item of ${this.path} follows number ${this.#takenCount}`;
    return [{ rule: 'no waiter sleeps beside an item', detail }];
  }

  /** Whether a consumer could take the znode with this name now. */
  protected isFree(_name: string): boolean {
    return true;
  }

  /** Takes an item in one of all ways. Returns null if there was none in time. */
  protected async take<T>(process: RecipeProcess, queue: Source<T>): Promise<T | null> {
    const method = process.random.percent(30) ? 'tryTake' : 'take';
    try {
      return await this.untilAccepted(process, () =>
        this.within(
          process,
          this.drawTimeoutMs(process),
          (limits) => queue[method](limits),
          this.graceMs,
        ),
      );
    } catch (error) {
      if (error instanceof WaitTimeoutError) return null;
      throw error;
    }
  }

  /** Consumers continue until the queue is empty. */
  override get isFinished(): boolean {
    return super.isFinished && this.host.truth.children(this.path).length === 0;
  }

  override get waiting(): string {
    const left = this.host.truth.children(this.path);
    return `${super.waiting}; in the queue: ${left.join()}`;
  }

  async live(process: RecipeProcess): Promise<void> {
    const producing = this.#produce(process);
    const consuming = this.consume(process);
    await Promise.all([producing, consuming]);
  }

  /** Returns a function that adds an item. */
  protected abstract createPut(process: RecipeProcess): (item: string) => Promise<void>;

  /** Takes items until the session ends. */
  protected abstract consume(process: RecipeProcess): Promise<void>;

  /** A process has taken an item. */
  protected onTaken(process: RecipeProcess, name: string): Item {
    const item = this.items.get(name);
    this.demand(item !== undefined, 'only added items are taken', () => name);
    this.logEvent(`${process.alias} gets ${name}`);
    this.count('taken');
    this.serve(process);
    const known = item as Item;
    known.taken += 1;
    this.#takenCount += 1;
    return known;
  }

  async #produce(process: RecipeProcess): Promise<void> {
    const put = this.createPut(process);
    for (let number = 0; !this.isEnding; number++) {
      await process.sleep(50 + process.random.below(400));
      // Distant consumers would never catch up.
      if (this.host.truth.children(this.path).length >= 20) continue;
      const name = `${process.alias}-${number}`;
      const item: Item = { isAcknowledged: false, taken: 0, isDone: false };
      this.items.set(name, item);
      try {
        await put(name);
        item.isAcknowledged = true;
        this.count('put');
        this.logEvent(`${name} was added`);
      } catch (error) {
        if (!isInterruption(error) && !isRefusal(error)) throw error;
      }
    }
    this.idle.add(process.alias);
  }

  checkEnd(): void {
    const left = this.host.truth.children(this.path);
    this.demand(left.length === 0, 'the queue is empty in the end', () => left.join());
  }
}

/** A queue whose items stay until they are done. */
export class WorkQueueScenario extends QueueScenario {
  readonly #ledgers = new Map<string, LeaseLedger>();
  protected readonly path: string = '/queues/work';

  get #lockPath(): string {
    return `${this.path}-locks`;
  }

  protected override isFree(name: string): boolean {
    return this.host.truth.get(`${this.#lockPath}/${name}`) === null;
  }

  protected createPut(process: RecipeProcess): (item: string) => Promise<void> {
    const queue = new WorkQueue(process.zk, this.path, this.options);
    return (item) => queue.put(item);
  }

  protected get options(): DelayQueueOptions {
    return { lockPath: this.#lockPath };
  }

  /** The queue to take work from. */
  protected createSource(process: RecipeProcess): WorkSource {
    return new WorkQueue(process.zk, this.path, this.options);
  }

  protected async consume(process: RecipeProcess): Promise<void> {
    const queue = this.createSource(process);
    await this.asCallers(async () => {
      for (;;) {
        const work = await this.take(process, queue);
        if (work !== null) await this.#process(process, work);
      }
    });
  }

  async #process(process: RecipeProcess, work: Work): Promise<void> {
    const { random, alias } = process;
    const name = firstItemText(work);
    const item = this.onTaken(process, name);
    // A process that was paused may get work that it took long ago.
    const isOver = this.host.truth.isSessionOver(process.zk.sessionId);
    this.demand(!item.isDone || isOver, 'finished work is not delivered again', () => {
      return `${alias} gets ${name}`;
    });
    const ledger = this.#ledgers.get(name) ?? new LeaseLedger(this, exclusive, true);
    this.#ledgers.set(name, ledger);
    const lease = {
      path: `${this.#lockPath}/${work.path.slice(work.path.lastIndexOf('/') + 1)}`,
      token: work.token as bigint,
    };
    const granted = ledger.acquired(process, lease, 'mark');
    await process.sleep(random.below(100));
    ledger.use(granted);
    ledger.releasing(granted);
    if (random.percent(20)) {
      this.logEvent(`${alias} releases ${name}`);
      await isRefused(work.release());
      return;
    }
    if (await isRefused(work.done())) return;
    this.logEvent(`${alias} is done with ${name}`);
    item.isDone = true;
    const there = this.host.truth.get(work.path);
    // An empty queue is removed, so an item that is younger than the mark can have the same name.
    const isGone = there === null || there.czxid > lease.token;
    this.demand(isGone, 'finished work leaves the queue', () => `${name} still exists`);
  }

  override checkEnd(): void {
    super.checkEnd();
    for (const [name, { isAcknowledged, taken }] of this.items) {
      this.demand(!isAcknowledged || taken > 0, 'no acknowledged item is lost', () => name);
    }
    const marks = this.host.truth.children(this.#lockPath);
    this.demand(marks.length === 0, 'no znodes are left', () => marks.join());
  }
}

/** A queue whose items are delayed. */
export class DelayQueueScenario extends WorkQueueScenario {
  /** The due times by item. */
  readonly #dueMs = new Map<string, number>();
  protected override readonly path: string = '/queues/delay';

  protected override isFree(name: string): boolean {
    const dueMs = Number.parseInt(name.split('|')[1] ?? '', 16);
    return dueMs <= this.host.nowMs() && super.isFree(name);
  }

  protected override get options(): DelayQueueOptions {
    return { ...super.options, nowMs: () => this.host.nowMs() };
  }

  protected override createPut(process: RecipeProcess): (item: string) => Promise<void> {
    const queue = new DelayQueue(process.zk, this.path, this.options);
    return (item) => {
      const delayMs = process.random.percent(30) ? 0 : process.random.below(2000);
      this.#dueMs.set(item, this.host.nowMs() + delayMs);
      return queue.put({ delayMs }, item);
    };
  }

  protected override createSource(process: RecipeProcess): WorkSource {
    return new DelayQueue(process.zk, this.path, this.options);
  }

  protected override onTaken(process: RecipeProcess, name: string): Item {
    const dueMs = this.#dueMs.get(name) ?? 0;
    this.demand(this.host.nowMs() >= dueMs, 'no item is taken before it is due', () => {
      return `${process.alias} gets ${name}, due at ${dueMs}`;
    });
    return super.onTaken(process, name);
  }
}

/** Queues whose items are deleted when they are taken. */
abstract class TakeOnceScenario extends QueueScenario {
  /** Longer than the faults. The contract checks that only a deletion delays a cancelled take. */
  protected override readonly graceMs: number = 60_000;
  /** The calls that have not ended. Those of a crashed process never do. */
  readonly #calls = new Set<{ readonly alias: string }>();
  /** The items of the calls that could find out whether they had deleted them. */
  readonly #surelyTaken = new Set<string>();

  /** Takes an item, and checks that no other call has got it. */
  protected async takeOnce<T>(
    process: RecipeProcess,
    queue: Source<T>,
    nameOf: (result: T) => string,
  ): Promise<T | null> {
    const { zk, alias, interruptions } = process;
    const call = { alias };
    this.#calls.add(call);
    const result = await this.take(process, queue).finally(() => this.#calls.delete(call));
    if (result === null) return null;
    const name = nameOf(result);
    this.onTaken(process, name);
    const mayLackReceipt =
      this.host.conditions.hasRefusals && process.interruptions > interruptions;
    if (isFinal(zk.state) || mayLackReceipt) return result;
    const isNew = !this.#surelyTaken.has(name);
    this.demand(isNew, 'no item is taken twice', () => `${alias} gets ${name}`);
    this.#surelyTaken.add(name);
    return result;
  }

  override checkEnd(): void {
    super.checkEnd();
    const lost = [...this.items].filter(([, item]) => item.isAcknowledged && item.taken === 0);
    const running = this.host.clients.filter(({ isUp }) => isUp).map(({ alias }) => alias);
    const crashed = [...this.#calls].filter(({ alias }) => !running.includes(alias));
    this.demand(lost.length <= crashed.length, 'items are lost only with their caller', () => {
      return `${lost.map(([name]) => name).join()}, after ${crashed.length} crashed calls`;
    });
    const receipts = this.host.truth.children(`${this.path}-receipts`);
    this.demand(receipts.length === 0, 'no znodes are left', () => receipts.join());
  }
}

/** ZooKeeper's queue recipe. */
export class SimpleQueueScenario extends TakeOnceScenario {
  protected readonly path: string = '/queues/simple';

  protected createPut(process: RecipeProcess): (item: string) => Promise<void> {
    const queue = new SimpleQueue(process.zk, this.path);
    return (item) => queue.put(item);
  }

  protected async consume(process: RecipeProcess): Promise<void> {
    const queue = new SimpleQueue(process.zk, this.path);
    await this.asCallers(async () => {
      for (;;) {
        await this.takeOnce(process, queue, textOf);
        await process.sleep(process.random.below(100));
      }
    });
  }
}

/** A queue ordered by priority. */
export class PriorityQueueScenario extends TakeOnceScenario {
  protected readonly path: string = '/queues/priority';
  /** The longest work on an item. Slow consumers let a backlog grow. */
  readonly #workMs = this.host.random.percent(50) ? 100 : 800;

  protected createPut(process: RecipeProcess): (item: string) => Promise<void> {
    const queue = new PriorityQueue(process.zk, this.path);
    return (item) => queue.put(process.random.below(7) - 3, item);
  }

  protected async consume(process: RecipeProcess): Promise<void> {
    const queue = new PriorityQueue(process.zk, this.path);
    const overtaken = new Map<string, number>();
    await this.asCallers(async () => {
      for (;;) {
        const seenZxid = Number(process.zk.lastZxid);
        const work = await this.takeOnce(process, queue, firstItemText);
        if (work !== null) this.#checkOrder(work, seenZxid, overtaken);
        await process.sleep(process.random.below(this.#workMs));
      }
    });
  }

  /**
   * Counts how often a process has passed over each more urgent item that its client could know.
   * Calls that overlap, or complete a cancelled one, may do so once each.
   */
  #checkOrder(work: Work, seenZxid: number, overtaken: Map<string, number>): void {
    for (const [path, { czxid }] of this.host.truth.below(this.path)) {
      if (path === this.path || path >= work.path || czxid > seenZxid) continue;
      const times = (overtaken.get(path) ?? 0) + 1;
      overtaken.set(path, times);
      this.demand(times <= this.host.conditions.callers + 1, 'urgent items come first', () => {
        return `${path} was passed over ${times} times, now for ${work.path}`;
      });
    }
  }
}

function firstItemText(work: Work): string {
  return textOf(work.items[0]);
}
