import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkLock } from './check-lock.ts';
import type { HolderEntry } from './lock-holders.ts';

test('holders that follow each other pass, in any order of their lines', () => {
  const turns = [turn('b', 20, 30, 'SUSPENDED'), turn('a', 0, 10), turn('a', 40, 50)];
  assert.match(checkLock(turns.flat()), /changed hands 2 times, 1 of them after/);
});

test('a holder that learns too late of its lost lock is detected', () => {
  const entries = [...turn('a', 0, 31, 'SUSPENDED'), ...turn('b', 30, 40)];
  assert.throws(() => checkLock(entries), /Two clients hold the lock: b .* while a .* 1 ms later/);
});

test('a run in which the lock never changed hands fails', () => {
  assert.throws(() => checkLock([]), /proves nothing/);
  assert.throws(() => checkLock([...turn('a', 0, 10), ...turn('a', 20, 30)]), /proves nothing/);
});

function turn(holder: string, from: number, to: number, reason = 'RELEASED'): HolderEntry[] {
  return [
    { at: from, holder, holds: true, detail: '0x1' },
    { at: to, holder, holds: false, detail: reason },
  ];
}
