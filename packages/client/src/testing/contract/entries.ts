import assert from 'node:assert/strict';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import * as recipes from '../../recipes/index.ts';
import { handlers, keys, service } from '../surfaces.ts';

type Limits = recipes.WaitOptions;

/** How the rules of the contract use a recipe. */
export interface Entry {
  /** Acquires or starts the recipe, or makes its main call. */
  readonly open: (zk: ZooKeeper, path: string, limits: Limits) => Promise<Opened>;
  /** Provides what one `open` needs, such as an item. */
  readonly supply?: (other: ZooKeeper, path: string) => Promise<unknown>;
  /** Makes `open` wait until the result is closed. */
  readonly obstruct?: Entry['open'];
  /** Whether the result of `obstruct` is a lease, which a task may ask for again by mistake. */
  readonly waitsForLease?: true;
  /** For a recipe that follows znodes: the one that `seen` shows, and its data for a number. */
  readonly follows?: {
    readonly znode: string;
    readonly encode: (number: number) => string | Uint8Array;
  };
  /** Whether it has only one-shot watches, and so lists the children when one comes or goes. */
  readonly listsChildren?: true;
  /** Whether `open` creates no znode, so that a full server does not delay it. */
  readonly needsNoRoom?: true;
  /** Whether `open` deletes the item of `supply`, so that it cannot stop once it has asked to. */
  readonly deletesItem?: true;
  /** Whether it may fail with `mayHaveHappened`, since another client could write the same. */
  readonly mayNotKnow?: true;
  /** The number of supplied items that wait for a caller. */
  readonly itemsLeft?: (other: ZooKeeper, path: string) => Promise<number>;
  /** Whether its claim survives a short disconnection: on request, or since no overlap harms. */
  readonly outlastsConnection?: true;
  /** Runs participants at the same time. Default: each one opens and closes. */
  readonly crowd?: (zk: ZooKeeper, path: string, count: number) => Promise<unknown>;
}

/** A recipe in use. It has the members that apply to it. */
export interface Opened {
  readonly close?: () => Promise<unknown>;
  /** Whether it says that it holds, leads, is registered or is in step. */
  readonly claims?: () => boolean;
  /** The recipe, if it works in the background. */
  readonly running?: { readonly problem: Error | null };
  /** The number that it has last reported for the znode that it follows. */
  readonly seen?: () => number;
  /** The type of the last event of a cache. */
  readonly lastEvent?: () => string;
  /** Its calls that only read. */
  readonly reads?: readonly ((limits: Limits) => Promise<unknown>)[];
  /** Its other calls that need the server. */
  readonly waits?: readonly ((limits: Limits) => Promise<unknown>)[];
  /** Data that it has returned. */
  readonly result?: unknown;
}

function held(lease: Pick<recipes.Lease, 'isHeld' | 'release'>): Opened {
  return { claims: () => lease.isHeld, close: () => lease.release() };
}

function running(recipe: NonNullable<Opened['running']> & { close(): Promise<void> }): Opened {
  return { running: recipe, close: () => recipe.close() };
}

function exclusive(open: Entry['open']): Entry {
  return { open, obstruct: open };
}

function lock(open: Entry['open']): Entry {
  return { ...exclusive(open), waitsForLease: true };
}

async function locked(one: recipes.Mutex | recipes.OrderedLock, limits: Limits): Promise<Opened> {
  return { ...held(await one.acquire(limits)), reads: [(each) => one.participants(each)] };
}

/** Returns a function for the number in the last of some changes. */
function latest<T>(changes: AsyncIterable<T>, numberOf: (change: T) => unknown): () => number {
  let last = Number.NaN;
  const follow = async (): Promise<void> => {
    for await (const change of changes) last = Number(numberOf(change));
  };
  // The number then stays behind, which the rules notice.
  follow().catch(() => {});
  return () => last;
}

function textOf(bytes: Uint8Array | null | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}

function cache(
  znode: string,
  start: (...args: Parameters<Entry['open']>) => Promise<recipes.ZnodeCache>,
): Entry {
  return {
    needsNoRoom: true,
    follows: { znode, encode: String },
    open: async (zk, path, limits) => {
      const cache = await start(zk, path, limits);
      let lastEvent = '';
      const seen = latest(cache.changes(), ({ type }) => {
        lastEvent = type;
        return cache.get(path + znode)?.text;
      });
      return {
        ...running(cache),
        claims: () => cache.isInStep,
        seen,
        lastEvent: () => lastEvent,
        waits: [(each) => cache.snapshot(each)],
        result: cache.get(path + znode)?.stat,
      };
    },
  };
}

