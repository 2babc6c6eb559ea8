import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { closeDataFiles } from './close-data.ts';

const withModes = { skip: process.platform === 'win32' && 'Windows has no modes' };

/** Writes files as ZooKeeper does with the usual umask, and returns their directory. */
function openFiles(t: TestContext, ...names: string[]): string {
  const directory = temporaryDirectory(t);
  fs.chmodSync(directory, 0o755);
  for (const path of names.map((name) => join(directory, name))) {
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.chmodSync(dirname(path), 0o755);
    fs.writeFileSync(path, '');
    fs.chmodSync(path, 0o644);
  }
  return directory;
}

function modesOf(directory: string, ...names: string[]): string[] {
  return names.map((name) => (fs.statSync(join(directory, name)).mode & 0o7777).toString(8));
}

test(
  'snapshots, logs and files that were set aside are closed, and nothing else',
  withModes,
  (t) => {
    const aside = 'version-2.replaced-1/log.1';
    const data = openFiles(t, 'version-2/snapshot.0', aside, 'myid', 'other/file');
    const logs = openFiles(t, 'version-2/log.1');
    fs.symlinkSync('../other/file', join(data, 'version-2/link'));
    assert.deepEqual(closeDataFiles([data, logs, join(data, 'missing')]), []);
    assert.deepEqual(modesOf(data, 'version-2', 'version-2/snapshot.0', aside), [
      '750',
      '640',
      '640',
    ]);
    assert.deepEqual(modesOf(logs, 'version-2', 'version-2/log.1'), ['750', '640']);
    assert.deepEqual(modesOf(data, '.', 'myid', 'other/file'), ['755', '644', '644']);
  },
);

test('the group keeps the access that fsGroup has given it', withModes, (t) => {
  const data = openFiles(t, 'version-2/log.1');
  fs.chmodSync(join(data, 'version-2'), 0o2775);
  fs.chmodSync(join(data, 'version-2/log.1'), 0o664);
  closeDataFiles([data]);
  assert.deepEqual(modesOf(data, 'version-2', 'version-2/log.1'), ['2770', '660']);
});

test('a version-2 that is a link to another disk is closed there', withModes, (t) => {
  const [data, disk] = [openFiles(t), openFiles(t, 'zookeeper/log.1')];
  fs.symlinkSync(join(disk, 'zookeeper'), join(data, 'version-2'));
  closeDataFiles([data]);
  assert.deepEqual(modesOf(disk, 'zookeeper', 'zookeeper/log.1'), ['750', '640']);
});

test('no link is followed that another user can have made', withModes, (t) => {
  const [data, outside] = [openFiles(t), openFiles(t, 'tree/file')];
  fs.symlinkSync(join(outside, 'tree'), join(data, 'version-2.x'));
  closeDataFiles([data]);
  fs.symlinkSync(join(outside, 'tree'), join(data, 'version-2'));
  fs.chmodSync(data, 0o777);
  closeDataFiles([data]);
  assert.deepEqual(modesOf(outside, 'tree', 'tree/file'), ['755', '644']);
});
