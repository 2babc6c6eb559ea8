import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskError } from '@meerkat/engine';
import { archiveLimits } from '../base/limits.ts';
import { memoryFile } from '../base/memory-file.ts';
import { findBoundary } from '../source/find-boundary.ts';
import { LogDirectory, type Write } from '../testing/log-directory.ts';
import { logOf } from '../testing/logged-history.ts';
import { extendSource } from './extend-source.ts';
import { BackgroundIndexer } from './index/background-indexer.ts';
import { IndexBuilder, IndexFile } from './index/index-file.ts';
import { IndexFolder } from './index/index-folder.ts';
import { selectPaths, selectSubtree } from './index/path-selection.ts';
import { scanLog } from './index/scan-log.ts';
import { type HistoryQuery, isGap, LogSearch } from './log-search.ts';

const indexPath = 'data/history/index.1';
const epoch = 2 ** 32;

function directoryOf(...logs: number[][]): LogDirectory {
  const disk = new LogDirectory();
  for (const zxids of logs) disk.addLog(zxids.map((zxid) => [zxid, '/a']));
  return disk;
}

/** Returns the zxids of the transactions, and a pair for each gap. */
async function find(disk: LogDirectory, query: Partial<HistoryQuery> = {}) {
  const search = await LogSearch.open(disk.source, new IndexFolder(disk, 'data', 'write'));
  const results = await Array.fromAsync(search.find({ paths: selectSubtree('/a'), ...query }));
  return results.map((one) => (isGap(one) ? [one.afterZxid, one.beforeZxid] : one.zxid));
}

test('an index of many blocks finds the same records as a filter over all of them', async () => {
  const roots = ['/a', '/a-b', '/a/b', '/a0', '/节点', '/节日', '/b'];
  const writes = Array.from({ length: 2000 }, (_, at): Write => {
    const name = at % 5 === 0 ? '' : `/${(at * 7919) % 211}-instance`;
    return [at + 1, roots[at % roots.length] + name];
  });
  const disk = directoryOf([2001]);
  const log = disk.addLog(writes);
  const single = selectPaths(new Set(writes.slice(0, 300).map(([, path]) => path)));
  for (const paths of [...['/none', '/', ...roots].map(selectSubtree), single]) {
    const expected = writes.slice(70, 1900).filter(([, path]) => paths.has(path));
    const found = await find(disk, { paths, afterZxid: 70, throughZxid: 1900 });
    assert.deepEqual(
      found,
      expected.map(([zxid]) => zxid),
    );
  }
  assert.deepEqual(disk.scanned, [log]);
  assert.ok(disk.sizeBytes(indexPath) > 4 * 4096);
});

test('an index that is sorted in many parts has each record of each path', async () => {
  const disk = new LogDirectory();
  const paths = Array.from({ length: 3000 }, (_, at) => `/a/${(at * 7919) % 701}`);
  disk.addLog(paths.map((path, at) => [at + 1, path]));
  const [log] = await disk.source.logs();
  assert.ok(log);
  const builder = new IndexBuilder(10_000);
  const bytes = builder.finish(await scanLog(log, disk, builder.add), 0);
  const index = new IndexFile(memoryFile(bytes ?? new Uint8Array()), '');
  for (const path of ['/a/0', '/a/350', '/a/99']) {
    const own = [...index.entries(selectPaths(new Set([path])))].filter(([each]) => each === path);
    assert.ok(own.length > 1);
    assert.deepEqual(
      own.flatMap(([, records]) => records),
      paths.flatMap((each, at) => (each === path ? at : [])),
    );
  }
});

test('the indexes of a source spare a search and a time the other closed logs', async () => {
  const disk = directoryOf([1, 2], [3, 4], [5, 6], [7, 8], [9]);
  const source = { ...disk.source, indexes: new IndexFolder(disk, 'data', 'write') };
  const search = async () =>
    Array.fromAsync((await LogSearch.open(source)).find({ paths: selectSubtree('/a') }));
  await search();
  disk.scanned.length = 0;
  assert.equal((await search()).length, 9);
  assert.equal((await findBoundary(source, { kind: 'time', timeMs: 5 })).lastIn?.zxid, 5);
  assert.deepEqual(new Set(disk.scanned), new Set([5, 9].map((n) => `data/version-2/log.${n}`)));
});

test('no index takes the last space of a disk', async () => {
  const disk = directoryOf([1], [2]);
  disk.freeBytes = () => archiveLimits.indexDiskFreeBytesMin - 1;
  assert.deepEqual(await find(disk), [1, 2]);
  assert.deepEqual(disk.list('data/history'), []);
});

test('a record among large ones is read without them', async (t) => {
  const disk = new LogDirectory();
  const large = 'x'.repeat(100_000);
  const wanted = [1, 2, 63, 64, 65, 100];
  const zxids = Array.from({ length: 100 }, (_, at) => at + 1);
  disk.addLog(zxids.map((zxid) => [zxid, wanted.includes(zxid) ? '/a' : '/b', large]));
  const { mock } = t.mock.method(disk, 'readRange');
  assert.deepEqual(await find(disk), wanted);
  const longest = Math.max(...mock.calls.map(({ result }) => result?.length ?? 0));
  assert.ok(longest > large.length && longest <= archiveLimits.neighbourBytesMax, `${longest}`);
});

