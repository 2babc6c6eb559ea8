import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextXid } from './request-queue.ts';

test('xids stay positive at the end of their range', () => {
  assert.deepEqual([0, 2 ** 31 - 2, 2 ** 31 - 1].map(nextXid), [1, 2 ** 31 - 1, 1]);
});
