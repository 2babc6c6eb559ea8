import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import type { ZooKeeper } from '../client/zookeeper.ts';
import { type MemoryServer, serverAndTwoClients } from '../testing/memory-server.ts';
import { TreeCache } from './caches/tree-cache.ts';
import { ConfigCenter } from './config/config-center.ts';
import { ServiceCache } from './discovery/service-cache.ts';
import { GroupMember } from './membership/group-member.ts';

const roundTripMs = 100;
const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];

async function smallTree(): Promise<[MemoryServer, ZooKeeper, ZooKeeper]> {
  const [server, zk, other] = await serverAndTwoClients();
  await other.create('/t');
  for (const name of [...names, 'x', 'y']) await other.create(`/t/${name}`, '{}');
  return [server, zk, other];
}

/** From now on, four writes happen in each round trip, so a cache always has a pending read. */
function keepBusy(server: MemoryServer): Promise<void> {
  server.answerDelayMs = roundTripMs;
  const write = (count: number): void => {
    server.setData(`/t/${names[count % names.length]}`, '{}');
    server.clock.startTimer(roundTripMs / 4, () => write(count + 1));
  };
  write(0);
  return server.pass(2 * roundTripMs);
}

for (const watches of ['recursive', 'oneShot'] as const) {
  test(`a cache of a busy tree starts, and stays in step (${watches})`, async () => {
    const [server, zk] = await smallTree();
    await keepBusy(server);
    const timeoutMs = 5 * roundTripMs;
    const cache = await server.run(TreeCache.start(zk, '/t', { watches, timeoutMs }), timeoutMs);
    assert.deepEqual([cache.size, cache.isInStep], [10, true]);
  });
}

test('a busy group and a busy service report a departure within a few round trips', async () => {
  const [server, zk] = await smallTree();
  const group = await GroupMember.join(zk, '/t', 'me');
  const service = await ServiceCache.start(zk, '/', 't');
  const sizes = [0, 0];
  void [group, service].map(async (recipe, index) => {
    for await (const list of recipe.changes()) sizes[index] = [...list].length;
  });
  await keepBusy(server);
  assert.deepEqual(sizes, [10, 9]);
  await server.remove('/t/x');
  await server.pass(4 * roundTripMs);
  assert.deepEqual(sizes, [9, 8]);
});

test('a busy configuration makes progress, and never shows half of a change', async () => {
  const [server, zk] = await smallTree();
  const validate = (value: unknown): { value: unknown } => ({ value });
  const key = { schema: { '~standard': { version: 1, vendor: 'test', validate } } } as const;
  const keys = Object.fromEntries([...names, 'x', 'y'].map((name) => [name, key]));
  const config = await ConfigCenter.start(zk, '/t', { keys });
  const differences: number[] = [];
  config.onChange(({ versions }) => differences.push(Number(versions.x) - Number(versions.y)));
  await keepBusy(server);
  let reads = 0;
  server.onRequest = (opcode) => {
    // Also between reads that were sent together.
    if (opcode !== OpCode.getData || ++reads % 7 !== 0) return;
    for (const path of ['/t/x', '/t/y']) server.setData(path, `${reads}`);
  };
  await server.pass(30 * roundTripMs);
  assert.ok(differences.length >= 5, `${differences.length} snapshots`);
  assert.deepEqual(new Set(differences), new Set([0]));
});

test('a service whose only instance is replaced during the start is not empty', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  for (const path of ['/t', '/t/old']) await other.create(path, '{}');
  server.answerDelayMs = roundTripMs;
  const count = ServiceCache.start(zk, '/', 't').then(({ instances }) => instances.length);
  await server.pass(1.5 * roundTripMs);
  await server.run(Promise.all([other.create('/t/new', '{}'), other.delete('/t/old')]), 1000);
  assert.equal(await count, 1);
});
