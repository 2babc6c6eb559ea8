import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FreshFirstQueue } from './fresh-first-queue.ts';

/** Keeps a queue at a length for 20 s. Returns the longest wait in the second half, ms. */
function longestWaitMs(length: number, startMs: number): number {
  const queue = new FreshFirstQueue<{ address: string; sinceMs: number }>((one) => one.sinceMs);
  const waitsMs: number[] = [];
  for (let nowMs = 0; nowMs < 20_000; nowMs += startMs) {
    while (queue.size < length) queue.add({ address: 'a', sinceMs: nowMs });
    const { sinceMs } = queue.take(nowMs) ?? assert.fail();
    if (nowMs > 10_000) waitsMs.push(nowMs - sinceMs);
  }
  return Math.max(...waitsMs);
}

test('a queue that fast handshakes empty within a second or two starves nobody', () => {
  const waitMs = longestWaitMs(300, 5);
  assert.ok(waitMs < 10_000 / 3, `${waitMs} ms`);
});

test('the same queue before slow handshakes serves mostly its newest clients', () => {
  const queue = new FreshFirstQueue<{ address: string; sinceMs: number }>((one) => one.sinceMs);
  let freshCount = 0;
  for (let nowMs = 0; nowMs < 20_000; nowMs += 50) {
    while (queue.size < 300) queue.add({ address: 'a', sinceMs: nowMs });
    if (nowMs - (queue.take(nowMs)?.sinceMs ?? 0) < 1000) freshCount++;
  }
  assert.ok(freshCount > 250, `${freshCount} of 400`);
});
