import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecentMap } from './recent-map.ts';

test('a full map forgets the key that was set longest ago', () => {
  const map = new RecentMap<string, null>(3);
  const states = Array.from('abcdbefg', (key) => [...map.set(key, null).keys()].join(''));
  assert.deepEqual(states, ['a', 'ab', 'abc', 'bcd', 'cdb', 'dbe', 'bef', 'efg']);
});
