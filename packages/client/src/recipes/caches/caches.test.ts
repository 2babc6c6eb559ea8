import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { textOf } from '@meerkat/world';
import { openAcl } from '../../base/acl.ts';
import { SystemError } from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { adminOnlyAcl } from '../../testing/acls.ts';
import { outcome, stateOf } from '../../testing/fake-client.ts';
import { MemoryServer, serverAndClient, serverAndTwoClients } from '../../testing/memory-server.ts';
import type { CacheChange, WatchMethod } from './cached-znodes.ts';
import { ChildrenCache } from './children-cache.ts';
import { NodeCache } from './node-cache.ts';
import { TreeCache } from './tree-cache.ts';
import type { ZnodeCache } from './znode-cache.ts';

/** Collects the changes of a cache in a short notation. */
function follow(cache: ZnodeCache): { readonly seen: string[]; readonly done: Promise<void> } {
  const seen: string[] = [];
  const done = (async () => {
    for await (const change of cache.changes()) seen.push(short(change));
  })();
  return { seen, done };
}

function short(change: CacheChange): string {
  if (!('node' in change)) return change.type;
  const data = textOf(change.node.data);
  return `${change.type} ${change.node.path}${data === '' ? '' : ` ${data}`}`;
}

async function makeTree(zk: ZooKeeper): Promise<void> {
  for (const path of ['/t', '/t/a', '/t/b', '/t/a/x']) await zk.create(path, path.slice(-1));
}

const methods: WatchMethod[] = ['recursive', 'oneShot'];

for (const watches of methods) {
  test(`a tree cache is filled and follows the server (${watches})`, async () => {
    const [server, zk, other] = await serverAndTwoClients();
    await makeTree(other);
    const cache = await TreeCache.start(zk, '/t', { watches });
    assert.equal(cache.size, 4);
    assert.deepEqual(cache.children('/t'), ['a', 'b']);
    const { seen, done } = follow(cache);
    await server.pass(0);
    seen.length = 0;
    await other.create('/t/c', 'new');
    await server.pass(0);
    await other.setData('/t/a/x', 'set');
    await server.pass(0);
    await other.delete('/t/b');
    await server.pass(0);
    assert.deepEqual(
      seen.filter((one) => one !== 'inStep'),
      ['added /t/c new', 'changed /t/a/x set', 'removed /t/b b'],
    );
    assert.equal(cache.isInStep, true);
    await cache.close();
    await done;
    assert.equal(server.watches, 0);
  });

  test(`a cache finds changes made while it was disconnected (${watches})`, async () => {
    const [server, zk, other] = await serverAndTwoClients();
    await makeTree(other);
    const cache = await TreeCache.start(zk, '/t', { watches });
    const { seen } = follow(cache);
    await server.pass(0);
    seen.length = 0;
    await server.disconnect(zk);
    assert.equal(cache.isInStep, false);
    const waiting = cache.snapshot();
    await other.delete('/t/a/x');
    await other.delete('/t/a');
    await other.create('/t/a', 'again');
    await other.create('/t/a/y', 'y');
    await other.setData('/t/b', 'B');
    await server.pass(2000);
    assert.equal(stateOf(zk).status, 'connected');
    const { nodes, zxid } = await waiting;
    assert.deepEqual([...nodes.keys()].sort(), ['/t', '/t/a', '/t/a/y', '/t/b']);
    assert.equal(zxid, BigInt(server.zxid));
    if (watches === 'recursive') assert.equal(seen[0], 'missed');
    assert.equal(seen.at(-1), 'inStep');
    assert.ok(seen.includes('changed /t/b B'));
    assert.ok(seen.indexOf('removed /t/a a') < seen.indexOf('added /t/a again'));
    assert.equal(cache.isInStep, true);
    await cache.close();
  });

  test(`a cache follows a root that is created, deleted and created again (${watches})`, async () => {
    const [server, zk, other] = await serverAndTwoClients();
    const cache = await TreeCache.start(zk, '/t', { watches });
    assert.equal(cache.size, 0);
    for (let round = 0; round < 2; round++) {
      await makeTree(other);
      await server.pass(0);
      assert.equal(cache.size, 4);
      for (const path of ['/t/a/x', '/t/a', '/t/b', '/t']) await other.delete(path);
      await server.pass(0);
      assert.equal(cache.size, 0);
    }
    await cache.close();
  });

  test(`a cache equals the server after random changes and lost connections (${watches})`, async () => {
    const [server, zk, other] = await serverAndTwoClients();
    await other.create('/t');
    const cache = await TreeCache.start(zk, '/t', { watches });
    const { random } = server.ports();
    const paths = ['/t', '/t/a', '/t/b', '/t/a/x', '/t/a/y', '/t/b/z'];
    for (let step = 0; step < 300; step++) {
      const path = paths[random.below(paths.length)] as string;
      const change = [
        () => other.create(path, `${step}`),
        () => other.setData(path, `${step}`),
        () => other.delete(path),
      ][random.below(3)];
      const changing = outcome(change?.() ?? Promise.resolve());
      if (random.below(3) === 0) await changing;
      if (random.below(20) === 0) await server.disconnect(zk);
      if (random.below(20) === 0) await server.pass(1500);
    }
    await server.pass(3000);
    const { nodes } = await cache.snapshot();
    const expected = paths.filter((path) => server.exists(path));
    assert.deepEqual(
      Object.fromEntries([...nodes.values()].map(({ path, data }) => [path, textOf(data)])),
      Object.fromEntries(expected.map((path) => [path, textOf(server.znode(path).data)])),
    );
    for (const path of expected) assert.deepEqual(cache.children(path), server.children(path));
    await cache.close();
  });
}

