import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@meerkat/world';
import { serverLimits } from './base/limits.ts';
import { GradualStop } from './gradual-stop.ts';

/** Stops a member with so many clients. Returns when it has closed each, and when it has ended. */
function stop(count: number, { servesUntilMs = Infinity, writesUntilMs = 0 } = {}) {
  const clock = new ManualClock();
  const startMs = clock.monotonicMs();
  const now = (): number => clock.monotonicMs() - startMs;
  const closedMs = new Map<number, number>();
  const unread = new Set<number>();
  let endMs = -1;
  const member = {
    isServing: () => now() < servesUntilMs,
    stopReading: (client: number) => void unread.add(client),
    hasPendingWrites: (client: number) => client === 0 && now() < writesUntilMs,
    close: (client: number) => {
      assert.ok(unread.has(client) && !closedMs.has(client));
      closedMs.set(client, now());
    },
    onStep: (isLast: boolean) => {
      if (isLast) endMs = now();
    },
  };
  new GradualStop(clock, member, [...Array(count).keys()]).onTimer();
  clock.advance(600_000);
  return { closedMs, endMs };
}

test('a member with few clients stops at once, and so does one that does not serve', () => {
  for (const { endMs, closedMs } of [stop(150), stop(5000, { servesUntilMs: 0 })])
    assert.deepEqual([endMs, closedMs.size], [0, 0]);
});

test('a member ends its stop as soon as it has lost its quorum', () => {
  assert.equal(stop(5000, { servesUntilMs: 2000 }).endMs, 2000);
});

test('the clients of half a core move in their order, at most 150 in a second', () => {
  const { closedMs } = stop(5000);
  assert.deepEqual([...closedMs.keys()], [...Array(5000).keys()]);
  for (let client = 160; client < 5000; client++)
    assert.ok(closedMs.get(client) - closedMs.get(client - 160) >= 1000);
});

test('a stop takes at most a minute, however many clients there are', () => {
  for (const count of [151, 10_000, 80_000]) {
    const { closedMs, endMs } = stop(count);
    assert.equal(closedMs.size, count);
    assert.ok(endMs + serverLimits.stopTimeoutMs < 60_000, `${endMs} ms`);
  }
});

test('the last client that is closed has the time to come back before the end', () => {
  const { closedMs, endMs } = stop(500);
  assert.ok(endMs - closedMs.get(499) > 2500);
});

test('a client gets the answers to its pending writes, and delays no other', () => {
  const { closedMs } = stop(500, { writesUntilMs: 1000 });
  assert.deepEqual([closedMs.get(0), closedMs.get(1)], [1000, 50]);
  assert.ok(stop(500, { writesUntilMs: Infinity }).endMs > 0);
});
