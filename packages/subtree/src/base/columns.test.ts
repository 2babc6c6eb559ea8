import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deserialize, serialize } from 'node:v8';
import { packed, unpacked } from './columns.ts';

test('records of any shape return from their serialized columns', () => {
  const acl = [{ perms: 1, id: { scheme: 'world', id: 'anyone' } }];
  const bytes = Uint8Array.of(0, 1, 2, 3, 4);
  const rows = [
    { path: '/a', content: { data: bytes.subarray(1, 3), acl } },
    { path: '/b', from: null, to: new Uint8Array(), isEarly: false },
    {},
    { path: '/c', content: { data: null, acl, lifetime: { ttlMs: 5 } } },
    { path: '/d', from: acl, to: bytes, zxid: Number.NaN },
  ];
  assert.deepEqual(unpacked(deserialize(serialize(packed(rows)))), rows);
  assert.deepEqual(unpacked(packed([])), []);
});

test('a field that is undefined does not return', () => {
  const rows = [{ data: undefined }, { data: null }];
  assert.deepEqual(unpacked(packed(rows)), [{}, { data: null }]);
});
