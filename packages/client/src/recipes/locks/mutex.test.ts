import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { QuotaExceededError } from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { outcome } from '../../testing/fake-client.ts';
import {
  type Loss,
  MemoryServer,
  serverAndClient,
  serverAndTwoClients,
} from '../../testing/memory-server.ts';
import { Mutex } from './mutex.ts';

test('a mutex has one holder at a time, in order, with increasing tokens', async () => {
  const server = new MemoryServer();
  const clients = [await server.client(), await server.client(), await server.client()];
  const order: number[] = [];
  const tokens: bigint[] = [];
  let inside = 0;
  const work = clients.map(async (zk, index) => {
    const lock = await new Mutex(zk, '/locks/m').acquire();
    assert.equal(++inside, 1);
    order.push(index);
    tokens.push(lock.token);
    await server.pass(100);
    inside--;
    await lock.release();
  });
  await Promise.all(work);
  assert.deepEqual(order, [0, 1, 2]);
  assert.deepEqual(
    [...tokens].sort((a, b) => (a < b ? -1 : 1)),
    tokens,
  );
  assert.deepEqual(server.children('/locks/m'), []);
  await server.pass(0);
  assert.equal(server.watches, 0);
});

test('a release wakes one waiting client only', async () => {
  const server = new MemoryServer();
  const mutexes = await Promise.all(
    [1, 2, 3, 4].map(async () => new Mutex(await server.client(), '/m')),
  );
  const [first, ...waiting] = mutexes.map((mutex) => mutex.acquire());
  await server.pass(0);
  const lock = await first;
  assert.equal(server.watches, 4 + 3); // each on its znode, and the waiters on their predecessors
  server.handled.clear();
  await server.run(Promise.resolve(lock?.release()));
  assert.deepEqual([...server.handled], [[OpCode.delete, 1]]);
  await server.run(Promise.resolve((await waiting[0])?.release()));
  assert.deepEqual(
    [...server.handled],
    [
      [OpCode.delete, 2],
      [OpCode.exists, 1],
    ],
  );
  for (const next of waiting) await (await next).release();
});

test('a free lock takes four requests, and one with a wait about five', async () => {
  const [server, zk] = await serverAndClient();
  const mutex = new Mutex(zk, '/m');
  await zk.create('/m');
  const requestsOf = async (callers: number): Promise<number> => {
    server.handled.clear();
    const use = async (): Promise<void> => (await mutex.acquire()).release();
    await server.run(Promise.all(Array.from({ length: callers }, use)));
    return [...server.handled.values()].reduce((sum, count) => sum + count);
  };
  // The first lock of a parent needs no list. The first of a connection asks for access notices.
  assert.deepEqual([await requestsOf(1), await requestsOf(1), await requestsOf(6)], [4, 4, 29]);
  assert.equal(server.watches, 0);
});

for (const [when, before] of Object.entries({
  'as the first change': async () => {},
  'after another client has tried': (zk: ZooKeeper) => new Mutex(zk, '/m').tryAcquire(),
  'after a change of its data': (zk: ZooKeeper, path: string) => zk.setData(path, 'x'),
})) {
  test(`a holder notices a deletion ${when}`, async () => {
    const [server, one, two] = await serverAndTwoClients();
    await (await new Mutex(one, '/m').acquire()).release();
    const lock = await new Mutex(one, '/m').acquire();
    await server.run<unknown>(before(two, lock.path));
    assert.equal(lock.isHeld, true);
    await server.remove(lock.path);
    await server.pass(0);
    assert.deepEqual([lock.lost.aborted, server.watches], [true, 0]);
  });
}

test('with lostWhen "expired" the event of a deletion ends the lease without a request', async () => {
  const [server, zk] = await serverAndClient();
  const mutex = new Mutex(zk, '/m', { lostWhen: 'expired' });
  await (await mutex.acquire()).release();
  const lock = await mutex.acquire();
  server.isSilent = true;
  await server.remove(lock.path);
  assert.equal(lock.isHeld, false);
});

