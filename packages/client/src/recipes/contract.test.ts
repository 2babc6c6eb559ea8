import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as client from '../browser.ts';
import { entries } from '../testing/contract/entries.ts';
import { assertRule, rules } from '../testing/contract/rules.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import { loadSecondCopy } from '../testing/second-copy.ts';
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

test('recipes find the changes that a server without access notices hides', async () => {
  const transport = new MemoryServer();
  transport.hasAccessNotices = false;
  for (const [name, rule] of Object.entries(rules))
    if (/ACL|forbidden, and/.test(name))
      await assertRule(rule, { address: 'one:1', transport, hidesChanges: true });
});

test('recipes treat the errors of a client from another package as their own', async () => {
  const { ZooKeeper: Client } = await loadSecondCopy();
  for (const [name, rule] of Object.entries(rules)) {
    if (!/forbidden call|waits for room|whichever reply/.test(name)) continue;
    await assertRule(rule, { address: 'one:1', transport: new MemoryServer(), Client });
  }
});

test('an error from another package is an instance of its classes, and of no other', async () => {
  type Classes = Record<string, new () => Error>;
  const own = { ...client, ...recipes } as unknown as Classes;
  const other = (await loadSecondCopy()) as unknown as Classes;
  const names = Object.keys(own).filter((name) => /^[A-Z]\w*Error$/.test(name));
  assert.notEqual(own.NoNodeError, other.NoNodeError);
  for (const name of names) {
    const error: unknown = Object.create(other[name]?.prototype as object);
    for (const type of names) {
      const isInstance = Object.prototype.isPrototypeOf.call(
        other[type]?.prototype,
        error as Error,
      );
      assert.equal(error instanceof (own[type] ?? Error), isInstance, `${name} and ${type}`);
    }
  }
  class OwnError extends client.NoNodeError {}
  assert.ok(new OwnError() instanceof OwnError && new OwnError() instanceof client.NoNodeError);
  assert.ok(!(new client.NoNodeError() instanceof OwnError));
});
