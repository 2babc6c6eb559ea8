import * as client from '../index.ts';
import * as recipes from '../recipes/index.ts';
import type { MemoryServer } from './memory-server.ts';

/* Every public call of the library, with arguments that make it wait as long as possible. */

/** The context in which the arguments of a call are created. */
export interface CallContext {
  readonly zk: client.ZooKeeper;
  readonly server: MemoryServer;
  /** A path that no other call of the test uses. */
  readonly own: string;
}

/** Creates the arguments of one call. */
export type Arguments = (context: CallContext) => readonly unknown[];

/** The calls of one class. */
export interface Surface {
  /** Creates the object before the session ends. Missing for classes with static methods only. */
  readonly make?: (context: CallContext) => unknown;
  /**
   * The arguments by name of the method: `static start` for a static one, `[asyncDispose]` for a
   * symbol. A suffix in parentheses distinguishes calls of the same method, as in `create
   * (protected)`.
   */
  readonly calls: Readonly<Record<string, Arguments>>;
}

/**
 * Acquires or creates everything under `/taken` that the calls wait for.
 *
 * @param zk a client whose session outlives the test
 */
export async function takeAll(zk: client.ZooKeeper): Promise<void> {
  await new recipes.Mutex(zk, '/taken/lock').acquire();
  await new recipes.ReadWriteLock(zk, '/taken/rw').write.acquire();
  await new recipes.Semaphore(zk, '/taken/leases', { leasesMax: 1 }).acquire();
  await new recipes.LeaderLatch(zk, '/taken/latch').whenLeader();
  await new recipes.Barrier(zk, '/taken/barrier').set();
  await recipes.WorkerId.claim(zk, '/taken/workers', { workersMax: 1 });
  await recipes.PersistentNode.start(zk, '/taken/node', 'x');
  await new recipes.NameTree(zk, '/taken/names').bind('printer', 'x');
  await zk.create('/taken/settings', '1');
}

const nothing: Arguments = () => [];
const closing = { close: nothing, '[asyncDispose]': nothing };
const changes = { changes: nothing };
const anyLock = { acquire: nothing, tryAcquire: nothing, participants: nothing };
export const handlers = { prepare: () => true, commit: () => {}, abort: () => {} };
export const service = { name: 'web', address: '10.0.0.1', port: 80 };
const schema: client.StandardSchema<string> = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value) =>
      typeof value === 'string' ? { value } : { issues: [{ message: 'no text' }] },
  },
};
export const keys = { colour: { schema, default: 'green' } };

const cacheCalls = {
  'static start': ({ zk, own }: CallContext) => [zk, own],
  get: ({ own }: CallContext) => [own],
  children: ({ own }: CallContext) => [own],
  nodes: nothing,
  snapshot: nothing,
  fill: () => [{}],
  sortedChildren: nothing,
  whenInStep: () => [new AbortController().signal],
  ...changes,
  ...closing,
};

const workCalls = {
  take: nothing,
  tryTake: nothing,
  work: nothing,
  putItems: () => ['', ['x']],
};

const electionPath = '/taken/latch';

