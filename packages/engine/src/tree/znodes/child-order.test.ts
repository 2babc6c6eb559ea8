import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, JuteReader, JuteWriter, utf8 } from '@meerkat/protocol';
import { defaultOptions, reloaded } from '../testing/tree-testing.ts';
import { Tree, ZnodeChange } from '../tree.ts';
import { hashCode, shortListMax } from './child-order.ts';

/* tests/soak/server/child-order.test.ts compares with a Java server. */

let zxid = 100;

function create(tree: Tree, ...paths: readonly string[]): void {
  for (const path of paths) {
    zxid++;
    const error = tree.createNode(ZnodeChange.of(path, null, { zxid }));
    assert.equal(error, ErrorCode.ok, path);
  }
}

function remove(tree: Tree, path: string): void {
  const bytes = utf8(path);
  assert.equal(tree.deleteNode(bytes, 0, bytes.length, ++zxid), ErrorCode.ok);
}

function childrenOf(tree: Tree, path: string): string[] {
  const writer = new JuteWriter();
  tree.encoder.writeChildNames(writer, tree.znodes.findString(path));
  const reader = new JuteReader(writer.toBytes());
  const names = Array.from({ length: reader.readInt() }, () => reader.readString());
  assert.equal(reader.remaining, 0);
  return names;
}

function numbered(folder: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${folder}/n${i}`);
}

function namesOf(paths: readonly string[]): string[] {
  return paths.map((path) => path.slice(path.lastIndexOf('/') + 1));
}

test('hashCode() equals String.hashCode of Java', () => {
  assert.equal(hashCode(''), 0);
  assert.equal(hashCode('c1'), 3118);
  assert.equal(hashCode('lock-0000000000'), -864_326_686);
  assert.equal(hashCode('猫'), 0x732b);
});

test('a few short names are listed in ascending order, whenever they were created', () => {
  const tree = new Tree(defaultOptions);
  create(tree, '/a', '/a/3', '/a/1', '/a/2');
  assert.deepEqual(childrenOf(tree, '/a'), ['1', '2', '3']);
  remove(tree, '/a/1');
  assert.deepEqual(childrenOf(tree, '/a'), ['2', '3']);
  create(tree, '/a/1', '/a/0');
  assert.deepEqual(childrenOf(tree, '/a'), ['0', '1', '2', '3']);
});

test('names in the same bucket are listed in order of creation', () => {
  const tree = new Tree(defaultOptions);
  // These names have equal hash codes.
  create(tree, '/a', '/a/BB', '/a/Aa', '/b', '/b/Aa', '/b/BB');
  assert.deepEqual(childrenOf(tree, '/a'), ['BB', 'Aa']);
  assert.deepEqual(childrenOf(tree, '/b'), ['Aa', 'BB']);
});

test('the cached lists of different znodes are kept apart', () => {
  const tree = new Tree(defaultOptions);
  for (let i = 0; i < 1000; i++) create(tree, `/${i}`, `/${i}/b${i}`, `/${i}/a${i}`);
  for (let round = 0; round < 2; round++) {
    for (let i = 0; i < 1000; i++) {
      assert.deepEqual(childrenOf(tree, `/${i}`).sort(), [`a${i}`, `b${i}`]);
    }
  }
});

test('long lists are in order of creation, also after deletions and snapshots', () => {
  const tree = new Tree(defaultOptions);
  let paths = numbered('/a', shortListMax + 8);
  create(tree, '/a', ...paths);
  assert.deepEqual(childrenOf(tree, '/a'), namesOf(paths));
  for (const gone of [paths[0], paths[7], paths.at(-1)]) remove(tree, gone as string);
  paths = paths.filter((_, i) => i !== 0 && i !== 7 && i !== paths.length - 1);
  create(tree, '/a/n0');
  paths.push('/a/n0');
  assert.deepEqual(childrenOf(tree, '/a'), namesOf(paths));
  const loaded = reloaded(tree);
  assert.deepEqual(childrenOf(loaded, '/a'), namesOf(paths));
  create(loaded, '/a/last');
  assert.deepEqual(childrenOf(loaded, '/a'), [...namesOf(paths), 'last']);
});

test('a snapshot of Java with children in any order is listed in order of creation', () => {
  const tree = new Tree(defaultOptions);
  const paths = numbered('/a', 40);
  create(tree, '/a', ...paths);
  const records: Uint8Array[] = [];
  const cursor = tree.walks.openCursor();
  for (const writer = new JuteWriter(); cursor.writeNext(writer); writer.clear()) {
    records.push(writer.toBytes());
  }
  cursor.close();
  // The root, /a, its children, then /zookeeper and its descendants.
  const [head, listed, rest] = [records.slice(0, 2), records.slice(2, 42), records.slice(42)];
  const shuffled = listed.map((record, i) => ({ record, key: (i * 17) % 40 }));
  shuffled.sort((a, b) => a.key - b.key);
  const loaded = new Tree(defaultOptions);
  const loader = loaded.beginLoad();
  for (const record of [...head, ...shuffled.map(({ record }) => record), ...rest]) {
    loader.loadNode(new JuteReader(record));
  }
  loader.finish();
  assert.deepEqual(childrenOf(loaded, '/a'), namesOf(paths));
  for (const path of paths) remove(loaded, path);
  assert.deepEqual(childrenOf(loaded, '/a'), []);
});
