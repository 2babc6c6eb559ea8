import assert from 'node:assert/strict';
import test from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { ServerCounters } from './server-counters.ts';

test('every operation code has a count of its own, until a reset', () => {
  const counters = new ServerCounters();
  const codes = Object.values(OpCode);
  const counts = (): number[] => codes.map((code) => counters.operationCount(code));
  for (const [index, code] of codes.entries()) {
    for (let i = 0; i <= index; i++) counters.countOperation(code);
  }
  assert.deepEqual(
    counts(),
    codes.map((_, index) => index + 1),
  );
  counters.reset();
  assert.deepEqual(
    counts(),
    codes.map(() => 0),
  );
});
