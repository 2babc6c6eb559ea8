import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { handOver } from './hand-over.ts';

const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
const asRoot = { skip: !isRoot && 'only root on Linux gives files away' };
const owner = { uid: 1234, gid: 1235 };

/** Returns the paths in a new folder with these files. */
function folderWith(t: TestContext, ...names: string[]): (name: string) => string {
  const top = fs.mkdtempSync(join(tmpdir(), 'meerkat-hand-over-'));
  t.after(() => fs.rmSync(top, { recursive: true }));
  for (const name of names) {
    fs.mkdirSync(join(top, name, '..'), { recursive: true });
    fs.writeFileSync(join(top, name), '');
  }
  return (name) => join(top, name);
}

test('a directory changes its owner, but no file that a link leads to', asRoot, (t) => {
  const path = folderWith(t, 'data/old/log', 'other/a', 'other/b');
  fs.symlinkSync(path('other'), path('data/folder'));
  fs.symlinkSync(path('other/a'), path('data/a'));
  fs.linkSync(path('other/b'), path('data/b'));
  fs.linkSync(path('data/old/log'), path('data/copy'));
  assert.equal(handOver([path('data'), path('data'), path('new/logs')], owner), null);
  const owners = (...names: string[]) => names.map((name) => fs.statSync(path(name)).uid);
  assert.deepEqual(owners('data', 'data/old', 'data/copy', 'new/logs'), [1234, 1234, 1234, 1234]);
  assert.deepEqual(owners('other', 'other/a', 'other/b', 'new'), [0, 0, 0, 0]);
});

test('a link on the way is followed only if root alone can have made it', asRoot, (t) => {
  const path = folderWith(t, 'data/a', 'disk/a', 'other/a');
  fs.symlinkSync('disk', path('link'));
  fs.symlinkSync('../other', path('data/link'));
  const failure = handOver([path('link'), path('data'), path('data/link/new')], owner);
  assert.match(String(failure), /data\/link is a link that another user can have made/);
  assert.equal(fs.statSync(path('disk/a')).gid, 1235);
  assert.deepEqual(fs.readdirSync(path('other')), ['a']);
});
