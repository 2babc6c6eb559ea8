import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { outcome } from '../../testing/fake-client.ts';
import { MemoryServer, serverAndClient, serverAndTwoClients } from '../../testing/memory-server.ts';
import { decodeItems, encodeItems } from './item-codec.ts';
import { SimpleQueue } from './simple-queue.ts';
import { DelayQueue, PriorityQueue, type Work, WorkQueue } from './work-queue.ts';

const texts = (work: Work | null): string => (work?.items ?? []).map((item) => textOf(item)).join();

test('a simple queue delivers each item once and in order', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const queue = new SimpleQueue(one, '/q/simple');
  assert.equal(await queue.tryTake(), null);
  const waiting = new SimpleQueue(two, '/q/simple').take();
  await server.pass(0);
  await queue.put('0');
  assert.equal(textOf(await waiting), '0');
  for (let index = 1; index <= 20; index++) await queue.put(`${index}`);
  assert.equal(textOf(await queue.peek()), '1');
  const taking = [one, two].map(async (zk) => {
    const own = new SimpleQueue(zk, '/q/simple');
    const taken: number[] = [];
    for (let item = await own.tryTake(); item !== null; item = await own.tryTake()) {
      taken.push(Number(textOf(item)));
    }
    return taken;
  });
  const taken = await Promise.all(taking);
  for (const own of taken)
    assert.deepEqual(
      own,
      [...own].sort((a, b) => a - b),
    );
  assert.deepEqual(
    taken.flat().sort((a, b) => a - b),
    Array.from({ length: 20 }, (_, i) => i + 1),
  );
  const late = outcome(queue.take({ timeoutMs: 100 }));
  await server.pass(100);
  assert.equal(await late, 'WaitTimeoutError');
  await server.pass(0);
  assert.equal(server.watches, 0);
});

test('a znode can have several items, and other bytes are rejected', () => {
  const bytes = encodeItems(['a', '', new Uint8Array([1, 2])]);
  assert.deepEqual(Array.from(bytes.subarray(0, 10)), [0, 1, 0, 1, 1, 0, 0, 0, 1, 97]);
  assert.deepEqual(
    decodeItems(bytes, '/p').map(({ length }) => length),
    [1, 0, 2],
  );
  for (let length = 0; length < bytes.length; length++) {
    assert.throws(
      () => decodeItems(bytes.slice(0, length), '/p'),
      /Cannot read the queue item \/p/,
    );
  }
  bytes[0] = 9;
  assert.throws(() => decodeItems(bytes, '/p'), /version/);
});

test('locked work stays in the queue until it is done, and is redelivered if its worker fails', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const options = { lockPath: '/locks' };
  const first = new WorkQueue(one, '/q', options);
  const second = new WorkQueue(two, '/q', options);
  await first.put('a', 'b');
  const work = await first.take();
  assert.equal(texts(work), 'a,b');
  assert.equal(await second.tryTake(), null);
  assert.equal(await first.tryTake(), null);
  const waiting = second.take();
  await server.pass(0);
  assert.equal(server.children('/q').length, 1);
  await server.expire(one);
  const again = await waiting;
  assert.equal(texts(again), 'a,b');
  assert.ok(work.token !== null && again.token !== null && again.token > work.token);
  assert.equal(work.lost.aborted, true);
  await again.release();
  assert.equal(again.lost.aborted, false);
  const last = await second.take();
  await last.done();
  await last.release();
  assert.deepEqual([server.children('/q'), server.children('/locks')], [[], []]);
});

for (const loss of ['request', 'reply'] as const) {
  test(`an item is locked once if the ${loss} is lost`, async () => {
    const [server, zk] = await serverAndClient();
    const queue = new WorkQueue(zk, '/q', { lockPath: '/locks' });
    await queue.put('a');
    await zk.create('/locks');
    server.loseNext(OpCode.create2, loss);
    const taking = queue.take();
    await server.pass(2000);
    await (await taking).done();
    assert.deepEqual([server.children('/q'), server.children('/locks')], [[], []]);
  });
}