/** A recipe whose calls leave nothing to close. Its callers share one object. */
function calls<T>(
  Recipe: new (zk: ZooKeeper, path: string) => T,
  call: (recipe: T, limits: Limits) => Promise<unknown>,
  read?: (recipe: T, limits: Limits) => Promise<unknown>,
): Entry {
  return {
    open: async (zk, path, limits) => {
      const recipe = new Recipe(zk, path);
      return {
        result: await call(recipe, limits),
        reads: read ? [(each) => read(recipe, each)] : [],
      };
    },
    crowd: (zk, path, count) => {
      const recipe = new Recipe(zk, path);
      return times(count, () => call(recipe, {}));
    },
  };
}

function updates(entry: Entry): Entry {
  return { ...entry, mayNotKnow: true };
}

/** A queue with a `lockPath`. */
function queue<T extends recipes.WorkSource>(
  Queue: new (zk: ZooKeeper, path: string, options: recipes.DelayQueueOptions) => T,
  put: (queue: T) => Promise<void>,
): Entry {
  const create = (zk: ZooKeeper, path: string): T =>
    new Queue(zk, path, { lockPath: `${path}-locks`, nowMs: () => 0 });
  return {
    itemsLeft,
    supply: (other, path) => put(create(other, path)),
    open: async (zk, path, limits) => {
      const work = await create(zk, path).take(limits);
      return { claims: () => !work.lost.aborted, close: () => work.done(), result: work.items };
    },
    obstruct: async (other, path) => {
      const work = await create(other, path).take();
      return { close: () => work.release() };
    },
    crowd: (zk, path, count) => {
      const source = create(zk, path);
      return times(count, async () => (await source.take()).done());
    },
  };
}

/** A queue without a `lockPath`. */
function unlockedQueue<T extends recipes.WorkSource>(
  Queue: new (zk: ZooKeeper, path: string) => T,
  put: (queue: T) => Promise<void>,
): Entry {
  return {
    ...calls(Queue, async (source, limits) => (await source.take(limits)).items),
    needsNoRoom: true,
    deletesItem: true,
    itemsLeft,
    supply: (other, path) => put(new Queue(other, path)),
  };
}

async function itemsLeft(other: ZooKeeper, path: string): Promise<number> {
  return (await other.exists(path))?.numChildren ?? 0;
}

/** Makes concurrent calls. */
export function times<T>(count: number, call: (index: number) => Promise<T> | T): Promise<T[]> {
  return Promise.all(Array.from({ length: count }, async (_, index) => call(index)));
}

/** A name that no other call of this client gets. */
function newName(zk: ZooKeeper): string {
  return `name-${zk.ports.random.below(2 ** 32)}`;
}

const instances = {
  znode: '/web/one',
  encode: (port: number) => JSON.stringify({ id: 'one', port }),
};

