import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { serverAndClient, serverAndTwoClients } from '../testing/memory-server.ts';
import { TreeCache } from './caches/tree-cache.ts';
import { WorkerId } from './ids/worker-id.ts';
import { Mutex } from './locks/mutex.ts';

/*
 * With `rearmWatches: false` a client has no watches after a reconnect: recipes set theirs again.
 */

const options = { rearmWatches: false, reconnectJitterMs: 0 };

test('a waiting client gets a lock that is released after a reconnect', async () => {
  const [server, zk, other] = await serverAndTwoClients(options);
  const held = await server.run(new Mutex(other, '/lock').acquire());
  const waiting = new Mutex(zk, '/lock').acquire();
  await server.pass(0);
  await server.disconnect(zk);
  await server.pass(100);
  await server.run(held.release());
  assert.ok((await server.run(waiting)).isHeld);
});

test('a lease is lost if its znode was deleted during a reconnect', async () => {
  const [server, zk] = await serverAndClient(options);
  const lostWhen = 'expired';
  const lock = await server.run(new Mutex(zk, '/lock', { lostWhen }).acquire());
  const worker = await server.run(WorkerId.claim(zk, '/workers', { lostWhen }));
  await server.disconnect(zk);
  await server.pass(100);
  assert.ok(lock.isHeld && worker.isHeld);
  await server.remove(lock.path);
  await server.remove(worker.path);
  await server.pass(0);
  assert.ok(lock.lost.aborted && worker.lost.aborted);
});

test('a cache fails if its watch is refused after a reconnect', async () => {
  const [server, zk] = await serverAndClient(options);
  const cache = await server.run(TreeCache.start(zk, '/t'));
  server.unknown.add(OpCode.addWatch);
  await server.disconnect(zk);
  await server.pass(100);
  assert.ok(!cache.isInStep);
  await assert.rejects(cache.snapshot(), /Cannot add a watch on \/t/);
});

for (const watches of ['recursive', 'oneShot'] as const) {
  test(`a cache follows the server after a reconnect (${watches})`, async () => {
    const [server, zk, other] = await serverAndTwoClients(options);
    for (const path of ['/t', '/t/a', '/t/a/b']) await server.run(other.create(path, 'old'));
    const cache = await server.run(TreeCache.start(zk, '/t', { watches }));
    await server.disconnect(zk);
    await server.pass(100);
    await server.run(other.setData('/t/a/b', 'new'));
    await server.run(other.create('/t/a/c', 'new'));
    assert.equal(textOf(cache.get('/t/a/b')?.data), 'new');
    assert.equal(cache.size, 4);
  });
}
