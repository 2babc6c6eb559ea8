import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ModelRun } from '../testing/model-run.ts';
import { RulesRun } from '../testing/rules-run.ts';
import { forEachSeed } from '../testing/seed-range.ts';

test('the server answers as the model does, through pipelining, reconnects and crashes', () => {
  forEachSeed('MODEL_SEEDS', 25, (seed) => new ModelRun(seed).run(300));
});

test('the server applies the rules for clients as the model does', () => {
  const totals = {
    refusedWrites: 0,
    refusedReads: 0,
    withheldEvents: 0,
    blocks: 0,
    hiddenWatches: 0,
    reservedWrites: 0,
    privateDeletions: 0,
  };
  const seeds = forEachSeed('MODEL_SEEDS', 25, (seed) => {
    const run = new RulesRun(seed);
    run.run(600);
    for (const [name, count] of Object.entries(run.counts)) totals[name as 'blocks'] += count;
  });
  if (seeds > 10)
    assert.ok(
      Object.values(totals).every((count) => count > 10),
      JSON.stringify(totals),
    );
});
