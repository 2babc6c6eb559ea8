import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import { fullBackupLines } from './full-backup-lines.ts';

test('the list explains full backups of one zxid, unless a restore test has stored the second', () => {
  const first = { zxid: asZxid(0), createdMs: 0, sizeBytes: 300, drilled: false };
  assert.match(fullBackupLines([first, first, first])[3] ?? '', /A restore needs only one/);
  assert.equal(fullBackupLines([first, { ...first, drilled: true }]).length, 2);
  assert.equal(fullBackupLines([first, { ...first, zxid: asZxid(7) }]).length, 2);
});