test('done() fails if the session ends before the server confirms it', async () => {
  const [server, zk] = await serverAndClient();
  const locks = { lockPath: '/q/locks' };
  const queue = new WorkQueue(zk, '/q/work', locks);
  await queue.put('once');
  const work = await queue.take();
  await server.expire(zk);
  const ending = outcome(work.done());
  await server.pass(5000);
  assert.equal(await ending, 'SessionExpiredError');
  const next = await new WorkQueue(await server.client(), '/q/work', locks).take();
  assert.equal(texts(next), 'once');
  await next.done();
});

test('a repeated release of work spares the lock of the next worker', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const locks = { lockPath: '/q/locks' };
  await new WorkQueue(one, '/q/work', locks).put('once');
  const work = await new WorkQueue(one, '/q/work', locks).take();
  const taking = new WorkQueue(two, '/q/work', locks).take();
  await server.pass(0);
  server.loseNext(OpCode.delete, 'reply');
  const giving = work.release();
  await server.pass(5000);
  await giving;
  const next = await taking;
  assert.equal(server.children('/q/locks').length, 1);
  await next.done();
  assert.deepEqual([...server.children('/q/locks'), ...server.children('/q/work')], []);
});

test('a loop over work releases what is not done', async () => {
  const [server, zk] = await serverAndClient();
  const queue = new WorkQueue(zk, '/q', { lockPath: '/locks' });
  await queue.put('a');
  const controller = new AbortController();
  let rounds = 0;
  for await (const work of queue.work({ signal: controller.signal })) {
    if (++rounds < 3) continue;
    await work.done();
    controller.abort();
  }
  assert.equal(rounds, 3);
  assert.deepEqual([server.children('/q'), server.children('/locks')], [[], []]);
});

test('a priority queue delivers the smallest priority first, also negative ones', async () => {
  const server = new MemoryServer();
  const queue = new PriorityQueue(await server.client(), '/q');
  for (const priority of [5, -1, 0, 2 ** 31 - 1, -(2 ** 31), 5])
    await queue.put(priority, `${priority}`);
  const order: string[] = [];
  for (let work = await queue.tryTake(); work !== null; work = await queue.tryTake())
    order.push(texts(work));
  assert.deepEqual(order, ['-2147483648', '-1', '0', '5', '5', '2147483647']);
  assert.equal(await outcome(queue.put(0.5, 'x')), 'BadArgumentsError');
});

test('a delay holds with a clock that has fractions of a millisecond', async () => {
  const [, zk] = await serverAndClient();
  const queue = new DelayQueue(zk, '/q', { nowMs: () => 1000.5 });
  await queue.put({ delayMs: 500 }, 'later');
  assert.equal(await queue.tryTake(), null);
});

test('a delay queue delivers nothing before it is due', async () => {
  const [server, zk] = await serverAndClient();
  const nowMs = (): number => 1_700_000_000_000 + server.clock.nowMs();
  const queue = new DelayQueue(zk, '/q', { nowMs });
  await queue.put({ delayMs: 500 }, 'later');
  await queue.put({ delayMs: 100 }, 'sooner');
  assert.equal(await queue.tryTake(), null);
  const order: string[] = [];
  const taking = (async () => {
    for (let index = 0; index < 2; index++) order.push(texts(await queue.take()));
  })();
  await server.pass(99);
  assert.deepEqual(order, []);
  await server.pass(1);
  assert.deepEqual(order, ['sooner']);
  await server.pass(400);
  await taking;
  assert.deepEqual(order, ['sooner', 'later']);
  assert.match(server.children('/q').join(), /^$/);
});

test('an urgent item overtakes a backlog, which is listed again only when it grows', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const [producer, worker] = [new PriorityQueue(one, '/q'), new PriorityQueue(two, '/q')];
  for (let count = 0; count < 10; count++) await producer.put(10, 'bulk');
  for (let count = 0; count < 5; count++) await worker.take();
  await producer.put(-10, 'urgent');
  assert.equal(texts(await worker.take()), 'urgent');
  assert.equal(server.handled.get(OpCode.getChildren2), 2);
});

