import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SampledSession } from '../inquiries/questions.ts';
import { RequestRates } from './request-rates.ts';

test('a rate covers one to ten seconds since the last list, and only one connection', () => {
  const rates = new RequestRates();
  const rate = (nowMs: number, received: number | null, port = 1, connectedAtMs = 0) =>
    rates.update([{ id: '0x1', port, received, connectedAtMs } as SampledSession], nowMs)[0]
      ?.requestsPerSecond;
  assert.equal(rate(10_000, 50), 5);
  assert.equal(rate(10_010, 60), 5);
  assert.equal(rate(12_000, 250), 100);
  assert.equal(rate(20_000, 400, 2, 18_000), 200);
  assert.equal(rate(50_000, 10_400, 2, 18_000), null);
  assert.equal(rate(52_000, 10_400, 2, 18_000), 0);
  assert.equal(rate(54_000, null), null);
});
