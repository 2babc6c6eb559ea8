import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asZxid } from '@meerkat/protocol';
import { ExpiryChecker } from './expiry-checker.ts';

/** A session of 4 s expires at 20 s, and is answered at 21 s. It pings, except in one pause. */
function answerAfterPause(fromMs: number, untilMs: number): void {
  const checker = new ExpiryChecker();
  const session = { name: '0x1', timeoutMs: 4000, isClosing: false };
  const connection = { name: 'c1', session };
  for (let ms = 0; ms <= 21_000; ms += 1000)
    if (ms <= fromMs || ms >= untilMs) checker.onHeard(connection, ms);
  checker.onExpired('0x1', 1, 20_000);
  const write = { kind: 'closeSession' } as const;
  checker.onCommitted({ write, session: '0x1', zxid: asZxid(0x100000001) }, 20_010);
  checker.onAnswered(connection, 21_000);
}

test('a pause of a client excuses only an expiry that follows within a timeout', () => {
  assert.doesNotThrow(() => answerAfterPause(16_000, 19_000));
  assert.throws(() => answerAfterPause(2000, 5000), /disconnected before its session expires/);
});
