import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diskSpaceOf } from './disk-space.ts';

const counts = { blocks: 100, bfree: 30, bavail: 20 };
const space = { sizeBytes: 90 * 4096, freeBytes: 20 * 4096 };

test('blocks have the size of a fragment, not that of a transfer', () => {
  assert.deepEqual(
    diskSpaceOf('/', () => ({ ...counts, bsize: 1 << 20, frsize: 4096 })),
    space,
  );
});

test('blocks have the size of a transfer if Node.js does not tell that of a fragment', () => {
  assert.deepEqual(
    diskSpaceOf('/', () => ({ ...counts, bsize: 4096 })),
    space,
  );
});