test('a holder whose watch is refused keeps the lock, and still notices a deletion', async (t) => {
  const [server, one, two] = await serverAndTwoClients();
  await (await new Mutex(one, '/m').acquire()).release();
  const lock = await new Mutex(one, '/m').acquire();
  const exists = one.exists.bind(one);
  t.mock.method(one, 'exists', (...args: Parameters<typeof exists>) =>
    args[1]?.watch ? Promise.reject(new QuotaExceededError()) : exists(...args),
  );
  await server.run(new Mutex(two, '/m').tryAcquire(), 20_000);
  assert.equal(lock.isHeld, true);
  await server.remove(lock.path);
  await server.pass(5000);
  assert.equal(lock.lost.aborted, true);
});

test('a waiter further back whose lock node is deleted fails when its predecessor leaves', async () => {
  const [server, zk] = await serverAndClient();
  const mutex = new Mutex(zk, '/m');
  const lock = await mutex.acquire();
  const [second, third] = [mutex.acquire(), outcome(mutex.acquire())];
  await server.pass(0);
  await server.remove((await mutex.participants())[2]?.path ?? '');
  await lock.release();
  await server.run((await second).release());
  assert.deepEqual([await third, server.watches], ['LeaseLostError', 0]);
});

test('a waiter whose predecessor gives up does not pass the holder', async () => {
  const [server, zk] = await serverAndClient();
  const mutex = new Mutex(zk, '/m');
  await mutex.acquire();
  const calls = [100, 200].map((timeoutMs) => outcome(mutex.acquire({ timeoutMs })));
  const ends = await server.run(Promise.all(calls), 200);
  assert.deepEqual(ends, ['WaitTimeoutError', 'WaitTimeoutError']);
});

test("the lock nodes are named like Curator's", async () => {
  const zk = await new MemoryServer().client();
  const lock = await new Mutex(zk, '/m', { data: 'me' }).acquire();
  assert.match(lock.path, /^\/m\/_c_[0-9a-f-]{36}-lock-0000000000$/);
  const [holder] = await new Mutex(zk, '/m').participants();
  assert.deepEqual([holder?.path, textOf(holder?.data)], [lock.path, 'me']);
});

test('tryAcquire() does not wait for the holder', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const lock = await new Mutex(one, '/m').tryAcquire();
  assert.equal(lock?.isHeld, true);
  assert.equal(await new Mutex(two, '/m').tryAcquire(), null);
  assert.equal(server.children('/m').length, 1);
  await lock?.release();
  assert.equal(lock?.isHeld, false);
  assert.equal(lock?.lost.aborted, false);
});

test('a timeout or an abort removes the lock node and its watch', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const lock = await new Mutex(one, '/m').acquire();
  const late = outcome(new Mutex(two, '/m').acquire({ timeoutMs: 500 }));
  await server.pass(500);
  assert.equal(await late, 'WaitTimeoutError');
  const controller = new AbortController();
  const given = outcome(new Mutex(two, '/m').acquire({ signal: controller.signal }));
  await server.pass(0);
  controller.abort(new RangeError('enough'));
  assert.equal(await given, 'RangeError');
  await server.pass(0);
  assert.equal(server.children('/m').length, 1);
  assert.equal(server.watches, 1);
  assert.equal(lock.isHeld, true);
});

test('a lock is lost with the connection, and its node is deleted by release()', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const lock = await new Mutex(one, '/m').acquire();
  await server.disconnect(one);
  assert.equal(lock.isHeld, false);
  assert.equal((lock.lost.reason as Error).name, 'LeaseLostError');
  const next = new Mutex(two, '/m').acquire();
  await server.pass(0);
  assert.equal(server.children('/m').length, 2);
  const released = lock.release();
  await server.pass(2000);
  await released;
  assert.equal((await next).isHeld, true);
});

