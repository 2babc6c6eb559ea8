import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ruleOf } from './rule-form.ts';

test('a client is taken in each form that the console shows', () => {
  for (const [typed, client] of Object.entries({
    ' 10.0.3.7 ': 'ip:10.0.3.7',
    '10.0.3.7:52110': 'ip:10.0.3.7',
    '10.0.3.0/24': 'ip:10.0.3.0/24',
    'ip:10.0.3.0/24': 'ip:10.0.3.0/24',
    '[::1]:52110': 'ip:::1',
    'ip:::1': 'ip:::1',
    'fe80::/10': 'ip:fe80::/10',
    '0:0:0:0:0:0:0:1': 'ip:0:0:0:0:0:0:0:1',
    'sasl:zk/1': 'sasl:zk/1',
    'x509:CN=a b (superuser)': 'x509:CN=a b',
  })) {
    assert.equal(ruleOf('block', typed, {}).client, client);
  }
  assert.throws(() => ruleOf('block', 'orders', {}), /“orders” is no address or user/);
});

test('numbers are taken with the units that the console shows', () => {
  const durations = ['10', '10m', '10 min', '10 minutes', '600 s', '600 seconds', '10 分钟'].map(
    (durationMs) => ruleOf('block', 'digest:a', { durationMs }).durationMs,
  );
  assert.deepEqual(new Set(durations), new Set([600_000]));
  const texts = { requestsPerSecond: '1,500 requests/s', bytesPerSecond: '1.5 MB/s' };
  const { requestsPerSecond, bytesPerSecond } = ruleOf('limit', 'digest:a', texts);
  assert.deepEqual([requestsPerSecond, bytesPerSecond], [1500, 1_500_000]);
});

test('a number that could mean something else is refused with its text', () => {
  for (const text of ['0', '-1', '0.4', '1,5', '10m', '1e3', '0x', '9'.repeat(30)]) {
    for (const name of ['requestsPerSecond', 'bytesPerSecond']) {
      assert.throws(() => ruleOf('limit', 'digest:a', { [name]: text }), /^Error: “.*” is no /);
    }
  }
});

test('a confinement needs a subtree, which may be one to read', () => {
  for (const write of ['', ' , '])
    assert.throws(() => ruleOf('confine', 'digest:a', { write }), /Name a subtree/);
  assert.deepEqual(ruleOf('confine', 'digest:a', { read: '/a' }).read, ['/a']);
});
