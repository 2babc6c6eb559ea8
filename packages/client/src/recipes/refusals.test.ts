import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode, Perms } from '@meerkat/protocol';
import { openAcl } from '../base/acl.ts';
import { NoAuthError, QuotaExceededError } from '../base/errors.ts';
import { outcome } from '../testing/fake-client.ts';
import { serverAndClient, serverAndTwoClients } from '../testing/memory-server.ts';
import {
  LeaderLatch,
  LeaderSelector,
  Mutex,
  ReentrantMutex,
  Semaphore,
  SimpleQueue,
  WorkQueue,
} from './index.ts';

const full = new QuotaExceededError();
const refuse = (): Promise<never> => Promise.reject(full);
const readOnly = openAcl.map((entry) => ({ ...entry, perms: Perms.read | Perms.admin }));

test('a latch repeats a refused request with growing pauses, and leads when there is room', async (t) => {
  const [server, zk] = await serverAndClient();
  const { mock } = t.mock.method(zk, 'createWithStat', refuse);
  const latch = new LeaderLatch(zk, '/e');
  await server.pass(20_000);
  assert.ok(mock.callCount() >= 8 && mock.callCount() <= 14, `${mock.callCount()} attempts`);
  assert.equal(latch.problem, full);
  mock.restore();
  await server.pass(5000);
  assert.deepEqual([latch.isLeader, latch.problem], [true, null]);
});

test('a timeout names the refusal, and no pause outlives the client', async (t) => {
  const [server, zk] = await serverAndClient();
  t.mock.method(zk, 'create', refuse);
  t.mock.method(zk, 'createWithStat', refuse);
  const options = { timeoutMs: 500, owner: {} };
  const calls = [
    new Semaphore(zk, '/s', { leasesMax: 1 }).acquire(options),
    new ReentrantMutex(zk, '/m').acquire(options),
    new LeaderLatch(zk, '/e').whenLeader(options),
  ];
  const expected = { name: 'WaitTimeoutError', cause: full };
  await server.run(Promise.all(calls.map((call) => assert.rejects(call, expected))), 500);
  await assert.rejects(new SimpleQueue(zk, '/q').put('x'), full);
  await server.run(zk.close());
  assert.equal(server.clock.pending, 0);
});

test('a slow request of a recipe is not repeated after requestTimeoutMs', async () => {
  const [server, zk] = await serverAndClient({ requestTimeoutMs: 100 });
  await zk.create('/m');
  server.answerDelayMs = 500;
  server.handled.clear();
  await server.run(new Mutex(zk, '/m').acquire(), 1000);
  // One `exists` asks for access notices.
  assert.deepEqual(Object.fromEntries(server.handled), { [OpCode.create2]: 1, [OpCode.exists]: 2 });
});

test('a forbidden latch leads when it is permitted, unless it has thrown the error', async () => {
  const [server, zk] = await serverAndClient();
  await zk.create('/e', '', { acl: readOnly });
  const [latch, abandoned] = [new LeaderLatch(zk, '/e'), new LeaderLatch(zk, '/e')];
  await assert.rejects(abandoned.whenLeader(), NoAuthError);
  assert.ok(latch.problem instanceof NoAuthError);
  await zk.setAcl('/e', openAcl);
  await server.run(latch.whenLeader(), 5000);
  assert.deepEqual([latch.problem, server.children('/e').length], [null, 1]);
});

test('a forbidden release fails, and frees the lock when it is permitted', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const lock = await new Mutex(one, '/m').acquire();
  await two.setAcl('/m', readOnly);
  await assert.rejects(lock.release(), NoAuthError);
  await server.pass(1000);
  await two.setAcl('/m', openAcl);
  await server.pass(5000);
  assert.deepEqual(server.children('/m'), []);
});

test('work that cannot be finished is unlocked, and work that cannot be decoded is set aside', async () => {
  const [server, zk] = await serverAndClient();
  const queue = new WorkQueue(zk, '/q', { lockPath: '/locks' });
  await queue.put('a');
  const work = await queue.take();
  await zk.setAcl('/q', readOnly);
  await assert.rejects(work.done(), NoAuthError);
  assert.deepEqual(server.children('/locks'), []);
  server.setData(work.path, 'other bytes');
  assert.equal(await server.run(outcome(queue.take())), 'DataInconsistencyError');
  assert.equal(await queue.tryTake(), null);
});

test('runInTurns() joins again when its waiting znode is deleted', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const mutex = new Mutex(one, '/e');
  const lock = await mutex.acquire();
  const stop = new AbortController();
  const running = new LeaderSelector(two, '/e').runInTurns(async () => stop.abort(), {
    signal: stop.signal,
  });
  await server.pass(0);
  await server.remove((await mutex.participants())[1]?.path ?? '');
  await lock.release();
  await running;
  assert.equal(stop.signal.aborted, true);
});

test('the waiters of a semaphore that fill its quota do not block each other', async (t) => {
  const [server, zk] = await serverAndClient();
  const create = zk.createWithStat.bind(zk);
  t.mock.method(zk, 'createWithStat', (...args: Parameters<typeof create>) =>
    args[0].includes('lease-') && server.children('/s/locks').length > 2
      ? refuse()
      : create(...args),
  );
  const semaphore = new Semaphore(zk, '/s', { leasesMax: 5 });
  const calls = Array.from({ length: 5 }, () => semaphore.acquire({ timeoutMs: 9000 }));
  await server.run(Promise.all(calls), 9000);
  assert.equal(server.children('/s/leases').length, 5);
});

test('a forbidden item is reported, and does not hide the items behind it', async () => {
  const [, zk] = await serverAndClient();
  await zk.create('/q');
  const acl = openAcl.map((entry) => ({ ...entry, perms: Perms.admin }));
  const queue = new SimpleQueue(zk, '/q');
  await new SimpleQueue(zk, '/q', { acl }).put('secret');
  await queue.put('');
  const take = (): Promise<unknown> => outcome(queue.take().then(({ length }) => length));
  assert.deepEqual([await take(), await take(), await take()], ['NoAuthError', 'NoAuthError', 0]);
});
