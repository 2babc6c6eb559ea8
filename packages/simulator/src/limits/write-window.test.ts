import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig } from '@meerkat/engine';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { setData } from '../model/operations.ts';

const txnLog = { ...defaultReplicaConfig.txnLog, preAllocSizeKb: 0 };
const large = setData('/', new Uint8Array(100_000));

/** A server whose log takes `latencyMs` for each step, with one large write in a group. */
function start(latencyMs: number, quotaUnits = 256) {
  const limits = { quotaUnits, logGroupBytesMax: 100_000 };
  const server = new InProcessServer({ limits, disk: { latencyMs } }).start();
  const open = (address: string): ScriptedClient => {
    const client = ScriptedClient.open(server, { timeOut: 40_000 }, address);
    server.advance(2000);
    client.take();
    return client;
  };
  return { server, flooder: open('10.0.0.1'), other: open('10.0.0.2') };
}

/** Returns the time that a short write takes during a flood. */
function shortWriteMs(quotaUnits: number): number {
  const { server, flooder, other } = start(5, quotaUnits);
  for (let i = 0; i < 400; i++) flooder.send(...large);
  server.advance(2000);
  other.send(...setData('/', 'x'));
  let waitedMs = 0;
  for (; other.received.length === 0; waitedMs += 10) server.advance(10);
  return waitedMs;
}

test('a short write does not wait for a whole flood that a slow disk has not written yet', () => {
  assert.ok(shortWriteMs(0) > 5000, 'the disk is slow');
  const waitedMs = shortWriteMs(256);
  assert.ok(waitedMs < 700, `${waitedMs} ms`);
});

test('the window does not slow a flood down, and keeps its order', () => {
  const [limited, free] = [256, 0].map((quotaUnits) => {
    const { server, flooder } = start(5, quotaUnits);
    const expected = Array.from({ length: 200 }, () => `#${flooder.send(...large)}`);
    let tookMs = 0;
    for (; flooder.received.length < expected.length; tookMs += 10) server.advance(10);
    assert.deepEqual(flooder.takeSummary(), expected);
    return tookMs;
  }) as [number, number];
  assert.ok(limited <= 1.1 * free, `${limited} ms, and ${free} ms without the window`);
});

test('where each sync takes long, the window grows beyond its minimum', () => {
  const server = new InProcessServer({ disk: { latencyMs: 30 }, config: { txnLog } }).start();
  const writer = ScriptedClient.open(server, { timeOut: 40_000 });
  server.advance(3000);
  writer.call(...setData('/', 'x'));
  for (let i = 0; i < 400; i++) writer.send(...large);
  let mostPending = 0;
  for (let ms = 0; ms < 5000; ms += 10) {
    server.advance(10);
    const [connection] = server.replica.intake.connections.all();
    mostPending = Math.max(mostPending, connection?.pendingWrites ?? 0);
  }
  assert.ok(mostPending >= 40, `${mostPending}`);
});

test('the pending writes of a closed connection leave the window', () => {
  const { server, flooder, other } = start(5);
  for (let i = 0; i < 100; i++) flooder.send(...large);
  server.advance(1);
  flooder.disconnect();
  server.advance(5000);
  for (let i = 0; i < 4; i++) other.send(...large);
  server.advance(1);
  assert.equal(server.replica.intake.fairService.overQuotaCount, 0);
});
