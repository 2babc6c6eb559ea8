import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { declareStore, doubtOfCreation, doubtOfDeclaration, doubtOfStore } from './store-folder.ts';

const posix = { skip: process.platform === 'win32' };
const undeclared = /has no backup store. Mount its volume.*create the empty file .*\.new-store/;

/** Returns an empty directory with a blank in its name, and its name in a table of mounts. */
function mountPoint(t: TestContext) {
  const base = realpathSync(mkdtempSync(join(tmpdir(), 'store-folder-')));
  t.after(() => rmSync(base, { recursive: true }));
  const point = join(base, 'a b');
  mkdirSync(point);
  return { base, point, store: join(point, 'zk'), escaped: point.replaceAll(' ', '\\040') };
}

function tables(present: string, declared = '') {
  return () => ({ present: `overlay / overlay rw 0 0\n${present}\n`, declared });
}

test('an empty folder is a new store only after a command has declared it', posix, (t) => {
  const { point, store, escaped } = mountPoint(t);
  // Docker mounts the empty mount point of its host like any volume.
  for (const table of [tables(''), tables(`/dev/sda ${escaped} ext4 rw 0 0`)])
    for (const folder of [point, store])
      assert.match(doubtOfStore(folder, '', table) ?? '', undeclared);
  for (let times = 0; times < 2; times++) declareStore(point);
  assert.equal(doubtOfStore(point, '', tables('')), null);
});

test('the store of the chart may be missing only directly in a mounted volume', posix, (t) => {
  const { point, store, escaped } = mountPoint(t);
  const automounter = `systemd-1 ${escaped} autofs rw 0 0`;
  const mounted = tables(`${automounter}\nfiles:/zk ${escaped} nfs4 rw 0 0`);
  const deeper = join(store, 'deeper');
  assert.equal(doubtOfStore(store, `${store}/`, mounted), null);
  assert.equal(doubtOfStore(point, point, mounted), null);
  assert.match(doubtOfStore(store, point, mounted) ?? '', undeclared);
  assert.match(doubtOfStore(deeper, deeper, mounted) ?? '', undeclared);
  for (const table of [tables(automounter), tables('')])
    assert.match(doubtOfStore(store, store, table) ?? '', undeclared);
});

test(
  'set-up declares a folder that exists only if it is a volume, or directly in one',
  posix,
  (t) => {
    const { base, point, escaped } = mountPoint(t);
    assert.match(doubtOfDeclaration(point, tables('')) ?? '', undeclared);
    const above = tables(`/dev/sdb ${dirname(base)} ext4 rw 0 0`);
    assert.match(doubtOfDeclaration(point, above) ?? '', undeclared);
    for (const volume of [escaped, base])
      assert.equal(doubtOfDeclaration(point, tables(`files:/zk ${volume} nfs4 rw 0 0`)), null);
  },
);

test('a folder on a volume of fstab is no new store while that is not mounted', posix, (t) => {
  const { base, point, store, escaped } = mountPoint(t);
  const line = `files:/zk ${escaped}/ nfs defaults 0 0`;
  // This is how a unit with ReadWritePaths sees the mount point.
  const unmounted = tables(`/dev/sda ${escaped} ext4 rw 0 0`, `/dev/sda / ext4 rw 0 1\n${line}`);
  const refusal = /is in \/etc\/fstab, but is not mounted. Mount it/;
  for (const folder of [point, store])
    assert.match(doubtOfStore(folder, folder, unmounted) ?? '', refusal);
  assert.match(doubtOfCreation(store, unmounted) ?? '', refusal);
  assert.match(doubtOfDeclaration(point, unmounted) ?? '', refusal);
  assert.equal(doubtOfStore(base, base, unmounted), null);
  for (const other of [`# ${line}`, `/srv ${escaped} none bind 0 0`, '/swap none swap sw 0 0'])
    assert.equal(doubtOfStore(point, point, tables('', other)), null, other);
  assert.equal(doubtOfStore('/dev', '/dev', tables('', 'udev /dev devtmpfs rw 0 0')), null);
});

test('set-up creates no store in an empty directory that is not a mounted volume', posix, (t) => {
  const { base, store, escaped } = mountPoint(t);
  for (const folder of [store, '/no-such-store'])
    assert.match(doubtOfCreation(folder, tables('')) ?? '', undeclared);
  assert.match(doubtOfCreation(store, tables(`/dev/sdb ${base} ext4 rw 0 0`)) ?? '', undeclared);
  assert.equal(doubtOfCreation(store, tables(`files:/zk ${escaped} nfs4 rw 0 0`)), null);
  assert.equal(doubtOfCreation(join(base, 'zk'), tables('')), null);
});
