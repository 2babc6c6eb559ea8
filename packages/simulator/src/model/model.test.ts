import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ModelRun } from '../testing/model-run.ts';
import { RulesRun } from '../testing/rules-run.ts';
import { seedRange } from '../testing/seed-range.ts';

const { first, last } = seedRange('MODEL_SEEDS', 25);

test('the server answers as the model does, through pipelining, reconnects and crashes', () => {
  for (let seed = first; seed <= last; seed++) {
    try {
      new ModelRun(seed).run(300);
    } catch (error) {
      throw new Error(`seed ${seed}: run again with MODEL_SEEDS=${seed}..${seed}`, {
        cause: error,
      });
    }
  }
});

test('the server applies the rules for clients as the model does', () => {
  const totals = { refusedWrites: 0, refusedReads: 0, withheldEvents: 0, blocks: 0 };
  for (let seed = first; seed <= last; seed++) {
    const run = new RulesRun(seed);
    try {
      run.run(600);
    } catch (error) {
      throw new Error(`seed ${seed}: run again with MODEL_SEEDS=${seed}..${seed}`, {
        cause: error,
      });
    }
    for (const [name, count] of Object.entries(run.counts)) totals[name as 'blocks'] += count;
  }
  if (last - first >= 10) assert.ok(Object.values(totals).every((count) => count > 10));
});
