import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestEnsemble } from '@meerkat/testing';

test('an ensemble starts in less than 100 ms', async (t) => {
  const tookMs: number[] = [];
  for (let round = 0; round < 5; round++) {
    const startMs = performance.now();
    const ensemble = await TestEnsemble.start();
    t.after(() => ensemble.close());
    tookMs.push(performance.now() - startMs);
    assert.equal(ensemble.members[0]?.state, 'running');
  }
  // The fastest of several starts, since other programs may use the machine.
  assert.ok(Math.min(...tookMs) < 100, `it took ${tookMs.join(', ')} ms`);
});
