import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Violation } from '@meerkat/world';
import { Allowances } from '../allowances/allowances.ts';
import { checkLinkLoss } from './link-losses.ts';

test('only a wrong disk beside ZooKeeper may have another tree after a TRUNC', () => {
  const why = '1: historyDifferent 25769803780';
  assert.doesNotThrow(() => checkLinkLoss(why, true, new Allowances()));
  assert.throws(() => checkLinkLoss(why, false, new Allowances()), Violation);
});

test('a wrong disk excuses no refused packet', () => {
  assert.throws(
    () => checkLinkLoss('1: packetUnexpected 104 syncing', true, new Allowances()),
    Violation,
  );
});
