import { NoNodeError } from '@meerkat/client/browser';
import {
  type Lease,
  LeaseLostError,
  type LostWhen,
  type MultiLease,
  MultiLock,
  Mutex,
  type OrderedLock,
  ReadWriteLock,
  ReentrantMutex,
  Semaphore,
  type WaitOptions,
  WaitTimeoutError,
} from '@meerkat/client/recipes';
import {
  exclusive,
  type GrantedLease,
  LeaseLedger,
  sharedByReaders,
} from '../world/lease-ledger.ts';
import type { Outstanding } from '../world/progress-checker.ts';
import {
  isInterruption,
  isRefusal,
  isRefused,
  type RecipeProcess,
} from '../world/recipe-process.ts';
import { RecipeScenario, type ScenarioHost } from '../world/recipe-scenario.ts';

/** Processes acquire a lock, work while they hold it, and release it. */
export abstract class LockScenario extends RecipeScenario {
  protected abstract readonly ledger: LeaseLedger;
  /** The parents of the lock nodes. They must be empty in the end. */
  protected abstract readonly queuePaths: readonly string[];
  protected readonly lostWhen: LostWhen;
  /** The callers that wait for the lock or work with it, by the alias of their process. */
  readonly #callers = new Set<{ readonly alias: string; readonly does: 'waits' | 'holds' }>();
  #grants = 0;

  constructor(host: ScenarioHost) {
    super(host);
    this.lostWhen = host.random.percent(50) ? 'disconnected' : 'expired';
  }

  async live(process: RecipeProcess): Promise<void> {
    await this.ensure(process, '/resource');
    const acquire = this.createAcquire(process);
    await this.asCallers(async () => {
      while (!this.isEnding) {
        await process.sleep(20 + process.random.below(400));
        const lease = await this.acquire(process, acquire);
        if (lease !== null) await this.work(process, lease);
      }
    });
    this.idle.add(process.alias);
  }

  override outstanding(): Outstanding[] {
    const { clients, truth } = this.host;
    const callers = [...this.#callers].filter((one) =>
      clients.some(({ alias }) => alias === one.alias),
    );
    if (callers.length === 0 || callers.some(({ does }) => does === 'holds')) return [];
    // The lock nodes of a crashed process stay until its session expires.
    const owners = new Set([0n, ...clients.map(({ zk }) => BigInt.asIntN(64, zk.sessionId))]);
    const nodes = this.queuePaths.flatMap((path) => [...truth.below(path).values()].slice(1));
    if (nodes.some(({ owner }) => !owners.has(owner))) return [];
    const detail = `no lease of ${this.queuePaths.join()} follows number ${this.#grants}`;
    return [{ rule: 'no waiter sleeps beside a free lock', detail }];
  }

  /** Notes that a caller waits for the lock, or holds it, until `work` ends. */
  protected async during<T>(
    { alias }: RecipeProcess,
    does: 'waits' | 'holds',
    work: Promise<T>,
  ): Promise<T> {
    const caller = { alias, does };
    if (does === 'holds') this.#grants += 1;
    this.#callers.add(caller);
    try {
      return await work;
    } finally {
      this.#callers.delete(caller);
    }
  }

  /** Returns a function that acquires the lock. */
  protected abstract createAcquire(process: RecipeProcess): Acquire;

  /** Waits for the lock; null after a timeout. */
  protected async acquire<T>(
    process: RecipeProcess,
    acquire: (limits: WaitOptions) => Promise<T>,
  ): Promise<T | null> {
    try {
      const attempt = (): Promise<T> => this.within(process, this.drawTimeoutMs(process), acquire);
      return await this.during(process, 'waits', this.untilAccepted(process, attempt));
    } catch (error) {
      if (!(error instanceof WaitTimeoutError) && !(error instanceof LeaseLostError)) throw error;
      const isOver = this.host.truth.isSessionOver(process.zk.sessionId);
      this.demand(
        error instanceof WaitTimeoutError || isOver,
        'only the owner deletes a lock node',
        () => {
          return `${process.alias}: ${error.message}`;
        },
      );
      this.count('timed out');
      return null;
    }
  }

