import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeLock, labelOf, lockLabel } from './describe-lock.ts';
import { findLocks, type LockNode } from './find-locks.ts';
import { grantingDeletion } from './held-since.ts';

const curator = '_c_0f8fad5b-d9cb-469f-a165-70867728950e-';
const kazoo = '0f8fad5bd9cb469fa16570867728950e';

function node(prefix: string, number: number, session = `0x${number}`): LockNode {
  const path = prefix + String(number).padStart(10, '0');
  return { path, session, czxid: number, ctimeMs: number * 1000, label: null };
}

function lockOf(...nodes: LockNode[]) {
  const [lock, ...others] = findLocks(nodes, () => false);
  assert.ok(lock !== undefined && others.length === 0);
  return lock;
}

const explain = (...nodes: LockNode[]) =>
  describeLock(lockOf(...nodes), { nowMs: 9000 }).explanation;

test('other ephemerals are no locks, nor is a UUID without the queue of a semaphore', () => {
  const uuid = { ...node('', 1), path: `/s/${kazoo}` };
  const others = ['/a/member-', '/a/block-', `/a/${curator}log-`, `/a/${curator}lease-`];
  assert.deepEqual(
    findLocks([uuid, ...others.map((name) => node(name, 1))], () => false),
    [],
  );
  assert.equal(findLocks([uuid], (path) => path === '/s-__lock__')[0]?.kind, 'semaphore');
});

test('without further evidence, a holder has only a session and a bound for its time', () => {
  assert.equal(
    explain(node(`/locks/${curator}lock-`, 4), node(`/locks/${curator}lock-`, 3)),
    '0x3 has held /locks since 1970-01-01T00:00:03Z or later. Waiting: 1, for 5 s.',
  );
});

test('a client that waits for a second lease still holds its first', () => {
  const leases = [1, 3].map((number) => node(`/s/leases/${curator}lease-`, number, '0xa'));
  const { holders, waiters } = lockOf(...leases, node(`/s/locks/${curator}lock-`, 2, '0xa'));
  assert.deepEqual(
    [holders, waiters].map((all) => all.map(({ czxid }) => czxid)),
    [[1], [2]],
  );
});

test('a queue whose holder is uncertain has a warning', () => {
  assert.match(explain(node(`/${curator}lock-`, 1), node(`/${kazoo}__lock__`, 2)), /may both act/);
  const writer = node(`/${curator}__WRIT__`, 1);
  assert.match(explain(writer, node(`/${curator}__READ__`, 2, writer.session)), /same thread/);
  assert.doesNotMatch(explain(writer, node(`/${curator}__READ__`, 2)), /same thread/);
});

test('a reader gets the lock from the last earlier writer, a writer from any earlier node', () => {
  const deletions = (
    [
      ['WRIT', 1],
      ['WRIT', 2],
      ['READ', 3],
      ['WRIT', 5],
    ] as const
  ).map(([name, number]) => ({
    ...node(`/${curator}__${name}__`, number),
    zxid: 10 + number,
    timeMs: number,
  }));
  const times = ['READ', 'WRIT'].flatMap((name) =>
    lockOf(node(`/${curator}__${name}__`, 4)).holders.map(
      (holder) => grantingDeletion(holder, deletions)?.timeMs,
    ),
  );
  assert.deepEqual(times, [2, 3]);
});

test('only short text is a label', () => {
  const data = ['作业', 'a\nb', 'a'.repeat(101), '', [0xff]].map((each) => Buffer.from(each));
  assert.deepEqual(data.map(lockLabel), ['作业', null, null, null, null]);
});

test("standbys without a leader wait, and Hadoop's elector is HDFS only in its own folder", () => {
  const at = (path: string) => ({ ...node('', 1), path });
  assert.match(explain(at('/overseer_elect/election/1-a-n_0000000000')), /^No client holds/);
  const layouts = ['/hadoop-ha/ns', '/yarn-leader-election/rm'].map(
    (folder) => lockOf(at(`${folder}/ActiveStandbyElectorLock`)).layout,
  );
  assert.deepEqual(layouts, ['hdfs', 'hadoop']);
});

test('data that is not in the form of its application gives no label', () => {
  const data = ['null', '{"brokerid":"x"}', '{"id":"1-a\\u202e-n_0000000000"}', '\x08\x01', ''];
  for (const path of [
    '/controller',
    '/master',
    '/overseer_elect/leader',
    '/ActiveStandbyElectorLock',
  ]) {
    for (const each of data) assert.equal(labelOf(path, Buffer.from(each)), null, each);
  }
});
