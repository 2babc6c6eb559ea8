import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkSpelling, countConnections } from './rule-clients.ts';

test('a subject that no certificate can have is refused', () => {
  for (const name of [
    'orders',
    'CN = orders',
    'cn=orders',
    'CN=orders ',
    ' CN=orders',
    'O=Acme, CN=orders',
    '/O=Acme/CN=orders',
    'subject=CN=orders',
    'CN="orders"',
    'CN=orders,O=Acme, Inc.',
    'CN=Zo\\C3\\AB',
    'emailAddress=a@example.org,CN=orders',
  ]) {
    assert.throws(() => checkSpelling(`x509:${name}`), /expected a subject as in/, name);
  }
});

test('the subjects of certificates, and other clients, are accepted', () => {
  for (const client of [
    'x509:CN=orders',
    'x509:CN=Zoë  Doe+UID=7,O=Acme\\, Inc.,DC=example',
    'x509:CN=\\ a\\=b\\ ,OU=',
    'x509:1.2.840.113549.1.9.1=#1603614062,CN=*.example.org',
    'sasl:orders',
  ]) {
    assert.doesNotThrow(() => checkSpelling(client), client);
  }
});

const sessions = [
  { state: 'connected' as const, address: '10.0.3.7', users: ['x509:CN=orders,O=Acme'] },
  { state: 'connected' as const, address: '10.0.3.8', users: ['sasl:kafka', 'digest:Ann'] },
  { state: 'disconnected' as const, address: '10.0.3.9', users: ['sasl:kafka'] },
];

test('a rule meets the connections of its user, address or network', () => {
  const clients = ['ip:10.0.3.0/24', 'ip:10.0.3.7', 'sasl:kafka', 'x509:CN=new', 'digest:ann'];
  assert.deepEqual(
    clients.map((client) => countConnections(client, sessions)),
    [2, 1, 1, 0, 0],
  );
});

test('a name that differs from a user only in order, case or spaces is refused', () => {
  for (const client of ['x509:O=Acme,CN=orders', 'x509:CN=Orders,O=Acme', 'sasl: kafka']) {
    assert.throws(() => countConnections(client, sessions), /would not match the user/, client);
  }
});
