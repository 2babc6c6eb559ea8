import assert from 'node:assert/strict';
import { test } from 'node:test';
import { graceMsMax } from './returning-crowd.ts';
import { SessionExpirer } from './session-expirer.ts';
import { SessionTable } from './session-table.ts';

const [tickMs, beatMs, timeoutMs] = [2000, 100, 10_000];

/**
 * Returns when a session expires that is silent from the time 0 on, while a crowd returns.
 * @param isInherited whether the session is older than the leader, which has never heard its client
 */
function expiryMs(crowdEndMs: number, isInherited = false): number {
  const table = new SessionTable(tickMs);
  let hasEnded = false;
  const expirer = new SessionExpirer(table, beatMs, () => {
    hasEnded = true;
  });
  if (isInherited) table.restore(1, 1, timeoutMs);
  expirer.start(0);
  if (!isInherited) table.create(timeoutMs, 0);
  for (let nowMs = 0; ; nowMs += beatMs) {
    if (nowMs <= crowdEndMs) table.crowd.seenMs = nowMs;
    expirer.beat(nowMs);
    if (hasEnded) return nowMs;
  }
}

test('a silent session gets its timeout from the end of a crowd, however long that was', () => {
  for (const endMs of [30_000, 100_000]) assert.equal(expiryMs(endMs), endMs + timeoutMs + tickMs);
});

test('the grace of a crowd that never ends is bounded', () => {
  for (const isInherited of [false, true])
    assert.equal(expiryMs(Infinity, isInherited), graceMsMax + timeoutMs + tickMs);
});

test('without a crowd, a silent session gets no grace', () => {
  assert.equal(expiryMs(-1), timeoutMs + tickMs);
});
