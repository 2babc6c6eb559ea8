import assert from 'node:assert/strict';
import { test } from 'node:test';
import { entries } from '../testing/contract/entries.ts';
import { assertRule, rules } from '../testing/contract/rules.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import * as recipes from './index.ts';

test('every exported recipe has an entry in the contract', () => {
  const classes = Object.keys(recipes).filter(
    (name) => /^[A-Z]/.test(name) && !name.endsWith('Error'),
  );
  assert.deepEqual(
    classes.filter((name) => !(name in entries)),
    [],
  );
});

for (const [name, rule] of Object.entries(rules)) {
  test(name, () => assertRule(rule, { address: 'one:1', transport: new MemoryServer() }));
}
