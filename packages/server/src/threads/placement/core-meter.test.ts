import assert from 'node:assert/strict';
import test from 'node:test';
import { CoreMeter } from './core-meter.ts';

/** Measures one second. All values are numbers of cores. */
function usable({ load = 1, used = 1, idle = 0, quotaCores = Number.POSITIVE_INFINITY }): number {
  let timeMs = 0;
  const meter = new CoreMeter(() => {
    timeMs += 1000;
    return { timeMs, processMs: used * timeMs, idleMs: idle * timeMs, quotaCores };
  });
  assert.equal(meter.usableCores(load), 0);
  return meter.usableCores(load);
}

test('cores stay usable when an I/O thread begins to use them', () => {
  assert.deepEqual([usable({ idle: 1 }), usable({ load: 2, used: 2 })], [2, 2]);
});

test('the time of other threads and the wait for a core are not usable', () => {
  assert.deepEqual([usable({ used: 4 }), usable({ load: 2 })], [1, 1]);
});

test('idle cores beyond the quota of a container are not usable', () => {
  assert.equal(usable({ idle: 31, quotaCores: 1.5 }), 1.5);
});