test('an index with any damaged or missing byte is built again', async () => {
  const disk = directoryOf([1, 2, 3], [4]);
  await find(disk);
  const sound = disk.bytesOf(indexPath);
  assert.deepEqual(disk.list('data/history'), ['index.1']);
  for (const [at, byte] of sound.entries()) {
    for (const damaged of [sound.with(at, byte ^ 0x81), sound.subarray(0, at)]) {
      disk.files.set(indexPath, damaged);
      assert.deepEqual(await find(disk), [1, 2, 3, 4]);
      assert.deepEqual(disk.bytesOf(indexPath), sound);
    }
  }
});

test('the index of a log that was continued, truncated or replaced is not used', async () => {
  const disk = directoryOf([epoch + 1]);
  for (const [paths, expected] of [
    ['/a /b', [1]],
    ['/a /b /a', [1, 3]],
    ['/a /b', [1]],
    ['/b /a', [2]],
  ] as const) {
    disk.addLog(paths.split(' ').map((path, at) => [at + 1, path]));
    assert.deepEqual(await find(disk, { throughZxid: 3 }), expected);
  }
});

test('missing transactions are reported as gaps, and repeated ones appear once', async () => {
  const disk = directoryOf([3, 4, 4, 7, 8], [8, epoch + 1], [2 * epoch + 1]);
  disk.files.set('data/version-2/snapshot.200000000', new Uint8Array());
  // The snapshot that stands for the end of the first epoch may have been purged.
  assert.deepEqual(await find(disk, { afterZxid: 8, throughZxid: epoch }), [[8, epoch + 1]]);
  disk.files.set('data/version-2/snapshot.2', new Uint8Array());
  const all = [[0, 3], 3, 4, [4, 7], 7, 8, epoch + 1, [epoch + 1, 2 * epoch + 1], 2 * epoch + 1];
  assert.deepEqual(await find(disk), all);
  assert.deepEqual(await find(disk, { newestFirst: true }), all.toReversed());
  assert.deepEqual(await find(disk, { afterZxid: 2, throughZxid: 4 }), [3, 4]);
  assert.deepEqual(await find(disk, { throughZxid: 1 }), [[0, 3]]);
});

test('a damaged record fails the queries that need it, with and without an index', async () => {
  const disk = directoryOf([1, 2, 3], [4]);
  await find(disk);
  disk.bytesOf('data/version-2/log.1').fill(9, -3, -2);
  await assert.rejects(find(disk), /0x3 in .*log.1: the file is damaged/);
  disk.remove(indexPath);
  await assert.rejects(find(disk), /log.1 at offset \d+: the checksum is wrong/);
  assert.deepEqual(await find(disk, { throughZxid: 2 }), [1, 2]);
  assert.deepEqual(await find(disk, { afterZxid: 3 }), [4]);
});

test('closed logs are indexed in the background, and their indexes go with them', async () => {
  const disk = directoryOf([1], [2], [3]);
  const indexer = new BackgroundIndexer(disk.source, new IndexFolder(disk, 'data', 'write'));
  disk.files.set('data/history/authors.0', new Uint8Array());
  for (let step = 0; step < 3; step++) await indexer.step();
  assert.deepEqual(disk.list('data/history'), ['authors.0', 'index.1', 'index.2']);
  disk.remove('data/version-2/log.1');
  await indexer.step();
  assert.deepEqual(disk.list('data/history'), ['authors.0', 'index.2']);
});

test('a segment of a store beside the data directory does not replace the index of a log', async () => {
  const disk = directoryOf([1, 2, 3], [4]);
  await find(disk);
  const index = disk.bytesOf(indexPath);
  await new IndexFolder(disk, 'data', 'write').build({ ...logOf([1]), path: 'data-backup/log.1' });
  assert.deepEqual(disk.bytesOf(indexPath), index);
});

test('a full disk costs one scan in the background, and does not fail a query', async () => {
  const disk = directoryOf([1], [2]);
  disk.replaceSmallFile = (path) => {
    throw new DiskError('ENOSPC', path, 'replace');
  };
  const indexer = new BackgroundIndexer(disk.source, new IndexFolder(disk, 'data', 'write'));
  for (let step = 0; step < 3; step++) await indexer.step();
  assert.equal(disk.scanned.length, 1);
  assert.deepEqual(await find(disk), [1, 2]);
});

test('a store continues the logs of a member only if it has the same record', async () => {
  const [member, store] = [directoryOf([3, 4]), directoryOf([1], [2, 3])];
  const logs = await (await extendSource(member.source, store.source))?.logs();
  assert.deepEqual(
    logs?.map(({ zxid }) => zxid),
    [1, 2, 3],
  );
  assert.equal(await extendSource(member.source, directoryOf([1, 2]).source), null);
  member.addLog([[3, '/a', 'of another ensemble']]);
  assert.equal(await extendSource(member.source, store.source), null);
});
