import type { ZooKeeper } from '../../client/zookeeper.ts';
import * as recipes from '../../recipes/index.ts';
import { handlers, keys, service } from '../surfaces.ts';

/** A call that takes options of its own, and those that it needs. */
export type OptionTaker = readonly [
  call: (zk: ZooKeeper, path: string, options: never) => unknown,
  required?: object,
];

function made(Recipe: new (zk: ZooKeeper, path: string, options: never) => unknown): OptionTaker {
  return [(zk, path, options) => new Recipe(zk, path, options)];
}

/** By the exported name. An empty list means that a recipe has only `signal` and `timeoutMs`. */
export const optionTakers: Readonly<Record<string, readonly OptionTaker[]>> = {
  Mutex: [[(zk, path, o) => new recipes.Mutex(zk, path, o).tryAcquire()]],
  ReentrantMutex: [
    made(recipes.ReentrantMutex),
    [(zk, path, o) => new recipes.ReentrantMutex(zk, path).acquire(o), { owner: {} }],
  ],
  ReadWriteLock: [[(zk, path, o) => new recipes.ReadWriteLock(zk, path, o).read.acquire()]],
  MultiLock: [],
  Semaphore: [[(zk, path, o) => new recipes.Semaphore(zk, path, o).acquire(), { leasesMax: 1 }]],
  LeaderLatch: [[(zk, path, o) => new recipes.LeaderLatch(zk, path, o).whenLeader()]],
  LeaderSelector: [made(recipes.LeaderSelector)],
  Barrier: [[(zk, path, o) => new recipes.Barrier(zk, path, o).set()]],
  DoubleBarrier: [
    [(zk, path, o) => new recipes.DoubleBarrier(zk, path, o).enter(), { membersMin: 1 }],
  ],
  SimpleQueue: [made(recipes.SimpleQueue)],
  WorkQueue: [made(recipes.WorkQueue)],
  PriorityQueue: [made(recipes.PriorityQueue)],
  DelayQueue: [made(recipes.DelayQueue)],
  AtomicValue: [made(recipes.AtomicValue)],
  AtomicLong: [made(recipes.AtomicLong)],
  AtomicInteger: [made(recipes.AtomicInteger)],
  IdSequence: [made(recipes.IdSequence)],
  WorkerId: [[(zk, path, o) => recipes.WorkerId.claim(zk, path, o)]],
  SnowflakeIds: [[(zk, path, o) => recipes.SnowflakeIds.start(zk, path, o)]],
  NameTree: [[(zk, path, o) => new recipes.NameTree(zk, path).bind('name', 'x', o)]],
  NodeCache: [[async (zk, path, o) => (await recipes.NodeCache.start(zk, path)).changes(o).next()]],
  ChildrenCache: [],
  TreeCache: [[(zk, path, o) => recipes.TreeCache.start(zk, path, o)]],
  SharedValue: [[(zk, path, o) => recipes.SharedValue.start(zk, path, '0', o)]],
  SharedCount: [[(zk, path, o) => recipes.SharedCount.start(zk, path, 0, o)]],
  ConfigCenter: [
    [(zk, path, o) => recipes.ConfigCenter.start(zk, path, o), { keys }],
    [
      async (zk, path, o) =>
        (await recipes.ConfigCenter.start(zk, path, { keys })).set({ colour: 'blue' }, o),
    ],
  ],
  PersistentNode: [[(zk, path, o) => recipes.PersistentNode.start(zk, path, 'x', o)]],
  GroupMember: [[(zk, path, o) => recipes.GroupMember.join(zk, path, 'me', o)]],
  ServiceRegistration: [
    [(zk, path, o) => recipes.ServiceRegistration.start(zk, path, service, o)],
    [(zk, path, o) => recipes.ServiceRegistration.start(zk, path, o), service],
    [
      (zk, path, health) => recipes.ServiceRegistration.start(zk, path, service, { health }),
      { check: () => true },
    ],
  ],
  ServiceCache: [],
  ServiceProvider: [
    [(zk, path, o) => recipes.ServiceProvider.start(zk, path, 'web', o)],
    [(zk, path, downPolicy) => recipes.ServiceProvider.start(zk, path, 'web', { downPolicy })],
  ],
  TransactionCoordinator: [
    made(recipes.TransactionCoordinator),
    [
      (zk, path, o) => new recipes.TransactionCoordinator(zk, path).run(o),
      { participants: ['other'] },
    ],
  ],
  TransactionParticipant: [
    [(zk, path, o) => recipes.TransactionParticipant.start(zk, path, 'me', handlers, o)],
  ],
};