test('with lostWhen "expired" a lock survives a short disconnection but not a long one', async () => {
  const [server, zk] = await serverAndClient();
  const lock = await new Mutex(zk, '/m', { lostWhen: 'expired' }).acquire();
  await server.disconnect(zk);
  await server.pass(2000);
  assert.equal(zk.state.status, 'connected');
  await server.pass(9000);
  assert.equal(lock.isHeld, true);
  server.isDown = true;
  await server.disconnect(zk);
  await server.pass(2999);
  assert.equal(lock.isHeld, true);
  await server.pass(1);
  assert.equal(lock.isHeld, false);
});

test('a lock is lost with the session, and release() succeeds then', async () => {
  const [server, zk] = await serverAndClient();
  const lock = await new Mutex(zk, '/m', { lostWhen: 'expired' }).acquire();
  await server.expire(zk);
  await server.pass(2000);
  assert.equal(zk.state.status, 'expired');
  assert.equal(lock.lost.aborted, true);
  await lock.release();
});

test('a lock is lost when another client deletes its node', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const lock = await new Mutex(one, '/m').acquire();
  const waiting = new Mutex(two, '/m').acquire();
  await server.pass(0);
  await server.remove(lock.path);
  assert.equal(lock.lost.aborted, true);
  assert.equal((await waiting).isHeld, true);
});

test('acquire() fails if another client deletes the lock node', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const lock = await new Mutex(one, '/m').acquire();
  const waiting = outcome(new Mutex(two, '/m').acquire());
  await server.pass(0);
  const [, second] = await new Mutex(one, '/m').participants();
  await server.remove(second?.path ?? '');
  assert.equal(await waiting, 'LeaseLostError');
  assert.equal(lock.isHeld, true);
});

test('a write with the check of a lease fails once the lock is lost', async () => {
  const zk = await new MemoryServer().client();
  await zk.create('/data', '0');
  const lock = await new Mutex(zk, '/m').acquire();
  await zk.multi([lock.check, { op: 'setData', path: '/data', data: '1' }]);
  await lock.release();
  const late = zk.multi([lock.check, { op: 'setData', path: '/data', data: '2' }]);
  assert.equal(await outcome(late), 'NoNodeError');
  assert.equal(textOf((await zk.getData('/data')).data), '1');
});

for (const loss of ['request', 'reply'] satisfies Loss[]) {
  for (const opcode of [
    OpCode.create2,
    OpCode.getChildren,
    OpCode.exists,
    OpCode.getData,
    OpCode.delete,
  ]) {
    test(`a lock is acquired and released if the ${loss} of operation ${opcode} is lost`, async () => {
      const [server, one, two] = await serverAndTwoClients();
      const first = await new Mutex(one, '/m').acquire();
      server.loseNext(opcode, loss);
      const second = new Mutex(two, '/m').acquire();
      await server.pass(3000);
      const released = first.release();
      await server.pass(3000);
      await released;
      const lock = await second;
      assert.equal(lock.isHeld, true);
      assert.deepEqual(server.children('/m'), [lock.path.slice(3)]);
      await lock.release();
      assert.deepEqual(server.children('/m'), []);
    });
  }
}

test(`a mutex waits for kazoo's locks, and joins its queue with layout "kazoo"`, async () => {
  const zk = await new MemoryServer().client();
  const kazoo = await new Mutex(zk, '/m', { layout: 'kazoo' }).acquire();
  assert.match(kazoo.path, /^\/m\/[0-9a-f]{32}__lock__0000000000$/);
  assert.equal(await new Mutex(zk, '/m').tryAcquire(), null);
  await kazoo.release();
  assert.notEqual(await new Mutex(zk, '/m').tryAcquire(), null);
});

test('repeated locking leaves no watches or znodes', async () => {
  const [server, zk] = await serverAndClient();
  const mutex = new Mutex(zk, '/m');
  for (let round = 0; round < 200; round++) await (await mutex.acquire()).release();
  const rounds = Array.from({ length: 20 }, async () => {
    for (let round = 0; round < 20; round++) {
      const { signal } = new AbortController();
      await (await mutex.acquire({ signal, timeoutMs: 60_000 })).release();
    }
  });
  await Promise.all(rounds);
  await server.pass(0);
  assert.equal(server.watches, 0);
  assert.ok(server.clock.pending <= 2, 'timers were left');
});
