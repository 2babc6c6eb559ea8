import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { outcome } from '../../testing/fake-client.ts';
import { MemoryServer, serverAndClient, serverAndTwoClients } from '../../testing/memory-server.ts';
import { IdSequence } from './id-sequence.ts';
import { SnowflakeIds } from './snowflake-ids.ts';
import { WorkerId } from './worker-id.ts';

test('ids increase and are unique for any block size', async () => {
  const server = new MemoryServer();
  const clients = await Promise.all([1, 2].map(() => server.client()));
  const sequences = clients.map((zk, index) => {
    return new IdSequence(zk, '/ids/orders', { blockSize: index * 4 + 1 });
  });
  const asked = sequences.flatMap((ids) => Array.from({ length: 10 }, () => ids.next()));
  const given = await Promise.all(asked);
  assert.equal(new Set(given).size, 20);
  for (const ours of [given.slice(0, 10), given.slice(10)]) {
    assert.ok(ours.every((id, index) => index === 0 || id > (ours[index - 1] as bigint)));
  }
  assert.throws(
    () => new IdSequence(clients[0] as never, '/x', { blockSize: 0 }),
    /blockSize is 0/,
  );
});

test('an id is skipped if its write may have happened', async () => {
  const [server, zk] = await serverAndClient();
  const ids = new IdSequence(zk, '/ids');
  assert.equal(await ids.next(), 1n);
  server.loseNext(OpCode.setData, 'reply');
  const next = ids.next();
  await server.pass(3000);
  assert.equal(await next, 3n);
  server.loseNext(OpCode.setData, 'request');
  const after = ids.next();
  await server.pass(3000);
  assert.equal(await after, 4n);
});

test('each worker gets the smallest free id', async () => {
  const server = new MemoryServer();
  const [one, two, three] = await Promise.all([1, 2, 3].map(() => server.client()));
  assert.ok(one && two && three);
  const options = { workersMax: 2 };
  const claims = await Promise.all([one, two].map((zk) => WorkerId.claim(zk, '/w', options)));
  assert.deepEqual(claims.map(({ id }) => `${id}`).sort(), ['0', '1']);
  const late = outcome(WorkerId.claim(three, '/w', { ...options, timeoutMs: 100 }));
  await server.pass(100);
  assert.equal(await late, 'WaitTimeoutError');
  const waiting = WorkerId.claim(three, '/w', options);
  await server.pass(0);
  await server.expire(two);
  const third = await waiting;
  const lost = claims.find(({ id }) => id === third.id);
  assert.ok(lost);
  assert.ok(third.token > lost.token);
  await server.pass(3000);
  assert.equal(lost.lost.aborted, true);
  await lost.release();
  assert.equal(server.children('/w').length, 2);
  await one.multi([claims[0]?.check ?? third.check]);
  await third.release();
  assert.equal(third.isHeld, false);
  assert.equal(server.children('/w').length, 1);
});

test('a worker id is claimed once if the answer is lost, and lost if its znode is deleted', async () => {
  const [server, zk] = await serverAndClient();
  await (await WorkerId.claim(zk, '/w')).release();
  server.loseNext(OpCode.create2, 'reply');
  const claiming = WorkerId.claim(zk, '/w');
  await server.pass(3000);
  const worker = await claiming;
  assert.deepEqual(server.children('/w'), ['0000000000']);
  await server.remove(worker.path);
  await server.pass(0);
  assert.equal(worker.lost.aborted, true);
  const next = await WorkerId.claim(zk, '/w');
  await worker.release();
  assert.deepEqual(server.children('/w'), ['0000000000']);
  await next.release();
});

/** Splits an id into its fields. */
function partsOf(id: bigint): { timeMs: number; worker: number; count: number } {
  const epochMs = Date.UTC(2024);
  const timeMs = Number(id >> 22n) + epochMs;
  return { timeMs, worker: Number((id >> 12n) & 1023n), count: Number(id & 4095n) };
}

test('snowflake ids increase when the clock stops or goes back', async () => {
  const [server, zk] = await serverAndClient();
  let clockMs = Date.UTC(2026);
  const ids = await SnowflakeIds.start(zk, '/f', { nowMs: () => clockMs, aheadMs: 10 });
  const writes = server.handled.get(OpCode.setData) ?? 0;
  let last = await ids.next();
  assert.deepEqual(partsOf(last), { timeMs: clockMs, worker: 0, count: 0 });
  for (let made = 0; made < 5000; made++) {
    const id = await ids.next();
    assert.ok(id > last);
    last = id;
  }
  assert.deepEqual(partsOf(last), { timeMs: clockMs + 1, worker: 0, count: 5000 - 4096 });
  assert.equal(server.handled.get(OpCode.setData), writes);
  clockMs -= 1000;
  assert.equal((await ids.next()) - last, 1n);
  clockMs += 5000;
  const later = partsOf(await ids.next());
  assert.deepEqual(later, { timeMs: clockMs, worker: 0, count: 0 });
  assert.equal(server.handled.get(OpCode.setData), writes + 1);
  await ids.close();
});

