import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseTime } from './index.ts';

test('a time with its zone is read as the usual programs print it', () => {
  const texts = `
    2026-12-06T05:00Z
    2026-12-06t05:00:00z
    2026-12-06T13:00+08
    2026-12-06T10:30+0530
    2026-12-05T24:00-05:00
    2026-12-06 13:00:00+08:00
    2026-12-06T13:00:00,000999999+08:00
    2026-12-06 13:00:00.000 +0800
    2026-12-06 13:00:00 +0800 CST
    2026-12-06 13:00 GMT+08:00
    2026-12-06 05:00:00 UTC
    2026-12-06T13:00+08:00[Asia/Shanghai]
    Sun, 06 Dec 2026 05:00:00 GMT
    6 Dec 2026 00:00 -0500
    Sun Dec  6 05:00:00 UTC 2026
    Sun Dec 6 13:00:00 2026 +0800
    @1796533200`;
  for (const text of texts.trim().split('\n')) {
    assert.equal(parseTime(text, 0), Date.UTC(2026, 11, 6, 5), text);
  }
  assert.equal(parseTime('1970-01-01 00:00:01,5Z', 0), 1500);
  assert.deepEqual([parseTime('-1h30m', 5_400_007), parseTime('2s ago', 2007)], [7, 7]);
});

test('a time that is ambiguous or does not exist is refused', () => {
  const texts = `
    2026-12-06 13:00:00
    2026-12-06
    2026-12-06 13:00 CST
    2026-12-06 13:00 UTC CST
    Sun Dec  6 13:00:00 CST 2026
    2026-02-29T00:00Z
    31 Nov 2026 00:00 GMT
    2026-13-01T00:00Z
    2026-12-00T00:00Z
    2026-12-06T25:00Z
    2026-12-06T13:00.5Z
    2026-12-06T13:00+08:60
    @1796533200000
    -2h ago
    17`;
  for (const text of texts.split('\n')) assert.equal(parseTime(text, 0), undefined, text);
});
