import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Acl, ErrorCode, type Id, Perms } from '@meerkat/protocol';
import { fixupAcl } from './access.ts';
import { addressMatches, isValidAddressExpression } from './addresses.ts';
import { testSchemes } from './testing/test-schemes.ts';

const schemes = testSchemes();

const caller: readonly Id[] = [
  { scheme: 'ip', id: '10.1.2.3' },
  { scheme: 'digest', id: 'user:hash' },
];

function entry(scheme: string, id: string, perms: number = Perms.all): Acl {
  return { perms, id: { scheme, id } };
}

test('an ip entry matches an address or a prefix, in IPv4 and IPv6', () => {
  const matches: readonly [string, string, boolean][] = [
    ['10.1.2.3', '10.1.2.3', true],
    ['10.1.2.3', '10.1.2.4', false],
    ['10.1.2.3', '10.1.0.0/16', true],
    ['10.2.2.3', '10.1.0.0/16', false],
    ['10.1.2.3', '0.0.0.0/0', true],
    ['10.1.2.3', '10.1.2.2/31', true],
    ['10.1.2.4', '10.1.2.2/31', false],
    ['10.1.2.3', '10.1.2.3/32', true],
    ['10.1.2.3', '10.1.2.3/33', false],
    ['10.1.2.3', '10.1.2.3/-1', false],
    ['10.1.2.3', '10.1.2', false],
    ['10.1.2.3', '10.1.2.3.4', false],
    ['10.1.2.3', '10.1.2.256', false],
    ['10.1.2.3', '', false],
    ['10.1.2.3', '/', false],
    ['10.1.2.3', '10.1.2.3/8/8', false],
    ['::1', '::1', true],
    ['0:0:0:0:0:0:0:1', '::1', true],
    ['2001:db8::42', '2001:db8::/32', true],
    ['2001:db9::42', '2001:db8::/32', false],
    ['2001:db8:0:0:1::', '2001:0db8::1:0:0:0', true],
    ['fe80::1%eth0', 'fe80::/10', true],
    ['2001:db8::42', '2001:db8::42/129', false],
    ['2001:db8::42', '2001::db8::42', false],
    ['2001:db8::42', '10.0.0.0/0', false],
    ['10.1.2.3', '::/0', false],
    ['::ffff:10.1.2.3', '10.1.0.0/16', true],
  ];
  for (const [address, expression, expected] of matches) {
    assert.equal(addressMatches(address, expression), expected, `${address} in ${expression}`);
  }
});

test('an ip entry with an invalid address expression is refused', () => {
  for (const good of ['1.2.3.4', '1.2.3.4/0', '1.2.3.4/32', '::', '::1/128', 'fe80::1:2']) {
    assert.ok(isValidAddressExpression(good), good);
  }
  for (const bad of ['', '1.2.3', '1.2.3.4/33', '1.2.3.4/', 'a.b.c.d', '::1/129', ':::', '1:2']) {
    assert.ok(!isValidAddressExpression(bad), bad);
  }
});

test("an ACL is stored without duplicates, with auth replaced by the client's identities", () => {
  const fixed = fixupAcl(
    [entry('auth', ''), entry('auth', ''), entry('ip', '1.2.3.4')],
    caller,
    schemes,
  );
  assert.deepEqual(fixed, {
    error: ErrorCode.ok,
    acl: [entry('digest', 'user:hash'), entry('ip', '1.2.3.4')],
  });
});

test('an empty ACL and an unknown scheme are invalid', () => {
  const bad: readonly (readonly Acl[] | null)[] = [
    null,
    [],
    [entry('world', 'client')],
    [entry('digest', 'user')],
    [entry('digest', 'a:b:c')],
    [entry('digest', 'a:')],
    [entry('ip', 'here')],
    [entry('super', '')],
    [entry('unknown', 'id')],
    [entry('world', 'anyone'), entry('sasl', 'user')],
  ];
  for (const acl of bad) {
    assert.equal(fixupAcl(acl, caller, schemes).error, ErrorCode.invalidAcl, JSON.stringify(acl));
  }
  assert.equal(fixupAcl([entry('auth', '')], [], schemes).error, ErrorCode.invalidAcl);
  assert.equal(
    fixupAcl([entry('digest', 'user:h')], caller, new Map()).error,
    ErrorCode.invalidAcl,
  );
});

test('the identities that auth stands for are limited', () => {
  const many = Array.from({ length: 1000 }, (_, i) => ({ scheme: 'digest', id: `user${i}:hash` }));
  const acl = Array.from({ length: 1000 }, (_, i) => entry('auth', '', i));
  assert.equal(fixupAcl(acl.slice(0, 10), many, schemes).error, ErrorCode.ok);
  assert.equal(fixupAcl(acl, many, schemes).error, ErrorCode.invalidAcl);
});

test('an address with a malformed number of bits matches no client', () => {
  for (const bits of ['', ' ', '0x0', '0e0']) {
    assert.equal(addressMatches('192.0.2.1', `10.0.0.0/${bits}`), false, bits);
  }
});

test('an ip entry cannot be padded to make each check of it slow', () => {
  assert.ok(isValidAddressExpression('fe80:0000:0000:0000:0000:0000:0000:0001%enp0s31f6/128'));
  for (const padded of [`::1${'%'.repeat(1000)}`, `::1/${'0'.repeat(1000)}`]) {
    assert.ok(!isValidAddressExpression(padded));
    assert.ok(!addressMatches('::1', padded));
  }
});
