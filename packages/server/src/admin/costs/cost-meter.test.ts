import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientConnection, ClientRequest, Clock, Replica } from '@meerkat/engine';
import { JuteReader, JuteWriter, OpCode } from '@meerkat/protocol';
import { CostMeter } from './cost-meter.ts';

/** A meter with one connection. `second` lets a second pass, in which `load` runs. */
function meterOf() {
  let nowMs = 0;
  const connection = {
    address: '10.0.0.1',
    authIds: [],
    openedMs: 0,
    stats: { received: 0 },
    sendCount: 0,
    transferredBytes: 0,
    waitedMs: 0,
    limitedMs: 0,
    settledUnits: 0,
    unsettledUnits: 0,
    pendingBytes: 0,
  };
  const replica = { intake: { connections: { all: () => [connection] } } };
  const clock = { monotonicMs: () => nowMs, startTimer: () => 0 };
  const meter = new CostMeter(replica as unknown as Replica, clock as unknown as Clock);
  const seconds = (count: number, requests: number, load = (): void => {}): void => {
    for (let left = count; left > 0; left--) {
      load();
      connection.stats.received += requests;
      connection.transferredBytes += 10 * requests;
      nowMs += 1000;
      meter.onTimer();
    }
  };
  const rate = () => meter.ratesOfConnection(connection as unknown as ClientConnection);
  return { connection, meter, seconds, rate };
}

function requestOf(path: string): ClientRequest {
  const writer = new JuteWriter(64);
  writer.writeInt(1);
  writer.writeInt(OpCode.getData);
  writer.writeString(path);
  const reader = new JuteReader().reset(writer.bytes, 0, writer.length);
  return { type: OpCode.getData, reader, start: 0 } as ClientRequest;
}

for (const [rounds, tolerance] of [
  [50, 0],
  [10_000, 0.15],
] as const) {
  test(`${rounds} writes a second count for their subtree, and reads for theirs`, () => {
    const { meter, seconds } = meterOf();
    const [read, write] = [requestOf('/app/x'), requestOf('/w')];
    seconds(9, 0, () => {
      for (let round = 0; round < rounds; round++) {
        for (let count = 0; count < 12; count++) meter.onCost(read, 1, 2, 20);
        meter.onCost(write, 1, 12, 30);
      }
    });
    const rates = new Map(meter.rates().subtree);
    for (const [path, expected] of Object.entries({ '/w': rounds, '/app': 12 * rounds })) {
      const rate = Math.round(rates.get(path)?.requestsPerSecond ?? 0);
      assert.ok(Math.abs(rate - expected) <= tolerance * expected, `${path}: ${rate}`);
    }
  });
}

test('the busiest znode is named at any depth, among more names than are kept', () => {
  const { meter, seconds } = meterOf();
  let count = 0;
  seconds(4, 0, () => {
    for (let round = 0; round < 20_000; round++) {
      meter.onCost(requestOf(`/app/jobs/${count++}`), 1, 20, 20);
      if (round % 10 === 0) meter.onCost(requestOf('/app/deep/er/big'), 1, 400, 5000);
    }
  });
  const { subtree, znode = [] } = meter.rates();
  const busiest = znode.sort(([, a], [, b]) => b.bytesPerSecond - a.bytesPerSecond);
  assert.equal(busiest[0]?.[0], '/app/deep/er/big');
  assert.deepEqual(subtree.map(([path]) => path).sort(), ['/app', '/app/deep', '/app/jobs']);
});

test('the names of many locks do not displace a quiet subtree', () => {
  const { meter, seconds } = meterOf();
  let count = 0;
  meter.onCost(requestOf('/quiet'), 1, 1, 1);
  seconds(4, 0, () => {
    for (let round = 0; round < 900; round++) meter.onCost(requestOf(`/l/${count++}`), 1, 20, 20);
  });
  assert.equal(new Map(meter.rates().subtree).get('/quiet')?.requestsPerSecond, 0.25);
});

test('a wait for a limit leaves the rate of a connection that then stays silent', () => {
  const { connection, meter, seconds } = meterOf();
  Object.assign(connection, { rules: { limit: { requestsPerSecond: 1 } } });
  seconds(1, 1);
  connection.limitedMs = 900;
  seconds(30, 0);
  const { limit } = meter.ratesOfConnection(connection as unknown as ClientConnection);
  assert.equal(limit?.waitMsPerSecond, 0);
});

test('the rate of a connection is that of the last seconds, whenever it was last asked for', () => {
  const { seconds, rate } = meterOf();
  seconds(1, 10_000);
  assert.equal(rate().requestsPerSecond, 10_000);
  seconds(30, 0);
  assert.equal(rate().requestsPerSecond, 0);
  seconds(10, 100);
  for (let second = 0; second < 12; second++) {
    seconds(1, 100);
    assert.deepEqual([rate().requestsPerSecond, rate().bytesPerSecond], [100, 1000]);
  }
});
