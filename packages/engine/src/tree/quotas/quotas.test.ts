import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, utf8 } from '@meerkat/protocol';
import {
  defaultOptions,
  digestOf,
  loadSnapshot,
  reloaded,
  snapshotOf,
} from '../testing/tree-testing.ts';
import { noNode, Tree, ZnodeChange } from '../tree.ts';
import { StatsTrack } from './stats-track.ts';

let zxid = 0;

function create(tree: Tree, path: string, data = ''): void {
  const error = tree.createNode(ZnodeChange.of(path, utf8(data), { zxid: ++zxid }));
  assert.equal(error, ErrorCode.ok, path);
}

function remove(tree: Tree, path: string): void {
  const bytes = utf8(path);
  assert.equal(tree.deleteNode(bytes, 0, bytes.length, ++zxid), ErrorCode.ok, path);
}

function setData(tree: Tree, path: string, data: string | null): void {
  const content = data === null ? null : utf8(data);
  tree.setData(ZnodeChange.of(path, content, { version: 1, zxid: ++zxid }));
}

function textOf(tree: Tree, path: string): string {
  return Buffer.from(tree.znodes.copyData(tree.znodes.findString(path)) ?? []).toString();
}

/** The effect of `setquota`. */
function setQuota(tree: Tree, path: string, limits: string): void {
  let at = '/zookeeper/quota';
  for (const part of path.split('/').slice(1)) {
    at += `/${part}`;
    if (tree.znodes.findString(at) === noNode) create(tree, at);
  }
  create(tree, `${at}/zookeeper_limits`, limits);
  create(tree, `${at}/zookeeper_stats`, 'count=0,bytes=0');
}

function rootOf(tree: Tree, path: string): string | undefined {
  const bytes = utf8(path);
  const root = tree.quotas.rootOf(bytes, 0, bytes.length);
  return root === undefined ? undefined : Buffer.from(root.path).toString();
}

test('sums include the quota root and follow every change', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/app', '12345');
  create(tree, '/app/a', '67');
  create(tree, '/apple', 'not counted');
  setQuota(tree, '/app', 'count=10,bytes=-1');
  const stats = '/zookeeper/quota/app/zookeeper_stats';
  assert.equal(textOf(tree, stats), 'count=2,bytes=7');
  const node = tree.znodes.findString(stats);
  const [version, mzxid] = [tree.znodes.version(node), tree.znodes.mzxid(node)];
  create(tree, '/app/b', 'abc');
  create(tree, '/app/b/c', '');
  assert.equal(textOf(tree, stats), 'count=4,bytes=10');
  setData(tree, '/app/b', 'x'.repeat(100));
  assert.equal(textOf(tree, stats), 'count=4,bytes=107');
  setData(tree, '/app/b', null);
  setData(tree, '/apple', '');
  assert.equal(textOf(tree, stats), 'count=4,bytes=7');
  remove(tree, '/app/a');
  assert.equal(textOf(tree, stats), 'count=3,bytes=5');
  assert.deepEqual([tree.znodes.version(node), tree.znodes.mzxid(node)], [version, mzxid]);
});

test('the nearest ancestor with limits counts, by whole path segments (PathTrie)', () => {
  const tree = new Tree(defaultOptions);
  setQuota(tree, '/a', 'count=1,bytes=1');
  setQuota(tree, '/a/b/c', 'count=5,bytes=5=;byteHardLimit=6;countHardLimit=7');
  assert.equal(rootOf(tree, '/a'), '/a');
  assert.equal(rootOf(tree, '/a/b'), '/a');
  assert.equal(rootOf(tree, '/ab'), undefined);
  assert.equal(rootOf(tree, '/a/b/c/d'), '/a/b/c');
  assert.equal(rootOf(tree, '/'), undefined);
  const bytes = utf8('/a/b/c/d');
  const root = tree.quotas.rootOf(bytes, 0, bytes.length);
  assert(root !== undefined);
  const limits = tree.quotas.limitsOf(root);
  assert.deepEqual(
    [limits?.count, limits?.bytes, limits?.byteHardLimit, limits?.countHardLimit],
    [5, 5, 6, 7],
  );
  assert.equal(tree.quotas.statsOf(root)?.count, 0);
  assert.equal([...tree.quotas.roots()].length, 2);
  remove(tree, '/zookeeper/quota/a/b/c/zookeeper_limits');
  assert.equal(rootOf(tree, '/a/b/c/d'), '/a');
  remove(tree, '/zookeeper/quota/a/zookeeper_limits');
  assert.equal(rootOf(tree, '/a/b/c/d'), undefined);
});

