import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bootClock } from './boot-clock.ts';

function machine() {
  const ms = { monotonic: 50, date: 1_800_000_000_000, uptime: 7000, uptimeReads: 0 };
  const nowMs = bootClock({
    monotonicMs: () => ms.monotonic,
    dateMs: () => ms.date,
    uptimeMs: () => {
      ms.uptimeReads++;
      return ms.uptime;
    },
  });
  /** Advances the three clocks, and returns how far the boot clock has advanced. */
  const advance = (monotonic: number, date: number, uptime: number): number => {
    const beforeMs = nowMs();
    ms.monotonic += monotonic;
    ms.date += date;
    ms.uptime += uptime;
    return nowMs() - beforeMs;
  };
  return { ms, advance };
}

test('the clock of the client counts each suspension of its machine once', () => {
  const { advance } = machine();
  assert.equal(advance(10, 30_010, 30_010), 30_010);
  assert.equal(advance(10, 10, 10), 10);
  assert.equal(advance(0, 5000, 5000), 5000);
});

test('a jump of the date does not move the clock of the client', () => {
  const { ms, advance } = machine();
  assert.equal(advance(10, 10, 10), 10);
  assert.equal(ms.uptimeReads, 1);
  assert.equal(advance(10, 3_600_000, 10), 10);
  assert.equal(advance(10, -7_200_000, 10), 10);
});
