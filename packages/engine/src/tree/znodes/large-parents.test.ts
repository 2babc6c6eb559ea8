import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyTo, defaultOptions } from '../testing/tree-testing.ts';
import { rootNode, Tree } from '../tree.ts';

test('the largest child list is that with the most bytes, until it shrinks', () => {
  const tree = new Tree(defaultOptions);
  const acl = tree.acls.get(tree.znodes.aclId(rootNode));
  const fields = { data: null, acl, ownerHi: 0, ownerLo: 0, parentCVersion: -1 };
  const create = (path: string) => applyTo(tree, { type: 'create', path, ...fields }, 1, 0);
  const largest = () => {
    const list = tree.znodes.largestChildList();
    return list && [tree.znodes.pathOf(list.node), list.children, list.bytes];
  };
  create('/many');
  create('/long');
  assert.equal(largest(), null);
  for (let i = 1000; i < 2500; i++) create(`/many/${i}`);
  for (let i = 1000; i < 2000; i++) create(`/long/a-long-name-${i}`);
  assert.deepEqual(largest(), ['/long', 1000, 1000 * (4 + 16)]);
  applyTo(tree, { type: 'delete', path: '/long/a-long-name-1000' }, 2, 0);
  assert.deepEqual(largest(), ['/many', 1500, 1500 * (4 + 4)]);
});
