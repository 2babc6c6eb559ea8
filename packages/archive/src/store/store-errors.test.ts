import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreError } from './store-errors.ts';

test('the advice for a folder that fails fits the error of the system', () => {
  for (const [code, advice] of [
    ['ENOENT', /ENOENT\. Check that its volume is mounted, and that the path is right\.$/],
    ['ENOSPC', /ENOSPC\. Free space/],
    ['EACCES', /EACCES\. Let the user/],
    ['EROFS', /EROFS\. Mount its volume for writing/],
    ['EIO', /EIO\. Check the address/],
  ] as const) {
    const cause = Object.assign(new Error(code), { code });
    assert.match(new StoreError('list /store', cause).message, advice);
  }
});
