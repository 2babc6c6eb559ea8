import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DialBackoff } from './dial-backoff.ts';

const leader = { host: 'zk1', port: 3888 };

/** Tries twice a second for three minutes, and returns the number of dials. */
function dialsOf(backoff: DialBackoff): number {
  let dials = 0;
  for (let nowMs = 0; nowMs < 180_000; nowMs += 500) {
    if (backoff.isPaused(leader, nowMs)) continue;
    dials++;
    backoff.onHandshake(leader, nowMs);
  }
  return dials;
}

test('a member that is turned away dials less and less often, until a member dials it', () => {
  const backoff = new DialBackoff();
  backoff.isTurnedAway = () => true;
  assert.equal(dialsOf(backoff), 14);
  assert.equal(backoff.isPaused(leader, 180_000), true);
  assert.equal(backoff.isPaused({ ...leader, host: 'zk2' }, 180_000), false);
  backoff.onDialled(180_000);
  assert.equal(backoff.isPaused(leader, 180_000), false);
  backoff.onHandshake(leader, 210_000);
  assert.equal(backoff.isPaused(leader, 210_000), false);
});

test('new certificates end the pause', () => {
  const backoff = new DialBackoff();
  backoff.isTurnedAway = () => true;
  dialsOf(backoff);
  backoff.credentials = () => 'renewed';
  assert.equal(backoff.isPaused(leader, 180_000), false);
});

test('the dials of any other member have no pause', () => {
  assert.equal(dialsOf(new DialBackoff()), 360);
});
