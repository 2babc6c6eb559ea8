import assert from 'node:assert/strict';
import { test } from 'node:test';
import { InProcessServer } from '@meerkat/world/node';
import { MemoryBudget } from './memory-budget.ts';

const megabyte = 2 ** 20;

function budgetOf(memoryMegabytes: number, heapMegabytes = 1000) {
  const { replica } = new InProcessServer().start();
  const limits = { memoryBytes: memoryMegabytes * megabyte, heapBytes: heapMegabytes * megabyte };
  const budget = new MemoryBudget(replica, limits);
  budget.update();
  return { budget, state: replica.state };
}

/** Returns the number of writes that are admitted while none is applied. */
function admitted(admit: (zxid: number) => string | null): number {
  let count = 0;
  while (admit(count + 1) === null) count++;
  return count;
}

test('pending writes count, until they are applied', () => {
  const { budget, state } = budgetOf(500);
  // 80 % of the memory, without the 160 MB of the process.
  const count = admitted((zxid) => budget.admit(zxid, megabyte, null));
  assert.ok(count > 228 && count <= 240, `${count}`);
  assert.match(budget.admit(999, megabyte, null) ?? '', /memory of this server has no room/);
  assert.equal(budget.admit(999, 0, null), null);
  state.lastProcessedZxid = 999;
  assert.equal(budget.admit(1000, megabyte, null), null);
});

test('the member with the least room counts', () => {
  const { budget } = budgetOf(5000);
  const bytes = 10.5 * megabyte;
  budget.rooms.set(7, { dataBytes: bytes, aclBytes: bytes });
  budget.update();
  assert.equal(
    admitted((zxid) => budget.admit(zxid, megabyte, null)),
    10,
  );
});

test('a full heap refuses new ACLs, but neither known ones nor data', () => {
  const { budget, state } = budgetOf(5000, 24);
  const aclOf = (n: number) => [{ perms: 31, id: { scheme: 'digest', id: `user${n}:hash` } }];
  state.tree.acls.convertAcls(aclOf(0));
  const count = admitted((zxid) => budget.admit(zxid, 10, aclOf(zxid)));
  assert.ok(count > 1000 && count < 10_000, `${count}`);
  assert.match(budget.admit(1e6, 10, aclOf(-1)) ?? '', /no room for another distinct ACL/);
  assert.equal(budget.admit(1e6, megabyte, aclOf(0)), null);
});
