import assert from 'node:assert/strict';
import { test } from 'node:test';
import { open } from '../connect.ts';
import { createParents, createProtected, Mutex, PersistentNode } from '../recipes/index.ts';
import { serverAndClient } from '../testing/memory-server.ts';
import { openAcl } from './acl.ts';
import { BadArgumentsError } from './errors.ts';

/** An argument that the types reject. */
const js = (value: unknown): never => value as never;

test('a call in the spelling of another client fails with ours, and changes nothing', async () => {
  const [server, zk] = await serverAndClient();
  await zk.create('/stock', 'first');
  const mutex = new Mutex(zk, '/lock');
  const calls: [() => unknown, RegExp][] = [
    [() => zk.setData('/stock', 'stale', js(0)), /number 0, expected { version }/],
    [() => zk.delete('/stock', js(0)), /{ version }/],
    [() => zk.delete('/stock', js({ expectedVersion: 7 })), /expected version/],
    [() => zk.create('/me', '', js({ ephemeral: true })), /mode: 'ephemeral'/],
    [() => zk.create('/a/me', '', js({ ephemeral: true, parents: 'container' })), /mode/],
    [() => zk.create('/me', '', js({ sequence: true, protection: true })), /Sequential/],
    [() => zk.create('/me', '', js({ mode: 'ephemeral', sequential: true })), /Sequential/],
    [() => zk.create('/me', '', js(openAcl)), /{ acl }/],
    [() => zk.multi([js({ op: 'create', path: '/me', flags: 1 })]), /mode/],
    [
      () =>
        zk.getData(
          '/stock',
          js(() => {}),
        ),
      /{ watch/,
    ],
    [() => zk.exists('/stock', js(true)), /{ watch/],
    [() => zk.getChildren('/stock', js({ watcher: () => {} })), /expected watch/],
    [() => zk.deleteTree('/stock', js({ timeout: 5 })), /timeoutMs/],
    [() => zk.watch('/stock', js(new AbortController().signal)), /{ signal }/],
    [() => mutex.acquire(js(200)), /{ timeoutMs }/],
    [() => mutex.acquire({ timeoutMs: 0 }), /tryAcquire/],
    [() => new Mutex(zk, '/lock', js('host')), /a string/],
    [() => open('one:1', js(30_000)), /{ sessionTimeoutMs }/],
    [() => open('one:1', js({ ssl: true })), /expected tls/],
  ];
  server.handled.clear();
  for (const [call, message] of calls)
    await assert.rejects(
      async () => call(),
      { constructor: BadArgumentsError, message },
      String(call),
    );
  assert.equal(server.handled.size, 0);
});

test('further keys, and arguments that ask for nothing, stay accepted', async () => {
  const [, zk] = await serverAndClient();
  await zk.create('/a', '', js({ comment: 'mine', ephemeral: false, flags: 0, ttl: 0 }));
  await zk.create('/b', '', js({ ephemeral: true, mode: 'ephemeral' }));
  await zk.setData('/a', 'x', js(-1));
  assert.equal((await zk.getData('/a', js(false))).text, 'x');
  assert.equal((await zk.exists('/b', js(null)))?.ephemeralOwner, zk.sessionId);
});

test('a recipe with a mode rejects the keys that ask for another one than its default', async () => {
  const [server, zk] = await serverAndClient();
  const calls = [
    () => PersistentNode.start(zk, '/a', '', js({ createMode: 'persistent' })),
    () => PersistentNode.start(zk, '/a', '', js({ flags: 0 })),
    () => PersistentNode.start(zk, '/a', '', js({ ephemeral: false })),
    () => createProtected(zk, '/a', '', js({ createMode: 'persistentSequential' })),
    () => createProtected(zk, '/a', '', js({ sequential: false })),
    () => createParents(zk, '/a/b', js({ createMode: 'persistent' })),
    () => createParents(zk, '/a/b', js({ flags: 0 })),
  ];
  server.handled.clear();
  for (const call of calls)
    await assert.rejects(call, { constructor: BadArgumentsError, message: /mode/ }, String(call));
  assert.equal(server.handled.size, 0);
});

test('recipes accept the create keys that ask for what they do anyway', async () => {
  const [, zk] = await serverAndClient();
  const node = await PersistentNode.start(zk, '/a/b', '', js({ ephemeral: true, makepath: true }));
  await node.close();
  await createProtected(zk, '/a/c', '', js({ flags: 3, sequential: true }));
  await createParents(zk, '/d/e', js({ mode: 'persistent', flags: 0 }));
  const lease = await new Mutex(zk, '/lock', js({ flags: 0 })).acquire(js({ ephemeral: true }));
  await lease.release();
});

test('a misspelt option fails with the right name, and changes nothing', async () => {
  const [server, zk] = await serverAndClient();
  const calls: [(options: never) => unknown, object, string][] = [
    [(o) => zk.setData('/a', '', o), { verison: 0 }, 'version'],
    [(o) => zk.setAcl('/a', openAcl, o), { aversion: 0 }, 'version'],
    [(o) => zk.create('/a', '', o), { ACL: openAcl }, 'acl'],
    [(o) => zk.create('/a', '', o), { parent: 'container' }, 'parents'],
    [(o) => zk.create('/a/b', '', o), { parents: 'container', mdoe: 'ephemeral' }, 'mode'],
    [(o) => zk.getData('/a', o), { linearisable: true }, 'linearizable'],
    [(o) => zk.exists('/a', o), { wach: () => {} }, 'watch'],
    [(o) => zk.sync('/a', o), { timeout_ms: 5 }, 'timeoutMs'],
    [(o) => zk.walk('/a', o).next(), { maxDepth: 1 }, 'depthMax'],
    [(o) => zk.walk('/a', o).next(), { withACL: true }, 'withAcl'],
    [(o) => zk.multi([o]), { op: 'check', path: '/a', Version: 1 }, 'version'],
    [(o) => zk.multi([o]), { op: 'create', path: '/a', alc: openAcl }, 'acl'],
    [(o) => zk.addWatch('/a', () => {}, o), { mod: 'persistent' }, 'mode'],
    [(o) => zk.watch('/a', o), { maxLag: 1 }, 'lagMax'],
    [(o) => zk.removeWatches('/a', o), { wacher: () => {} }, 'watcher'],
    [(o) => zk.reconfig(o), { leaving: '1', fromconfig: 1n }, 'fromConfig'],
    [(o) => zk.close(o), { keepsession: true }, 'keepSession'],
    [(o) => open('one:1', o), { TLS: true }, 'tls'],
    [(o) => open('one:1', o), { defaultACL: openAcl }, 'defaultAcl'],
    [(o) => open('one:1', o), { requestTimeout: 5 }, 'requestTimeoutMs'],
    [(o) => open('one:1', o), { tls: { CA: 'ca.pem' } }, 'ca'],
    [(o) => new Mutex(zk, '/a', o), { lostWhen: 'disconected' }, 'disconnected or expired'],
    [(o) => zk.deleteTree('/a', o), { version: 1 }, 'a call of delete'],
    [(o) => zk.multi([{ op: 'delete', path: '/a' }], o), { version: 1 }, 'it in an operation'],
    [(o) => zk.walk('/a', o).next(), { timeoutMs: 5 }, 'signal'],
    [(o) => zk.getChildrenPage('/a', null, o), { watch: () => {} }, 'a watch of'],
  ];
  server.handled.clear();
  for (const [call, options, name] of calls)
    await assert.rejects(
      async () => call(js(options)),
      { constructor: BadArgumentsError, message: new RegExp(`expected ${name}`) },
      String(call),
    );
  assert.equal(server.handled.size, 0);
});

test('a Stat, and options that several calls share, are no misspelling', async () => {
  const [, zk] = await serverAndClient();
  const shared = { acl: openAcl, timeoutMs: 1000, version: 0, verison: undefined };
  const { stat } = await zk.createWithStat('/a', '', shared);
  await zk.getData('/a', shared);
  await zk.setData('/a', 'x', stat);
  assert.throws(() => new Mutex(zk, '/lock', shared), /timeoutMs has no effect here/);
  const unlimited = { ...shared, timeoutMs: undefined };
  await (await new Mutex(zk, '/lock', unlimited).acquire(shared)).release();
});
