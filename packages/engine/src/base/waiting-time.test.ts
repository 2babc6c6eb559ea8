import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { WaitingTime } from './waiting-time.ts';

test('the sum equals that of a timestamp for each item', async () => {
  const step = fc.record({ passedMs: fc.nat(50), added: fc.nat(5), finished: fc.nat(5) });
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const time = new WaitingTime();
      const addedMs: number[] = [];
      let [nowMs, newest, sumMs] = [1000, 2 ** 32, 0];
      time.update(newest, newest, nowMs);
      for (const { passedMs, added, finished } of [
        ...steps,
        { passedMs: 7, added: 0, finished: 1e9 },
      ]) {
        nowMs += passedMs;
        newest += added;
        addedMs.push(...new Array<number>(added).fill(nowMs));
        for (const sinceMs of addedMs.splice(0, finished)) sumMs += nowMs - sinceMs;
        time.update(newest, newest - addedMs.length, nowMs);
      }
      assert.deepEqual([time.count, time.sumMs], [newest - 2 ** 32, sumMs]);
    }),
  );
});

test('items are stuck since the last progress, and idle time does not count', () => {
  const time = new WaitingTime();
  time.update(0, 0, 0);
  assert.equal(time.stuckMs(500), 0);
  time.update(1, 0, 500);
  time.update(2, 0, 600);
  assert.equal(time.stuckMs(700), 200);
  time.update(2, 1, 800);
  assert.equal(time.stuckMs(850), 50);
});

test('the sum grows only together with the count, so no average is infinite', () => {
  const time = new WaitingTime();
  time.update(0, 0, 0);
  time.update(2, 0, 100);
  time.update(2, 0, 130);
  assert.deepEqual([time.count, time.sumMs], [0, 0]);
  time.update(2, 2, 150);
  assert.deepEqual([time.count, time.sumMs], [2, 100]);
});
