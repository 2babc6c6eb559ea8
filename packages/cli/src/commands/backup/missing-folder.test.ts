import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isVolume } from './missing-folder.ts';

test('only a mounted volume shows that a missing folder on it is new', () => {
  const mounts = [
    'overlay / overlay rw 0 0',
    '/dev/sdb /backup ext4 rw 0 0',
    '/dev/sdc /mnt/a\\040b ext4 rw 0 0',
    'auto.net /net autofs rw 0 0',
    'systemd-1 /mnt/nfs autofs rw 0 0',
    'files:/zk /mnt/nfs nfs4 rw 0 0',
    '',
  ].join('\n');
  for (const path of ['/backup', '/mnt/a b', '/mnt/nfs']) assert.ok(isVolume(path, mounts), path);
  for (const path of ['/', '/mnt', '/net', '/backup/zk']) assert.ok(!isVolume(path, mounts), path);
});
