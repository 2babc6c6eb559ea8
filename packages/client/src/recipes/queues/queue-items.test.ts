import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { recipeLimits } from '../../base/limits.ts';
import { serverAndTwoClients } from '../../testing/memory-server.ts';
import { DelayQueue } from './work-queue.ts';

const hourMs = 3_600_000;

/** A worker waits for the items of a queue that has many for later. */
async function waitAmongMany(lockPath?: string) {
  const [server, one, two] = await serverAndTwoClients();
  const nowMs = (): number => 1_700_000_000_000 + server.clock.nowMs();
  const options = { nowMs, ...(lockPath !== undefined && { lockPath }) };
  const [producer, worker] = [
    new DelayQueue(one, '/q', options),
    new DelayQueue(two, '/q', options),
  ];
  for (let count = 0; count <= recipeLimits.queueLaterItemsMax; count++)
    await producer.put({ delayMs: hourMs }, 'later');
  const [taken, stop] = [[] as string[], new AbortController()];
  const working = (async () => {
    for await (const work of worker.work({ signal: stop.signal })) {
      taken.push(work.items.map((item) => textOf(item)).join());
      await work.done();
    }
  })();
  await server.pass(0);
  const end = (): Promise<void> => {
    stop.abort();
    return working;
  };
  return { server, one, two, producer, taken, end };
}

test('among many delayed items, a new or due one costs no list, and comes on time', async () => {
  const { server, producer, taken, end } = await waitAmongMany();
  const lists = server.handled.get(OpCode.getChildren2);
  await producer.put({ delayMs: 500 }, 'second');
  await producer.put({ delayMs: 100 }, 'first');
  await server.pass(99);
  assert.deepEqual(taken, []);
  await server.pass(1);
  assert.deepEqual(taken, ['first']);
  await server.pass(5 * recipeLimits.queueFollowMsMin);
  await producer.put({ delayMs: 0 }, 'third');
  await server.pass(0);
  assert.deepEqual(taken, ['first', 'second', 'third']);
  assert.equal(server.handled.get(OpCode.getChildren2), lists);
  await server.pass(hourMs);
  assert.deepEqual(server.children('/q'), []);
  await end();
});

test('among many delayed items, a worker gets one that another has released', async () => {
  const { server, one, producer, taken, end } = await waitAmongMany('/locks');
  await producer.put({ delayMs: 100 }, 'released');
  const [name] = server.children('/q').sort();
  const lock = await one.create(`/locks/${name}`, null, { mode: 'ephemeral' });
  await server.pass(2000);
  assert.deepEqual(taken, []);
  await one.delete(lock);
  await server.pass(2000);
  assert.deepEqual(taken, ['released']);
  await end();
});

test('among many delayed items, a worker gets one that was added without its connection', async () => {
  const { server, two, producer, taken, end } = await waitAmongMany();
  await server.disconnect(two);
  await producer.put({ delayMs: 0 }, 'missed');
  await server.pass(5000);
  assert.deepEqual(taken, ['missed']);
  await end();
});

test('a delay queue without a worker stops following its items', async () => {
  const { server, two, end } = await waitAmongMany();
  const isFollowing = () => two.checkWatches('/q', { type: 'persistentRecursive' });
  assert.equal(await isFollowing(), true);
  await end();
  await server.pass(2 * recipeLimits.queueFollowMsMin);
  assert.equal(await isFollowing(), false);
});
