import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientExpiryOf, dueMsOf } from './expiry-rules.ts';

const dayMs = 86_400_000;
const init = 'CN=Meerkat clients CA 0a1b2c3d';

function lifetime(days: number, issuer = 'CN=Company CA') {
  return { subject: 'CN=orders', issuer, startMs: 0, endMs: days * dayMs };
}

const dueDays = (days: number, issuer?: string) => days - dueMsOf(lifetime(days, issuer)) / dayMs;

test('a certificate is due for 30 days at most, and long after an automatic renewal', () => {
  assert.deepEqual([dueDays(3650), dueDays(365), dueDays(90), dueDays(5)], [30, 30, 9, 0.5]);
});

test('a certificate of meerkat init is due for at least a week', () => {
  assert.deepEqual([dueDays(365, init), dueDays(30, init), dueDays(1, init)], [30, 7, 7]);
});

test('a short-lived certificate of a client counts only if it was due when the client connected', () => {
  const dueDay = (day: number, days: number, issuer?: string) => {
    const { dueMs } = clientExpiryOf(lifetime(days, issuer), day * dayMs);
    return dueMs === null ? null : dueMs / dayMs;
  };
  assert.deepEqual([dueDay(60, 90), dueDay(85, 90)], [null, 81]);
  assert.deepEqual([dueDay(0, 365), dueDay(0, 30, init)], [335, 23]);
});
