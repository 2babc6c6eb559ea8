import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SharedRuns } from './shared-runs.ts';

test('callers that need a new result share the run after the current one, also after a failure', async () => {
  let count = 0;
  const runs = new SharedRuns(() =>
    ++count === 1 ? Promise.reject(new Error()) : Promise.resolve(count),
  );
  const results = [runs.next(), runs.current(), runs.next(), runs.next()];
  assert.deepEqual(await Promise.all(results.map((result) => result.catch(() => 1))), [1, 1, 2, 2]);
  assert.equal(await runs.next(), 3);
});
