import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Histogram } from './histogram.ts';

test('all values of an empty histogram are zero', () => {
  const histogram = new Histogram();
  assert.equal(histogram.percentileUs(50), 0);
  assert.equal(histogram.meanUs, 0);
  assert.equal(histogram.maxUs, 0);
});

test('values up to 2047 µs are exact', () => {
  const histogram = new Histogram();
  for (let value = 1; value <= 1000; value++) histogram.record(value);
  assert.equal(histogram.percentileUs(50), 500);
  assert.equal(histogram.percentileUs(99.9), 999);
  assert.equal(histogram.percentileUs(100), 1000);
  assert.equal(histogram.minUs, 1);
  assert.equal(histogram.meanUs, 500.5);
});

test('values out of range are limited to the range', () => {
  const histogram = new Histogram();
  histogram.record(-5);
  histogram.record(1e15);
  assert.equal(histogram.minUs, 0);
  assert.equal(histogram.maxUs, 4294967295);
  assert.equal(histogram.percentileUs(100), 4294967295);
});

test('percentiles are at most 0.1 % above the exact ones', async () => {
  const values = fc.array(fc.integer({ min: 0, max: 4_000_000_000 }), { minLength: 1 });
  await fc.assert(
    fc.property(values, fc.double({ min: 0, max: 100, noNaN: true }), (latencies, percent) => {
      const histogram = new Histogram();
      for (const latency of latencies) histogram.record(latency);
      const sorted = latencies.toSorted((a, b) => a - b);
      const rank = Math.max(1, Math.ceil((sorted.length * percent) / 100));
      const exact = sorted[rank - 1] as number;
      const found = histogram.percentileUs(percent);
      assert.ok(found >= exact && found <= exact * 1.001 + 1, `${found} for ${exact}`);
    }),
  );
});

test('a cleared histogram has only the later values', () => {
  const histogram = new Histogram();
  for (const value of [1, 900_000]) histogram.record(value);
  histogram.clear();
  histogram.record(70);
  const { count, minUs, meanUs, maxUs } = histogram;
  assert.deepEqual([count, minUs, meanUs, maxUs, histogram.percentileUs(0)], [1, 70, 70, 70, 70]);
});
