// The participants of each recipe, with the client of this clone. CuratorParticipants.java has the
// same for Curator.
import * as recipes from '@meerkat/client/recipes';

/** @import { ZooKeeper } from '@meerkat/client' */

/**
 * @typedef {object} Place
 * @property {ZooKeeper} zk
 * @property {string} path
 * @property {number} index of the participant
 * @property {number} count of all participants
 */

/**
 * @typedef {object} Recipe
 * @property {(place: Place) => Promise<AsyncDisposable>} enter its result is disposed to leave
 * @property {(place: Place, entered: unknown) => Promise<unknown>} [write]
 */

/** @param {() => Promise<void>} leave */
const leaving = (leave = async () => {}) => ({ [Symbol.asyncDispose]: leave });

/**
 * @param {(place: Place) => Promise<unknown>} call
 * @returns {Recipe}
 */
const oneCall = (call) => ({ enter: (place) => call(place).then(() => leaving()) });

/**
 * A queue whose consumers take items until they leave.
 * @template {recipes.SimpleQueue | Pick<recipes.WorkQueue, 'take'>} Queue
 * @param {(place: Place) => Queue} create
 * @param {(queue: Queue) => Promise<void>} put
 * @returns {Recipe}
 */
function queueOf(create, put) {
  /** @type {(queue: Queue, signal: AbortSignal) => Promise<void>} */
  const consume = async (queue, signal) => {
    try {
      for (;;) {
        const work = await queue.take({ signal });
        if ('done' in work) await work.done();
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  };
  return {
    write: (place) => put(create(place)),
    async enter(place) {
      const stop = new AbortController();
      const consuming = consume(create(place), stop.signal);
      return leaving(() => {
        stop.abort();
        return consuming;
      });
    },
  };
}

/** @type {recipes.StandardSchema<unknown>} */
const schema = { '~standard': { version: 1, vendor: 'bench', validate: (value) => ({ value }) } };
const keys = { limit: { schema, default: 0 } };
const handlers = { prepare: () => true, commit: () => {}, abort: () => {} };

/** @type {Record<string, Recipe>} */
export const participants = {
  Mutex: { enter: ({ zk, path }) => new recipes.Mutex(zk, path).acquire() },
  ReentrantMutex: {
    enter: ({ zk, path }) => new recipes.ReentrantMutex(zk, path).acquire({ owner: {} }),
  },
  ReadWriteLock: {
    enter: ({ zk, path, index }) =>
      new recipes.ReadWriteLock(zk, path)[index % 2 === 0 ? 'write' : 'read'].acquire(),
  },
  MultiLock: {
    enter({ zk, path }) {
      const locks = ['a', 'b'].map((name) => new recipes.Mutex(zk, `${path}/${name}`));
      return new recipes.MultiLock(zk, locks).acquire();
    },
  },
  Semaphore: {
    enter: ({ zk, path }) => new recipes.Semaphore(zk, path, { leasesMax: 1 }).acquire(),
  },
  LeaderLatch: {
    async enter({ zk, path }) {
      const latch = new recipes.LeaderLatch(zk, path);
      await latch.whenLeader();
      return latch;
    },
  },
  LeaderSelector: {
    enter: ({ zk, path }) =>
      new Promise((elected, failed) => {
        /** @type {() => Promise<void>} */
        const lead = () => new Promise((resign) => elected(leaving(async () => resign())));
        new recipes.LeaderSelector(zk, path).run(lead).catch(failed);
      }),
  },
  Barrier: {
    async enter({ zk, path, index }) {
      const barrier = new recipes.Barrier(zk, `${path}/barrier`);
      await (index === 0 ? barrier.set() : barrier.wait());
      return index === 0 ? leaving(() => barrier.remove()) : leaving();
    },
  },
  DoubleBarrier: {
    async enter({ zk, path, count }) {
      const barrier = new recipes.DoubleBarrier(zk, path, { membersMin: count });
      await barrier.enter();
      return leaving(() => barrier.leave());
    },
  },
  AtomicLong: oneCall(({ zk, path }) => new recipes.AtomicLong(zk, `${path}/n`).add(1n)),
  'AtomicLong, one object': oneCall(({ zk, path, count }) => {
    const counter = new recipes.AtomicLong(zk, `${path}/n`);
    return Promise.all(Array.from({ length: count }, () => counter.add(1n)));
  }),
  IdSequence: oneCall(({ zk, path }) => new recipes.IdSequence(zk, `${path}/n`).next()),
  WorkerId: { enter: ({ zk, path }) => recipes.WorkerId.claim(zk, path) },
  SnowflakeIds: { enter: ({ zk, path }) => recipes.SnowflakeIds.start(zk, path) },
  NameTree: { enter: ({ zk, path, index }) => new recipes.NameTree(zk, path).bind(`${index}`, '') },
  PersistentNode: {
    enter: ({ zk, path, index }) => recipes.PersistentNode.start(zk, `${path}/${index}`, ''),
  },
  GroupMember: { enter: ({ zk, path, index }) => recipes.GroupMember.join(zk, path, `${index}`) },
  ServiceRegistration: {
    enter: ({ zk, path }) => recipes.ServiceRegistration.start(zk, '/', { name: path.slice(1) }),
  },
  NodeCache: {
    enter: ({ zk, path }) => recipes.NodeCache.start(zk, path),
    write: ({ zk, path }) => zk.setData(path, 'x'),
  },
  SharedCount: {
    enter: ({ zk, path }) => recipes.SharedCount.start(zk, `${path}/n`, 0),
    write: ({ zk, path }) => zk.setData(`${path}/n`, new Uint8Array(4)),
  },
  ConfigCenter: {
    enter: ({ zk, path }) => recipes.ConfigCenter.start(zk, path, { keys }),
    write: (_, config) =>
      /** @type {recipes.ConfigCenter<typeof keys>} */ (config).set({ limit: 1 }),
  },
  TransactionParticipant: {
    enter: ({ zk, path, index }) =>
      recipes.TransactionParticipant.start(zk, path, `${index}`, handlers),
    write: ({ zk, path, count }) =>
      new recipes.TransactionCoordinator(zk, path).run({
        participants: Array.from({ length: count }, (_, index) => `${index}`),
        voteWithinMs: 60_000,
      }),
  },
  ChildrenCache: { enter: ({ zk, path }) => recipes.ChildrenCache.start(zk, path) },
  TreeCache: { enter: ({ zk, path }) => recipes.TreeCache.start(zk, path) },
  ServiceProvider: {
    enter: ({ zk, path }) => recipes.ServiceProvider.start(zk, '/', path.slice(1)),
  },
  SimpleQueue: queueOf(
    ({ zk, path }) => new recipes.SimpleQueue(zk, path),
    (queue) => queue.put('x'),
  ),
  WorkQueue: queueOf(
    ({ zk, path }) => new recipes.WorkQueue(zk, path, { lockPath: `${path}-locks` }),
    (queue) => queue.put('x'),
  ),
  PriorityQueue: queueOf(
    ({ zk, path }) => new recipes.PriorityQueue(zk, path),
    (queue) => queue.put(1, 'x'),
  ),
  DelayQueue: queueOf(
    ({ zk, path }) => new recipes.DelayQueue(zk, path),
    (queue) => queue.put({ delayMs: 0 }, 'x'),
  ),
};