test('new items take their places in a long backlog without a list', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const [producer, worker] = [new PriorityQueue(one, '/q'), new PriorityQueue(two, '/q')];
  await Promise.all(Array.from({ length: 300 }, () => producer.put(10, 'bulk')));
  const putAndTake = async (): Promise<string[]> => {
    for (const priority of [20, 2, 10, 1]) await producer.put(priority, `${priority}`);
    return [texts(await worker.take()), texts(await worker.take()), texts(await worker.take())];
  };
  for (let round = 0; round < 2; round++) await putAndTake();
  server.handled.clear();
  for (let round = 0; round < 10; round++) assert.deepEqual(await putAndTake(), ['1', '2', 'bulk']);
  assert.equal(server.handled.get(OpCode.getChildren2), undefined);
  // Without its watch, the queue finds that names are missing.
  await two.removeWatches('/q');
  assert.deepEqual(await putAndTake(), ['1', '2', 'bulk']);
  await server.pass(3000);
  for (let round = 0; round < 2; round++) await putAndTake();
  await server.pass(3000);
  assert.equal(server.watches, 0);
});

test('an urgent item that another worker has released overtakes a backlog', async () => {
  const [server, zk] = await serverAndClient();
  const open = (): PriorityQueue => new PriorityQueue(zk, '/q', { lockPath: '/locks' });
  const queue = open();
  for (const priority of [0, 5, 5]) await queue.put(priority, `${priority}`);
  const urgent = await open().take();
  await queue.take();
  await server.run(urgent.release(), 1001);
  assert.equal(texts(await queue.take()), '0');
});

test('an item wakes one of the consumers that wait at a queue object', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const queue = new SimpleQueue(one, '/q');
  const takes = Array.from({ length: 40 }, () => queue.take());
  for (const [index, take] of takes.entries()) {
    await new SimpleQueue(two, '/q').put(`${index}`);
    assert.equal(textOf(await take), `${index}`);
  }
  const requests = [...server.handled.values()].reduce((sum, count) => sum + count);
  assert.ok(requests <= 40 * 7, `${requests} requests`);
});

test('work is lost when its lock is deleted, and spares the lock of the next worker', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const options = { lockPath: '/locks' };
  await new WorkQueue(one, '/q', options).put('a');
  const first = await new WorkQueue(one, '/q', options).take();
  await server.remove('/locks/queue-0000000000');
  const second = await new WorkQueue(two, '/q', options).take();
  assert.equal(first.lost.aborted, true);
  await server.run(first.release());
  assert.equal(second.lost.aborted, false);
  await server.run(second.done());
  assert.equal(server.watches, 0);
});

test('a repeated done() spares a new item of the same name', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const producer = new WorkQueue(two, '/q');
  await producer.put('old');
  const work = await new WorkQueue(one, '/q', { lockPath: '/locks' }).take();
  server.loseNext(OpCode.multi, 'reply');
  const finishing = work.done();
  await server.pass(0);
  await server.remove('/q');
  await producer.put('new');
  await server.run(finishing, 2000);
  assert.deepEqual(server.children('/q'), ['queue-0000000000']);
});

test('parallel consumers of a priority queue share one check for urgent items', async () => {
  const [server, zk] = await serverAndClient();
  const queue = new PriorityQueue(zk, '/q');
  for (let count = 0; count < 10; count++) await queue.put(0, 'x');
  await Promise.all(Array.from({ length: 10 }, () => queue.take()));
  // The other one asks for access notices.
  assert.equal(server.handled.get(OpCode.exists), 2);
});

test('consumers that have lost an item let the winner go first, and replace it when it is busy', async () => {
  const [server, zk] = await serverAndClient();
  const open = (client: ZooKeeper): WorkQueue =>
    new WorkQueue(client, '/q', { lockPath: '/locks' });
  const taken: string[] = [];
  const consume = async (queue: WorkQueue): Promise<void> => {
    for await (const work of queue.work()) {
      taken.push(texts(work));
      if (texts(work) === 'endless') await new Promise(() => {});
      await work.done();
    }
  };
  for (let count = 0; count < 5; count++) void consume(open(await server.client()));
  await zk.create('/locks');
  server.answerDelayMs = 2;
  const claimsOf = async (item: string): Promise<number | undefined> => {
    server.handled.clear();
    await server.run(open(zk).put(item), 200);
    return server.handled.get(OpCode.create2);
  };
  await server.pass(200);
  assert.equal(await claimsOf('a'), 5);
  assert.deepEqual([await claimsOf('b'), await claimsOf('endless')], [1, 1]);
  await claimsOf('c');
  assert.deepEqual(taken, ['a', 'b', 'endless', 'c']);
});
