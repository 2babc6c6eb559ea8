import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode, Perms } from '@meerkat/protocol';
import { openAcl } from '../base/acl.ts';
import type { ZooKeeper } from '../client/zookeeper.ts';
import { createProtected } from '../recipes/primitives/znodes.ts';
import { connectedClient, outcome } from '../testing/fake-client.ts';
import { turn } from '../testing/fake-ports.ts';
import { serverAndClient } from '../testing/memory-server.ts';

const own = /^_c_[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}-job-\d{10}$/;
const options = { mode: 'ephemeralSequential', protection: true } as const;

for (const loss of ['request', 'reply'] as const) {
  test(`create() with protection creates one znode even if its ${loss} is lost repeatedly`, async () => {
    const [server, zk] = await serverAndClient({ reconnectJitterMs: 0 });
    const parent = zk.create('/jobs');
    await server.pass(0);
    await parent;
    server.loseNext(OpCode.create, loss);
    server.loseNext(OpCode.getChildren, 'reply');
    server.loseNext(OpCode.sync, 'request');
    const creating = zk.create('/jobs/job-', 'x', options);
    await server.pass(5000);
    const path = await creating;
    const names = server.children('/jobs');
    assert.equal(names.length, 1);
    assert.match(names[0] ?? '', own);
    assert.equal(path, `/jobs/${names[0]}`);
  });
}

type Create = (zk: ZooKeeper, options: { signal?: AbortSignal }) => Promise<string>;

/** Both functions have the same implementation. */
const creates: Readonly<Record<string, Create>> = {
  'create() with protection': (zk, limits) =>
    zk.create('/jobs/job-', 'x', { ...options, ...limits }),
  'createProtected()': (zk, limits) => createProtected(zk, '/jobs/job-', 'x', limits),
};

for (const [name, create] of Object.entries(creates)) {
  test(`${name} finds its znode when the reply comes after the client's time limit`, async () => {
    const [server, zk] = await serverAndClient({ requestTimeoutMs: 1000 });
    const parent = zk.create('/jobs');
    await server.pass(0);
    await parent;
    server.answerDelayMs = 1500;
    const creating = create(zk, {});
    await server.pass(100);
    server.answerDelayMs = 0;
    await server.pass(5000);
    assert.deepEqual(server.children('/jobs'), [(await creating).slice('/jobs/'.length)]);
  });

  test(`${name} leaves no znode when it is aborted before the reply`, async () => {
    const [server, zk] = await serverAndClient();
    const parent = zk.create('/jobs');
    await server.pass(0);
    await parent;
    server.answerDelayMs = 1500;
    const controller = new AbortController();
    const givenUp = outcome(create(zk, { signal: controller.signal }));
    await server.pass(100);
    assert.equal(server.children('/jobs').length, 1);
    controller.abort(new RangeError('enough'));
    assert.equal(await givenUp, 'RangeError');
    await server.pass(5000);
    assert.deepEqual(server.children('/jobs'), []);
  });
}

test('a protected create that times out leaves no znode, even after a lost connection', async () => {
  const [server, zk] = await serverAndClient({ reconnectJitterMs: 0 });
  server.answerDelayMs = 1500;
  const late = outcome(zk.create('/job-', 'x', { ...options, timeoutMs: 1000 }));
  await server.pass(1000);
  assert.equal(await late, 'RequestTimeoutError');
  assert.equal(server.children('/').length, 1);
  await server.disconnect(zk);
  await server.pass(9000);
  assert.deepEqual(server.children('/'), []);
});

test("a protected create ends with the server's answer, or after the time limit of all attempts", async () => {
  const [server, zk] = await serverAndClient({ reconnectJitterMs: 0 });
  const orphan = outcome(zk.create('/nowhere/job-', 'x', options));
  await server.pass(0);
  assert.equal(await orphan, 'NoNodeError');
  server.isDown = true;
  await server.disconnect(zk);
  const late = outcome(zk.create('/job-', 'x', { ...options, timeoutMs: 3000 }));
  const controller = new AbortController();
  const givenUp = outcome(zk.create('/job-', 'x', { ...options, signal: controller.signal }));
  await server.pass(2999);
  controller.abort(new TypeError('enough'));
  assert.equal(await givenUp, 'TypeError');
  await server.pass(1);
  assert.equal(await late, 'RequestTimeoutError');
  const ended = outcome(zk.create('/job-', 'x', options));
  await server.pass(20_000);
  assert.equal(await ended, 'SessionExpiredError');
});

test('invalid arguments of a protected create are rejected before a request is sent', async () => {
  const { zk, stream } = await connectedClient();
  const aborted = AbortSignal.abort(new TypeError('enough'));
  for (const [call, name] of [
    [zk.create('/a/', 'x', { protection: true }), 'BadArgumentsError'],
    [zk.create('/a', 'x', { protection: true, acl: [] }), 'InvalidAclError'],
    [zk.create('/a', 7 as unknown as string, { protection: true }), 'BadArgumentsError'],
    [zk.create('/a', 'x', { protection: true, timeoutMs: 0 }), 'BadArgumentsError'],
    [zk.create('/a', 'x', { protection: true, signal: aborted }), 'TypeError'],
    [zk.createWithStat('/a', 'x', { protection: true }), 'BadArgumentsError'],
    [zk.multi(undefined as unknown as []), 'BadArgumentsError'],
    [zk.multiRead({} as unknown as []), 'BadArgumentsError'],
    [zk.addWatch('/a', null as unknown as () => void), 'BadArgumentsError'],
  ] as const) {
    assert.equal(await outcome(call), name);
  }
  await turn();
  assert.equal(stream.unseen, 0);
});

test('a protected create that may not list its parent reports an unknown outcome', async () => {
  const [server, zk] = await serverAndClient();
  await zk.create('/a', '', { acl: openAcl.map((entry) => ({ ...entry, perms: Perms.create })) });
  server.loseNext(OpCode.create, 'reply');
  const creating = zk.create('/a/b', '', { mode: 'ephemeral', protection: true });
  await assert.rejects(server.run(creating, 2000), { mayHaveHappened: true });
});

test("a timeoutMs of Infinity lifts the client's time limit, also for several requests", async () => {
  const [server, zk] = await serverAndClient({ requestTimeoutMs: 100 });
  server.answerDelayMs = 200;
  const creating = zk.create('/a/b', '', { parents: 'container', timeoutMs: Infinity });
  assert.equal(await server.run(creating, 600), '/a/b');
});
