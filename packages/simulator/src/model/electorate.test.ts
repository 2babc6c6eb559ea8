import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Electorate } from './electorate.ts';
import { readMembers } from './model-members.ts';

const lines = [1, 2, 3, 4, 5].map((id) => {
  return `server.${id}=host${id}:2888:3888:${id === 5 ? 'observer' : 'participant'};0.0.0.0:2181`;
});

function electorate(...more: readonly string[]): Electorate {
  return new Electorate(readMembers([...lines, ...more, 'version=0'].join('\n')));
}

test('without groups more than half of the voters decide', () => {
  const plain = electorate();
  assert.equal(plain.isQuorum([1, 2, 3]), true);
  assert.equal(plain.isQuorum([1, 2, 5]), false);
  assert.deepEqual([plain.canMiss([4]), plain.canMiss([3, 4])], [true, false]);
});

test('an oracle decides for two voters only if it has chosen one of them', () => {
  const oracle = { chosenId: 2 };
  const pair = new Electorate(readMembers(lines.slice(0, 2).join('\n')), oracle);
  const quorums = () => [[1], [2], [3], [1, 3], [1, 2]].filter((ids) => pair.isQuorum(ids));
  assert.deepEqual(quorums(), [[2], [1, 2]]);
  oracle.chosenId = 3;
  assert.deepEqual(quorums(), [[1, 2]]);
});

test('with groups more than half of the weight of more than half of the groups decides', () => {
  const grouped = electorate('group.1=1:2', 'group.2=3', 'group.3=4', 'weight.1=3', 'weight.4=0');
  // Group 3 has no weight, so both others are needed; server 1 is more than half of its group.
  assert.equal(grouped.isQuorum([1, 3]), true);
  assert.equal(grouped.isQuorum([2, 3, 4]), false);
  assert.deepEqual([grouped.canMiss([2, 4]), grouped.canMiss([3])], [true, false]);
});
