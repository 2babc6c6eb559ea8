import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import {
  AuthFailedError,
  ConnectionLossError,
  connect,
  isFinal,
  NoNodeError,
  SessionExpiredError,
  type ZooKeeper,
} from '@meerkat/client';
import { Mutex } from '@meerkat/client/recipes';
import { TestEnsemble, type TestEnsembleOptions } from './index.ts';

/** Starts an ensemble that is closed after the test. */
async function start(t: TestContext, options?: TestEnsembleOptions): Promise<TestEnsemble> {
  const ensemble = await TestEnsemble.start(options);
  t.after(() => ensemble.close());
  return ensemble;
}

/** Resolves when the client has this status. */
async function status(zk: ZooKeeper, wanted: ZooKeeper['state']['status']): Promise<void> {
  for await (const state of zk.states()) {
    if (state.status === wanted) return;
    assert.ok(!isFinal(state), `${state.status} instead of ${wanted}`);
  }
}

async function text(zk: ZooKeeper, path: string): Promise<string> {
  return new TextDecoder().decode((await zk.getData(path)).data ?? undefined);
}

test('a member serves clients until the ensemble is closed', async () => {
  const ensemble = await TestEnsemble.start();
  const address = ensemble.connectString;
  assert.match(address, /^127\.0\.0\.1:\d+$/);
  assert.equal(ensemble.members.length, 1);
  const [member] = ensemble.members;
  assert.deepEqual(
    { ...member, state: member?.state, role: member?.role },
    { index: 0, address, dataDirectory: null, state: 'running', role: 'standalone' },
  );
  assert.equal(await ensemble.leader(), member);
  const zk = await ensemble.client();
  await zk.create('/a', 'x');
  assert.equal(await text(zk, '/a'), 'x');
  await ensemble[Symbol.asyncDispose]();
  assert.equal(member?.state, 'killed');
  await assert.rejects(connect(address, { connectTimeoutMs: 1000 }), ConnectionLossError);
});

for (const options of [
  {},
  { clock: 'manual' },
  { transport: 'memory' },
  { storage: 'directory' },
  { transport: 'memory', storage: 'directory', clock: 'manual' },
] satisfies TestEnsembleOptions[]) {
  test(`writes survive kill and restart with options ${JSON.stringify(options)}`, async (t) => {
    const ensemble = await start(t, options);
    const zk = await ensemble.client();
    const directory = ensemble.members[0]?.dataDirectory;
    await zk.create('/a', '0');
    for (let round = 1; round <= 3; round++) {
      await zk.setData('/a', String(round));
      await ensemble.kill();
      assert.equal(ensemble.members[0]?.state, 'killed');
      assert.equal(ensemble.members[0]?.role, null);
      await status(zk, 'disconnected');
      await ensemble.restart();
      await ensemble.advanceTime(100);
      await status(zk, 'connected');
      assert.equal(await text(zk, '/a'), String(round));
      await ensemble.restart();
      await ensemble.advanceTime(100);
      assert.equal(await text(zk, '/a'), String(round));
    }
    if (options.storage === 'directory') {
      assert.ok(readdirSync(`${directory}/version-2`).some((name) => name.startsWith('log.')));
      await ensemble.close();
      assert.ok(!existsSync(String(directory)));
    } else {
      assert.equal(directory, null);
    }
  });
}

test('expireSession deletes the ephemeral znodes and informs the client', async (t) => {
  const ensemble = await start(t);
  const zk = await ensemble.client();
  const other = await ensemble.client();
  await zk.create('/mine', '', { mode: 'ephemeral' });
  const gone = new Promise((resolve) => {
    void other.exists('/mine', { watch: resolve });
  });
  const id = zk.sessionId;
  assert.ok(ensemble.sessions().some((session) => session.id === id && session.member !== null));
  await ensemble.expireSession(zk);
  assert.deepEqual(zk.state, { status: 'expired', by: 'server' });
  await gone;
  assert.equal(await other.exists('/mine'), null);
  await assert.rejects(zk.exists('/'), SessionExpiredError);
  assert.deepEqual(
    ensemble.sessions().map((session) => session.id),
    [other.sessionId],
  );
  await assert.rejects(
    ensemble.expireSession(id),
    /Cannot expire session 0x\w+: it does not exist/,
  );
  await ensemble.expireSession(other.sessionId);
  assert.deepEqual(ensemble.sessions(), []);
});

