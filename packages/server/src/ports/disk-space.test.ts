import assert from 'node:assert/strict';
import { statfsSync } from 'node:fs';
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

const onLinux = { skip: process.platform !== 'linux' };

test('a size of a transfer as on virtiofs does not multiply the space', onLinux, () => {
  const { freeBytes } = diskSpaceOf('/proc', () => ({ ...counts, bsize: 1 << 20 }));
  assert.equal(freeBytes, counts.bavail * statfsSync('/proc').bsize);
});

test('blocks have the size of a transfer if stat fails', () => {
  const { freeBytes } = diskSpaceOf('/no/directory', () => ({ ...counts, bsize: 1 << 20 }));
  assert.equal(freeBytes, counts.bavail << 20);
});
