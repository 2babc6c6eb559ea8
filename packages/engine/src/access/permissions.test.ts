import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Acl, type Id, Perms } from '@meerkat/protocol';
import { Permissions } from './permissions.ts';
import { testSchemes } from './testing/test-schemes.ts';

const permissions = new Permissions(testSchemes(), { skipAcl: false });
const isPermitted = permissions.isPermitted.bind(permissions);

const anyone: Id = { scheme: 'world', id: 'anyone' };
const caller: readonly Id[] = [
  { scheme: 'ip', id: '10.1.2.3' },
  { scheme: 'digest', id: 'user:hash' },
];

function entry(scheme: string, id: string, perms: number = Perms.all): Acl {
  return { perms, id: { scheme, id } };
}

test('one entry with one of the permissions is enough', () => {
  const acl = [entry('digest', 'user:hash', Perms.read), entry('ip', '10.1.2.3', Perms.write)];
  assert.ok(isPermitted(acl, Perms.read, caller));
  assert.ok(isPermitted(acl, Perms.write, caller));
  assert.ok(isPermitted(acl, Perms.read | Perms.admin, caller));
  assert.ok(!isPermitted(acl, Perms.admin, caller));
  assert.ok(!isPermitted(acl, Perms.read, [{ scheme: 'digest', id: 'user:other' }]));
});

test('a long ACL grants the same as a short one, with and without the cache', () => {
  const others = Array.from({ length: 1000 }, (_, i) =>
    entry('ip', `192.168.${i >> 8}.${i & 255}`),
  );
  const acl = [
    ...others,
    entry('digest', 'user:hash', Perms.read),
    entry('ip', '10.1.2.3', Perms.write),
  ];
  const other: readonly Id[] = [{ scheme: 'ip', id: '10.9.9.9' }];
  for (let i = 0; i < 3; i++) {
    assert.ok(isPermitted(acl, Perms.read, caller));
    assert.ok(isPermitted(acl, Perms.write | Perms.admin, caller));
    assert.ok(!isPermitted(acl, Perms.admin, caller));
    assert.ok(!isPermitted(acl, Perms.all, other));
    assert.ok(isPermitted(acl, Perms.read, [...other, ...caller]));
    assert.ok(isPermitted(acl, Perms.all, [{ scheme: 'super', id: '' }]));
  }
});

test('world, super and an empty ACL grant everything', () => {
  assert.ok(isPermitted([{ perms: Perms.read, id: anyone }], Perms.read, []));
  assert.ok(!isPermitted([{ perms: Perms.read, id: anyone }], Perms.write, caller));
  assert.ok(isPermitted([entry('digest', 'x:y')], Perms.admin, [{ scheme: 'super', id: '' }]));
  assert.ok(isPermitted([], Perms.admin, []));
});

test('the cost of a check does not grow with the product of entries and identities', () => {
  let reads = 0;
  const counted = (scheme: string, id: string): Id => ({
    scheme,
    get id() {
      reads++;
      return id;
    },
  });
  const acl = (count: number): Acl[] =>
    Array.from({ length: count }, (_, i) => ({
      perms: Perms.read,
      id: counted('digest', `${i}:`),
    }));
  const ids = Array.from({ length: 1000 }, (_, i) => counted('digest', `${-i - 1}:`));
  for (const entries of [acl(100), acl(20_000)]) {
    reads = 0;
    for (let i = 0; i < 100; i++) assert.ok(!isPermitted(entries, Perms.read, ids));
    assert.ok(reads <= 4 * (entries.length + ids.length), `${reads} identities were read`);
  }
  // The client proves another identity before each of its requests.
  const long = acl(20_000);
  reads = 0;
  for (let i = 1; i <= 100; i++) assert.ok(!isPermitted(long, Perms.read, ids.slice(0, i)));
  assert.ok(reads <= 4 * long.length, `${reads} identities were read`);
});

test('the entries of a long ACL are matched with an identity once', () => {
  let calls = 0;
  const provider = {
    scheme: 'prefix',
    authenticate: () => null,
    isValid: () => true,
    matches(id: string, aclId: string) {
      calls++;
      return id.startsWith(aclId);
    },
  };
  const own = new Permissions(testSchemes({}, [provider]), { skipAcl: false });
  const acl = Array.from({ length: 1000 }, (_, i) => entry('prefix', `${i}/`, Perms.read));
  for (let i = 0; i < 100; i++) {
    assert.ok(own.isPermitted(acl, Perms.read, [{ scheme: 'prefix', id: '7/a' }]));
    assert.ok(!own.isPermitted(acl, Perms.write, [{ scheme: 'prefix', id: '7/a' }]));
  }
  assert.equal(calls, acl.length);
});

test('direct comparison, search and index agree for every scheme', () => {
  const schemes = testSchemes({ saslEnabled: true, x509Enabled: true, anySaslUserId: 'any' });
  const own = new Permissions(schemes, { skipAcl: false });
  const cases = [
    ['sasl', 'bob', entry('sasl', 'bob'), true],
    ['sasl', 'bob', entry('sasl', 'ann'), false],
    ['sasl', 'bob', entry('sasl', 'any'), true],
    ['sasl', 'any', entry('sasl', 'bob'), false],
    ['sasl', 'super', entry('sasl', 'ann'), true],
    ['sasl', 'super', entry('x509', 'CN=a'), false],
    ['sasl', 'CN=a', entry('x509', 'CN=a'), false],
    ['x509', 'CN=a', entry('sasl', 'any'), false],
    ['x509', 'CN=a', entry('x509', 'CN=a'), true],
    ['x509', 'CN=a', entry('x509', 'cn=a'), false],
    ['unknown', 'a', entry('unknown', 'a'), false],
  ] as const;
  for (const [scheme, id, tested, expected] of cases) {
    for (const length of [0, 10, 100]) {
      const acl = [...Array.from({ length }, (_, i) => entry('digest', `${i}:x`)), tested];
      const actual = own.isPermitted(acl, Perms.read, [...caller, { scheme, id }]);
      assert.equal(actual, expected, `${scheme}:${id} for ${tested.id.id} after ${length}`);
    }
  }
});
