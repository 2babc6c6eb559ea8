import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteReader, JuteWriter, utf8 } from '@meerkat/protocol';
import { defaultOptions, digestOf, snapshotOf } from './testing/tree-testing.ts';
import { Tree, ZnodeChange } from './tree.ts';

/** Returns a tree with more znodes than a batch, and its records in pre-order. */
function example(): { tree: Tree; records: Map<string, Uint8Array> } {
  const tree = new Tree(defaultOptions);
  let zxid = 0;
  const addChildren = (parent: string, levels: number): void => {
    for (const name of ['a', 'b', 'abc', 'é名😀', 'long'.repeat(50)]) {
      tree.createNode(ZnodeChange.of(`${parent}/${name}`, utf8(name), { zxid: ++zxid }));
      if (levels > 1) addChildren(`${parent}/${name}`, levels - 1);
    }
  };
  addChildren('', 4);
  const records = new Map<string, Uint8Array>();
  const writer = new JuteWriter();
  for (const cursor = tree.walks.openCursor(); cursor.writeNext(writer.clear());) {
    records.set(new JuteReader(writer.bytes).readString(), writer.toBytes());
  }
  return { tree, records };
}

function load(original: Tree, records: Iterable<Uint8Array>): Tree {
  const tree = new Tree({ ...defaultOptions, hashSeed: 77 });
  const loader = tree.beginLoad();
  tree.acls.deserialize(new JuteReader(snapshotOf(original).acls));
  for (const record of records) loader.loadNode(new JuteReader(record));
  loader.finish();
  return tree;
}

test('all orders in which parents come first give the same tree', () => {
  const { tree, records } = example();
  const sumsOf = ({ znodes }: Tree) =>
    [...records.keys()].map((path) => {
      const node = znodes.findString(path);
      return [
        znodes.czxid(node),
        znodes.allChildrenCount(node),
        znodes.allChildrenBytes(node),
        znodes.childCount(node),
      ];
    });
  const ranks = [() => 0, (path: string) => path.length, (path: string) => path.split('/').length];
  for (const rank of ranks) {
    const sorted = new Map([...records].sort(([a], [b]) => rank(a) - rank(b)));
    const loaded = load(tree, sorted.values());
    assert.deepEqual(sumsOf(loaded), sumsOf(tree));
    assert.equal(digestOf(loaded), digestOf(tree));
    assert.equal(loaded.approximateDataBytes, tree.approximateDataBytes);
  }
});

test('a repeated znode is refused, in its own batch and in a later one', () => {
  const { tree, records } = example();
  const all = [...records.values()];
  const message = `The snapshot contains ${[...records.keys()][4]} twice`;
  for (const at of [5, 128, 129, 500, all.length]) {
    const repeated = [...all.slice(0, at), all[4] as Uint8Array, ...all.slice(at)];
    assert.throws(() => load(tree, repeated), { message });
  }
});

test('a path of the same length is not taken for a missing parent', () => {
  const { tree, records } = example();
  records.delete('/abc/a');
  assert.throws(() => load(tree, records.values()), /"\/abc\/a\/\w+", but not its parent/);
});

test('a name that is not UTF-8 is loaded, but only once', () => {
  const { tree, records } = example();
  const record = records.get('/a/a/a/abc')?.fill(0xff, 13, 14) ?? assert.fail();
  assert.equal(load(tree, records.values()).znodes.count, tree.znodes.count);
  assert.throws(() => load(tree, [...records.values(), record]), /twice/);
});