/** The exported classes by name, without errors. */
export const classes: Readonly<Record<string, Surface>> = {
  ZooKeeper: {
    make: ({ zk }) => zk,
    calls: {
      onState: () => [() => {}],
      states: nothing,
      capacity: nothing,
      connected: nothing,
      create: ({ own }) => [own],
      'create (protected)': ({ own }) => [`${own}-`, 'x', { protection: true }],
      'create (with parents)': ({ own }) => [`${own}/a/b`, 'x', { parents: 'persistent' }],
      createWithStat: ({ own }) => [own],
      delete: ({ own }) => [own],
      deleteTree: ({ own }) => [own],
      exists: ({ own }) => [own],
      getData: ({ own }) => [own],
      setData: ({ own }) => [own, 'x'],
      typed: () => [client.utf8()],
      getAcl: ({ own }) => [own],
      getAclAndKind: ({ own }) => [own],
      getReaderZones: ({ own }) => [own],
      setAcl: ({ own }) => [own, client.openAcl],
      getChildren: ({ own }) => [own],
      getChildrenWithStat: ({ own }) => [own],
      getChildrenPage: ({ own }) => [own],
      walk: ({ own }) => [own],
      getAllChildrenNumber: ({ own }) => [own],
      getEphemerals: nothing,
      sync: nothing,
      multi: ({ own }) => [[{ op: 'create', path: own }]],
      multiRead: ({ own }) => [[{ op: 'getData', path: own }]],
      addWatch: ({ own }) => [own, () => {}],
      watch: ({ own }) => [own],
      removeWatches: ({ own }) => [own],
      checkWatches: ({ own }) => [own],
      whoAmI: nothing,
      addAuth: () => ['digest', 'alice:secret'],
      getConfig: nothing,
      historyId: nothing,
      reconfig: () => [{ joiningServers: 'server.1=a:1:2;3' }],
      updateServerList: () => ['one:1'],
      ping: nothing,
      ...closing,
    },
  },
  TypedZnodes: {
    make: ({ zk }) => zk.typed(client.utf8()),
    calls: {
      create: ({ own }) => [own, 'x'],
      getData: ({ own }) => [own],
      find: ({ own }) => [own],
      setData: ({ own }) => [own, 'x'],
      update: () => ['/taken/settings', (value: string) => value],
      encode: ({ own }) => [own, 'x'],
      decode: ({ own }) => [own, new Uint8Array(0)],
    },
  },
  WatchStream: {
    make: ({ zk, own }) => zk.watch(own),
    calls: {
      start: () => [{}],
      next: nothing,
      return: nothing,
      '[asyncIterator]': nothing,
      ...closing,
    },
  },
  Stat: {
    make: async ({ zk }) => (await zk.getData('/taken/settings')).stat,
    calls: { copy: nothing, toObject: nothing, toJSON: nothing },
  },
  AtomicInteger: {
    make: ({ zk, own }) => new recipes.AtomicInteger(zk, own),
    calls: { get: nothing, set: () => [1], add: () => [1] },
  },
  AtomicLong: {
    make: ({ zk, own }) => new recipes.AtomicLong(zk, own),
    calls: {
      get: nothing,
      set: () => [1n],
      add: () => [1n],
      update: () => [(before: bigint) => before + 1n],
    },
  },
  AtomicValue: {
    make: ({ zk, own }) => new recipes.AtomicValue(zk, own),
    calls: {
      get: nothing,
      set: () => ['x'],
      compareAndSet: () => [null, 'x'],
      update: () => [() => 'x'],
    },
  },
  Barrier: {
    make: ({ zk }) => new recipes.Barrier(zk, '/taken/barrier'),
    calls: { set: nothing, wait: nothing, remove: nothing },
  },
  ChildrenCache: {
    make: ({ zk, own }) => recipes.ChildrenCache.start(zk, own),
    calls: { ...cacheCalls, all: nothing },
  },
  NodeCache: {
    make: ({ zk, own }) => recipes.NodeCache.start(zk, own),
    calls: cacheCalls,
  },
  TreeCache: {
    make: ({ zk, own }) => recipes.TreeCache.start(zk, own),
    calls: {
      ...cacheCalls,
      'static start (one-shot watches)': ({ zk, own }) => [zk, own, { watches: 'oneShot' }],
    },
  },
  ConfigCenter: {
    make: ({ zk, own }) => recipes.ConfigCenter.start(zk, own, { keys }),
    calls: {
      'static start': ({ zk, own }) => [zk, own, { keys }],
      onChange: () => [() => {}],
      changesOf: () => ['colour'],
      set: () => [{ colour: 'blue' }],
      history: () => ['colour'],
      rollBack: () => ['colour', 0],
      ...changes,
      ...closing,
    },
  },
  DoubleBarrier: {
    make: ({ zk, own }) => new recipes.DoubleBarrier(zk, own, { membersMin: 2 }),
    calls: { enter: nothing, leave: nothing },
  },
  GroupMember: {
    make: ({ zk, own }) => recipes.GroupMember.join(zk, own, 'me'),
    calls: {
      'static join': ({ zk }) => [zk, '/taken', 'node'],
      setData: () => ['x'],
      ...changes,
      ...closing,
    },
  },
  IdSequence: {
    make: ({ zk, own }) => new recipes.IdSequence(zk, own),
    calls: { next: nothing },
  },
  LeaderLatch: {
    make: ({ zk }) => new recipes.LeaderLatch(zk, electionPath),
    calls: { whenLeader: nothing, candidates: nothing, ...changes, ...closing },
  },
  LeaderSelector: {
    make: ({ zk }) => new recipes.LeaderSelector(zk, '/taken/lock'),
    calls: {
      run: () => [async () => {}],
      runInTurns: () => [async () => {}],
      candidates: nothing,
    },
  },
  MultiLock: {
    make: ({ zk, own }) =>
      new recipes.MultiLock(zk, [new recipes.Mutex(zk, own), new recipes.Mutex(zk, '/taken/lock')]),
    calls: { acquire: nothing },
  },
  Mutex: { make: ({ zk }) => new recipes.Mutex(zk, '/taken/lock'), calls: anyLock },
  NameTree: {
    make: ({ zk }) => new recipes.NameTree(zk, '/taken/names'),
    calls: {
      bind: () => ['other', 'x'],
      resolve: () => ['printer'],
      resolveNearest: () => ['printer/tray'],
      list: nothing,
    },
  },
  PersistentNode: {
    make: ({ zk, own }) => recipes.PersistentNode.start(zk, own, 'x'),
    calls: {
      'static start': ({ zk }) => [zk, '/taken/node', 'x'],
      setData: () => ['y'],
      ...closing,
    },
  },
  ReadWriteLock: { make: ({ zk }) => new recipes.ReadWriteLock(zk, '/taken/rw'), calls: {} },
  ReentrantMutex: {
    make: ({ zk }) => new recipes.ReentrantMutex(zk, '/taken/lock'),
    calls: { acquire: () => [{ owner: {} }] },
  },
  Semaphore: {
    make: ({ zk }) => new recipes.Semaphore(zk, '/taken/leases', { leasesMax: 1 }),
    calls: { acquire: nothing, acquireMany: () => [1] },
  },
  ServiceCache: {
    make: ({ zk, own }) => recipes.ServiceCache.start(zk, own, 'web'),
    calls: {
      'static start': ({ zk, own }) => [zk, own, 'web'],
      select: () => [() => true],
      ...changes,
      ...closing,
    },
  },
  ServiceProvider: {
    make: ({ zk, own }) => recipes.ServiceProvider.start(zk, own, 'web'),
    calls: {
      'static start': ({ zk, own }) => [zk, own, 'web'],
      pick: nothing,
      use: () => [async () => {}],
      noteError: () => [{ id: 'one' }],
      isDown: () => [{ id: 'one' }],
      loadOf: () => [{ id: 'one' }],
      ...closing,
    },
  },
  ServiceRegistration: {
    make: ({ zk, own }) => recipes.ServiceRegistration.start(zk, own, service),
    calls: {
      'static start': ({ zk, own }) => [zk, own, service],
      'static start (with a health check)': ({ zk, own }) => [
        zk,
        own,
        service,
        { health: { check: () => true } },
      ],
      update: () => [{ weight: 2 }],
      checkHealth: nothing,
      ...closing,
    },
  },
  SharedCount: {
    make: ({ zk, own }) => recipes.SharedCount.start(zk, own, 1),
    calls: {
      'static start': ({ zk, own }) => [zk, own, 1],
      set: () => [2],
      trySet: () => [{ value: 1, version: 0 }, 2],
      ...changes,
      ...closing,
    },
  },
  SharedValue: {
    make: ({ zk, own }) => recipes.SharedValue.start(zk, own, 'x'),
    calls: {
      'static start': ({ zk, own }) => [zk, own, 'x'],
      set: () => ['y'],
      trySet: () => [{ value: 'x', version: 0 }, 'y'],
      ...changes,
      ...closing,
    },
  },
  SimpleQueue: {
    make: ({ zk, own }) => new recipes.SimpleQueue(zk, own),
    calls: { put: () => ['x'], take: nothing, tryTake: nothing, peek: nothing },
  },
  SnowflakeIds: {
    make: ({ zk, own }) => recipes.SnowflakeIds.start(zk, own),
    calls: { 'static start': ({ zk, own }) => [zk, own], next: nothing, ...closing },
  },
  TransactionCoordinator: {
    make: ({ zk, own }) => new recipes.TransactionCoordinator(zk, own),
    calls: { run: () => [{ participants: ['nowhere'] }], outcomeOf: () => ['id'] },
  },
  TransactionParticipant: {
    make: ({ zk, own }) => recipes.TransactionParticipant.start(zk, own, 'me', handlers),
    calls: { 'static start': ({ zk, own }) => [zk, own, 'me', handlers], ...closing },
  },
  WorkQueue: {
    make: ({ zk, own }) => new recipes.WorkQueue(zk, own, { lockPath: `${own}-locks` }),
    calls: { ...workCalls, put: () => ['x'] },
  },
  PriorityQueue: {
    make: ({ zk, own }) => new recipes.PriorityQueue(zk, own),
    calls: { ...workCalls, put: () => [1, 'x'] },
  },
  DelayQueue: {
    make: ({ zk, own }) => new recipes.DelayQueue(zk, own),
    calls: { ...workCalls, put: () => [{ delayMs: 0 }, 'x'] },
  },
  WorkerId: {
    make: ({ zk, own }) => recipes.WorkerId.claim(zk, own),
    calls: {
      'static claim': ({ zk }) => [zk, '/taken/workers', { workersMax: 1 }],
      release: nothing,
      '[asyncDispose]': nothing,
    },
  },
};

