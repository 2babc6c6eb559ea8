import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { checkPath, faultAt, pathFaultOf, pathFaultOffsetOf } from './paths.ts';
import { checkStringPath, isInSubtree } from './string-paths.ts';

test('a path has the same fault at the same character as a string and as bytes', async () => {
  const part = fc.constantFrom('😀', ...'///..aü\0\x1f\x7f\x9f\xa0\uf8ff\uf900\ufff0'.split(''));
  await fc.assert(
    fc.property(fc.constantFrom('', '/'), fc.array(part, { maxLength: 6 }), (start, parts) => {
      const path = start + parts.join('');
      const bytes = new TextEncoder().encode(path);
      const result = checkPath(bytes, 0, bytes.length);
      const before = new TextDecoder().decode(bytes.subarray(0, pathFaultOffsetOf(result)));
      assert.equal(checkStringPath(path), faultAt(pathFaultOf(result), before.length));
    }),
    { numRuns: 5000, seed: 1 },
  );
});

test('a subtree has its root and its descendants, but no sibling with a longer name', () => {
  const inside = ['/', '/a', '/a/b', '/ab'].filter((path) => isInSubtree(path, '/a'));
  assert.deepEqual(inside, ['/a', '/a/b']);
  assert.ok(isInSubtree('/a', '/'));
});
