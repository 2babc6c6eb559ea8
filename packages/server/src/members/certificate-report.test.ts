import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverLimits } from '../base/limits.ts';
import { urgentUsers } from './certificate-report.ts';

function connection(id: string, endMs: number, dueMs: number | null = 0) {
  return { stream: { identities: [{ scheme: 'x509', id }], expiry: { endMs, dueMs } } };
}

test('a user is reported once, with the connection whose certificate ends first', () => {
  const all = [connection('a', 90), connection('a', 70), connection('a', 80)];
  const others = [connection('later', 200, 150), { stream: { identities: [] } }];
  assert.deepEqual(urgentUsers([...all, ...others], 50), [{ subject: 'a', endMs: 70, dueMs: 0 }]);
});

test('thousands of users that may have renewed do not hide one that is due', () => {
  const crowd = Array.from({ length: 20_000 }, (_, i) => connection(`pod-${i}`, 20_000 - i, null));
  const users = urgentUsers(crowd.toSpliced(9000, 0, connection('orders', 40_000)), 30_000);
  assert.equal(users.length, serverLimits.expiry.usersMax);
  assert.deepEqual(
    users.slice(0, 3).map(({ subject }) => subject),
    ['orders', 'pod-19999', 'pod-19998'],
  );
});

test('a long subject is cut', () => {
  const [user] = urgentUsers([connection('x'.repeat(9000), 1)], 5);
  assert.equal(user?.subject.length, serverLimits.expiry.subjectLengthMax + 1);
});