test('a load finds all quotas and sums them up without changing the digest (DataTree.setupQuota)', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/app', '12345');
  setQuota(tree, '/app', 'count=10,bytes=-1');
  const digest = digestOf(tree);
  setData(tree, '/zookeeper/quota/app/zookeeper_stats', 'count=77,bytes=77');
  assert.equal(digestOf(tree), digest);
  const loaded = reloaded(tree);
  assert.equal(textOf(loaded, '/zookeeper/quota/app/zookeeper_stats'), 'count=1,bytes=5');
  assert.equal(rootOf(loaded, '/app/x'), '/app');
  assert.equal(digestOf(loaded), digest);
});

test('limits without sums, sums without limits, and limits of the root cause no errors', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/zookeeper/quota/zookeeper_limits', 'count=1,bytes=1');
  create(tree, '/zookeeper/quota/zookeeper_stats', '');
  create(tree, '/zookeeper/quota/a');
  create(tree, '/zookeeper/quota/a/zookeeper_limits', 'no quota at all');
  create(tree, '/a', 'data');
  create(tree, '/zookeeper/quota/b');
  create(tree, '/zookeeper/quota/b/zookeeper_stats', 'x=,=5,bytes=abc,,');
  assert.equal(textOf(tree, '/zookeeper/quota/b/zookeeper_stats'), 'count=0,bytes=0');
  assert.equal(rootOf(tree, '/b'), undefined);
  const { acls, nodes } = snapshotOf(tree);
  loadSnapshot(new Tree(defaultOptions), acls, nodes);
});

test('sums that a client has replaced by a long text are computed again with the next change', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/app', '12345');
  setQuota(tree, '/app', 'count=10,bytes=-1');
  const stats = '/zookeeper/quota/app/zookeeper_stats';
  // Every write below the quota parses this text. 1 MB of pairs took a quarter of a second each
  // time.
  setData(tree, stats, 'a=1,'.repeat(1000));
  create(tree, '/app/a', '67');
  assert.equal(textOf(tree, stats), 'count=2,bytes=7');
  assert.equal(StatsTrack.parse(utf8(`count=1${','.repeat(2000)}`)).count, -1);
});

test('a valid quota consists of named numbers of 64 bits', () => {
  const isValid = (text: string): boolean => StatsTrack.isValid(utf8(text));
  const valid = ['', ',', 'count=+1;;', 'a=1=junk', 'a==1', 'bytes=-9223372036854775808'];
  const malformed = ['count', 'count=', '=1', ',count=1', 'count=ten', 'count=1 ', 'count=1.5'];
  const tooLarge = ['bytes=9223372036854775808', 'a=1,'.repeat(1000)];
  assert.deepEqual([...valid, ...malformed, ...tooLarge].filter(isValid), valid);
});

test('a stored quota keeps its valid pairs beside malformed ones', () => {
  const tree = new Tree(defaultOptions);
  setQuota(tree, '/app', 'count=ten,bytes=5');
  const { quotas } = reloaded(tree);
  const limits = [...quotas.roots()].map((root) => quotas.limitsOf(root)?.toString());
  assert.deepEqual(limits, ['count=-1,bytes=5']);
});

test('limits and sums have the format of StatsTrack.java', () => {
  const track = StatsTrack.parse(utf8('count=4,bytes=5=;countHardLimit=10;byteHardLimit='));
  assert.deepEqual(
    [track.count, track.bytes, track.countHardLimit, track.byteHardLimit],
    [4, 5, 10, -1],
  );
  assert.equal(track.toString(), 'count=4,bytes=5=;byteHardLimit=-1;countHardLimit=10');
  const empty = StatsTrack.parse(null);
  assert.equal(empty.toString(), 'count=-1,bytes=-1');
  empty.count = 3;
  empty.byteHardLimit = 9;
  assert.equal(empty.toString(), 'count=3,bytes=-1=;byteHardLimit=9');
  assert.equal(StatsTrack.parse(new Uint8Array([0xff, 0xfe])).count, -1);
});
