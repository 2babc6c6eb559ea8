import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, EventType, OpCode } from '@meerkat/protocol';
import type { WatchEvent, Watcher } from './base/watch-events.ts';
import { ZooKeeper } from './client/zookeeper.ts';
import { TreeCache } from './recipes/index.ts';
import { connectedClient, outcome } from './testing/fake-client.ts';
import { turn } from './testing/fake-ports.ts';
import { MemoryServer, serverAndClient } from './testing/memory-server.ts';

/* A server has one watch of each kind and path for all watchers of a client. */

type SetWatch = (zk: ZooKeeper, watch: Watcher) => Promise<unknown>;
type Leave = () => unknown;

/** The calls that set a watch on /a. */
const calls: Readonly<Record<string, SetWatch>> = {
  exists: (zk, watch) => zk.exists('/a', { watch }),
  getData: (zk, watch) => zk.getData('/a', { watch }),
  'a linearizable read': (zk, watch) => zk.getData('/a', { watch, linearizable: true }),
  getChildren: (zk, watch) => zk.getChildren('/a', { watch }),
  'a persistent addWatch': (zk, watch) => zk.addWatch('/a', watch, { mode: 'persistent' }),
  'a recursive addWatch': (zk, watch) => zk.addWatch('/a', watch),
};

/** The users of a watch on /a. Each returns the function with which it leaves. */
const users: Record<string, (zk: ZooKeeper) => Promise<Leave>> = {
  'a closed cache': async (zk) => {
    const cache = await TreeCache.start(zk, '/a');
    return () => cache.close();
  },
  'a removed watcher': async (zk) => {
    const { watcher } = recorder();
    await Promise.all(Object.values(calls).map((call) => call(zk, watcher)));
    return () => zk.removeWatches('/a', { watcher });
  },
};
for (const mode of ['data', 'children', 'persistent', 'persistentRecursive'] as const) {
  users[`an aborted ${mode} stream`] = async (zk) => {
    const controller = new AbortController();
    await zk.watch('/a', { mode, signal: controller.signal });
    return () => controller.abort();
  };
}

function recorder(): { watcher: Watcher; events: string[] } {
  const events: string[] = [];
  return { watcher: ({ type }: WatchEvent) => void events.push(type), events };
}

for (const [user, join] of Object.entries(users)) {
  test(`${user} does not take a watch that is being set`, async () => {
    const server = new MemoryServer();
    // With hooks, a request has a second observer.
    const options = { createChroot: true, hooks: { onCall: () => () => {} } };
    for (const [name, call] of Object.entries(calls)) {
      for (const isLeftFirst of [false, true]) {
        const zk = new ZooKeeper('one:1/root', options, server.ports());
        await server.run(zk.connected());
        await zk.create('/a');
        const leave = await join(zk);
        const { watcher, events } = recorder();
        const steps = [() => call(zk, watcher), leave];
        await server.run(Promise.all((isLeftFirst ? steps.reverse() : steps).map((run) => run())));
        await server.remove('/root/a');
        assert.deepEqual(events, ['nodeDeleted'], name);
        await zk.close();
      }
    }
  });
}

test('a removed watcher of the configuration does not take one that is being set', async () => {
  const [, zk] = await serverAndClient();
  const { watcher } = recorder();
  await zk.getConfig({ watch: watcher });
  await Promise.all([
    zk.getConfig({ watch: () => {} }),
    zk.removeWatches('/zookeeper/config', { watcher }),
  ]);
  assert.ok(await zk.checkWatches('/zookeeper/config'));
});

test('a removal does not take the watch of a read that waits for a connection', async () => {
  const [server, zk] = await serverAndClient({ retryReads: true });
  const [leaving, staying] = [recorder(), recorder()];
  await zk.exists('/a', { watch: leaving.watcher });
  server.loseNext(OpCode.exists, 'reply');
  const read = zk.exists('/a', { watch: staying.watcher });
  await server.pass(0);
  assert.equal(zk.state.status, 'disconnected');
  await server.run(Promise.all([read, zk.removeWatches('/a', { watcher: leaving.watcher })]), 2000);
  await zk.create('/a');
  assert.deepEqual([leaving.events, staying.events], [['dataWatchRemoved'], ['nodeCreated']]);
});

test('a removal of all watchers spares a later one whose reply arrives with its own', async () => {
  const [, zk] = await serverAndClient();
  const [earlier, later] = [recorder(), recorder()];
  await zk.exists('/a', { watch: earlier.watcher });
  await Promise.all([zk.removeWatches('/a'), zk.exists('/a', { watch: later.watcher })]);
  await zk.create('/a');
  assert.deepEqual([earlier.events, later.events], [['dataWatchRemoved'], ['nodeCreated']]);
});

test('watchers learn of a removal that takes effect after its timeout', async () => {
  const [server, zk] = await serverAndClient();
  const { watcher, events } = recorder();
  await zk.exists('/a', { watch: watcher });
  server.answerDelayMs = 100;
  const removal = outcome(zk.removeWatches('/a', { timeoutMs: 50 }));
  assert.equal(await server.run(removal, 100), 'RequestTimeoutError');
  assert.deepEqual([server.watches, events], [0, ['dataWatchRemoved']]);
});

test('a one-shot watcher does not remove what an old server keeps for a persistent one', async () => {
  const { zk, stream } = await connectedClient();
  const [oneShot, persistent] = [recorder(), recorder()];
  const answer = async (call: Promise<unknown>, code: number = ErrorCode.ok): Promise<number> => {
    await turn();
    const { xid, opcode } = stream.next();
    stream.reply(xid, code);
    await call;
    return opcode;
  };
  await answer(zk.exists('/a', { watch: oneShot.watcher }), ErrorCode.noNode);
  await answer(zk.addWatch('/a', persistent.watcher));
  const removal = zk.removeWatches('/a', { type: 'data', watcher: oneShot.watcher });
  assert.equal(await answer(removal), OpCode.checkWatches);
  stream.notify(EventType.nodeCreated, '/a');
  await turn();
  assert.deepEqual([oneShot.events, persistent.events], [['dataWatchRemoved'], ['nodeCreated']]);
});

test('calls that have failed do not keep the watch of the last watcher on the server', async () => {
  const [server, zk] = await serverAndClient();
  const { watcher } = recorder();
  const watch = (): void => {};
  await zk.exists('/a', { watch: watcher });
  const controller = new AbortController();
  const { signal } = controller;
  const failing = [zk.getData('/a', { watch }), zk.exists('/a', { watch, signal })];
  controller.abort();
  failing.push(zk.exists('/a', { watch, signal }));
  await Promise.all(failing.map((call) => assert.rejects(call)));
  await zk.removeWatches('/a', { watcher });
  assert.equal(server.watches, 0);
});

test('caches that close together remove their watch, and no other', async () => {
  const [, zk] = await serverAndClient();
  const caches = [await TreeCache.start(zk, '/a'), await TreeCache.start(zk, '/a')];
  await zk.exists('/a', { watch: () => {} });
  await Promise.all(caches.map((cache) => cache.close()));
  assert.ok(!(await zk.checkWatches('/a', { type: 'persistentRecursive' })));
  assert.ok(await zk.checkWatches('/a', { type: 'data' }));
});
