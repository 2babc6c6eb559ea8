import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid, OpCode, utf8 } from '@meerkat/protocol';
import type { Source } from '../source/source.ts';
import { javaFiles } from '../testing/java-files.ts';
import { LogDirectory } from '../testing/log-directory.ts';
import type { Value } from '../values/value-text.ts';
import { blame } from './blame.ts';
import { selectSubtree } from './index/path-selection.ts';
import { type HistoryQuery, isGap, LogSearch } from './log-search.ts';
import { type Revision, revisions } from './revisions.ts';

async function revisionsIn(source: Source, range: Partial<HistoryQuery> = {}): Promise<Revision[]> {
  const query = { paths: selectSubtree('/'), ...range };
  const results = await Array.fromAsync(
    revisions(await LogSearch.open(source), query, ['set', 'delete']),
  );
  return results.flatMap((result) => (isGap(result) ? [] : result));
}

test('each change has the data of the previous one, from any zxid and in both orders', async () => {
  const source = javaFiles('rolled');
  const all = await revisionsIn(source);
  assert.ok(all.some(({ before }) => before?.length));
  const values = new Map<string, Value>();
  for (const { change, before } of all) {
    const isCompared = change.type === 'set' || change.type === 'delete';
    assert.deepEqual(before, isCompared ? values.get(change.path) : undefined);
    if ('data' in change) values.set(change.path, change.data);
  }
  for (let afterZxid = 0; afterZxid < 0x3f; afterZxid += 3) {
    const later = all.filter(({ transaction }) => transaction.zxid > afterZxid);
    assert.deepEqual(await revisionsIn(source, { afterZxid }), later);
    assert.deepEqual(await revisionsIn(source, { afterZxid, newestFirst: true }), later.reverse());
  }
});

test('after a purge, the old data comes from a snapshot', async () => {
  const source = javaFiles('rolled');
  const purged = { ...source, logs: async () => (await source.logs()).slice(1) };
  const range = { afterZxid: 0x1a };
  assert.deepEqual(await revisionsIn(purged, range), await revisionsIn(source, range));
  const logsAlone = { ...purged, snapshots: async () => [] };
  assert.notDeepEqual(await revisionsIn(logsAlone, range), await revisionsIn(source, range));
});

test('data from before a gap is not taken for the old data', async () => {
  const disk = new LogDirectory();
  disk.addLog([1, 2, 5, 6].map((zxid) => [zxid, '/a']));
  const olds = (await revisionsIn(disk.source)).map(({ before }) => before);
  assert.deepEqual(olds, [undefined, utf8('1'), undefined, utf8('5')]);
});

test('the end of a session deletes the same znodes whether or not the log lists them', async () => {
  const deletions = async (name: string, afterZxid: number) =>
    (await revisionsIn(javaFiles(name), { afterZxid, newestFirst: true }))
      .filter(({ transaction }) => transaction.type === OpCode.closeSession)
      .map(({ transaction, change }) => [transaction.zxid, change.path] as const)
      .sort((a, b) => String(a).localeCompare(String(b)));
  const listed = await deletions('restarted', 0);
  assert.ok(listed.length > 0);
  for (const afterZxid of [0, ...listed.map(([zxid]) => zxid - 1)]) {
    const later = listed.filter(([zxid]) => zxid > afterZxid);
    assert.deepEqual(await deletions('no-close-session-txn', afterZxid), later);
  }
});

async function blameOf(...values: string[]): Promise<string[]> {
  const disk = new LogDirectory();
  disk.addLog(values.map((value, at) => [at + 1, '/a', value]));
  const znode = { path: '/a', data: utf8(values.at(-1) ?? ''), mzxid: asZxid(values.length) };
  const parts = await blame(await LogSearch.open(disk.source), znode);
  return parts.map(({ key, transaction }) => `${key}@${transaction?.zxid ?? '?'}`);
}

test('blame names the last change of each key, and does not guess beyond the log', async () => {
  const values = ['{"a":1,"b":[1],"c":1}', '{"a":1,"b":[2],"c":2}', '{"c":1, "a":1, "b":[2, {}]}'];
  assert.deepEqual(await blameOf(...values), ['c@3', 'a@?', 'b[0]@2', 'b[1]@3']);
});

test('blame follows lines that move down, and tells equal lines apart', async () => {
  assert.deepEqual(await blameOf('', 'a\non', 'b\non\na\non'), ['1@3', '2@3', '3@2', '4@2']);
  assert.deepEqual(await blameOf('\0a', '\0b', '\0b'), ['@2']);
});
