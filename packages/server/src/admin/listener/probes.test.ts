import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HealthState } from '../base/shared-health.ts';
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
