import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultThresholds } from '../base/thresholds.ts';
import { OutboxPool } from './outbox.ts';

function reusedCount(bytes: number): number {
  const pool = new OutboxPool(defaultThresholds);
  const writers = [pool.take(), pool.take()];
  for (const writer of writers) writer.reserve(bytes);
  for (const writer of writers) pool.release(writer);
  const next = [pool.take(), pool.take()];
  assert.ok(next[0] !== next[1] && next.every(({ length }) => length === 0));
  return next.filter((writer) => writers.includes(writer)).length;
}

test('small reply buffers are reused, and one large one, but no huge one', () => {
  assert.deepEqual([1000, 500_000, 5_000_000].map(reusedCount), [2, 1, 0]);
});
