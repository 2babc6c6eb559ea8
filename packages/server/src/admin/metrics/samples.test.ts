import assert from 'node:assert/strict';
import { test } from 'node:test';
import { factsOf } from '../../members/testing/member-facts.ts';
import type { LatencySteps, Sample } from '../base/sample.ts';
import { SharedSample } from '../base/shared-sample.ts';
import { HistoryRing } from './history-ring.ts';
import { labelled, prometheusText } from './prometheus-text.ts';
import { RecentQuantiles } from './recent-quantiles.ts';

/** A sample with `fast` writes of 0.25 ms and `slow` ones of 40 ms since the start. */
function sampleAt(second: number, fast = 0, slow = 0): Sample {
  const steps: LatencySteps = [
    [0.25, fast],
    [40, slow],
  ];
  return {
    timeMs: 1000 * second,
    monotonicMs: 1000 * second,
    numbers: { znode_count: second },
    summaries: { updatelatency: { count: fast + slow, sum: fast / 4 + 40 * slow, steps } },
    facts: factsOf([]),
  };
}

test('a reader gets the newest sample once, and none that is too large or incomplete', () => {
  const writer = new SharedSample(new SharedArrayBuffer(1000));
  const reader = new SharedSample(writer.memory);
  writer.write(sampleAt(100));
  writer.write(sampleAt(2));
  assert.equal(writer.write({ ...sampleAt(3), numbers: { ['x'.repeat(1000)]: 1 } }), false);
  assert.deepEqual([reader.readNew(), reader.readNew()], [sampleAt(2), null]);
  Atomics.add(new Int32Array(writer.memory), 0, 1);
  assert.equal(reader.readNew(), null);
});

test('a point covers only its own step, also after a pause and after a reset', () => {
  const ring = new HistoryRing(1, 10);
  const samples = [
    sampleAt(0, 0, 500),
    sampleAt(1, 98, 502),
    sampleAt(2, 98, 502),
    sampleAt(6, 138, 502),
    sampleAt(7, 0, 3),
  ];
  for (const sample of samples) ring.add(sample);
  assert.deepEqual(ring.read(['requestsPerSecond', 'latencyP50Ms', 'latencyP99Ms'], 0).series, {
    requestsPerSecond: [100, 0, 10, 3],
    latencyP50Ms: [0.25, null, 0.25, 40],
    latencyP99Ms: [40, null, 0.25, 40],
  });
});

test('the history keeps its last points in ascending order, also if the clock is set back', () => {
  const ring = new HistoryRing(60, 180);
  for (let second = 0; second <= 310; second++) ring.add(sampleAt(second));
  assert.deepEqual(ring.read(['znodes'], 0).series, { znodes: [180, 240, 300] });
  assert.deepEqual(ring.read([], 240_000).timesMs, [300_000]);
  ring.add({ ...sampleAt(360), timeMs: 250_000 });
  assert.deepEqual(ring.read([], 0).timesMs, [240_000, 250_000]);
});

test('quantiles remember a latency for one minute, and have forgotten it after two', () => {
  const quantiles = new RecentQuantiles();
  const medians = Array.from({ length: 180 }, (_, second) => {
    quantiles.add(sampleAt(second, second, second >= 59 ? 1000 : 0));
    return quantiles.of('updatelatency')[0]?.[1];
  });
  assert.deepEqual(
    [0, 58, 59, 119, 179].map((second) => medians[second]),
    [Number.NaN, 0.25, 40, 40, 0.25],
  );
});

test('the series of a metric are written together, with escaped labels', () => {
  const numbers = { 'a{x="1"}': 1, b_total: 2, [labelled('a', 'x', 'C:\\"\n')]: 3 };
  const text = prometheusText({ numbers, summaries: {} }, new RecentQuantiles());
  assert.equal(
    text.replace(/# HELP.*\n/g, ''),
    '# TYPE a gauge\na{x="1"} 1\na{x="C:\\\\\\"\\n"} 3\n# TYPE b_total counter\nb_total 2\n',
  );
});
