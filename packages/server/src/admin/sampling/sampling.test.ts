import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '@meerkat/engine';
import { LastEvents } from './last-events.ts';
import { RecentAverages, RecentRate } from './recent-averages.ts';
import { StallMonitor } from './stall-monitor.ts';

/** A clock whose timers never fire by themselves, like those of a stalled process. */
function stalledClock(): Clock & { nowMs: number } {
  const now = (): number => clock.nowMs;
  const clock = { nowMs: 0, monotonicMs: now, wallMs: now, startTimer: () => 0, cancelTimer() {} };
  return clock;
}

test('a stall is known before its timer fires, and a short delay is none', () => {
  const clock = stalledClock();
  const reported: number[] = [];
  const monitor = new StallMonitor(clock, (ms) => reported.push(ms));
  monitor.start();
  clock.nowMs = 100;
  monitor.onTimer();
  clock.nowMs = 2150;
  assert.deepEqual(monitor.between(0, 2150), { count: 1, totalMs: 2000, longestMs: 2000 });
  monitor.onTimer();
  assert.deepEqual(monitor.between(2000, 3000), { count: 1, totalMs: 150, longestMs: 150 });
  assert.deepEqual(reported, [2000]);
});

test('a burst of events does not displace an election, and the list is limited', () => {
  const clock = stalledClock();
  const events = new LastEvents(clock);
  events.add('leaderElected', { member: '2', durationMs: 5 });
  for (let i = 0; i < 100; i++) events.add('slowSync', { durationMs: 2000 - i });
  assert.deepEqual(
    events.list.map(({ kind, count, durationMs }) => `${kind} ${count} ${durationMs}`),
    ['slowSync 100 2000', 'leaderElected 1 5', 'started 1 null'],
  );
  for (; clock.nowMs < 3_600_000; clock.nowMs += 60_000) events.add('snapshotFailed');
  assert.equal(events.list.length, 20);
});

test('a recent average needs three seconds, ignores an outlier, and ends without values', () => {
  const averages = new RecentAverages();
  const after = (count: number, sum: number) => {
    averages.add([['ack', { count, sum }]]);
    return new Map(averages.values()).get('ack');
  };
  assert.deepEqual(
    [after(0, 0), after(1, 2), after(2, 902), after(3, 904)],
    [undefined, undefined, undefined, 2],
  );
  for (let second = 0; second < 9; second++) after(3, 904);
  assert.equal(after(3, 904), undefined);
});

test('a single value counts for the length of the window, and no longer', () => {
  const averages = new RecentAverages(60, 1);
  const after = (seconds: number) => {
    for (let left = seconds; left > 0; left--) averages.add([['latency', { count: 1, sum: 35 }]]);
    return [...averages.values()];
  };
  averages.add([['latency', { count: 0, sum: 0 }]]);
  assert.deepEqual(after(60), [['latency', 35]]);
  assert.deepEqual(after(1), []);
});

test('a recent rate includes bursts, and begins again after a reset', () => {
  const rate = new RecentRate();
  for (let second = 0; second < 30; second++) {
    rate.add(500 * Math.floor(second / 5), 1000 * second);
    if (second >= 10) assert.equal(rate.value, 100);
  }
  rate.add(0, 30_000);
  assert.equal(rate.value, null);
});
