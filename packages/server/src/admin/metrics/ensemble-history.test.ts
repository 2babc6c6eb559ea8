import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { History } from '@meerkat/api';
import { joinHistories, lateMembers } from './ensemble-history.ts';

function historyOf(timesMs: number[], requests: number, latencyMs: number | null): History {
  const series = {
    requestsPerSecond: timesMs.map(() => requests),
    latencyP99Ms: timesMs.map(() => latencyMs),
  };
  return { stepSeconds: 1, timesMs, series };
}

test('rates are added, and the latency is that of the slowest member', () => {
  const idle = historyOf([1000, 2000, 3000], 0, null);
  const others = [historyOf([1400, 2600, 3400], 10, 2), historyOf([1100, 1900], 5, 7)];
  assert.deepEqual(joinHistories(idle, others, 0), {
    stepSeconds: 1,
    timesMs: [1000, 2000, 3000],
    series: { requestsPerSecond: [15, 15, 15], latencyP99Ms: [7, 7, 7] },
  });
});

test('a member that has just started shows the past of the others', () => {
  const other = historyOf([1000, 2000, 3000, 4000, 5000, 6000], 10, null);
  const { timesMs, series } = joinHistories(historyOf([6000], 1, 3), [other], 2000);
  assert.deepEqual([timesMs[0], timesMs.at(-1)], [2000, 6000]);
  assert.deepEqual([series.requestsPerSecond?.[0], series.requestsPerSecond?.at(-1)], [10, 11]);
  assert.deepEqual([series.latencyP99Ms?.[0], series.latencyP99Ms?.at(-1)], [null, 3]);
});

test('a member is named if the first points lack it, and not for a moment of delay', () => {
  const old = historyOf([1000, 2000, 3000, 4000, 5000, 6000], 10, null);
  const members = [old, historyOf([2500], 1, 1), historyOf([6000], 1, 1), null].map(
    (history, id) => ({ id, history }),
  );
  assert.deepEqual(lateMembers(old, members, 6500), [{ id: '2', sinceMs: 6000 }]);
});

test('members without points give an empty history', () => {
  assert.deepEqual(joinHistories(historyOf([], 0, 0), [historyOf([], 0, 0)], 0).timesMs, []);
});
