import assert from 'node:assert/strict';
import { test } from 'node:test';
import { configDifference } from './config-difference.ts';
import { parseQuorumConfig } from './quorum-config.ts';

const lines = 'server.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888:3888\n';
const between = (here: string, there: string): string | null =>
  configDifference(parseQuorumConfig(lines + here), parseQuorumConfig(lines + there));

test('lists with other groups or weights differ', () => {
  assert.equal(
    between('', 'group.1=1:2:3'),
    'server.1 is in no group here and in group 1 with weight 1 there',
  );
  assert.equal(
    between('group.1=1:2:3\nweight.2=0', 'group.1=1:2:3'),
    'server.2 is in group 1 with weight 0 here and in group 1 with weight 1 there',
  );
});

test('a weight of 1 is the same as none', () => {
  assert.equal(between('group.1=1:2:3\nweight.2=1', 'group.1=1:2:3'), null);
});
