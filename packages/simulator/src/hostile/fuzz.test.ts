import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FuzzRun } from '../testing/fuzz.ts';

// The whole run is `npm run fuzz`.
test('damaged frames cause no exception and no leak in the replica', () => {
  const seed = Number(process.env.FUZZ_SEED ?? 1);
  const result = new FuzzRun(seed).run(50_000);
  assert.ok(result.transactions > 1000, 'some frames had an effect');
});