test('expireSession does not wait for a partitioned client', async (t) => {
  const ensemble = await start(t);
  const zk = await ensemble.client();
  ensemble.partition([[0], [zk]]);
  await ensemble.expireSession(zk);
  assert.equal(zk.state.status, 'connected');
  ensemble.heal();
  await assert.rejects(status(zk, 'closed'), /expired instead of closed/);
});

test('advanceTime expires sessions without a connection only', async (t) => {
  const ensemble = await start(t, { clock: 'manual' });
  const silent = await ensemble.client({ sessionTimeoutMs: 10_000 });
  const alive = await ensemble.client({ sessionTimeoutMs: 10_000 });
  const foreign = await connect(ensemble.connectString, { sessionTimeoutMs: 10_000 });
  t.after(() => foreign.close());
  for (const [path, zk] of Object.entries({
    '/silent': silent,
    '/alive': alive,
    '/foreign': foreign,
  })) {
    await zk.create(path, '', { mode: 'ephemeral' });
  }
  ensemble.partition([[0], [silent]]);
  await ensemble.advanceTime(7_000);
  assert.equal(silent.state.status, 'disconnected');
  assert.notEqual(await alive.exists('/silent'), null);
  const beforeMs = ensemble.nowMs;
  await ensemble.advanceTime(60_000);
  assert.equal(ensemble.nowMs - beforeMs, 60_000);
  assert.deepEqual(silent.state, { status: 'expired', by: 'client' });
  assert.deepEqual((await alive.getChildren('/')).sort(), ['alive', 'foreign', 'zookeeper']);
  assert.equal(foreign.state.status, 'connected');
  ensemble.partition([[0], ['clients']]);
  await ensemble.advanceTime(15_000);
  ensemble.heal();
  await ensemble.advanceTime(0);
  assert.deepEqual(ensemble.sessions(), []);
});

test('advanceTime deletes containers and TTL znodes', async (t) => {
  const ensemble = await start(t);
  const zk = await ensemble.client();
  await zk.create('/container', '', { mode: 'container' });
  await zk.create('/container/child');
  await zk.delete('/container/child');
  await zk.create('/ttl', '', { mode: 'persistentWithTtl', ttlMs: 3_600_000 });
  await ensemble.advanceTime(61_000);
  assert.equal(await zk.exists('/container'), null);
  assert.notEqual(await zk.exists('/ttl'), null);
  await ensemble.advanceTime(2 * 3_600_000);
  assert.equal(await zk.exists('/ttl'), null);
});

test('advanceTime runs concurrent calls in order and rejects invalid times', async (t) => {
  const ensemble = await start(t, { clock: 'manual' });
  const beforeMs = ensemble.nowMs;
  await Promise.all([ensemble.advanceTime(1000), ensemble.advanceTime(2000)]);
  assert.equal(ensemble.nowMs - beforeMs, 3000);
  for (const ms of [-1, Number.NaN, Number.POSITIVE_INFINITY]) {
    await assert.rejects(ensemble.advanceTime(ms), /Cannot advance time: ms is/);
  }
});

test('advanceTime returns although a client is never idle', async (t) => {
  for (const clock of ['manual', 'real'] as const) {
    const ensemble = await start(t, { clock });
    const zk = await ensemble.client();
    let isOver = false;
    const work = (async () => {
      while (!isOver) await zk.setData('/', 'x');
    })();
    await ensemble.advanceTime(5000);
    isOver = true;
    await work;
    assert.equal(zk.state.status, 'connected');
  }
});