  /** Uses a resource while holding the lock, and releases it. Some holders ignore `lost`. */
  protected work(process: RecipeProcess, lock: AcquiredLock): Promise<void> {
    return this.during(process, 'holds', this.#work(process, lock));
  }

  async #work(process: RecipeProcess, { lease, kind }: AcquiredLock): Promise<void> {
    const { random } = process;
    const granted = this.ledger.acquired(process, lease, kind);
    const isCareless = random.percent(20);
    for (let left = random.below(5); left > 0; left--) {
      await this.#compute(process);
      if (lease.isHeld) this.ledger.checkClaim(process, granted, this.lostWhen);
      if (lease.lost.aborted && !isCareless) break;
      // A request can arrive long after it was sent.
      const underWayMs = random.percent(10) ? random.below(3000) : random.below(20);
      this.host.after(underWayMs, () => void this.ledger.use(granted));
      if (random.percent(30)) await this.writeChecked(process, lease, granted);
    }
    await this.release(process, lease, granted);
    this.serve(process);
  }

  /** Lets time pass for a holder, sometimes with a blocked event loop. */
  async #compute(process: RecipeProcess): Promise<void> {
    const { random, zk } = process;
    if (!this.host.conditions.blocksLoops || this.host.isCalm || random.percent(97)) {
      return process.sleep(random.below(60));
    }
    // A reply that has waited in the socket says nothing about the session now.
    const reply = random.percent(50) ? zk.exists('/').catch(() => {}) : null;
    await process.block(random.below(2 * zk.sessionTimeoutMs));
    await reply;
  }

  protected async release(
    process: RecipeProcess,
    lease: Lease,
    granted: GrantedLease,
  ): Promise<void> {
    this.ledger.releasing(granted);
    if (await isRefused(lease.release())) return;
    // After the end of the session `release` does not wait for the deletion.
    this.demand(
      process.isEnding || this.host.truth.isDeleted(granted),
      'a released lock node is deleted',
      () => {
        return `${granted.path} of ${granted.holder} still exists`;
      },
    );
  }

  /** Writes to ZooKeeper on condition that the lock is held. */
  protected async writeChecked(
    process: RecipeProcess,
    lease: Lease,
    granted: GrantedLease,
  ): Promise<void> {
    const wasGone = this.host.truth.isDeleted(granted);
    try {
      await process.zk.multi([
        lease.check,
        { op: 'setData', path: '/resource', data: String(granted.czxid) },
      ]);
      this.count('checked writes');
      this.demand(!wasGone, 'a checked write fails once the lease is lost', () => {
        return `${granted.holder} wrote after ${granted.path} was deleted`;
      });
    } catch (error) {
      if (isInterruption(error) || isRefusal(error)) return;
      if (!(error instanceof NoNodeError)) throw error;
      this.demand(this.host.truth.isDeleted(granted), 'a holder can write', () => {
        return `${granted.holder} was rejected although ${granted.path} exists`;
      });
    }
  }

  checkEnd(): void {
    for (const path of this.queuePaths) {
      const left = this.host.truth.children(path);
      this.demand(left.length === 0, 'no znodes are left', () => `${path}: ${left.join()}`);
    }
  }
}

/** Acquires a lock with a timeout. */
export type Acquire = (limits: WaitOptions) => Promise<AcquiredLock | null>;

/** An acquired lock and its kind. */
export interface AcquiredLock {
  readonly lease: Lease;
  readonly kind: string;
}

/** An exclusive lock. */
export class MutexScenario extends LockScenario {
  protected readonly ledger: LeaseLedger = new LeaseLedger(this, exclusive, true);
  protected readonly queuePaths: readonly string[] = ['/locks/one'];

  protected createAcquire(process: RecipeProcess): Acquire {
    const { lostWhen } = this;
    const layout = process.random.percent(20) ? 'kazoo' : 'curator';
    const mutex = new Mutex(process.zk, '/locks/one', { lostWhen, layout });
    const reentrant = new ReentrantMutex(process.zk, '/locks/one', { lostWhen, layout });
    return async (limits) => {
      if (process.random.percent(20)) {
        return { lease: await reentrant.acquire({ ...limits, owner: {} }), kind: 'lock' };
      }
      const isTried = process.random.percent(20);
      const lease = await (isTried ? mutex.tryAcquire(limits) : mutex.acquire(limits));
      return lease === null ? null : { lease, kind: 'lock' };
    };
  }
}

/** A lock for readers and writers. */
export class ReadWriteLockScenario extends LockScenario {
  protected readonly ledger: LeaseLedger = new LeaseLedger(this, sharedByReaders, false);
  protected readonly queuePaths: readonly string[] = ['/locks/shared'];

