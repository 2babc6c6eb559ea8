import assert from 'node:assert/strict';
import test from 'node:test';
import { ModelHistory } from './model-history.ts';
import { SessionChecker } from './session-checker.ts';
import { SessionRecord } from './session-record.ts';
import { TouchedSessions } from './touched-sessions.ts';

/**
 * Checks a session of 4000 ms, with ticks of 2000 ms, that ends at `endMs` while there are no
 * faults.
 */
function check(answeredMs: readonly number[], endMs: number, ledSinceMs = 0, firstMs = 4000): void {
  const clock = { monotonicMs: () => endMs };
  const checker = new SessionChecker(
    new ModelHistory(),
    clock,
    new TouchedSessions([], 2000),
    2000,
  );
  checker.calmSinceMs = 0;
  const record = new SessionRecord('');
  record.name = '0x1';
  record.granted(firstMs, 0);
  record.granted(4000, 1);
  checker.watch(record);
  for (const ms of answeredMs) record.answered(ms);
  checker.onEnded('0x1', 0x100000001, endMs, ledSinceMs);
}

test('a client that is back after its whole timeout can expire before its leader knows: seed 340', () => {
  check([100_163, 102_261, 107_842], 108_124);
});

test('a session with three requests per session timeout does not expire', () => {
  assert.throws(
    () => check([100_000, 101_333, 102_666, 104_000], 104_100),
    /a session does not expire while its client is active/,
  );
});

test('a session does not expire within a timeout of a packet that the leader must know of', () => {
  assert.throws(
    () => check([100_000], 103_800),
    /a session does not expire while its client is active/,
  );
  assert.throws(
    () => check([90_000, 100_000], 102_500),
    /a session does not expire while its client is active/,
  );
  check([100_000], 104_000);
});

test('only a leader that came after the last request may count the first timeout', () => {
  check([100_000], 103_100, 100_050, 3000);
  assert.throws(() => check([100_000], 102_600, 100_050, 3000), /does not expire/);
  assert.throws(() => check([100_000], 103_100, 99_950, 3000), /does not expire/);
});

test('a short timeout counts only until the client is connected with a longer one', () => {
  const record = new SessionRecord('');
  record.granted(4000, 0);
  record.granted(30_000, 50_000);
  assert.equal(record.shortestTimeoutSince(49_000), 4000);
  assert.equal(record.shortestTimeoutSince(51_000), 30_000);
});

test('earlier activity of a session still counts after many later replies', () => {
  const burst = Array.from({ length: 5000 }, (_, i) => 103_000 + i / 10);
  assert.throws(
    () => check([100_500, ...burst], 103_600),
    /a session does not expire while its client is active/,
  );
});