test('a paused member accepts connections and replies after resume', async (t) => {
  const ensemble = await start(t, { clock: 'manual' });
  const zk = await ensemble.client({ sessionTimeoutMs: 10_000 });
  await zk.create('/mine', '', { mode: 'ephemeral' });
  ensemble.pause();
  ensemble.pause();
  assert.equal(ensemble.members[0]?.state, 'paused');
  let isAnswered = false;
  const answer = zk.exists('/mine').finally(() => {
    isAnswered = true;
  });
  await ensemble.advanceTime(5000);
  assert.equal(isAnswered, false);
  assert.equal(zk.state.status, 'connected');
  await assert.rejects(ensemble.expireSession(zk), /there is no leader/);
  ensemble.resume();
  assert.notEqual(await answer, null);
  ensemble.pause();
  await ensemble.advanceTime(8000);
  assert.equal(zk.state.status, 'disconnected');
  ensemble.resume();
  await ensemble.advanceTime(100);
  // A server's own pause does not expire its clients' sessions.
  await status(zk, 'connected');
  assert.notEqual(await zk.exists('/mine'), null);
});

test('requests across a partition wait until it is healed', async (t) => {
  const ensemble = await start(t, { clock: 'manual' });
  const near = await ensemble.client();
  const far = await ensemble.client();
  ensemble.partition([[0, near], [far]]);
  const write = far.create('/far', 'x');
  await near.create('/near', 'x');
  await ensemble.advanceTime(1000);
  assert.equal(await near.exists('/far'), null);
  let isConnected = false;
  ensemble.partition([[0], ['clients'], [near, 0]]);
  const late = ensemble.client().then((zk) => {
    isConnected = true;
    return zk;
  });
  await ensemble.advanceTime(1000);
  assert.equal(isConnected, false);
  assert.notEqual(await near.exists('/near'), null);
  ensemble.heal();
  assert.equal(await write, '/far');
  await (await late).close();
  assert.throws(() => ensemble.partition([[1]]), /Cannot partition the network: a group has 1,/);
  assert.throws(
    () => ensemble.partition([['client' as 'clients']]),
    /Cannot partition the network/,
  );
});

test('a client does not notice the kill of a member behind a partition', async (t) => {
  const ensemble = await start(t, { clock: 'manual' });
  const zk = await ensemble.client({ sessionTimeoutMs: 30_000 });
  ensemble.partition([[0], ['clients']]);
  await ensemble.kill();
  await ensemble.advanceTime(10_000);
  assert.equal(zk.state.status, 'connected');
  ensemble.heal();
  await status(zk, 'disconnected');
  await ensemble.restart();
  await ensemble.advanceTime(1000);
  await status(zk, 'connected');
});

test('disconnectClients keeps the sessions of the clients', async (t) => {
  const ensemble = await start(t);
  const zk = await ensemble.client();
  await zk.create('/mine', '', { mode: 'ephemeral' });
  const states: string[] = [];
  zk.onState((state) => states.push(state.status));
  ensemble.disconnectClients();
  await status(zk, 'disconnected');
  await status(zk, 'connected');
  assert.notEqual(await zk.exists('/mine'), null);
  assert.deepEqual(states, ['disconnected', 'connected']);
});

test('clients over TCP experience kill, restart, expiry and partition', async (t) => {
  const ensemble = await start(t);
  const zk = await connect(ensemble.connectString, { reconnectJitterMs: 0, retryDelayMs: 1 });
  t.after(() => zk.close());
  await zk.create('/a', new Uint8Array(900_000).fill(7));
  for (let i = 0; i < 20; i++) assert.equal((await zk.getData('/a')).data?.length, 900_000);
  const many = await Promise.all(Array.from({ length: 20 }, () => zk.getData('/a')));
  assert.ok(many.every(({ data }) => data?.length === 900_000));
  ensemble.partition([[0], ['clients']]);
  const held = zk.create('/b', new Uint8Array(900_000));
  ensemble.heal();
  assert.equal(await held, '/b');
  await ensemble.kill();
  await status(zk, 'disconnected');
  await ensemble.restart();
  await status(zk, 'connected');
  await ensemble.expireSession(zk);
  await assert.rejects(status(zk, 'closed'), /expired instead of closed/);
});

