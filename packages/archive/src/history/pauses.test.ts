import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import { archiveLimits } from '../base/limits.ts';
import { setPacer } from '../base/pauses.ts';
import { findBoundary } from '../source/find-boundary.ts';
import { loadSnapshot } from '../source/load-snapshot.ts';
import { lastRecordThrough, readRecords } from '../source/read-records.ts';
import { SnapshotDecoder } from '../source/snapshot-decoder.ts';
import { javaFiles } from '../testing/java-files.ts';
import { LogDirectory } from '../testing/log-directory.ts';
import { selectSubtree } from './index/path-selection.ts';
import { LogSearch } from './log-search.ts';

/** Returns the number of pauses in work, if each look at the clock takes `stepMs`. */
async function pausesIn(work: () => Promise<unknown>, stepMs: number): Promise<number> {
  let [timeMs, count] = [0, 0];
  setPacer({ nowMs: () => (timeMs += stepMs), pause: async () => void count++ });
  try {
    await work();
  } finally {
    setPacer(undefined);
  }
  return count;
}

test('the readers of logs give way within a file when their time is up, and not before', async () => {
  const disk = new LogDirectory();
  disk.addLog(Array.from({ length: 100 }, (_, at) => [at + 1, '/a']));
  const { source } = disk;
  const search = (root: string) => async () =>
    Array.fromAsync((await LogSearch.open(source)).find({ paths: selectSubtree(root) }));
  for (const work of [
    () => readRecords(source, { afterZxid: asZxid(0) }, () => {}),
    async () => lastRecordThrough(await source.logs(), Infinity),
    () => findBoundary(source, { kind: 'latest' }),
    () => findBoundary(source, { kind: 'time', timeMs: 1 }),
    search('/a'),
    search('/other'),
  ]) {
    assert.ok((await pausesIn(work, archiveLimits.sliceMs)) >= 100);
    assert.equal(await pausesIn(work, 0), 1);
  }
});

test('the reader of a snapshot gives way', async () => {
  const [file] = await javaFiles('rolled').snapshots();
  assert.ok(file);
  const { readRange, sizeBytes, openForReading } = await file.open();
  const trickle: typeof openForReading = (...args) => {
    const readable = openForReading(...args);
    return { read: (bytes, offset) => readable.read(bytes, offset, 1), close() {} };
  };
  const open = async () => ({ readRange, sizeBytes, openForReading: trickle });
  const load = () => loadSnapshot({ ...file, open }, new SnapshotDecoder({ onZnode() {} }));
  assert.ok((await pausesIn(load, archiveLimits.sliceMs)) >= 4);
});
