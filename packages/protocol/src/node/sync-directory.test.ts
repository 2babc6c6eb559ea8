import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { onUnsyncableDirectory, syncDirectory, syncDirectoryLater } from './sync-directory.ts';

const skip = process.platform === 'win32';

test('a file system that cannot sync directories is used, with one warning', {
  skip,
}, async (t) => {
  const warnings = failSyncs(t, 'EINVAL');
  syncDirectory(tmpdir());
  await promisify(syncDirectoryLater)(tmpdir());
  syncDirectory(tmpdir());
  assert.equal(warnings.length, 1);
  assert.ok(warnings[0]?.includes(`${tmpdir()} cannot sync directories`));
});

test('any other failure to sync a directory is an error', { skip }, async (t) => {
  const warnings = failSyncs(t, 'EIO');
  assert.throws(() => syncDirectory(tmpdir()), { code: 'EIO' });
  await assert.rejects(promisify(syncDirectoryLater)(tmpdir()), { code: 'EIO' });
  assert.deepEqual(warnings, []);
});

function failSyncs(t: TestContext, code: string): string[] {
  const error = Object.assign(new Error(code), { code });
  t.mock.method(fs, 'fsync', (_: number, done: (error: Error) => void) => done(error));
  t.mock.method(fs, 'fsyncSync', () => {
    throw error;
  });
  const warnings: string[] = [];
  onUnsyncableDirectory((warning) => warnings.push(warning));
  return warnings;
}
