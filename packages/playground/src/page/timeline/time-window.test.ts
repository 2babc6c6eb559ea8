import assert from 'node:assert/strict';
import { test } from 'node:test';
import { windowOf } from './time-window.ts';

test('the whole recording fits into three to six round intervals', () => {
  for (const endMs of [0, 199, 200, 599, 600, 2149, 59_999, 133_000, 3_600_000]) {
    const { lengthMs, tickMs } = windowOf(0, endMs, 0);
    assert.ok(lengthMs > endMs && [3, 4, 5, 6].includes(lengthMs / tickMs), `${endMs} ms`);
    assert.match(String(tickMs), /^[125]0+$/);
  }
});

test('a zoomed window stays in place until the position leaves it', () => {
  const starts = [2000, 2999.5, 3000].map((timeMs) => windowOf(timeMs, 9000, 1000).fromMs);
  assert.deepEqual(starts, [2000, 2000, 3000]);
});