const held = { release: nothing, '[asyncDispose]': nothing };

/** Objects of classes that are not exported, by the call that returns them. */
export const results: Readonly<Record<string, Surface>> = {
  'Mutex.acquire': {
    make: ({ zk, own }) => new recipes.Mutex(zk, own).acquire(),
    calls: held,
  },
  'ReadWriteLock.read': {
    make: ({ zk }) => new recipes.ReadWriteLock(zk, '/taken/rw').read,
    calls: anyLock,
  },
  'ReadWriteLock.write': {
    make: ({ zk }) => new recipes.ReadWriteLock(zk, '/taken/rw').write,
    calls: anyLock,
  },
  'ReadWriteLock.write.acquire': {
    make: ({ zk, own }) => new recipes.ReadWriteLock(zk, own).write.acquire(),
    calls: { ...held, downgrade: nothing },
  },
  'ReentrantMutex.acquire': {
    make: ({ zk, own }) => new recipes.ReentrantMutex(zk, own).acquire({ owner: {} }),
    calls: held,
  },
  'MultiLock.acquire': {
    make: ({ zk, own }) => new recipes.MultiLock(zk, [new recipes.Mutex(zk, own)]).acquire(),
    calls: held,
  },
  'NameTree.bind': {
    make: ({ zk, own }) => new recipes.NameTree(zk, own).bind('printer', 'x'),
    calls: { unbind: nothing, '[asyncDispose]': nothing },
  },
  'WorkQueue.take': {
    make: async ({ zk, own }) => {
      const queue = new recipes.WorkQueue(zk, own, { lockPath: `${own}-locks` });
      await queue.put('x');
      return queue.take();
    },
    calls: { done: nothing, release: nothing, '[asyncDispose]': nothing },
  },
};

/** The exported functions by name. */
export const functions: Readonly<Record<string, Arguments>> = {
  connect: ({ server }) => ['one:1', { ports: server.ports() }],
  open: ({ server }) => ['one:1', { ports: server.ports() }],
  createParents: ({ zk, own }) => [zk, `${own}/a/b`],
  createProtected: ({ zk, own }) => [zk, `${own}/job-`],
  deleteGuaranteed: ({ zk, own }) => [zk, own],
  serviceNames: ({ zk, own }) => [zk, own],
};

/** Functions that do not use a session of the caller. */
export const withoutSession: ReadonlySet<string> = new Set([
  'secureContextOf',
  'tlsDialerOf',
  'bytes',
  'checked',
  'errorName',
  'errorOf',
  'fileStore',
  'formatLong',
  'formatPerms',
  'formatServer',
  'formatZxid',
  'isConnected',
  'isFinal',
  'json',
  'leastLoaded',
  'parseConnectString',
  'parsePerms',
  'pathProblem',
  'randomInstance',
  'readAcl',
  'roundRobin',
  'runWithSession',
  'sticky',
  'tlsTransport',
  'uriOf',
  'utf8',
  'validatePath',
  'weightedRandom',
]);