test('a cache started on an ended session fails at once with SessionExpiredError', async () => {
  const [server, zk] = await serverAndClient();
  const closing = zk.close();
  await server.pass(0);
  await closing;
  const starts = [
    NodeCache.start(zk, '/a'),
    ChildrenCache.start(zk, '/a'),
    TreeCache.start(zk, '/a', { watches: 'oneShot' }),
    TreeCache.start(zk, '/a'),
  ];
  const outcomes = Promise.all(starts.map(outcome));
  await server.pass(0);
  assert.deepEqual(await outcomes, Array(4).fill('SessionExpiredError'));
});

test('a tree cache uses one-shot watches if the server has no addWatch', async () => {
  const server = new MemoryServer();
  server.unknown.add(OpCode.addWatch);
  const zk = await server.client();
  await makeTree(zk);
  const cache = await TreeCache.start(zk, '/t');
  assert.equal(cache.size, 4);
  await zk.setData('/t/a/x', 'set');
  await server.pass(0);
  assert.equal(textOf(cache.get('/t/a/x')?.data), 'set');
  assert.equal(
    await outcome(TreeCache.start(zk, '/t', { watches: 'recursive' })),
    'UnimplementedError',
  );
});

test('a children cache ignores deeper znodes', async () => {
  const [server, zk] = await serverAndClient();
  await makeTree(zk);
  const cache = await ChildrenCache.start(zk, '/t');
  assert.deepEqual(
    cache.all().map(({ path }) => path),
    ['/t/a', '/t/b'],
  );
  await zk.create('/t/a/deep');
  await zk.create('/t/c');
  await server.pass(0);
  assert.deepEqual(
    cache.all().map(({ path }) => path),
    ['/t/a', '/t/b', '/t/c'],
  );
  assert.equal(cache.size, 4);
  await cache.close();
});

test('a children cache sets no persistent watch on a server that may lose it', async () => {
  const [server, zk] = await serverAndClient();
  server.unknown.add(OpCode.checkWatches);
  await makeTree(zk);
  const cache = await ChildrenCache.start(zk, '/t');
  await server.run(zk.create('/t/c'));
  assert.deepEqual(cache.children('/t'), ['a', 'b', 'c']);
  assert.equal(server.handled.get(OpCode.addWatch), undefined);
});

test('a children cache starts on a server that hangs up at its question for watches', async () => {
  const [server, zk] = await serverAndClient();
  for (let count = 0; count < 100; count++) server.loseNext(OpCode.checkWatches, 'request');
  await makeTree(zk);
  assert.equal((await server.run(ChildrenCache.start(zk, '/t'), 8000)).size, 3);
});

test('the children of a cache stay sorted through random changes', async () => {
  const [server, zk] = await serverAndClient();
  await zk.create('/t');
  const cache = await ChildrenCache.start(zk, '/t');
  const { random } = server.ports();
  for (let step = 0; step < 200; step++) {
    const path = `/t/${random.below(20)}`;
    if (!server.exists(path)) await zk.create(path, `${step}`);
    else await (random.below(2) === 0 ? zk.delete(path) : zk.setData(path, `${step}`));
    if (random.below(3) > 0) continue;
    await server.pass(0);
    const paths = server.children('/t').map((name) => `/t/${name}`);
    assert.deepEqual(
      cache.all().map((node) => [node.path, node.text]),
      paths.map((one) => [one, textOf(server.znode(one).data)]),
    );
  }
});

