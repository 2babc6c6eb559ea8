import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GrowthKind } from '@meerkat/engine';
import type { Acl } from '@meerkat/protocol';
import { InProcessServer } from '@meerkat/world/node';
import { MemoryBudget, roomAfterRestart } from './memory-budget.ts';

const megabyte = 2 ** 20;

/** A server that has measured `usedMegabytes`, and applies no write. */
function serverWith(usedMegabytes: number, { memory = 1000, heap = 1000, others = 0 } = {}) {
  const { replica } = new InProcessServer().start();
  const { state } = replica;
  const limits = {
    memoryBytes: memory * megabyte,
    heapBytes: heap * megabyte,
    othersBytes: others * megabyte,
  };
  const budget = new MemoryBudget(replica, {
    limits,
    socketBytes: 0,
    measure: () => usedMegabytes * megabyte,
  });
  budget.update();
  let zxid = 0;
  const clock = { timeMs: 0 };
  /** Opens a session, and returns its function for writes. */
  const open = (scheme = 'ip') => {
    const { idHi, idLo } = state.sessions.create(1000, 0);
    const author = { sessionHi: idHi, sessionLo: idLo, authIds: [{ scheme, id: '' }] };
    return (bytes: number, kind: GrowthKind = 'persistent', acl: Acl[] | null = null) =>
      budget.admit({ zxid: ++zxid, ...clock, ...author }, kind, bytes, acl);
  };
  return { budget, state, open, clock };
}

/** Returns the number of writes before the first refusal. */
function admitted(write: (count: number) => string | null): number {
  let count = 0;
  while (write(count) === null) assert.ok(++count < 100_000, 'no write is refused');
  return count;
}

test('pending writes count, until they are applied', () => {
  const { state, open } = serverWith(599.5);
  const write = open();
  assert.equal(
    admitted(() => write(megabyte)),
    200,
  );
  assert.match(write(megabyte) ?? '', /memory of this server has no room/);
  assert.equal(write(0, 'change'), null);
  state.lastProcessedZxid = 999;
  assert.equal(write(megabyte), null);
});

test('the member with the least room counts, also for a leader without a limit', () => {
  for (const memory of [5000, Infinity]) {
    const { budget, open } = serverWith(100, { memory });
    const room = { dataBytes: 10.5 * megabyte, aclBytes: megabyte };
    budget.rooms.set(7, { ...room, reserve: room });
    budget.update();
    const write = open();
    assert.equal(
      admitted(() => write(megabyte)),
      10,
    );
  }
});

test('a full heap refuses new ACLs, but neither known ones nor data', () => {
  const { state, open } = serverWith(100, { heap: 24 });
  const aclOf = (n: number) => [{ perms: 31, id: { scheme: 'digest', id: `user${n}:hash` } }];
  state.tree.acls.convertAcls(aclOf(0));
  const write = open();
  const count = admitted((n) => write(10, 'persistent', aclOf(n)));
  assert.ok(count > 1000 && count < 10_000, `${count}`);
  assert.match(write(10, 'persistent', aclOf(1e6)) ?? '', /no room for another distinct ACL/);
  assert.equal(write(megabyte, 'persistent', aclOf(0)), null);
  assert.equal(open()(10, 'ephemeral', aclOf(1e6)), null);
});

test('a session that keeps adding data leaves the reserve to the others', () => {
  const { budget, open } = serverWith(800);
  const [leak, other] = [open(), open()];
  assert.ok(admitted(() => leak(1000)) < 500);
  budget.update();
  assert.notEqual(leak(1000), null);
  assert.notEqual(leak(20, 'container'), null);
  for (let i = 0; i < 10_000; i++)
    assert.equal(other(20, 'container') ?? other(60, 'ephemeral'), null);
  assert.equal(other(1000) ?? other(2000, 'change'), null);
  assert.equal(open('super')(20 * megabyte), null);
});

test('leaks through new sessions and by a superuser leave room for locks and operators', () => {
  const { open } = serverWith(800);
  for (const bytes of [100_000, 1000, 1]) admitted(() => open()(bytes));
  assert.equal(open()(30, 'container'), null);
  const leak = open('super');
  admitted(() => leak(10_000));
  assert.equal(open()(1000, 'ephemeral'), null);
  assert.equal(open('super')(megabyte), null);
});

test('a leak of containers leaves room for the parents of other locks', () => {
  const { open, clock } = serverWith(800);
  const [leak, other] = [open(), open()];
  assert.ok(admitted(() => leak(20, 'container')) > 50_000);
  for (clock.timeMs = 60_000; clock.timeMs < 600_000; clock.timeMs += 60_000) {
    const count = admitted(() => leak(20, 'container'));
    assert.ok(count > 5000 && count <= 10_000, `${count} in a minute, of which 10,000 are deleted`);
    for (let i = 0; i < 1000; i++) assert.equal(other(20, 'container'), null);
  }
});

test('beyond the reserve, only a superuser can add a little', () => {
  const { open } = serverWith(950);
  assert.notEqual(open()(1, 'ephemeral'), null);
  const write = open('super');
  assert.equal(
    admitted(() => write(100_000)),
    2,
  );
  assert.ok(admitted(() => open('super')(100_000)) < 20);
  assert.equal(open('super')(1000), null);
});

test('sessions and watches are refused first for the clients that have many', () => {
  const answers = (usedMegabytes: number, memory = 1000): boolean[] => {
    const { budget, open } = serverWith(usedMegabytes, { memory, heap: memory });
    assert.ok(budget.admitsSession(99));
    for (let i = 0; i < 100; i++) open();
    return [
      budget.admitsSession(9000),
      budget.admitsWatches(20 * megabyte, false),
      budget.admitsSession(60),
      budget.admitsWatches(100_000, false),
      budget.admitsWatches(20 * megabyte, true),
    ];
  };
  assert.deepEqual(answers(749), [true, true, true, true, true]);
  assert.deepEqual(answers(760), [false, false, true, true, true]);
  assert.deepEqual(answers(860), [false, false, true, true, true]);
  assert.deepEqual(answers(920), [false, false, false, false, false]);
  assert.deepEqual(answers(1e6, Infinity), [true, true, true, true, true]);
});

test('a member that is down counts with the room that it has after a restart', () => {
  const [room] = serverWith(940).budget.rooms.values();
  assert.ok(room !== undefined && room.dataBytes < 0);
  assert.equal(roomAfterRestart(room).dataBytes, 640 * megabyte);
});

test('stopping a member frees the ensemble from the leak of its neighbour', () => {
  const [room] = serverWith(480, { memory: 500, others: 500 }).budget.rooms.values();
  assert.ok(room !== undefined && room.dataBytes < 0);
  assert.equal(roomAfterRestart(room).dataBytes, 640 * megabyte);
});
