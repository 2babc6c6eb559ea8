import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid, OpCode, utf8 } from '@meerkat/protocol';
import type { Source } from '../source/source.ts';
import { javaFiles } from '../testing/java-files.ts';
import { LogDirectory } from '../testing/log-directory.ts';
import type { Value } from '../values/value-text.ts';
import { blame } from './blame.ts';
import { foldDeletions } from './fold-deletions.ts';
import { selectSubtree } from './index/path-selection.ts';
import { type HistoryQuery, isGap, LogSearch } from './log-search.ts';
import { type Revision, revisions } from './revisions.ts';
import { earliestFoldAcross } from './split-deletion.ts';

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

/** Folds changes of the form `session type path [seconds]`, which are given oldest first. */
async function folded(...lines: string[]): Promise<string[]> {
  async function* newestFirst() {
    for (const [at, line] of [...lines.entries()].reverse()) {
      const [session, type, path, seconds = 0] = line.split(' ');
      const transaction = { zxid: at + 1, timeMs: 1000 * Number(seconds), session };
      yield { transaction, change: { type, path } } as Revision;
    }
  }
  const results = await Array.fromAsync(foldDeletions(newestFirst()));
  return results.map((one) =>
    'first' in one
      ? `${one.parent === null ? one.change.path : `below ${one.parent}`}+${one.descendants} from ${one.first.zxid}`
      : 'other',
  );
}

test('a recursive delete is one result, also while other clients write', async () => {
  const changes = [
    'A delete /a/b/c',
    'B set /a/d',
    'A delete /a/b',
    'B delete /a/d',
    'A delete /a',
  ];
  assert.deepEqual(await folded(...changes), ['/a+2 from 1', '/a/d+0 from 4', 'other']);
});

test('deletions before a long pause or before other work are not part of a recursive delete', async () => {
  assert.deepEqual(await folded('A delete /a/b', 'A delete /a 601'), [
    '/a+0 from 2',
    '/a/b+0 from 1',
  ]);
  assert.equal((await folded('A delete /a/b', 'A set /a', 'A delete /a')).length, 3);
  assert.equal((await folded('A delete /a', 'B create /a', 'A delete /a')).length, 3);
});

test('a recursive delete may pause for minutes, unless its subtree still gets new znodes', async () => {
  assert.deepEqual(await folded('A delete /a/b', 'B set /a/c 1', 'A delete /a 600'), [
    '/a+1 from 1',
    'other',
  ]);
  assert.deepEqual(
    await folded('A delete /a/b', 'B create /a/c 1', 'A delete /a/c 60', 'A delete /a 60'),
    ['/a+1 from 3', 'other', '/a/b+0 from 1'],
  );
});

test('many deletions below a znode that stays are one result, and a few keep their names', async () => {
  const deletions = (count: number, pathOf: (n: number) => string) =>
    Array.from({ length: count }, (_, n) => `A delete ${pathOf(n)} ${20 * n}`);
  assert.deepEqual(await folded(...deletions(50, (n) => `/a/b/${n}`)), ['below /a/b+50 from 1']);
  assert.deepEqual(await folded(...deletions(50, (n) => `/a/${n}/c`)), ['below /a+50 from 1']);
  assert.deepEqual(await folded(...deletions(50, (n) => `/${n}`)), ['below /+50 from 1']);
  assert.equal((await folded(...deletions(50, (n) => `/${n}/c`))).length, 50);
  assert.equal((await folded(...deletions(5, (n) => `/a/${n}`))).length, 5);
});

test('the deletions of a lock or a queue are not folded', async () => {
  for (const creator of ['A', 'B']) {
    const lines = Array.from({ length: 20 }, (_, n) => [
      `${creator} create /q/${n}`,
      `A delete /q/${n}`,
    ]);
    assert.equal((await folded(...lines.flat())).length, 40);
  }
});

test('of several deletions that a zxid splits, the one that begins first is found', async () => {
  async function* newestFirst() {
    for (const [at, path] of [...['/a/x', '/b/x', '/a', '/b'].entries()].reverse()) {
      const transaction = { zxid: at + 1, timeMs: 0, session: 'A' };
      yield { transaction, change: { type: 'delete', path } } as Revision;
    }
  }
  const startAt = async (zxid: number) =>
    (await earliestFoldAcross(foldDeletions(newestFirst()), zxid))?.first.zxid;
  assert.deepEqual(await Promise.all([0, 1, 2, 3, 4].map(startAt)), [
    undefined,
    1,
    1,
    2,
    undefined,
  ]);
});
