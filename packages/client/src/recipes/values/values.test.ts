import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { adminOnlyAcl } from '../../testing/acls.ts';
import { outcome } from '../../testing/fake-client.ts';
import { MemoryServer, serverAndClient, serverAndTwoClients } from '../../testing/memory-server.ts';
import { AtomicInteger, AtomicLong } from './atomic-numbers.ts';
import { AtomicValue, unchanged } from './atomic-value.ts';
import { SharedCount } from './shared-count.ts';
import { SharedValue } from './shared-value.ts';

test('all clients see a shared count, and one at a time replaces it', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const first = await SharedCount.start(one, '/shared/count', 5);
  const second = await SharedCount.start(two, '/shared/count', 99);
  assert.deepEqual(second.current, { value: 5, version: 0 });
  const seen: number[] = [];
  const following = (async () => {
    for await (const { value } of second.changes()) seen.push(value);
  })();
  assert.equal(await first.trySet(first.current, -7), true);
  assert.deepEqual(first.current, { value: -7, version: 1 });
  assert.equal(await first.trySet({ value: 5, version: 0 }, 8), false);
  await server.pass(0);
  await second.set(9);
  await server.pass(0);
  assert.deepEqual([first.current.value, second.current.value], [9, 9]);
  await second.close();
  await following;
  assert.deepEqual(seen, [5, -7, 9]);
  assert.equal(await outcome(first.set(2 ** 31)), 'BadArgumentsError');
  await first.close();
});

test('a shared value never returns to an older version', async () => {
  const [server, zk] = await serverAndClient();
  const shared = await SharedValue.start(zk, '/v', 'a');
  await Promise.all(['b', 'c', 'd'].map((value) => shared.set(value)));
  assert.equal(textOf(shared.current.value), 'd');
  await server.pass(0);
  assert.equal(textOf(shared.current.value), 'd');
  await shared.close();
});

test('data that is not a number is rejected', async () => {
  const zk = await new MemoryServer().client();
  await zk.create('/n', 'no number');
  assert.equal(await outcome(new AtomicLong(zk, '/n').add(1n)), 'DataInconsistencyError');
  assert.equal(await outcome(new AtomicInteger(zk, '/n').get()), 'DataInconsistencyError');
});

test('a counter applies each addition exactly once', async () => {
  const server = new MemoryServer();
  const clients = await Promise.all([1, 2, 3].map(() => server.client()));
  const adding = clients.flatMap((zk) => {
    const counter = new AtomicLong(zk, '/deep/counter');
    return Array.from({ length: 5 }, () => counter.add(2n));
  });
  const results = (await Promise.all(adding)).map(({ after }) => Number(after));
  assert.deepEqual(
    results.sort((a, b) => a - b),
    Array.from({ length: 15 }, (_, index) => 2 * (index + 1)),
  );
  const integer = new AtomicInteger(clients[0] as NonNullable<(typeof clients)[0]>, '/int');
  assert.deepEqual(await integer.add(0x7fffffff), { before: 0, after: 0x7fffffff });
  assert.equal((await integer.add(1)).after, -0x80000000);
});

for (const opcode of [OpCode.create, OpCode.setData]) {
  test(`a write is repeated if the request is lost, operation ${opcode}`, async () => {
    const [server, zk] = await serverAndClient();
    const counter = new AtomicLong(zk, '/c');
    if (opcode === OpCode.setData) await counter.set(0n);
    server.loseNext(opcode, 'request');
    const adding = counter.add(1n);
    await server.pass(2000);
    assert.equal((await adding).after, 1n);
    assert.equal(await counter.get(), 1n);
  });

  test(`a write is not repeated if the answer is lost, operation ${opcode}`, async () => {
    const [server, zk] = await serverAndClient();
    const counter = new AtomicLong(zk, '/c');
    if (opcode === OpCode.setData) await counter.set(0n);
    server.loseNext(opcode, 'reply');
    const adding = counter.add(1n).catch((error) => error as { mayHaveHappened: boolean });
    await server.pass(2000);
    assert.equal('mayHaveHappened' in (await adding), true);
    assert.equal(await counter.get(), 1n);
  });
}

test('compareAndSet() and an unchanged update keep a differing value', async () => {
  const [server, zk] = await serverAndClient();
  const value = new AtomicValue(zk, '/v');
  assert.equal(await value.get(), null);
  assert.equal(await value.compareAndSet('x', 'y'), false);
  assert.equal(await value.compareAndSet(null, 'a'), true);
  assert.equal(await value.compareAndSet('a', 'b'), true);
  const writes = server.handled.get(OpCode.setData);
  await value.update(() => unchanged);
  assert.equal(server.handled.get(OpCode.setData), writes);
  assert.equal(textOf(await value.get()), 'b');
});

test('300 parallel additions of one object take one read and one write each', async () => {
  const [server, zk] = await serverAndClient();
  const counter = new AtomicLong(zk, '/c');
  let requests = 0;
  server.onRequest = () => requests++;
  await Promise.all(Array.from({ length: 300 }, () => counter.add(1n)));
  assert.deepEqual([requests, await counter.get()], [600, 300n]);
});

test('100 objects that add at once spread their attempts', async () => {
  const [server, zk] = await serverAndClient();
  server.answerDelayMs = 2;
  const adding = Array.from({ length: 100 }, () => new AtomicLong(zk, '/c').add(1n));
  const results = await server.run(Promise.all(adding), 5000);
  assert.equal(new Set(results.map(({ after }) => after)).size, 100);
  const attempts = server.handled.get(OpCode.getData) ?? 0;
  assert.ok(attempts <= 600, `${attempts} attempts`);
});

test('the timeout of an addition says whether its write was sent', async () => {
  const [server, zk] = await serverAndClient();
  server.answerDelayMs = 100;
  for (const mayHaveHappened of [false, true]) {
    const adding = new AtomicLong(zk, '/c').add(1n, { timeoutMs: mayHaveHappened ? 150 : 50 });
    await assert.rejects(server.run(adding, 500), { name: 'WaitTimeoutError', mayHaveHappened });
    assert.equal(server.exists('/c'), mayHaveHappened);
  }
});

test('additions to a znode with the version -1 each count once', async () => {
  const [server, zk] = await serverAndClient();
  await zk.create('/c');
  server.setVersion('/c', -1);
  await Promise.all([1n, 2n].map((delta) => new AtomicLong(zk, '/c').add(delta)));
  assert.equal(await new AtomicLong(zk, '/c').get(), 3n);
});

test('a client that may not create a shared count follows one that exists', async () => {
  const [, zk] = await serverAndClient();
  await SharedCount.start(zk, '/shared/count', 5);
  await zk.setAcl('/shared', adminOnlyAcl);
  assert.equal((await SharedCount.start(zk, '/shared/count', 0)).current.value, 5);
  assert.equal(await outcome(SharedCount.start(zk, '/shared/missing', 0)), 'NoAuthError');
});

test('an addition may have happened if its answer is lost and the session expires', async () => {
  const [server, zk] = await serverAndClient();
  server.loseNext(OpCode.create, 'reply');
  server.isDown = true;
  const adding = server.run(new AtomicLong(zk, '/c').add(1n), 20_000);
  await assert.rejects(adding, { name: 'SessionExpiredError', mayHaveHappened: true });
});
