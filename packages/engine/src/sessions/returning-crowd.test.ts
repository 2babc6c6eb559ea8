import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crowdLimits } from '../base/limits.ts';
import { SessionExpirer } from './session-expirer.ts';
import { SessionTable } from './session-table.ts';

const [tickMs, beatMs, timeoutMs] = [2000, 100, 10_000];

const sessionOf = (heardMs: number) => ({ heardMs, connectionTimeoutMs: timeoutMs });

interface Returns {
  readonly everyMs: number;
  readonly waitedMs: number;
  readonly untilMs: number;
  /** Whether the session is older than the leader, which has then never heard its client. */
  readonly isInherited?: boolean;
  /** A client that returns after the crowd: when, and when it was last heard. */
  readonly last?: { readonly atMs: number; readonly heardMs: number };
}

/** Returns when a session expires that is silent from the time 0 on, while others return. */
function expiryMs({ everyMs, waitedMs, untilMs, isInherited, last }: Returns): number {
  const table = new SessionTable(tickMs);
  let hasEnded = false;
  const expirer = new SessionExpirer(table, beatMs, () => {
    hasEnded = true;
  });
  if (isInherited) table.restore(1, 1, timeoutMs);
  expirer.start(0);
  if (!isInherited) table.create(timeoutMs, 0);
  for (let nowMs = 0; ; nowMs += beatMs) {
    if (nowMs <= untilMs && nowMs % everyMs === 0) table.crowd.onWaited(waitedMs, nowMs);
    if (nowMs === last?.atMs) table.crowd.onReturned(sessionOf(last.heardMs), nowMs);
    expirer.beat(nowMs);
    if (hasEnded) return nowMs;
  }
}

test('a silent session gets its timeout from the end of a crowd that has waited', () => {
  const endMs = expiryMs({ everyMs: 300, waitedMs: 1000, untilMs: 30_000 });
  assert.equal(endMs, 30_000 + timeoutMs + tickMs);
});

test('if a client returns late from a long crowd, the others get the pause of kazoo', () => {
  const endMsAfter = (untilMs: number) => {
    const last = { atMs: untilMs + 6000, heardMs: Number.NaN };
    return expiryMs({ everyMs: 200, waitedMs: 1000, untilMs, last });
  };
  assert.ok(endMsAfter(50_000) >= 50_000 + 35_000 + timeoutMs);
  assert.ok(endMsAfter(50_000) <= 50_000 + 40_000 + timeoutMs + tickMs);
  assert.equal(endMsAfter(100_000), 160_000 + timeoutMs + tickMs);
  assert.equal(endMsAfter(280_000), crowdLimits.graceMsMax + timeoutMs + tickMs);
});

test('a long crowd whose clients do not pause delays no expiry beyond its end', () => {
  for (const last of [
    { atMs: 74_000, heardMs: 0 },
    { atMs: 76_000, heardMs: 67_000 },
  ]) {
    const endMs = expiryMs({ everyMs: 200, waitedMs: 1000, untilMs: 70_000, last });
    assert.equal(endMs, 70_000 + timeoutMs + tickMs);
  }
});

test('a short crowd does not end the grace of a long one', () => {
  const { crowd } = new SessionTable(tickMs);
  for (let nowMs = 0; nowMs <= 60_000; nowMs += 5000) crowd.onReported(nowMs);
  crowd.onReturned(sessionOf(0), 66_000);
  crowd.onReported(80_000);
  assert.equal(crowd.untilMs, 120_000);
});

test('a client with a short session is late before the others of its kind expire', () => {
  const { crowd } = new SessionTable(tickMs);
  for (let nowMs = 0; nowMs <= 60_000; nowMs += 5000) crowd.onReported(nowMs);
  crowd.onReturned({ heardMs: 0, connectionTimeoutMs: 4000 }, 62_000);
  assert.equal(crowd.untilMs, 120_000);
});

test('two short crowds are not a long one', () => {
  const { crowd } = new SessionTable(tickMs);
  for (const nowMs of [0, 5000, 70_000, 75_000]) crowd.onReported(nowMs);
  crowd.onReturned(sessionOf(0), 81_000);
  assert.equal(crowd.untilMs, 75_000);
});

test('the grace of a crowd that never ends is bounded', () => {
  for (const isInherited of [false, true]) {
    const endMs = expiryMs({ everyMs: 100, waitedMs: 1000, untilMs: Infinity, isInherited });
    assert.equal(endMs, crowdLimits.graceMsMax + timeoutMs + tickMs);
  }
});

test('clients that have not waited, and a few that have, give no grace', () => {
  for (const returns of [
    { everyMs: 100, waitedMs: 400, untilMs: Infinity },
    { everyMs: 500, waitedMs: 3000, untilMs: Infinity },
  ]) {
    assert.equal(expiryMs(returns), timeoutMs + tickMs);
  }
});
