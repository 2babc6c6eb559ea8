import assert from 'node:assert/strict';
import { test } from 'node:test';
import { oldSpaceBytes } from './process-limits.ts';

test('the limit of the heap leaves out the space for new objects', () => {
  const megabytes = (limit: number, options: string) =>
    oldSpaceBytes(limit * 2 ** 20, options) / 2 ** 20;
  assert.equal(megabytes(256, '--max-old-space-size=64'), 64);
  assert.equal(megabytes(292, '--max-old-space-size=64 --max_old_space_size=100'), 100);
  assert.equal(megabytes(4288, ''), 4096);
  assert.equal(megabytes(260, '--max-old-space-size=0'), 195);
});