test('a node cache reports creation, change and deletion', async () => {
  const [server, zk] = await serverAndClient();
  const cache = await NodeCache.start(zk, '/n');
  assert.equal(cache.current, null);
  const { seen, done } = follow(cache);
  await zk.create('/n', '1');
  await server.pass(0);
  await zk.setData('/n', '2');
  await server.pass(0);
  await zk.delete('/n');
  await server.pass(0);
  await zk.create('/n', '3');
  await server.pass(0);
  assert.deepEqual(
    seen.filter((one) => one !== 'inStep'),
    ['added /n 1', 'changed /n 2', 'removed /n 2', 'added /n 3'],
  );
  await cache.close();
  await done;
});

test('a slow reader of changes gets a missed event', async () => {
  const [server, zk] = await serverAndClient();
  await zk.create('/n');
  const cache = await NodeCache.start(zk, '/n');
  const changes = cache.changes({ lagMax: 3, initial: false });
  const first = changes.next();
  for (let round = 0; round < 5; round++) {
    await zk.setData('/n', `${round}`);
    await server.pass(0);
  }
  assert.equal(short((await first).value as CacheChange), 'changed /n 0');
  assert.equal(short((await changes.next()).value as CacheChange), 'missed');
  await cache.close();
});

test('a cache ends when its session ends', async () => {
  const [server, zk] = await serverAndClient();
  const cache = await TreeCache.start(zk, '/');
  const { done } = follow(cache);
  const ended = outcome(done);
  await server.expire(zk);
  await server.pass(3000);
  assert.equal(await ended, 'SessionExpiredError');
  assert.equal(await outcome(cache.snapshot()), 'SessionExpiredError');
  assert.equal(cache.size, 4); // the root, and /zookeeper with its two children
});

test('an aborted fill of a cache leaves no watch', async () => {
  const zk = await new MemoryServer().client();
  const controller = new AbortController();
  const starting = outcome(TreeCache.start(zk, '/', { signal: controller.signal }));
  controller.abort(new RangeError('enough'));
  assert.equal(await starting, 'RangeError');
});

test('the zxid of a snapshot covers all changes that it shows', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  await other.create('/tree');
  await other.create('/tree/a');
  const cache = await TreeCache.start(zk, '/tree');
  await other.delete('/tree/a');
  await server.pass(0);
  const { nodes, zxid } = await cache.snapshot();
  assert.deepEqual([...nodes.keys()], ['/tree']);
  assert.ok(zxid >= other.lastZxid, `${zxid}, deleted by ${other.lastZxid}`);
  await cache.close();
});

test('a znode that is replaced during a read is watched with its children', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  for (const path of ['/t', '/t/a']) await other.create(path);
  const cache = await TreeCache.start(zk, '/t', { watches: 'oneShot' });
  await Promise.all([
    other.setData('/t/a', 'changed'),
    other.delete('/t/a'),
    other.create('/t/a', 'another'),
  ]);
  await server.pass(0);
  await other.create('/t/a/x');
  await server.pass(0);
  assert.deepEqual(cache.children('/t/a'), ['x']);
  await cache.close();
});

test('new children of a replaced znode are not reported as removed', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  for (const path of ['/t', '/t/a']) await other.create(path, 'old');
  const cache = await TreeCache.start(zk, '/t', { watches: 'oneShot' });
  const { seen } = follow(cache);
  await server.pass(0);
  seen.length = 0;
  server.loseNext(OpCode.getData, 'reply');
  await other.setData('/t/a', 'unread');
  await server.pass(0);
  for (const path of ['/t/a', '/t']) await other.delete(path);
  for (const path of ['/t', '/t/a']) await other.create(path, 'new');
  await server.pass(2000);
  assert.deepEqual(
    seen.filter((one) => one !== 'inStep'),
    ['removed /t/a old', 'added /t/a new', 'removed /t old', 'added /t new'],
  );
  await cache.close();
});

const lowLimits = { multiReadOperationsMax: 1, multiReadBytesMax: 1000, responseBytesMax: 1024 };

for (const [name, value] of Object.entries(lowLimits)) {
  test(`a cache is filled although the server has a low ${name}`, async () => {
    const server = new MemoryServer({ [name]: value });
    const zk = await server.client();
    await zk.create('/t');
    for (let i = 0; i < 40; i++) await zk.create(`/t/${i}`, 'x'.repeat(600));
    const cache = await TreeCache.start(zk, '/t', { watches: 'recursive' });
    assert.equal(cache.size, 41);
    assert.equal(cache.isInStep, true);
  });
}

test('a cache does not repeat reads that take longer than requestTimeoutMs', async () => {
  const [server, zk] = await serverAndClient({ requestTimeoutMs: 100 });
  await makeTree(zk);
  server.answerDelayMs = 500;
  const cache = await server.run(ChildrenCache.start(zk, '/t', { timeoutMs: 3000 }), 3000);
  const reads = [OpCode.getData, OpCode.getChildren, OpCode.multiRead];
  assert.deepEqual([cache.size, ...reads.map((op) => server.handled.get(op))], [3, 1, 1, 1]);
});

