import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ZooKeeper } from '../client/zookeeper.ts';
import { outcome } from '../testing/fake-client.ts';
import { type MemoryServer, serverAndClient } from '../testing/memory-server.ts';
import { LeaderLatch } from './elections/leader-latch.ts';
import { LeaderSelector } from './elections/leader-selector.ts';
import { IdSequence } from './ids/id-sequence.ts';
import { MultiLock } from './locks/multi-lock.ts';
import { Mutex } from './locks/mutex.ts';
import { ReadWriteLock } from './locks/read-write-lock.ts';
import { ReentrantMutex } from './locks/reentrant-mutex.ts';
import { Semaphore } from './locks/semaphore.ts';
import { validateSequenceNumber } from './primitives/sequence-numbers.ts';
import { SimpleQueue } from './queues/simple-queue.ts';
import { DelayQueue, PriorityQueue, WorkQueue } from './queues/work-queue.ts';
import { AtomicLong } from './values/atomic-numbers.ts';

/* The counter for sequential children of a znode is used up after 2^31 changes. */

/** Calls that create a lock node below a path. */
const lines: Readonly<Record<string, (zk: ZooKeeper, path: string) => Promise<unknown>>> = {
  Mutex: (zk, path) => new Mutex(zk, path).acquire(),
  'Mutex.tryAcquire': (zk, path) => new Mutex(zk, path).tryAcquire(),
  'Mutex in the layout of kazoo': (zk, path) => new Mutex(zk, path, { layout: 'kazoo' }).acquire(),
  ReentrantMutex: (zk, path) => new ReentrantMutex(zk, path).acquire({ owner: {} }),
  MultiLock: (zk, path) => new MultiLock(zk, [new Mutex(zk, path)]).acquire(),
  'the read side of a ReadWriteLock': (zk, path) => new ReadWriteLock(zk, path).read.acquire(),
  'the write side of a ReadWriteLock': (zk, path) => new ReadWriteLock(zk, path).write.acquire(),
  LeaderLatch: (zk, path) => new LeaderLatch(zk, path).whenLeader(),
  LeaderSelector: (zk, path) => new LeaderSelector(zk, path).run(async () => {}),
  Semaphore: async (zk, path) => {
    const name = path.slice(path.lastIndexOf('/'));
    return new Semaphore(zk, path.slice(0, -name.length), { leasesMax: 1 }).acquire();
  },
};

/** A server whose counter of the znode has this value. */
async function serverWith(path: string, counter: number): Promise<MemoryServer> {
  const [server, zk] = await serverAndClient();
  const created = zk.create(path, '', { parents: 'persistent' });
  await server.pass(0);
  await created;
  server.setNextSequenceNumber(path, counter);
  return server;
}

for (const [name, join] of Object.entries(lines)) {
  const path = name === 'Semaphore' ? '/semaphore/leases' : '/line';
  for (const counter of [2 ** 31 - 1, -(2 ** 31), -1]) {
    test(`${name} rejects a client whose sequence number is ${counter}`, async () => {
      const server = await serverWith(path, counter);
      const outcomes: Promise<unknown>[] = [];
      for (let count = 0; count < 3; count++) {
        outcomes.push(outcome(join(await server.client(), path)));
        server.setNextSequenceNumber(path, counter);
        await server.pass(0);
      }
      assert.deepEqual(await Promise.all(outcomes), Array(3).fill('NumbersUsedUpError'));
      assert.deepEqual(server.children(path), []);
    });
  }
}

test('the number that ZooKeeper gives again and again is no place in a line', () => {
  assert.throws(() => validateSequenceNumber('2147483647', '/line', 'No'), /used up/);
});

test('a lock with the last sequence number stays held', async () => {
  const server = await serverWith('/line', 2 ** 31 - 2);
  const [one, two] = [await server.client(), await server.client()];
  const holding = new Mutex(one, '/line').acquire();
  await server.pass(0);
  const second = outcome(new Mutex(two, '/line').acquire());
  await server.pass(0);
  assert.equal(await second, 'NumbersUsedUpError');
  assert.ok((await holding).isHeld);
});

/** Calls that add an item to a queue. */
const puts: Readonly<Record<string, (zk: ZooKeeper) => Promise<void>>> = {
  SimpleQueue: (zk) => new SimpleQueue(zk, '/queue').put('x'),
  WorkQueue: (zk) => new WorkQueue(zk, '/queue').put('x'),
  PriorityQueue: (zk) => new PriorityQueue(zk, '/queue').put(1, 'x'),
  DelayQueue: (zk) => new DelayQueue(zk, '/queue', { nowMs: () => 1 }).put({ delayMs: 1 }, 'x'),
};

for (const [name, put] of Object.entries(puts)) {
  test(`${name} rejects an item without a defined order`, async () => {
    const server = await serverWith('/queue', -(2 ** 31));
    const zk = await server.client();
    const negative = outcome(put(zk));
    await server.pass(0);
    assert.equal(await negative, 'NumbersUsedUpError');
    assert.deepEqual(server.children('/queue'), []);
    const results: unknown[] = [];
    server.setNextSequenceNumber('/queue', 2 ** 31 - 2);
    for (let count = 0; count < 2; count++) {
      const last = outcome(put(zk));
      await server.pass(0);
      results.push(await last);
    }
    assert.deepEqual(results, [undefined, 'NumbersUsedUpError']);
  });
}

test('IdSequence fails after its last id', async () => {
  const [server, zk] = await serverAndClient();
  const set = new AtomicLong(zk, '/ids').set(2n ** 63n - 2n);
  await server.pass(0);
  await set;
  const ids = new IdSequence(zk, '/ids');
  const given = [ids.next(), ids.next()].map(outcome);
  await server.pass(0);
  assert.deepEqual(await Promise.all(given), [2n ** 63n - 1n, 'NumbersUsedUpError']);
});
