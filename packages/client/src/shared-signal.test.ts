import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import type { ZooKeeper } from './client/zookeeper.ts';
import { Mutex } from './recipes/locks/mutex.ts';
import { outcome } from './testing/fake-client.ts';
import { MemoryServer, serverAndClient } from './testing/memory-server.ts';

const calls: Record<string, (zk: ZooKeeper, signal: AbortSignal) => Promise<unknown>> = {
  getData: (zk, signal) => zk.getData('/', { signal }),
  deleteTree: (zk, signal) => zk.deleteTree('/a', { signal }),
  watch: (zk, signal) => zk.watch('/a', { signal }),
  acquire: (zk, signal) => new Mutex(zk, '/lock').acquire({ signal }),
};

for (const [name, call] of Object.entries(calls)) {
  test(`twenty calls of ${name} share one listener of their signal, which aborts them all`, async () => {
    const [server, zk] = await serverAndClient();
    server.answerDelayMs = 100;
    const controller = new AbortController();
    const outcomes = Array.from({ length: 20 }, () => outcome(call(zk, controller.signal)));
    await server.pass(0);
    assert.equal(getEventListeners(controller.signal, 'abort').length, 1);
    controller.abort();
    await server.pass(1000);
    assert.deepEqual(new Set(await Promise.all(outcomes)), new Set(['AbortError']));
  });
}

test('a signal keeps no listener after its last call, and still aborts a later one', async () => {
  const zk = await new MemoryServer().client();
  const controller = new AbortController();
  const { signal } = controller;
  await Promise.all([zk.exists('/a', { signal }), zk.exists('/b', { signal })]);
  assert.deepEqual(getEventListeners(signal, 'abort'), []);
  const later = outcome(zk.exists('/a', { signal }));
  controller.abort();
  assert.equal(await later, 'AbortError');
});