  /** Readers of one client share a watch. Often one gives up while the next is setting it. */
  protected override async acquire<T>(
    process: RecipeProcess,
    acquire: (limits: WaitOptions) => Promise<T>,
  ): Promise<T | null> {
    const { cancelsCalls, distanceMs } = this.host.conditions;
    if (cancelsCalls && !this.host.isCalm && process.random.percent(40)) {
      const roundTripMs = 2 * distanceMs + 10;
      process.inBackground(
        this.#readWithin(process, 3 * roundTripMs + process.random.below(3 * roundTripMs)),
      );
      await process.sleep(2 * roundTripMs);
    }
    return super.acquire(process, acquire);
  }

  async #readWithin(process: RecipeProcess, timeoutMs: number): Promise<void> {
    const { read } = new ReadWriteLock(process.zk, '/locks/shared');
    const lease = await super.acquire(process, (limits) => read.acquire({ timeoutMs, ...limits }));
    if (lease !== null) await this.work(process, { lease, kind: 'read' });
  }

  protected createAcquire(process: RecipeProcess): Acquire {
    const lock = new ReadWriteLock(process.zk, '/locks/shared', { lostWhen: this.lostWhen });
    return async (limits) => {
      const isWriter = process.random.percent(40);
      const side: OrderedLock = isWriter ? lock.write : lock.read;
      return { lease: await side.acquire(limits), kind: isWriter ? 'write' : 'read' };
    };
  }
}

/** A limited number of leases. */
export class SemaphoreScenario extends LockScenario {
  readonly #leasesMax = 1 + this.host.random.below(3);
  protected readonly ledger: LeaseLedger = new LeaseLedger(
    this,
    (leases) => leases.length <= this.#leasesMax,
    false,
  );
  protected readonly queuePaths: readonly string[] = ['/semaphore/leases', '/semaphore/locks'];

  protected createAcquire(process: RecipeProcess): Acquire {
    const options = { leasesMax: this.#leasesMax, lostWhen: this.lostWhen };
    const semaphore = new Semaphore(process.zk, '/semaphore', options);
    return async (limits) => ({ lease: await semaphore.acquire(limits), kind: 'lease' });
  }
}

/** Several locks at once, always in the same order. */
export class MultiLockScenario extends LockScenario {
  protected readonly queuePaths: readonly string[] = ['/multi/a', '/multi/b', '/multi/c'];
  readonly #ledgers = new Map(
    this.queuePaths.map((path) => [path, new LeaseLedger(this, exclusive, true)]),
  );

  /** Not used: each lock has its own ledger. */
  protected get ledger(): LeaseLedger {
    throw new Error('each lock has its own ledger');
  }

  protected createAcquire(): Acquire {
    throw new Error('a multi lock has no single lease');
  }

  override async live(process: RecipeProcess): Promise<void> {
    const { random, zk } = process;
    const { lostWhen } = this;
    await this.asCallers(async () => {
      while (!this.isEnding) {
        await process.sleep(20 + random.below(400));
        const paths = this.queuePaths.filter(() => random.percent(70));
        const lock = new MultiLock(
          zk,
          paths.map((path) => new Mutex(zk, path, { lostWhen })),
        );
        const lease = await this.acquire(process, (limits) => lock.acquire(limits));
        if (lease !== null)
          await this.during(process, 'holds', this.#workWithAll(process, paths, lease));
      }
    });
    this.idle.add(process.alias);
  }

  async #workWithAll(
    process: RecipeProcess,
    paths: readonly string[],
    together: MultiLease,
  ): Promise<void> {
    const leases = together.leases.map((lease, index) => {
      const ledger = this.#ledgers.get(paths[index] as string) as LeaseLedger;
      return { ledger, lease, granted: ledger.acquired(process, lease) };
    });
    for (let left = process.random.below(4); left > 0; left--) {
      await process.sleep(process.random.below(60));
      const areHeld = leases.every(({ lease }) => lease.isHeld);
      this.demand(
        together.isHeld === areHeld,
        'a multi lease is held while all its leases are',
        () => process.alias,
      );
      if (together.lost.aborted) break;
      for (const { ledger, granted } of leases) ledger.use(granted);
    }
    for (const { ledger, granted } of leases) ledger.releasing(granted);
    if (await isRefused(together.release())) return;
    const left = leases.filter(({ granted }) => !this.host.truth.isDeleted(granted));
    this.demand(process.isEnding || left.length === 0, 'a released lock node is deleted', () => {
      return left.map(({ granted }) => granted.path).join();
    });
    this.serve(process);
  }
}