test('a paused process never generates the ids of the next holder of its worker id', async () => {
  const [server, one, two] = await serverAndTwoClients();
  let clockMs = Date.UTC(2026);
  const nowMs = (): number => clockMs;
  // This process never notices that it lost its worker id: only the server can tell.
  const paused = await SnowflakeIds.start(one, '/f', { nowMs, aheadMs: 100 });
  const [old] = server.children('/f/workers');
  await server.remove(`/f/workers/${old}`);
  const next = await SnowflakeIds.start(two, '/f', { nowMs: () => clockMs - 1000, aheadMs: 100 });
  assert.equal(next.worker.id, paused.worker.id);
  const theirs = partsOf(await next.next());
  assert.ok(theirs.timeMs >= clockMs + 100);
  clockMs += 10_000;
  assert.equal(await outcome(paused.next()), 'LeaseLostError');
  await paused.close();
  await next.close();
});

test('the server rejects a reservation of time by the previous holder of a worker id', async () => {
  const [server, zk] = await serverAndClient();
  let clockMs = Date.UTC(2026);
  const ids = await SnowflakeIds.start(zk, '/f', { nowMs: () => clockMs, aheadMs: 100 });
  const reserved = '/f/reserved/0000000000';
  server.onRequest = (opcode) => {
    // Between the check of `lost` and the arrival of the write, another process claims the worker
    // id and reserves time.
    if (opcode === OpCode.setData && server.exists(ids.worker.path)) {
      void server.remove(ids.worker.path);
      server.setData(reserved, `${clockMs + 5000}`);
    }
  };
  clockMs += 1000;
  await assert.rejects(ids.next(), /another process has this worker id/);
  await zk.close();
});

for (const loss of ['request', 'reply'] as const) {
  test(`time for snowflake ids is reserved if the ${loss} is lost`, async () => {
    const [server, zk] = await serverAndClient();
    let clockMs = Date.UTC(2026);
    server.loseNext(OpCode.setData, loss);
    const starting = SnowflakeIds.start(zk, '/f', { nowMs: () => clockMs, aheadMs: 100 });
    await server.pass(3000);
    const ids = await starting;
    const first = await ids.next();
    server.loseNext(OpCode.setData, loss);
    clockMs += 1000;
    const making = ids.next();
    await server.pass(3000);
    assert.ok((await making) > first);
    await zk.close();
    assert.equal(await outcome(ids.next()), 'LeaseLostError');
  });
}

test('an aborted claim frees the worker id', async () => {
  const [server, zk] = await serverAndClient();
  await zk.create('/w');
  server.loseNext(OpCode.create2, 'reply');
  const claimed = outcome(WorkerId.claim(zk, '/w', { timeoutMs: 10 }));
  await server.pass(3000);
  assert.equal(await claimed, 'WaitTimeoutError');
  assert.deepEqual(server.children('/w'), []);
});

test('a repeated release of a worker id spares the next holder', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const first = await WorkerId.claim(one, '/w', { workersMax: 1 });
  const waiting = WorkerId.claim(two, '/w', { workersMax: 1 });
  server.loseNext(OpCode.delete, 'reply');
  const released = first.release();
  const second = await waiting;
  await server.pass(3000);
  await released;
  assert.equal(second.isHeld, true);
  assert.deepEqual(server.children('/w'), ['0000000000']);
});

test('snowflake ids support a clock with fractions of a millisecond', async () => {
  const server = new MemoryServer();
  const ids = await SnowflakeIds.start(await server.client(), '/ids', {
    nowMs: () => Date.UTC(2025) + 0.5,
  });
  assert.ok((await ids.next()) > 0n);
});

test('workers that start together get the smallest ids with a bounded number of requests each', async () => {
  const [server, zk] = await serverAndClient();
  const workers = await Promise.all(Array.from({ length: 40 }, () => WorkerId.claim(zk, '/w')));
  assert.deepEqual(new Set(workers.map(({ id }) => id)), new Set(workers.keys()));
  await server.pass(0);
  assert.equal(server.children('/w').length, 40);
  const requests = [...server.handled.values()].reduce((sum, count) => sum + count);
  assert.ok(requests <= 40 * 17, `${requests} requests`);
});
