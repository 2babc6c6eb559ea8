import assert from 'node:assert/strict';
import { linkSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Compression, DiskError, WritableFile } from '@meerkat/engine';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { NodeDisk } from './node-disk.ts';

function setUp(t: TestContext): { disk: NodeDisk; directory: string } {
  return { disk: new NodeDisk(), directory: temporaryDirectory(t) };
}

function write(file: WritableFile, text: string, position: number, sync: boolean): Promise<void> {
  const bytes = Buffer.from(`<${text}>`);
  return new Promise((resolve, reject) => {
    file.write(bytes, 1, bytes.length - 1, position, sync, (error) => {
      if (error === null) resolve();
      else reject(error);
    });
  });
}

function ended(order: (done: (error: DiskError | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    order((error) => (error === null ? resolve() : reject(error)));
  });
}

function readAll(disk: NodeDisk, path: string, compression: Compression): Buffer {
  const file = disk.openForReading(path, compression);
  const pieces: Buffer[] = [];
  const piece = Buffer.alloc(1000);
  for (;;) {
    const count = file.read(piece, 10, 900);
    if (count === 0) break;
    pieces.push(Buffer.from(piece.subarray(10, 10 + count)));
  }
  file.close();
  return Buffer.concat(pieces);
}

test('NodeDisk returns empty results for missing files', (t) => {
  const { disk, directory } = setUp(t);
  const path = join(directory, 'absent');
  assert.deepEqual(disk.list(path), []);
  assert.equal(disk.sizeBytes(path), -1);
  assert.equal(disk.modifiedMs(path), 0);
  assert.equal(disk.readSmallFile(path), null);
  assert.throws(() => disk.openForReading(path, 'none'), { name: 'DiskError', code: 'ENOENT' });
  assert.throws(() => disk.remove(path), { name: 'DiskError', code: 'ENOENT' });
  assert.ok(disk.freeBytes(directory) > 0);
  assert.equal(disk.freeBytes(path), Number.POSITIVE_INFINITY);
});

test('NodeDisk replaces, lists, truncates and removes files', async (t) => {
  const { disk, directory } = setUp(t);
  const inner = join(directory, 'a', 'version-2');
  disk.makeDirectory(inner);
  for (const name of ['b', 'a', 'B']) disk.replaceSmallFile(join(inner, name), Buffer.from(name));
  assert.deepEqual(disk.list(inner), ['B', 'a', 'b']);
  disk.replaceSmallFile(join(inner, 'a'), Buffer.from('once more'));
  assert.equal(String(disk.readSmallFile(join(inner, 'a'))), 'once more');
  disk.truncate(join(inner, 'a'), 4);
  assert.equal(disk.sizeBytes(join(inner, 'a')), 4);
  assert.ok(disk.modifiedMs(join(inner, 'a')) > 0);
  disk.remove(join(inner, 'a'));
  await ended((done) => disk.removeLater(join(inner, 'b'), done));
  assert.deepEqual(disk.list(inner), ['B']);
  await assert.rejects(
    ended((done) => disk.removeLater(join(inner, 'b'), done)),
    { code: 'ENOENT' },
  );
});

test('a file can be written at any position, with and without a sync', async (t) => {
  const { disk, directory } = setUp(t);
  const path = join(directory, 'log.1');
  const file = disk.create(path, { compression: 'none', replace: false });
  await write(file, 'head', 0, true);
  await write(file, 'pad', 100, false);
  await write(file, 'body', 4, true);
  await write(file, 'more', 8, true);
  await write(file, '', 12, true);
  await ended((done) => file.sync(done));
  await ended((done) => file.close(done));
  const bytes = readFileSync(path);
  assert.equal(bytes.subarray(0, 12).toString(), 'headbodymore');
  assert.equal(bytes.length, 103);
  assert.throws(() => disk.create(path, { compression: 'none', replace: false }), {
    code: 'EEXIST',
  });
  await ended((done) => disk.create(path, { compression: 'none', replace: true }).close(done));
  assert.equal(statSync(path).size, 0);
});

test('a file refuses a second operation before the first one has ended', async (t) => {
  const { disk, directory } = setUp(t);
  const file = disk.create(join(directory, 'log.1'), { compression: 'none', replace: false });
  const first = write(file, 'a', 0, true);
  assert.throws(() => file.sync(() => {}), { name: 'InvariantError' });
  await first;
  await ended((done) => file.close(done));
});

for (const compression of ['gzip', 'snappy'] as const) {
  test(`a ${compression} file has its original content when it is read`, async (t) => {
    const { disk, directory } = setUp(t);
    const path = join(directory, 'snapshot.1');
    const file = disk.create(path, { compression, replace: false });
    const text = 'a znode among others; '.repeat(5000);
    await write(file, text, 0, false);
    await write(file, 'the end', 0, true);
    await ended((done) => file.close(done));
    assert.ok(statSync(path).size < text.length / 4);
    assert.equal(readAll(disk, path, compression).toString(), `${text}the end`);
    if (compression === 'gzip')
      assert.equal(gunzipSync(readFileSync(path)).length, text.length + 7);

    const packed = readFileSync(path);
    writeFileSync(path, packed.subarray(0, packed.length - 9));
    assert.throws(() => readAll(disk, path, compression), { name: 'DiskError' });
  });
}

test('a gzip file with two members is read as a whole', (t) => {
  const { disk, directory } = setUp(t);
  const path = join(directory, 'snapshot.2');
  writeFileSync(path, Buffer.concat([gzipSync('one'), gzipSync('two')]));
  assert.equal(readAll(disk, path, 'gzip').toString(), 'onetwo');
});

test('only the owner can access new files and directories', async (t) => {
  const { disk, directory } = setUp(t);
  disk.makeDirectory(join(directory, 'a/b'));
  disk.replaceSmallFile(join(directory, 'small'), Uint8Array.of(1));
  const log = disk.create(join(directory, 'log'), { replace: false, compression: 'none' });
  await ended((done) => log.close(done));
  const modeOf = (name: string): number => statSync(join(directory, name)).mode & 0o777;
  assert.deepEqual(['a', 'a/b', 'small', 'log'].map(modeOf), [0o700, 0o700, 0o600, 0o600]);
});

test('the last byte of a small file is changed in place, unless the file has a second name', async (t) => {
  const { disk, directory } = setUp(t);
  const [path, copy] = [join(directory, 'currentEpoch'), join(directory, 'copy')];
  const replace = (text: string) =>
    ended((done) => disk.replaceSmallFilesLater([[{ path, bytes: Buffer.from(text) }]], done));
  await replace('17');
  const { ino } = statSync(path);
  await replace('18');
  assert.equal(statSync(path).ino, ino);
  linkSync(path, copy);
  await replace('19');
  assert.deepEqual([readFileSync(path, 'utf8'), readFileSync(copy, 'utf8')], ['19', '18']);
});
