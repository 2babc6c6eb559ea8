import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePoint } from './arguments.ts';

test('a point is a zxid, a time ago, a time with its zone, or the end', () => {
  assert.deepEqual(parsePoint('0x5000A1f14', 0), { kind: 'zxid', zxid: 0x5000a1f14 });
  assert.deepEqual(parsePoint('-1h30m', 5_400_007), { kind: 'time', timeMs: 7 });
  assert.deepEqual(parsePoint('1970-01-01T08:01+08:00', 0), { kind: 'time', timeMs: 60_000 });
  assert.deepEqual(parsePoint('1970-01-01 08:00:01+08', 0), { kind: 'time', timeMs: 1000 });
  assert.deepEqual(parsePoint('latest', 0), { kind: 'latest' });
});

test('an ambiguous or impossible point is refused', () => {
  const texts = [
    '',
    '17',
    '1h',
    '-1',
    '0x',
    '0x20000000000000',
    '2026-12-17T03:00',
    '2026-02-30T03:00Z',
  ];
  for (const text of texts) {
    assert.throws(() => parsePoint(text, 0), { code: 'commander.invalidArgument' }, text);
  }
});
