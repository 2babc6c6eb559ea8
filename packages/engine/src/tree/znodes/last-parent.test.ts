import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, utf8 } from '@meerkat/protocol';
import { defaultOptions } from '../testing/tree-testing.ts';
import { Tree, ZnodeChange } from '../tree.ts';

test('the parent of the last creation is not used after a deletion or a reset', () => {
  const tree = new Tree(defaultOptions);
  const create = (path: string) => tree.createNode(ZnodeChange.of(path, null));
  for (const remove of [() => tree.deleteNode(utf8('/a'), 0, 2, 1), () => tree.reset()]) {
    create('/a');
    assert.equal(create('/a/b'), ErrorCode.ok);
    remove();
    assert.equal(create('/a/c'), ErrorCode.noNode);
  }
});
