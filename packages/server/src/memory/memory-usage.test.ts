import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryUsage } from './memory-usage.ts';

/** Returns the used memory and the room of a server that was full. Its limit is 1,000. */
function after(...steps: [measured: number, held: number][]): number[] {
  const usage = new MemoryUsage();
  usage.update(800, 700, 1000);
  for (const [measured, held] of steps) usage.update(measured, held, 1000);
  return [usage.usedBytes, Math.floor(usage.roomBelow(0.8) + 0.5)];
}

test('the memory of deleted data is free until it is used again', () => {
  assert.deepEqual(after([800, 400]), [500, 71]);
  assert.deepEqual(after([800, 400], [800, 700]), [800, 0]);
});

test('memory that has returned to the kernel is not subtracted twice', () => {
  assert.deepEqual(after([800, 400], [500, 400]), [500, 300]);
  assert.deepEqual(after([800, 400], [500, 400], [800, 400]), [800, 0]);
});

test('data that fits into no gap ends the room, and another deletion makes some', () => {
  assert.deepEqual(after([800, 550], [830, 580]), [800, 0]);
  assert.deepEqual(after([800, 550], [830, 580], [830, 0]), [130, 55]);
});

test('deletions give no room to a process that is close to its limit', () => {
  assert.deepEqual(after([930, 700], [930, 0]), [930, -130]);
});

test('growth without new data does not end the room after a deletion', () => {
  assert.deepEqual(after([800, 0], [860, 0]), [160, 36]);
});
