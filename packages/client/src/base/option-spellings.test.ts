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
