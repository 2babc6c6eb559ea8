import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, utf8 } from '@meerkat/protocol';
import { defaultOptions } from '../testing/tree-testing.ts';
import { noNode, Tree, ZnodeChange } from '../tree.ts';
import { ZnodeStore } from '../znodes/znode-store.ts';

const count = 40_000;

function create(tree: Tree, path: string, zxid: number): void {
  const error = tree.createNode(ZnodeChange.of(path, null, { zxid }));
  assert.equal(error, ErrorCode.ok);
}

function remove(tree: Tree, path: string, zxid: number): void {
  const bytes = utf8(path);
  assert.equal(tree.deleteNode(bytes, 0, bytes.length, zxid), ErrorCode.ok);
}

/** Returns the numbers whose znodes are in the tree. */
function foundIn(tree: Tree, numbers: Iterable<number>): Set<number> {
  const found = new Set<number>();
  for (const number of numbers) {
    const node = tree.znodes.findString(`/n${number}`);
    if (node === noNode) continue;
    assert.equal(tree.znodes.pathOf(node), `/n${number}`);
    found.add(number);
  }
  return found;
}

// Enough znodes to split buckets, and to use and release overflow buckets.
test('existing znodes are found while the table grows, and deleted ones are not', () => {
  const tree = new Tree({ ...defaultOptions, hashSeed: 12345 });
  const there = new Set<number>();
  let zxid = 1;
  for (let number = 0; number < count; number++) {
    create(tree, `/n${number}`, ++zxid);
    there.add(number);
    // Deletes one in three, in another order.
    const gone = (number * 7919) % (number + 1);
    if (number % 3 === 0 && there.delete(gone)) remove(tree, `/n${gone}`, ++zxid);
  }
  const numbers = Array.from({ length: count }, (_, number) => number);
  assert.deepEqual(foundIn(tree, numbers), there);
  for (const number of there) remove(tree, `/n${number}`, ++zxid);
  assert.equal(foundIn(tree, numbers).size, 0);
  for (const number of numbers) create(tree, `/n${number}`, ++zxid);
  assert.equal(foundIn(tree, numbers).size, count);
});

test('znodes with equal hashes are told apart through splits and removals', () => {
  const store = new ZnodeStore(0, defaultOptions, 1000);
  const root = store.insert(noNode, ZnodeChange.of('', null), 0, 0);
  const entries = Array.from({ length: 600 }, (_, number) => {
    const change = ZnodeChange.of(`/n${number}`, null);
    const hash = number % 5;
    return { path: change.bytes, hash, node: store.insert(root, change, 1, hash) };
  });
  for (let i = 0; i < entries.length; i++) {
    const { path, hash, node } = entries[(i * 7919) % entries.length] ?? assert.fail();
    assert.equal(store.index.find(hash, path, 0, path.length), node);
    store.index.remove(node, hash);
    assert.equal(store.index.find(hash, path, 0, path.length), noNode);
  }
  assert(!store.index.mayHave(0));
});
