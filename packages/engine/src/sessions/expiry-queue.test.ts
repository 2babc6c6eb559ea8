import assert from 'node:assert/strict';
import test from 'node:test';
import { ExpiryQueue } from './expiry-queue.ts';
import { Session } from './session.ts';

test('a long turn is a pause, although other sessions are touched in it', () => {
  const queue = new ExpiryQueue(1000);
  const [unread, busy] = [new Session(0, 1, 2000), new Session(0, 2, 2000)];
  queue.start(0, 100);
  queue.touch(unread, 0, 2000);
  for (let nowMs = 0; nowMs <= 4000; nowMs += 20) queue.touch(busy, nowMs, 20_000);
  assert.equal(queue.takeExpired(4000), null);
  for (let nowMs = 4100; nowMs < 6500; nowMs += 100) assert.equal(queue.takeExpired(nowMs), null);
  assert.equal(queue.takeExpired(6500), unread);
});