/** By the exported name. A suffix in parentheses names another way to use the same recipe. */
export const entries: Readonly<Record<string, Entry>> = {
  Mutex: lock((zk, path, limits) => locked(new recipes.Mutex(zk, path), limits)),
  'Mutex (tryAcquire, lost when expired)': {
    outlastsConnection: true,
    open: async (zk, path, limits) => {
      const lease = await new recipes.Mutex(zk, path, { lostWhen: 'expired' }).tryAcquire(limits);
      return lease === null ? {} : held(lease);
    },
  },
  ReentrantMutex: lock(async (zk, path, limits) =>
    held(await new recipes.ReentrantMutex(zk, path).acquire({ ...limits, owner: {} })),
  ),
  ReadWriteLock: lock((zk, path, limits) =>
    locked(new recipes.ReadWriteLock(zk, path).write, limits),
  ),
  'ReadWriteLock (read)': {
    waitsForLease: true,
    open: (zk, path, limits) => locked(new recipes.ReadWriteLock(zk, path).read, limits),
    obstruct: (other, path) => locked(new recipes.ReadWriteLock(other, path).write, {}),
  },
  MultiLock: lock(async (zk, path, limits) => {
    const locks = ['a', 'b'].map((name) => new recipes.Mutex(zk, `${path}/${name}`));
    return held(await new recipes.MultiLock(zk, locks).acquire(limits));
  }),
  Semaphore: lock(async (zk, path, limits) =>
    held(await new recipes.Semaphore(zk, path, { leasesMax: 1 }).acquire(limits)),
  ),
  LeaderLatch: exclusive(async (zk, path, limits) => {
    const latch = new recipes.LeaderLatch(zk, path);
    await latch.whenLeader(limits).catch((error: unknown) => {
      latch.close().catch(() => {});
      throw error;
    });
    return {
      ...running(latch),
      claims: () => latch.isLeader,
      reads: [(each) => latch.candidates(each)],
    };
  }),
  LeaderSelector: lock((zk, path, limits) => {
    const selector = new recipes.LeaderSelector(zk, path);
    return new Promise((resolve, reject) => {
      const job = (lease: recipes.Lease): Promise<void> =>
        new Promise((finish) => {
          const close = (): Promise<void> => {
            finish();
            return run;
          };
          resolve({ ...held(lease), close, reads: [(each) => selector.candidates(each)] });
        });
      const run = selector.run(job, limits);
      run.catch(reject);
    });
  }),
  Barrier: calls(recipes.Barrier, (barrier, limits) => barrier.set(limits)),
  'Barrier (wait)': {
    ...calls(recipes.Barrier, (barrier, limits) => barrier.wait(limits)),
    needsNoRoom: true,
    obstruct: async (other, path) => {
      const barrier = new recipes.Barrier(other, path);
      await barrier.set();
      return { close: () => barrier.remove() };
    },
  },
  DoubleBarrier: {
    open: async (zk, path, limits) => {
      const barrier = new recipes.DoubleBarrier(zk, path, { membersMin: 1 });
      await barrier.enter(limits);
      return { close: () => barrier.leave(), waits: [(each) => barrier.leave(each)] };
    },
    crowd: async (zk, path, membersMin) => {
      const all = await times(
        membersMin,
        () => new recipes.DoubleBarrier(zk, path, { membersMin }),
      );
      await Promise.all(all.map((barrier) => barrier.enter()));
      await Promise.all(all.map((barrier) => barrier.leave()));
    },
  },
  SimpleQueue: {
    ...calls(
      recipes.SimpleQueue,
      (queue, limits) => queue.take(limits),
      (queue, limits) => queue.peek(limits),
    ),
    needsNoRoom: true,
    deletesItem: true,
    itemsLeft,
    supply: (other, path) => new recipes.SimpleQueue(other, path).put('x'),
    obstruct: async (other, path) => {
      const queue = new recipes.SimpleQueue(other, path);
      const item = await queue.take();
      return { close: () => queue.put(item) };
    },
  },
  WorkQueue: queue(recipes.WorkQueue, (queue) => queue.put('x')),
  PriorityQueue: queue(recipes.PriorityQueue, (queue) => queue.put(1, 'x')),
  DelayQueue: queue(recipes.DelayQueue, (queue) => queue.put({ delayMs: 0 }, 'x')),
  'WorkQueue (without locks)': unlockedQueue(recipes.WorkQueue, (queue) => queue.put('x')),
  'PriorityQueue (without locks)': unlockedQueue(recipes.PriorityQueue, (queue) =>
    queue.put(1, 'x'),
  ),
  AtomicValue: updates(
    calls(
      recipes.AtomicValue,
      (value, limits) => value.update((before) => `${textOf(before)}x`, limits),
      (value, limits) => value.get(limits),
    ),
  ),
  AtomicLong: updates(
    calls(
      recipes.AtomicLong,
      (value, limits) => value.add(1n, limits),
      (value, limits) => value.get(limits),
    ),
  ),
  'AtomicLong (an object for each caller)': {
    mayNotKnow: true,
    open: async (zk, path, limits) => ({
      result: await new recipes.AtomicLong(zk, path).add(1n, limits),
    }),
  },
  AtomicInteger: updates(
    calls(
      recipes.AtomicInteger,
      (value, limits) => value.add(1, limits),
      (value, limits) => value.get(limits),
    ),
  ),
  IdSequence: calls(recipes.IdSequence, (ids, limits) => ids.next(limits)),
  WorkerId: {
    ...lock(async (zk, path, limits) =>
      held(await recipes.WorkerId.claim(zk, path, { ...limits, workersMax: 1 })),
    ),
    crowd: (zk, path, count) => times(count, () => recipes.WorkerId.claim(zk, path)),
  },
  SnowflakeIds: {
    outlastsConnection: true,
    open: async (zk, path, limits) => {
      const ids = await recipes.SnowflakeIds.start(zk, path, {
        ...limits,
        nowMs: () => Date.UTC(2025),
      });
      return { claims: () => ids.worker.isHeld, close: () => ids.close() };
    },
  },
  NameTree: {
    open: async (zk, path, limits) => {
      const [names, name] = [new recipes.NameTree(zk, path), newName(zk)];
      const binding = await names.bind(name, 'x', limits);
      return {
        claims: () => binding.isHeld,
        close: () => binding.unbind(),
        reads: [
          (each) => names.resolve(name, each),
          (each) => names.resolveNearest(`${name}/below`, each),
          (each) => names.list(undefined, each),
        ],
      };
    },
  },
  NodeCache: cache('', (...args) => recipes.NodeCache.start(...args)),
  ChildrenCache: cache('/one', (...args) => recipes.ChildrenCache.start(...args)),
  TreeCache: cache('/a/one', (...args) => recipes.TreeCache.start(...args)),
  'TreeCache (one-shot watches)': {
    ...cache('/a/one', (zk, path, limits) =>
      recipes.TreeCache.start(zk, path, { ...limits, watches: 'oneShot' }),
    ),
    listsChildren: true,
  },
  SharedValue: {
    needsNoRoom: true,
    follows: { znode: '', encode: String },
    open: async (zk, path, limits) => {
      const shared = await recipes.SharedValue.start(zk, path, '0', limits);
      return {
        ...running(shared),
        seen: latest(shared.changes(), ({ value }) => textOf(value)),
        result: shared.current,
      };
    },
  },
  SharedCount: {
    needsNoRoom: true,
    follows: { znode: '', encode: (number) => Uint8Array.of(0, 0, number >> 8, number) },
    open: async (zk, path, limits) => {
      const shared = await recipes.SharedCount.start(zk, path, 0, limits);
      return {
        ...running(shared),
        seen: latest(shared.changes(), ({ value }) => value),
        result: shared.current,
      };
    },
  },
  ConfigCenter: {
    needsNoRoom: true,
    follows: { znode: '/colour', encode: (number) => `"${number}"` },
    open: async (zk, path, limits) => {
      const config = await recipes.ConfigCenter.start(zk, path, { ...limits, keys });
      return {
        ...running(config),
        claims: () => config.isInStep,
        seen: latest(config.changesOf('colour'), Number),
        reads: [(each) => config.history('colour', each)],
        waits: [
          (each) => config.set({ colour: 'blue' }, each),
          (each) => config.rollBack('colour', 0, each),
        ],
        result: config.current,
      };
    },
  },
  PersistentNode: {
    ...exclusive(async (zk, path, limits) => {
      const node = await recipes.PersistentNode.start(zk, path, newName(zk), limits);
      return { ...running(node), waits: [(each) => node.setData('y', each)] };
    }),
    crowd: (zk, path, count) =>
      times(count, (index) => recipes.PersistentNode.start(zk, `${path}/${index}`, 'x')),
  },
  'PersistentNode (without an owner)': {
    open: async (zk, path, limits) => {
      const options = { ...limits, mode: 'persistent' } as const;
      return running(await recipes.PersistentNode.start(zk, path, newName(zk), options));
    },
    crowd: (zk, path, count) =>
      times(count, (index) =>
        recipes.PersistentNode.start(zk, `${path}/${index}`, 'x', { mode: 'persistent' }),
      ),
  },
  GroupMember: {
    follows: { znode: '/one', encode: String },
    open: async (zk, path, limits) => {
      const member = await recipes.GroupMember.join(zk, path, newName(zk), limits);
      return {
        ...running(member),
        seen: latest(member.changes(), (all) => textOf(all.get('one'))),
        waits: [(each) => member.setData('x', each)],
        result: member.members,
      };
    },
  },
  ServiceRegistration: {
    open: async (zk, path, limits) => {
      const options = { ...limits, health: { check: () => true } };
      const registration = await recipes.ServiceRegistration.start(zk, path, service, options);
      return {
        ...running(registration),
        claims: () => registration.isRegistered,
        reads: [(each) => recipes.serviceNames(zk, path, each)],
        waits: [(each) => registration.update({ weight: 2 }, each)],
        result: registration.instance,
      };
    },
  },
  ServiceCache: {
    needsNoRoom: true,
    follows: instances,
    open: async (zk, path, limits) => {
      const cache = await recipes.ServiceCache.start(zk, path, 'web', limits);
      return {
        ...running(cache),
        claims: () => cache.isInStep,
        seen: latest(cache.changes(), (all) => all[0]?.port),
        result: cache.instances,
      };
    },
  },
  ServiceProvider: {
    needsNoRoom: true,
    follows: instances,
    open: async (zk, path, limits) => {
      const provider = await recipes.ServiceProvider.start(zk, path, 'web', limits);
      return {
        ...running(provider),
        claims: () => provider.cache.isInStep,
        seen: () => Number(provider.pick()?.port),
        result: provider.pick(),
      };
    },
  },
  TransactionCoordinator: {
    ...calls(recipes.TransactionCoordinator, async (coordinator, limits) => {
      const request = { participants: ['other'], voteWithinMs: 60_000 };
      assert.equal(await coordinator.run(request, limits), 'committed');
    }),
    supply: async (other, path) => {
      if (participants.has(other)) return;
      participants.add(other);
      await recipes.TransactionParticipant.start(other, path, 'other', handlers);
    },
  },
  TransactionParticipant: {
    needsNoRoom: true,
    supply: (other, path) => recipes.createParents(other, `${path}/any`),
    open: async (zk, path, limits) =>
      running(await recipes.TransactionParticipant.start(zk, path, newName(zk), handlers, limits)),
  },
};

/** The clients that take part in transactions. */
const participants = new WeakSet<ZooKeeper>();
