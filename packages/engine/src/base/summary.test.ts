import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { LatencySummary, Summary, stepStartMs } from './summary.ts';

test('an empty summary has 0 for every value', () => {
  const { count, sum, min, max } = new Summary();
  assert.deepEqual([count, sum, min, max], [0, 0, 0, 0]);
  assert.equal(new LatencySummary().quantile(0.5), 0);
});

test('quantiles equal those of the sorted times, within 64 ms above a second', async () => {
  const times = fc.array(fc.integer({ min: 0, max: 60_000 }), { minLength: 1, maxLength: 200 });
  await fc.assert(
    fc.property(times, fc.constantFrom(0.5, 0.95, 0.99, 0.999), (values, share) => {
      const summary = new LatencySummary();
      for (const value of values) summary.add(value);
      const sorted = [...values].sort((a, b) => a - b);
      const exact = sorted[Math.ceil(values.length * share) - 1] ?? -1;
      const told = summary.quantile(share);
      if (exact < 1024) assert.equal(told, exact);
      else assert.ok(told <= exact && exact - told < 64, `${told} for ${exact}`);
      assert.equal(summary.count, values.length);
      assert.equal(summary.min, sorted[0]);
      assert.equal(summary.max, sorted.at(-1));
      assert.equal(
        summary.sum,
        values.reduce((sum, value) => sum + value, 0),
      );
    }),
  );
});

test('a time counts in the step that contains it, which is 1/16 ms wide below 16 ms', () => {
  for (const valueMs of [0, 0.06, 0.07, 0.3, 15.99, 16, 17.5, 1023.9, 1024, 60_000]) {
    const summary = new LatencySummary();
    summary.add(valueMs);
    const step = summary.steps.indexOf(1);
    assert.ok(stepStartMs(step) <= valueMs && valueMs < stepStartMs(step + 1), `${valueMs}`);
    if (valueMs < 16) assert.equal(stepStartMs(step + 1) - stepStartMs(step), 1 / 16);
  }
});

test('times beyond the last step are counted, and a reset removes them', () => {
  const summary = new LatencySummary();
  summary.add(10_000_000);
  assert.equal(summary.quantile(0.5), 1023 * 64);
  summary.reset();
  summary.add(3);
  assert.equal(summary.quantile(0.999), 3);
  assert.deepEqual([summary.count, summary.max], [1, 3]);
});
