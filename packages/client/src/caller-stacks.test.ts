import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ZooKeeper } from './client/zookeeper.ts';
import { Mutex } from './recipes/locks/mutex.ts';
import { MemoryServer, serverAndClient } from './testing/memory-server.ts';
import { json } from './znodes/codecs.ts';

const soon = { timeoutMs: 10 };
const failures: Record<string, (zk: ZooKeeper) => Promise<unknown>> = {
  'a read': (zk) => zk.getData('/missing'),
  'a multi': (zk) => zk.multi([{ op: 'delete', path: '/missing' }]),
  'a typed write': (zk) => zk.typed(json()).setData('/missing', 1),
  'a late reply': (zk) => zk.exists('/', soon),
  'a create with parents': (zk) => zk.create('/a/b', '', { parents: 'persistent', ...soon }),
  'a watch': (zk) => zk.watch('/a', soon),
  'a lock': (zk) => new Mutex(zk, '/lock').acquire(soon),
};

for (const [name, call] of Object.entries(failures)) {
  test(`with callerStacks, the error of ${name} shows the line of the caller`, async () => {
    const [server, zk] = await serverAndClient({ callerStacks: true });
    server.answerDelayMs = 100;
    async function application(): Promise<void> {
      await call(zk);
    }
    const stack = /^\w+Error: .+\n[\s\S]* application \(.*caller-stacks\.test\.[jt]s:\d+/;
    await Promise.all([assert.rejects(application, { stack }), server.pass(1000)]);
  });
}

test('callerStacks changes neither the reason of a signal nor the limit of stacks', async () => {
  const zk = await new MemoryServer().client({ callerStacks: true });
  const controller = new AbortController();
  const { signal } = controller;
  const reason = new Error('stop');
  const before = [reason.stack, Error.stackTraceLimit];
  const calls = [
    zk.exists('/a', { signal }),
    zk.deleteTree('/a', { signal }),
    new Mutex(zk, '/lock').acquire({ signal }),
  ];
  controller.abort(reason);
  await Promise.all(calls.map((call) => assert.rejects(call, reason)));
  assert.deepEqual([reason.stack, Error.stackTraceLimit], before);
});
