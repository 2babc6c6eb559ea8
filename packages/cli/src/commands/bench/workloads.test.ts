import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { ZooKeeper } from '@meerkat/client';
import { JuteReader, OpCode, readMultiHeader, readSetDataRequest } from '@meerkat/protocol';
import { TestEnsemble } from '@meerkat/testing';
import { type HostAndPort, parseHosts } from '../../base/dial.ts';
import { ScriptedServer } from '../../testing/scripted-server.ts';
import { ApplicationWorkload } from './application-workload.ts';
import { applications, type Row } from './applications.ts';
import { type BenchOptions, parseMix } from './bench-options.ts';
import { type LoadResult, runLoad } from './load.ts';
import { LoadConnection } from './load-connection.ts';
import { Recorder } from './recorder.ts';
import { formatResult } from './report.ts';
import type { RequestSource } from './request-source.ts';
import { WatchersWorkload } from './watchers-workload.ts';

// The marks of numbers in the applications' paths mean nothing in a root.
const root = '/bé#%';
const names = { keyPrefix: `${root}/k`, createdPrefix: `${root}/c-` };
const usual: BenchOptions = {
  hosts: [],
  mix: [],
  connections: 20,
  depth: 1,
  payloadBytes: 33,
  keys: 5,
  durationMs: 60_000,
  warmUpMs: 0,
  root,
  multiOperations: 1,
  sessionTimeoutMs: 30_000,
  keep: false,
};

async function start(t: TestContext) {
  const ensemble = await TestEnsemble.start();
  t.after(() => ensemble.close());
  return { ensemble, zk: await ensemble.client(), hosts: parseHosts(ensemble.connectString) };
}

/** Runs a load until `meanwhile` has ended. */
async function load(
  mix: string,
  changes: Partial<BenchOptions>,
  meanwhile: () => Promise<unknown>,
): Promise<LoadResult> {
  const stop = new AbortController();
  const [result] = await Promise.all([
    runLoad({ ...usual, mix: parseMix(mix), ...changes }, { signal: stop.signal }),
    meanwhile().finally(() => stop.abort()),
  ]);
  return result;
}

async function untilGrown(count: () => Promise<number>, by: number): Promise<void> {
  const wanted = (await count()) + by;
  while ((await count()) < wanted) await setImmediate();
}

/** The stat of the watchers' znode. */
async function watched(zk: ZooKeeper) {
  const [name] = (await zk.exists(root)) === null ? [] : await zk.getChildren(root);
  return name === undefined ? null : await zk.exists(`${root}/${name}`);
}

/** Encodes a request. Returns its type and a reader at its record; nothing if there is none. */
function next(source: RequestSource): [number, JuteReader] | undefined {
  const target = new Uint8Array(source.requestBytesMax);
  const end = source.encode(target, 0, 1);
  const reader = new JuteReader(target, 8, Math.max(8, end));
  return end === -1 ? undefined : [reader.readInt(), reader];
}

for (const [name, application] of Object.entries(applications)) {
  test(`every request of ${name} gets its usual reply, and all znodes are deleted`, async (t) => {
    const { zk, hosts } = await start(t);
    await zk.create(root);
    const rows = application.rows.map(([, ...requests]): Row => [1, ...requests]);
    const workload = new ApplicationWorkload({ ...application, rows }, usual, names);
    const connection = new LoadConnection(hosts[0] as HostAndPort, 30_000);
    await connection.connect();
    t.after(() => connection.destroy());
    const recorder = new Recorder();
    const run = (source: RequestSource) =>
      connection.run({ source, depth: 10, recorder, reconnects: false });

    for (const source of workload.creations()) await run(source);
    const largest = { kafka: 'assignment', solr: 'state0000000004', dubbo: 'metadata0000000004' };
    const stat = await zk.exists(names.createdPrefix + largest[name as keyof typeof largest]);
    assert.equal(stat?.dataLength, workload.payloadBytes);
    await Promise.all([
      run(workload.sourceOf(0)),
      untilGrown(async () => recorder.latencies.count, 2000).then(() => workload.stop()),
    ]);
    assert.deepEqual(recorder.errorsByName(), {});
    assert.ok(recorder.watchEvents > 0);
    for (const source of workload.deletions()) await run(source);
    assert.deepEqual(await zk.getChildren(root), []);
  });
}

test('Kafka sends 42 % multis of a check and one change', () => {
  const source = new ApplicationWorkload(applications.kafka, usual, names).sourceOf(0);
  let [multis, sets] = [0, 0];
  for (let i = 0; i < 20_000; i++) {
    const [type, reader] = next(source) ?? assert.fail();
    if (type !== OpCode.multi) continue;
    multis++;
    assert.equal(readMultiHeader(reader).type, OpCode.check);
    assert.deepEqual([reader.readString(), reader.readInt()], [`${root}/c-epoch`, 0]);
    if (readMultiHeader(reader).type !== OpCode.setData) continue;
    sets++;
    const { path, data } = readSetDataRequest(reader);
    assert.match(path, /\/c-state000000000[0-4]$/);
    assert.equal(data?.length, 74);
    assert.ok(readMultiHeader(reader).done);
  }
  // More than seven standard deviations.
  assert.ok(Math.abs(multis / 20_000 - 0.423) < 0.03, `${multis} multis`);
  assert.ok(Math.abs(sets / 20_000 - 0.283) < 0.03, `${sets} with setData`);
});

