import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { PathMap, PathSet } from './path-map.ts';

/** Keys that share their first pieces, and end at the border of a piece or near it. */
const key = fc
  .tuple(
    fc.constantFrom('a', 'b'),
    fc.constantFrom(0, 16_381, 16_382, 32_764, 32_765, 50_000),
    fc.constantFrom('', 'x', 'y'),
  )
  .map(([first, length, last]) => first + 'n'.repeat(length) + last);

const steps = fc.array(fc.tuple(fc.constantFrom('set', 'set', 'delete'), key, key), {
  size: 'medium',
});

test('a PathMap has the entries and the order of a Map, for keys of any length', async () => {
  await fc.assert(
    fc.property(steps, (all) => {
      const [map, model] = [new PathMap<number>(), new Map<string, number>()];
      for (const [at, [step, changed, other]] of all.entries()) {
        if (step === 'set') for (const each of [map, model]) each.set(changed, at);
        else assert.equal(map.delete(changed), model.delete(changed));
        assert.deepEqual([map.get(other), map.has(other)], [model.get(other), model.has(other)]);
      }
      assert.deepEqual([map.size, ...map], [model.size, ...model]);
      assert.deepEqual([...new PathSet(map.keys())], [...model.keys()]);
    }),
    { seed: 1 },
  );
});

test('a PathSet gives no Map a key that V8 hashes by its length', (t) => {
  const set = t.mock.method(Map.prototype, 'set');
  const paths = new PathSet(['n'.repeat(16_384), 'n'.repeat(100_000)]);
  const keys = set.mock.calls.map((call) => call.arguments[0]);
  set.mock.restore();
  assert.equal(paths.size, 2);
  assert.ok(keys.length > 0);
  assert.ok(keys.every((each) => typeof each !== 'string' || each.length <= 16_383));
});
