import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeDisk } from '../../ports/node-disk.ts';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { type HealthState, SharedHealth } from '../base/shared-health.ts';
import { probe } from './probes.ts';

function ask(name: string, state: HealthState, silenceMs = 0) {
  const request = { method: 'GET', url: `/health/${name}`, headers: {} };
  return probe(request, { state, silenceMs, readBytes: 3 * 2 ** 20 });
}

function statuses(state: HealthState, silenceMs = 0): string {
  const names = ['live', 'started', 'ready', 'ready?accept=read-only'];
  return names.map((name) => ask(name, state, silenceMs)?.status).join(' ');
}

test('a server is ready only while it serves, and live in every state', () => {
  for (const state of ['standalone', 'leader', 'follower', 'observer'] as const) {
    assert.equal(statuses(state), '200 200 200 200');
  }
  for (const state of ['looking', 'synchronising', 'stopping'] as const) {
    assert.equal(statuses(state), '200 200 503 503');
  }
  assert.equal(statuses('read-only'), '200 200 503 200');
});

test('a recovery of any length is live, and reports its progress', () => {
  assert.equal(statuses('recovering', 3_600_000), '200 503 503 503');
  assert.match(ask('started', 'recovering')?.body.reason ?? '', /3\.0 MB/);
});

test('a main thread that has not run for 30 s is neither live nor ready', () => {
  assert.equal(statuses('leader', 29_999), '200 200 200 200');
  assert.equal(statuses('leader', 30_000), '503 200 503 503');
});

function answers(health: SharedHealth) {
  return ['live', 'started', 'ready'].map((name) =>
    probe({ method: 'GET', url: `/health/${name}`, headers: {} }, health),
  );
}

test('a server with an overdue sync is live, but not ready', () => {
  const health = new SharedHealth();
  health.beat('standalone');
  health.syncOverdueMs = 60_000;
  assert.deepEqual(
    answers(health).map((answer) => answer?.status),
    [200, 200, 503],
  );
  assert.match(answers(health)[2]?.body.reason ?? '', /waited for the disk for 60 s/);
});

test('a server is not ready while a small file blocks its main thread for long', (t) => {
  let nowSeconds = 1n;
  t.mock.method(process.hrtime, 'bigint', () => nowSeconds * 1_000_000_000n);
  const health = new SharedHealth();
  health.beat('follower');
  const seen: unknown[] = [];
  const disk = new NodeDisk(undefined, (isBlocked) => {
    health.onDiskCall(isBlocked);
    nowSeconds += 6n;
    seen.push(answers(health).map((answer) => answer?.status));
  });
  disk.replaceSmallFile(`${temporaryDirectory(t)}/currentEpoch`, new Uint8Array(1));
  assert.deepEqual(seen, [
    [200, 200, 503],
    [200, 200, 200],
  ]);
});
