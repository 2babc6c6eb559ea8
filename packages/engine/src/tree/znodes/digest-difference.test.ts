import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { nodeDigest } from './digest.ts';
import { digestDifference } from './digest-difference.ts';

test('the difference of two digests follows from the differences of their stats', async () => {
  const stat = fc.tuple(
    fc.integer({ min: -(2 ** 20), max: 2 ** 20 }),
    fc.integer(),
    fc.integer(),
    fc.integer(),
  );
  await fc.assert(
    fc.property(fc.integer(), stat, stat, (prefixState, a, b) => {
      const digestOf = ([hi, lo, counter, aversion]: typeof a) =>
        nodeDigest(prefixState, 1, 2, hi * 2 ** 32 + (lo >>> 0), 3, 4, 5, counter, aversion, 6, 7);
      const difference = digestDifference(a[0] ^ b[0], a[1] ^ b[1], a[2] ^ b[2], a[3] ^ b[3]);
      assert.equal(difference, digestOf(a) ^ digestOf(b));
    }),
  );
});
