import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { type Acl, creatorAllAcl, openAcl } from '../../base/acl.ts';
import { recipeLimits } from '../../base/limits.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { type MemoryServer, serverAndTwoClients } from '../../testing/memory-server.ts';
import { ChildrenCache } from './children-cache.ts';
import { NodeCache } from './node-cache.ts';
import { TreeCache } from './tree-cache.ts';
import type { ZnodeCache } from './znode-cache.ts';

const pauseMs = recipeLimits.cacheComparePauseMs;

/** The server is like ZooKeeper. The second client owns the znodes that get `creatorAllAcl`. */
async function withTree(): Promise<[MemoryServer, ZooKeeper, ZooKeeper]> {
  const [server, zk, owner] = await serverAndTwoClients({ sessionTimeoutMs: 40_000 });
  server.hasAccessNotices = false;
  await owner.addAuth('digest', 'owner:secret');
  for (const path of ['/t', '/t/a', '/t/b']) await owner.create(path, 'old');
  return [server, zk, owner];
}

function contents(cache: ZnodeCache): string[] {
  return Array.from(cache.nodes(), ({ path, text }) => `${path} ${text}`).sort();
}

const starts: Record<string, (zk: ZooKeeper) => Promise<ZnodeCache>> = {
  children: (zk) => ChildrenCache.start(zk, '/t'),
  recursive: (zk) => TreeCache.start(zk, '/t'),
  oneShot: (zk) => TreeCache.start(zk, '/t', { watches: 'oneShot' }),
};

for (const [name, start] of Object.entries(starts)) {
  test(`a cache finds the changes that were made while its tree was closed (${name})`, async () => {
    const [server, zk, owner] = await withTree();
    const cache = await start(zk);
    const setAcls = (acl: Acl, ...paths: string[]): Promise<unknown> =>
      Promise.all(paths.map((path) => owner.setAcl(path, acl)));
    await setAcls(creatorAllAcl, '/t', '/t/a', '/t/b');
    await owner.delete('/t/a');
    await owner.setData('/t/b', 'new');
    await owner.create('/t/c', 'new', { acl: creatorAllAcl });
    await setAcls(openAcl, '/t', '/t/b', '/t/c');
    await server.pass(2 * pauseMs);
    assert.deepEqual(contents(cache), ['/t old', '/t/b new', '/t/c new']);
    await server.run(owner.create('/t/d', 'later'));
    assert.equal(cache.get('/t/d')?.text, 'later');
  });

  test(`a cache finds hidden changes below a root that stays open (${name})`, async () => {
    const [server, zk, owner] = await withTree();
    const cache = await start(zk);
    for (const path of ['/t/a', '/t/b']) await owner.setAcl(path, creatorAllAcl);
    await owner.delete('/t/a');
    await owner.setData('/t/b', 'new');
    await owner.create('/t/c', 'new', { acl: creatorAllAcl });
    for (const path of ['/t/b', '/t/c']) await owner.setAcl(path, openAcl);
    await server.pass(2 * pauseMs);
    assert.deepEqual(contents(cache), ['/t old', '/t/b new', '/t/c new']);
  });

  test(`a cache notices that its root has become forbidden (${name})`, async () => {
    const [server, zk, owner] = await withTree();
    const cache = await start(zk);
    await owner.setAcl('/t', creatorAllAcl);
    await server.pass(pauseMs);
    assert.deepEqual([cache.size, cache.isInStep, cache.problem?.name], [3, false, 'NoAuthError']);
  });

  test(`a cache reports nothing, and asks only for its root, while nothing changes (${name})`, async () => {
    const [server, zk] = await withTree();
    const cache = await start(zk);
    const events: unknown[] = [];
    void cache
      .changes({ initial: false })
      .next()
      .then((event) => events.push(event));
    await server.pass(2 * pauseMs);
    server.handled.clear();
    await server.pass(3 * pauseMs);
    server.handled.delete(OpCode.ping);
    assert.deepEqual([events, [...server.handled]], [[], [[OpCode.exists, 3]]]);
  });
}

test('a node cache finds a znode that was created forbidden, and opened later', async () => {
  const [server, zk, owner] = await withTree();
  const cache = await NodeCache.start(zk, '/n');
  await owner.create('/n', 'new', { acl: creatorAllAcl });
  await owner.setAcl('/n', openAcl);
  await server.pass(pauseMs);
  assert.equal(cache.current?.text, 'new');
});

test('a children cache notices at once that a forbidden child has come or gone', async () => {
  const [server, zk, owner] = await withTree();
  const cache = await ChildrenCache.start(zk, '/t');
  await server.run(owner.create('/t/private', '', { acl: creatorAllAcl }));
  await owner.setAcl('/t/a', creatorAllAcl);
  await server.run(owner.delete('/t/a'));
  assert.deepEqual([cache.children('/t'), [...cache.unreadable.keys()]], [['b'], ['/t/private']]);
});

test('a large cache compares a part of its znodes after each pause', async () => {
  const [server, zk, owner] = await withTree();
  const { cacheCompareZnodesMax: count } = recipeLimits;
  const paths = Array.from({ length: count }, (_, index) => `/t/${index}`);
  await owner.multi(paths.map((path) => ({ op: 'create', path })));
  const cache = await ChildrenCache.start(zk, '/t');
  await owner.setAcl('/t/a', creatorAllAcl);
  await owner.setData('/t/a', 'new');
  await owner.setAcl('/t/a', openAcl);
  server.handled.clear();
  await server.pass(pauseMs);
  assert.equal(server.handled.get(OpCode.exists), 1 + count);
  await server.pass(pauseMs);
  assert.equal(cache.get('/t/a')?.text, 'new');
  assert.equal(server.handled.get(OpCode.getChildren), undefined);
  // After a new ACL of the root, it reads all of them at once.
  for (const path of ['/t', '/t/a']) await owner.setAcl(path, creatorAllAcl);
  await owner.setData('/t/a', 'newer');
  for (const path of ['/t', '/t/a']) await owner.setAcl(path, openAcl);
  await server.pass(pauseMs);
  assert.equal(cache.get('/t/a')?.text, 'newer');
});
