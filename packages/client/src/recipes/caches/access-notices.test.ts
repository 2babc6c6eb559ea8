import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { creatorAllAcl, openAcl } from '../../base/acl.ts';
import { recipeLimits } from '../../base/limits.ts';
import type { ClientOptions } from '../../client/options.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { type MemoryServer, serverAndTwoClients } from '../../testing/memory-server.ts';
import { ChildrenCache } from './children-cache.ts';
import { NodeCache } from './node-cache.ts';
import { TreeCache } from './tree-cache.ts';
import type { ZnodeCache } from './znode-cache.ts';

/** The second client owns the znodes that get `creatorAllAcl`. */
async function withTree(options?: ClientOptions): Promise<[MemoryServer, ZooKeeper, ZooKeeper]> {
  const [server, zk, owner] = await serverAndTwoClients({ sessionTimeoutMs: 40_000, ...options });
  await owner.addAuth('digest', 'owner:secret');
  for (const path of ['/t', '/t/a', '/t/b']) await owner.create(path, 'old');
  return [server, zk, owner];
}

function contents(cache: ZnodeCache): string {
  assert.ok(cache.isInStep);
  const nodes = Array.from(cache.nodes(), ({ path, text }) => `${path} ${text}`);
  return [...nodes, ...[...cache.unreadable.keys()].map((path) => `${path} ?`)].sort().join(', ');
}

const starts: Record<string, (zk: ZooKeeper) => Promise<ZnodeCache>> = {
  children: (zk) => ChildrenCache.start(zk, '/t'),
  recursive: (zk) => TreeCache.start(zk, '/t'),
  oneShot: (zk) => TreeCache.start(zk, '/t', { watches: 'oneShot' }),
};

for (const [name, start] of Object.entries(starts)) {
  test(`a cache follows each step of znodes that are closed and opened (${name})`, async () => {
    const [server, zk, owner] = await withTree();
    const cache = await start(zk);
    for (const [step, expected] of [
      [() => owner.setAcl('/t/a', creatorAllAcl), '/t/a ?, /t/b old'],
      [() => owner.setData('/t/a', 'new'), '/t/a ?, /t/b old'],
      [() => owner.setAcl('/t/a', openAcl), '/t/a new, /t/b old'],
      [() => owner.setAcl('/t/b', creatorAllAcl), '/t/a new, /t/b ?'],
      [() => owner.delete('/t/b'), '/t/a new'],
      [() => owner.create('/t/c', 'new', { acl: creatorAllAcl }), '/t/a new, /t/c ?'],
      [() => owner.setAcl('/t/c', openAcl), '/t/a new, /t/c new'],
    ] as const) {
      await server.run<unknown>(step());
      await server.pass(0);
      assert.equal(contents(cache), `/t old, ${expected}`);
    }
  });

  test(`a cache has the changes of a tree that was open again before it could read (${name})`, async () => {
    const [server, zk, owner] = await withTree();
    const cache = await start(zk);
    await server.run(
      Promise.all([
        ...['/t', '/t/a', '/t/b'].map((path) => owner.setAcl(path, creatorAllAcl)),
        owner.delete('/t/a'),
        owner.setData('/t/b', 'new'),
        owner.create('/t/c', 'new', { acl: creatorAllAcl }),
        ...['/t', '/t/b', '/t/c'].map((path) => owner.setAcl(path, openAcl)),
      ]),
    );
    assert.equal((await cache.snapshot()).nodes.size, 3);
    await server.run(owner.create('/t/d', 'later'));
    assert.equal(contents(cache), '/t old, /t/b new, /t/c new, /t/d later');
  });

  test(`a cache is out of step as soon as its root is forbidden (${name})`, async () => {
    const [server, zk, owner] = await withTree();
    const cache = await start(zk);
    await server.run(owner.setAcl('/t', creatorAllAcl));
    assert.deepEqual([cache.size, cache.isInStep, cache.problem?.name], [3, false, 'NoAuthError']);
  });

  test(`a cache reads what a later addAuth allows (${name})`, async () => {
    const [server, zk, owner] = await withTree();
    await owner.setAcl('/t/a', creatorAllAcl);
    const cache = await start(zk);
    await server.run(zk.addAuth('digest', 'owner:secret'));
    await server.pass(0);
    assert.equal(contents(cache), '/t old, /t/a old, /t/b old');
  });

  for (const rearmWatches of [true, false]) {
    test(`a cache finds the ACLs that have changed without a connection (${name}, ${rearmWatches})`, async () => {
      const [server, zk, owner] = await withTree({ rearmWatches });
      await owner.setAcl('/t/a', creatorAllAcl);
      const cache = await start(zk);
      await server.disconnect(zk);
      await owner.setAcl('/t/a', openAcl);
      await owner.setAcl('/t/b', creatorAllAcl);
      await server.pass(3000);
      assert.equal(contents(cache), '/t old, /t/a old, /t/b ?');
      await server.run(owner.setAcl('/t/b', openAcl));
      assert.equal(contents(cache), '/t old, /t/a old, /t/b old');
    });
  }

  test(`a cache misses nothing when it moves between ZooKeeper and Meerkat (${name})`, async () => {
    const [server, zk, owner] = await withTree();
    const cache = await start(zk);
    const moveTo = async (hasNotices: boolean): Promise<void> => {
      server.hasAccessNotices = hasNotices;
      await server.run(server.disconnect(zk), 0);
      await server.pass(3000);
    };
    const hide = async (text: string): Promise<void> => {
      await owner.setAcl('/t/a', creatorAllAcl);
      await owner.setData('/t/a', text);
      await owner.setAcl('/t/a', openAcl);
      await zk.exists('/');
    };
    await moveTo(false);
    await hide('compared');
    await server.pass(recipeLimits.cacheComparePauseMs);
    assert.equal(cache.get('/t/a')?.text, 'compared');
    await hide('read again');
    await moveTo(true);
    assert.equal(cache.get('/t/a')?.text, 'read again');
  });

  test(`a cache sends no request while nothing changes for it (${name})`, async () => {
    const [server, zk, owner] = await withTree();
    await owner.setAcl('/t/a', creatorAllAcl);
    await start(zk);
    server.handled.clear();
    await owner.setData('/t/a', 'secret');
    await server.pass(3 * recipeLimits.cacheComparePauseMs);
    server.handled.delete(OpCode.ping);
    assert.deepEqual([...server.handled], [[OpCode.setData, 1]]);
  });
}

test('a node cache in a chroot finds a znode that was created forbidden, and opened at once', async () => {
  const [server, , owner] = await withTree();
  const zk = await server.client({}, '/t');
  const cache = await NodeCache.start(zk, '/n');
  const creation = owner.create('/t/n', 'new', { acl: creatorAllAcl });
  await server.run(Promise.all([creation, owner.setAcl('/t/n', openAcl)]));
  assert.equal(contents(cache), '/n new');
});
