import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { readConfigurationArguments, readConfigurationFile } from './read-configuration.ts';

const backupOf = (keys: Record<string, string>) =>
  readConfigurationArguments(['2181', 'data'], {}, keys).config.backup;

test('a folder of backup.store may be relative to zoo.cfg, and a bucket stays as it is', (t) => {
  const folder = temporaryDirectory(t);
  const file = join(folder, 'zoo.cfg');
  for (const [store, expected] of [
    ['store', join(folder, 'store')],
    ['s3://backups/zk', 's3://backups/zk'],
  ]) {
    writeFileSync(
      file,
      `clientPort=2181\ndataDir=data\npathsRelativeTo=file\nbackup.store=${store}`,
    );
    assert.equal(readConfigurationFile(file).config.backup.store, expected);
  }
});

test('periods of the backup need a unit, and only a word turns drills or pruning off', () => {
  const { keepMs, drillIntervalMs } = backupOf({
    'backup.keep': '2d',
    'backup.drillInterval': 'never',
  });
  assert.deepEqual([keepMs, drillIntervalMs], [172_800_000, null]);
  assert.equal(backupOf({ 'backup.keep': 'forever' }).keepMs, null);
  for (const value of ['35', '0d', '-1d', '', '1 week'])
    assert.throws(() => backupOf({ 'backup.keep': value }), /backup.keep is .*, or forever/);
});

test('an address that is no store prevents the start, and its password is not shown', () => {
  const pasted = ['"s3://backups/zk"', '/mnt/backup # NFS', 's3://key:secret@backups'];
  for (const store of ['gs://backups', 's3://', 's3:/backups', ...pasted]) {
    assert.throws(
      () => backupOf({ 'backup.store': store }),
      ({ message }: Error) =>
        /expected a folder or s3:/.test(message) && !message.includes('secret'),
    );
  }
});
