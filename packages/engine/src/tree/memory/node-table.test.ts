import assert from 'node:assert/strict';
import { test } from 'node:test';
import { utf8 } from '@meerkat/protocol';
import { contentOf, defaultOptions, digestOf, reloaded } from '../testing/tree-testing.ts';
import { Tree, ZnodeChange } from '../tree.ts';
import { OwnerColumn, OwnerTable } from './owner-table.ts';

function assertSurvivesSnapshot(tree: Tree): void {
  const loaded = reloaded(tree);
  assert.deepEqual(contentOf(loaded), contentOf(tree));
  assert.equal(digestOf(loaded), digestOf(tree));
}

test('zxids and times keep their values on both sides of the limits of a row', () => {
  const values = [-(2 ** 40), -1, 0, 2 ** 31, 2 ** 43 - 1, 2 ** 43, Number.MAX_SAFE_INTEGER];
  const tree = new Tree(defaultOptions);
  const { znodes } = tree;
  for (const zxid of values) {
    for (const timeMs of values) {
      const path = `/${zxid},${timeMs}`;
      tree.createNode(ZnodeChange.of(path, null, { zxid, timeMs }));
      const node = tree.changedNode;
      assert.equal(znodes.pzxid(node), zxid);
      for (const later of values) {
        tree.setData(ZnodeChange.of(path, null, { zxid: timeMs, timeMs: later }));
        tree.createNode(ZnodeChange.of(`${path}/${later}`, null, { zxid: later }));
        assert.deepEqual([znodes.czxid(node), znodes.ctime(node)], [zxid, timeMs]);
        assert.deepEqual([znodes.mzxid(node), znodes.mtime(node)], [timeMs, later]);
        assert.equal(znodes.pzxid(node), later);
      }
    }
  }
  assertSurvivesSnapshot(tree);
});

test('names, data and ACLs keep their values when a length outgrows the row', () => {
  const tree = new Tree(defaultOptions);
  for (const nameLength of [1, 4094, 4095, 4096, 70_000]) {
    const path = `/${'n'.repeat(nameLength)}`;
    const aclId = tree.acls.convertAcls([{ perms: 1, id: { scheme: 'ip', id: '::1' } }]);
    tree.createNode(ZnodeChange.of(path, null, { aclId }));
    for (const length of [65_533, 65_534, 65_535, -1, 0, 65_536]) {
      const data = length === -1 ? null : new Uint8Array(length).fill(length);
      tree.setData(ZnodeChange.of(path, data));
      const node = tree.znodes.findString(path);
      assert.deepEqual(tree.znodes.copyData(node), data);
      assert.equal(tree.znodes.aclId(node), aclId);
    }
  }
  assertSurvivesSnapshot(tree);
});

test('an overwritten part of a stat counts in the digest', () => {
  const tree = new Tree(defaultOptions);
  tree.createNode(ZnodeChange.of('/a', utf8('data'), { zxid: 7 }));
  for (const field of ['mtime', 'version', 'aversion', 'createCounter'] as const) {
    for (const value of [1234, 2 ** 31 - 1, 0]) {
      tree.overwriteStat(tree.changedNode, field, value);
      assert.equal(tree.znodes[field](tree.changedNode), value);
      assertSurvivesSnapshot(tree);
    }
  }
});

test('a leaf takes 56 bytes of rows and about 10 of the index', () => {
  const tree = new Tree(defaultOptions);
  const count = 16_000;
  for (let i = 0; i < count; i++) {
    const fields = { zxid: 2 ** 40 + i, timeMs: 1_800_000_000_000, version: 1 };
    const change = ZnodeChange.of(`/n${i}`, null, fields);
    tree.createNode(change);
    tree.setData(change);
  }
  const { rowBytes, indexBytes } = tree.memory();
  assert(rowBytes / count < 58 && indexBytes / count < 10, `${rowBytes} and ${indexBytes}`);
});

test('the extension of a deleted parent is used again, without its values', () => {
  const tree = new Tree(defaultOptions);
  const { rowBytes } = tree.memory();
  for (let zxid = 1; zxid < 200; zxid++) {
    for (const path of ['/a', '/a/b']) tree.createNode(ZnodeChange.of(path, null, { zxid }));
    assert.equal(tree.znodes.createCounter(tree.znodes.findString('/a')), 1);
    tree.deleteNode(utf8('/a'), 0, 2, zxid);
  }
  assert.equal(tree.memory().rowBytes, rowBytes);
});

test('owners take memory only in the pages of their znodes', () => {
  const owners = new OwnerTable();
  const ids = [3, 1_000_000, 8191, 8192];
  for (const id of ids) owners.set(id, OwnerColumn.previous, id);
  owners.set(500_000, OwnerColumn.lo, 0);
  for (const id of ids) assert.equal(owners.get(id, OwnerColumn.previous), id);
  for (const id of [3, 500_000, 2_000_000]) assert.equal(owners.get(id, OwnerColumn.lo), 0);
  assert.equal(owners.reservedBytes, 3 * 8192 * 16);
});
