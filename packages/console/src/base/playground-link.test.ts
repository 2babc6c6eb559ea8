import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linkToCopy } from './playground-link.ts';

const members = (voters: number, observers: number) =>
  Array.from({ length: voters + observers }, (_, index) => ({ voter: index < voters }));

test('a copy has the voters and the observers of the ensemble', () => {
  assert.equal(linkToCopy(members(3, 4), 'zh'), 'playground/#voters=3&observers=4&lang=zh');
});

test('an ensemble that is too small or too large for the playground has no copy', () => {
  assert.equal(linkToCopy(members(2, 1), 'en'), undefined);
  assert.equal(linkToCopy(members(5, 3), 'en'), undefined);
});