test('connect() with the ports of an ensemble reaches only its members', async (t) => {
  const ensemble = await start(t, { transport: 'memory' });
  const zk = await connect(`${ensemble.connectString}/app`, { ports: ensemble.ports });
  t.after(() => zk.close());
  await assert.rejects(zk.create('/a'), NoNodeError);
  const elsewhere = connect('zk1:2181', { ports: ensemble.ports, connectTimeoutMs: 100 });
  await assert.rejects(elsewhere, (error: Error) =>
    /Cannot connect to zk1:2181/.test(String(error.cause)),
  );
});

test('the next client gets a lock when the session of its holder expires', async (t) => {
  const ensemble = await start(t);
  const one = await ensemble.client();
  const two = await ensemble.client();
  const held = await new Mutex(one, '/lock').acquire();
  const next = new Mutex(two, '/lock').acquire();
  await ensemble.expireSession(one);
  const lock = await next;
  assert.ok(held.lost.aborted);
  assert.ok(lock.token > held.token);
});

test('invalid options and members are rejected by name', async (t) => {
  const refused: [TestEnsembleOptions, RegExp][] = [
    [{ members: 0 }, /Cannot start an ensemble: members is 0, expected a whole number from 1 to/],
    [{ members: 1.5 }, /members is 1.5/],
    [{ members: 10 }, /members is 10, expected a whole number/],
    [{ transport: 'udp' as 'tcp' }, /transport is udp, expected "tcp" or "memory"/],
    [{ storage: 'disk' as 'memory' }, /storage is disk/],
    [{ clock: 'fast' as 'real' }, /clock is fast/],
    [{ tickTimeMs: 0 }, /tickTimeMs is 0/],
  ];
  for (const [options, message] of refused) {
    await assert.rejects(TestEnsemble.start(options), message);
  }
  const ensemble = await start(t);
  assert.throws(() => ensemble.pause(1), /Cannot pause a member: the index is 1, expected 0/);
  await ensemble.kill();
  assert.throws(() => ensemble.pause(), /Cannot pause member 0: its state is killed/);
  assert.throws(() => ensemble.resume(0), /Cannot resume member 0: its state is killed/);
  await ensemble.kill();
});

test('close closes all clients and rejects later calls', async () => {
  const ensemble = await TestEnsemble.start();
  const zk = await ensemble.client();
  ensemble.pause();
  const failing = assert.rejects(zk.exists('/'), SessionExpiredError);
  await Promise.all([ensemble.close(), ensemble.close()]);
  await failing;
  assert.equal(zk.state.status, 'closed');
  await assert.rejects(ensemble.client(), /Cannot make a client: the ensemble is closed/);
  await assert.rejects(ensemble.restart(), /the ensemble is closed/);
  await assert.rejects(ensemble.advanceTime(1), /the ensemble is closed/);
  assert.throws(() => ensemble.pause(0), /the ensemble is closed/);
});

test('config takes superDigest as a string, and single limits', async (t) => {
  const superDigest = `super:${createHash('sha1').update('super:secret').digest('base64')}`;
  const digestAuth = { enabled: true, algorithm: 'SHA1', superDigest };
  const ensemble = await start(t, { config: { digestAuth, limits: { authIdBytesMax: 100 } } });
  const zk = await ensemble.client();
  await zk.addAuth('digest', 'super:secret');
  assert.ok((await zk.whoAmI()).some(({ scheme }) => scheme === 'super'));
  await assert.rejects(zk.addAuth('digest', `${'a'.repeat(100)}:b`), AuthFailedError);
});
