import assert from 'node:assert/strict';
import { test } from 'node:test';
import { textOf } from '@meerkat/world';
import { outcome } from '../testing/fake-client.ts';
import { serverAndClient, serverAndTwoClients } from '../testing/memory-server.ts';
import { Barrier, DoubleBarrier, Mutex, Semaphore, SimpleQueue, WorkerId } from './index.ts';

test('a semaphore and participants() end on time in an outage', async () => {
  const [server, one, two] = await serverAndTwoClients();
  await new Semaphore(one, '/s', { leasesMax: 1 }).acquire();
  const ends: unknown[] = [];
  const note = (error: Error): unknown => ends.push(error.name);
  new Semaphore(two, '/s', { leasesMax: 1 }).acquire({ timeoutMs: 1000 }).catch(note);
  await server.pass(0);
  server.isSilent = true;
  new Mutex(two, '/m').participants({ timeoutMs: 1000 }).catch(note);
  await server.pass(1000);
  assert.deepEqual(ends, ['WaitTimeoutError', 'WaitTimeoutError']);
});

test('a call that times out at any of its requests leaves no znode and no watch', async () => {
  const [server, zk] = await serverAndClient();
  const parents = ['/s/locks', '/s/leases', '/w', '/b'];
  for (const path of parents) await zk.create(path, '', { parents: 'persistent' });
  server.answerDelayMs = 100;
  for (let timeoutMs = 50; timeoutMs < 600; timeoutMs += 100) {
    const calls = [
      new Semaphore(zk, '/s', { leasesMax: 1 })
        .acquire({ timeoutMs })
        .then((lease) => lease.release()),
      WorkerId.claim(zk, '/w', { timeoutMs }).then((worker) => worker.release()),
      new Barrier(zk, '/b').wait({ timeoutMs }),
      new Barrier(zk, '/b').wait({ timeoutMs }),
    ];
    await server.run(Promise.allSettled(calls), 1500);
    assert.deepEqual([parents.flatMap((path) => server.children(path)), server.watches], [[], 0]);
  }
});

test('a take that times out during its deletion returns the item', async () => {
  const [server, zk] = await serverAndClient();
  const queue = new SimpleQueue(zk, '/q');
  for (const item of 'abc') await queue.put(item);
  await zk.create('/q-receipts');
  server.answerDelayMs = 100;
  assert.equal(textOf(await server.run(queue.take({ timeoutMs: 250 }), 400)), 'a');
  server.answerDelayMs = 1500;
  assert.equal(textOf(await server.run(queue.take({ timeoutMs: 1600 }), 3000)), 'b');
  const early = outcome(queue.take({ timeoutMs: 100 }));
  assert.equal(await server.run(early, 100), 'WaitTimeoutError');
  server.answerDelayMs = 0;
  await server.pass(3000);
  assert.equal(textOf(await queue.take()), 'c');
});

test('a process whose leave() times out does not block the others', async () => {
  const [server, zk] = await serverAndClient();
  // The names are random, and only the first of them waits with its znode in place.
  for (let round = 0; round < 6; round++) {
    const join = (): DoubleBarrier => new DoubleBarrier(zk, '/b', { membersMin: 2 });
    const [early, late] = [join(), join()];
    await Promise.all([early.enter(), late.enter()]);
    assert.equal(await server.run(outcome(early.leave({ timeoutMs: 10 })), 10), 'WaitTimeoutError');
    await server.run(late.leave({ timeoutMs: 10 }), 10);
    assert.deepEqual(server.children('/b'), []);
  }
});
