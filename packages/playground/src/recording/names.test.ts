import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isClientName, memberIdOf, zxidText } from './names.ts';

test('a zxid is shown as its epoch and its counter', () => {
  assert.deepEqual([0x1_0000_000a, 0x2_0000_0000, -1].map(zxidText), ['1.10', '2.0', '0.0']);
});

test('a client cannot have the name of a member or of its host', () => {
  assert.deepEqual(['zk1', 'host1', '', 'a b', 'web-1'].filter(isClientName), ['web-1']);
  assert.deepEqual(['zk12', 'zkcli'].map(memberIdOf), [12, null]);
});
