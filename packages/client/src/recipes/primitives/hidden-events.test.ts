import assert from 'node:assert/strict';
import { test } from 'node:test';
import { creatorAllAcl, openAcl } from '../../base/acl.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { outcome } from '../../testing/fake-client.ts';
import { type MemoryServer, serverAndTwoClients } from '../../testing/memory-server.ts';
import { Barrier } from '../barriers/barrier.ts';
import { Mutex } from '../locks/mutex.ts';
import { SimpleQueue } from '../queues/simple-queue.ts';

/** The second client owns the znodes that get `creatorAllAcl`. */
async function start(): Promise<[MemoryServer, ZooKeeper, ZooKeeper]> {
  const [server, zk, owner] = await serverAndTwoClients();
  await owner.addAuth('digest', 'owner:secret');
  return [server, zk, owner];
}

function deleteHidden(owner: ZooKeeper, path: string): Promise<unknown> {
  return Promise.all([owner.setAcl(path, creatorAllAcl), owner.delete(path)]);
}

const limit = { timeoutMs: 1000 };

test('a waiter passes a barrier that was closed and removed', async () => {
  const [server, zk, owner] = await start();
  await owner.create('/barrier');
  const waiting = new Barrier(zk, '/barrier').wait(limit);
  await server.pass(0);
  await deleteHidden(owner, '/barrier');
  await server.run(waiting, limit.timeoutMs);
});

test('a consumer gets an item that was added while its queue was closed', async () => {
  const [server, zk, owner] = await start();
  const taking = new SimpleQueue(zk, '/q').take(limit);
  await server.pass(100);
  await Promise.all([
    owner.setAcl('/q', creatorAllAcl),
    owner.create('/q/qn-', 'a', { mode: 'persistentSequential' }),
    owner.setAcl('/q', openAcl),
  ]);
  assert.equal((await server.run(taking, limit.timeoutMs)).length, 1);
});

test('a waiter gets no lock after its znode was closed and deleted', async () => {
  const [server, zk, owner] = await start();
  const lease = await new Mutex(owner, '/lock').acquire();
  const acquiring = outcome(new Mutex(zk, '/lock').acquire(limit));
  await server.pass(0);
  const [own = ''] = await zk.getEphemerals();
  await Promise.all([deleteHidden(owner, own), lease.release()]);
  assert.equal(await server.run(acquiring, limit.timeoutMs), 'LeaseLostError');
});
