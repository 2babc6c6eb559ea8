import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { doubtOfCreation, doubtOfStore } from './store-folder.ts';

const posix = { skip: process.platform === 'win32' };
const missing = /does not exist. Mount its volume.*create the folder/;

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

test('a missing folder is a new store only directly in a mounted volume', posix, (t) => {
  const { point, store, escaped } = mountPoint(t);
  const automounter = `systemd-1 ${escaped} autofs rw 0 0`;
  const mounted = tables(`${automounter}\nfiles:/zk ${escaped} nfs4 rw 0 0`);
  assert.equal(doubtOfStore(store, {}, mounted), null);
  assert.match(doubtOfStore(join(store, 'deeper'), {}, mounted) ?? '', missing);
  assert.match(doubtOfStore(store, {}, tables(automounter)) ?? '', missing);
  assert.match(doubtOfStore(store, {}, tables('')) ?? '', missing);
  assert.equal(doubtOfStore(point, {}, tables('')), null);
});

test(
  'the first data of init takes a missing folder for new, except in a mount point',
  posix,
  (t) => {
    const { base, store } = mountPoint(t);
    assert.equal(doubtOfStore(join(base, 'zk'), { isFromInit: true }, tables('')), null);
    assert.match(doubtOfStore(join(base, 'zk'), {}, tables('')) ?? '', missing);
    for (const folder of [store, join(store, 'deeper'), '/no-such-store'])
      assert.match(doubtOfStore(folder, { isFromInit: true }, tables('')) ?? '', missing);
  },
);

test('a missing folder is new in a directory that holds the zoo.cfg, except in /', posix, (t) => {
  const { base, point, store } = mountPoint(t);
  const server = { configFile: join(base, 'conf', 'zoo.cfg') };
  assert.equal(doubtOfStore(join(base, 'zk'), server, tables('')), null);
  mkdirSync(join(point, 'left by another program'));
  for (const folder of [store, join(base, 'volume', 'zk'), '/no-such-store'])
    assert.match(doubtOfStore(folder, server, tables('')) ?? '', missing);
});

test('a folder on a volume of fstab is no new store while that is not mounted', posix, (t) => {
  const { base, point, store, escaped } = mountPoint(t);
  const line = `files:/zk ${escaped}/ nfs defaults 0 0`;
  // This is how a unit with ReadWritePaths sees the mount point.
  const unmounted = tables(`/dev/sda ${escaped} ext4 rw 0 0`, `/dev/sda / ext4 rw 0 1\n${line}`);
  const refusal = /is in \/etc\/fstab, but is not mounted. Mount it/;
  for (const folder of [point, store])
    assert.match(doubtOfStore(folder, { isFromInit: true }, unmounted) ?? '', refusal);
  assert.match(doubtOfCreation(store, unmounted) ?? '', refusal);
  assert.equal(doubtOfStore(base, {}, unmounted), null);
  for (const other of [`# ${line}`, `/srv ${escaped} none bind 0 0`, '/swap none swap sw 0 0'])
    assert.equal(doubtOfStore(point, {}, tables('', other)), null, other);
  assert.equal(doubtOfStore('/dev', {}, tables('', 'udev /dev devtmpfs rw 0 0')), null);
});

test('set-up creates no store in an empty directory of the root file system', posix, (t) => {
  const { base, store, escaped } = mountPoint(t);
  for (const folder of [store, '/no-such-store'])
    assert.match(doubtOfCreation(folder, tables('')) ?? '', missing);
  for (const volume of [escaped, base])
    assert.equal(doubtOfCreation(store, tables(`files:/zk ${volume} nfs4 rw 0 0`)), null);
  assert.equal(doubtOfCreation(join(base, 'zk'), tables('')), null);
});