test('a connection of Dubbo watches its share of the services, also after a loss', () => {
  const options = { ...usual, connections: 2 };
  const source = new ApplicationWorkload(applications.dubbo, options, names).sourceOf(1);
  for (let session = 0; session < 2; session++) {
    for (const key of [1, 3]) {
      const [type, reader] = next(source) ?? assert.fail();
      assert.equal(type, OpCode.addWatch);
      assert.equal(reader.readString(), `${root}/c-services000000000${key}`);
    }
    assert.notEqual(next(source)?.[0], OpCode.addWatch);
    source.onLoss?.();
  }
});

test('only the usual error of a request is not counted', async (t) => {
  const server = await ScriptedServer.start(() => ({ err: -101 }));
  t.after(() => server.stop());
  const hosts = [{ host: '127.0.0.1', port: server.port }];
  const result = await load('dubbo', { hosts, depth: 7 }, () =>
    untilGrown(async () => server.requests, 5000),
  );
  // 186 of 475 requests look for a missing znode.
  const share = (result.errors.NONODE ?? 0) / result.operations;
  assert.ok(Math.abs(share - 0.61) < 0.06, `${share}`);
  assert.match(formatResult(result), /up to 905 bytes per value.*\n {2}0 watch events\n/s);
});

test('each change wakes all watchers, which read before the next change', async (t) => {
  const { zk, hosts } = await start(t);
  const result = await load('watchers', { hosts, depth: 3, keep: true }, () =>
    untilGrown(async () => (await watched(zk))?.version ?? 0, 30),
  );
  const { version, dataLength } = (await watched(zk)) ?? assert.fail();
  const { watchEvents = 0, operations, errorCount } = result;
  assert.deepEqual({ dataLength, errorCount }, { dataLength: 33, errorCount: 0 });
  // The end interrupts the last round. The first reads have no change.
  assert.ok(watchEvents >= 20 * (version - 1) && watchEvents <= 20 * version, `${watchEvents}`);
  assert.ok(operations >= 21 * version - 1 && operations <= 21 * version + 20, `${operations}`);
});

test('the latency of a watcher begins with the change, and a lost one is not waited for', () => {
  const workload = new WatchersWorkload({ ...usual, connections: 2 }, names);
  let resumes = 0;
  const writer = workload.sourceOf(0, () => resumes++);
  const [woken, lost] = [workload.sourceOf(1, () => {}), workload.sourceOf(2, () => {})];
  for (const watcher of [woken, lost]) {
    assert.equal(next(writer), undefined);
    assert.equal(next(watcher)?.[0], OpCode.getData);
    watcher.onReply?.(0);
    assert.equal(next(watcher), undefined);
  }
  const beforeMs = performance.now();
  assert.equal(next(writer)?.[0], OpCode.setData);
  const afterMs = performance.now();
  writer.onReply?.(0);
  woken.onEvent?.();
  assert.equal(next(woken)?.[0], OpCode.getData);
  const { causedAtMs = 0 } = woken;
  assert.ok(causedAtMs >= beforeMs && causedAtMs <= afterMs);
  woken.onReply?.(0);
  assert.equal(next(writer), undefined);
  lost.onLoss?.();
  assert.equal(resumes, 2);
  assert.equal(next(writer)?.[0], OpCode.setData);
  // A change that may not have arrived is repeated.
  writer.onLoss?.();
  assert.equal(next(writer)?.[0], OpCode.setData);
});

test('watchers continue after all connections are lost, and delete their znode', async (t) => {
  const { ensemble, hosts } = await start(t);
  const changes = async () => {
    const zk = await ensemble.client();
    await untilGrown(async () => (await watched(zk))?.version ?? 0, 10);
  };
  const result = await load('watchers', { hosts }, async () => {
    await changes();
    ensemble.disconnectClients();
    await changes();
  });
  assert.equal(result.connectionsLost, 21);
  assert.equal(await (await ensemble.client()).exists(root), null);
});

test('the znodes are deleted when the server refuses further connections', async (t) => {
  const { zk, hosts } = await start(t);
  const gone = await ScriptedServer.start();
  const both = [...hosts, { host: '127.0.0.1', port: gone.port }];
  await gone.stop();
  await assert.rejects(runLoad({ ...usual, hosts: both, mix: parseMix('solr') }), /ECONNREFUSED/);
  assert.equal(await zk.exists(root), null);
});

test('a connection pings after a third of the granted session timeout', async () => {
  const received: number[][] = [];
  const server = await ScriptedServer.start(({ xid, type }) => {
    received.push([xid, type]);
    return { err: 0 };
  });
  server.sessionTimeoutMs = 900_000;
  const connection = new LoadConnection({ host: '127.0.0.1', port: server.port }, 3000);
  await connection.connect();
  for (const ms of [200_000, 300_000, 500_000]) connection.keepAlive(performance.now() + ms);
  await connection.close();
  await server.stop();
  assert.deepEqual(received, [
    [-2, OpCode.ping],
    [1, OpCode.closeSession],
  ]);
});