test('a cache repeats a refused read with a growing pause, and recovers', async (t) => {
  const [server, zk] = await serverAndClient();
  await zk.create('/n', 'old');
  const cache = await NodeCache.start(zk, '/n');
  const refusal = new SystemError();
  const { mock } = t.mock.method(zk, 'getData', () => Promise.reject(refusal));
  await zk.setData('/n', 'new');
  await assert.rejects(server.run(cache.snapshot({ timeoutMs: 3000 }), 3000), { cause: refusal });
  assert.ok(mock.callCount() <= 7, `${mock.callCount()} reads`);
  assert.deepEqual([cache.current?.text, cache.isInStep, cache.problem], ['old', false, refusal]);
  mock.restore();
  await server.pass(5000);
  assert.deepEqual([cache.current?.text, cache.isInStep, cache.problem], ['new', true, null]);
});

test('a cache is not in step after a blocked event loop, or after its client is closed', async () => {
  const [server, zk, other] = await serverAndTwoClients();
  const [blocked, ended] = [await NodeCache.start(zk, '/'), await NodeCache.start(other, '/')];
  await server.run(other.close());
  assert.deepEqual([blocked.isInStep, ended.isInStep], [true, false]);
  server.clock.skipTo(server.clock.nowMs() + zk.sessionTimeoutMs);
  assert.equal(blocked.isInStep, false);
});

for (const watches of methods) {
  test(`a forbidden root is an error, and a running cache recovers from it (${watches})`, async () => {
    const [server, zk, other] = await serverAndTwoClients();
    await makeTree(other);
    const cache = await TreeCache.start(zk, '/t', { watches });
    await other.setAcl('/t', adminOnlyAcl);
    assert.equal(await outcome(TreeCache.start(zk, '/t', { watches })), 'NoAuthError');
    await server.disconnect(zk);
    await server.pass(2000);
    assert.deepEqual([cache.size, cache.isInStep, cache.problem?.name], [4, false, 'NoAuthError']);
    assert.equal(await outcome(cache.snapshot()), 'NoAuthError');
    server.setData('/t/b', 'new');
    await other.setAcl('/t', openAcl);
    await server.pass(5000);
    assert.deepEqual([cache.get('/t/b')?.text, cache.isInStep, cache.problem], ['new', true, null]);
  });

  test(`a forbidden subtree is listed as unreadable until it may be read (${watches})`, async () => {
    const [server, zk] = await serverAndClient();
    await makeTree(zk);
    await zk.setAcl('/t/a', adminOnlyAcl);
    const cache = await TreeCache.start(zk, '/t', { watches });
    const { seen } = follow(cache);
    server.setData('/t/a/x', 'hidden');
    await server.pass(1000);
    assert.deepEqual(seen, ['added /t t', 'added /t/b b', 'inStep']);
    assert.deepEqual([...cache.unreadable.keys(), cache.problem?.name], ['/t/a', 'NoAuthError']);
    await zk.setAcl('/t/a', openAcl);
    await server.pass(5000);
    assert.deepEqual([cache.size, cache.problem], [4, null]);
  });

  test(`a cache leaves no watch, whenever its start times out (${watches})`, async () => {
    const [server, zk] = await serverAndClient();
    await makeTree(zk);
    server.answerDelayMs = 10;
    for (let timeoutMs = 5; timeoutMs < 50; timeoutMs += 10) {
      const start = outcome(TreeCache.start(zk, '/t', { watches, timeoutMs }));
      assert.equal(await server.run(start, 200), 'WaitTimeoutError');
      assert.equal(server.watches, 0);
    }
  });

  test(`a cache keeps its watches when others remove theirs, or all (${watches})`, async () => {
    const [server, zk] = await serverAndClient();
    await makeTree(zk);
    const cache = await TreeCache.start(zk, '/t', { watches });
    await (await TreeCache.start(zk, '/t', { watches })).close();
    await server.run(zk.removeWatches('/t'));
    await server.run(Promise.all([zk.create('/t/c'), zk.create('/t/a/y')]));
    assert.equal((await cache.snapshot()).nodes.size, 6);
  });
}

test('close() of a cache waits at most a second for a silent server', async () => {
  const [server, zk] = await serverAndClient();
  const cache = await NodeCache.start(zk, '/');
  server.isSilent = true;
  assert.ok(await Promise.race([cache.close().then(() => true), server.pass(1000)]));
});
