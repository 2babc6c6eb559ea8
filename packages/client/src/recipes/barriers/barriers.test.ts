import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode } from '@meerkat/protocol';
import { outcome } from '../../testing/fake-client.ts';
import { MemoryServer, serverAndClient, serverAndTwoClients } from '../../testing/memory-server.ts';
import { Barrier } from './barrier.ts';
import { DoubleBarrier } from './double-barrier.ts';

test('a barrier blocks all clients until it is removed', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const barrier = new Barrier(one, '/barriers/b');
  await barrier.wait();
  await barrier.set();
  await barrier.set();
  let passed = false;
  const waiting = new Barrier(two, '/barriers/b').wait().then(() => {
    passed = true;
  });
  const late = outcome(new Barrier(two, '/barriers/b').wait({ timeoutMs: 100 }));
  await server.pass(100);
  assert.equal(await late, 'WaitTimeoutError');
  await two.setData('/barriers/b', 'changed');
  await server.pass(0);
  assert.equal(passed, false);
  await barrier.remove();
  await barrier.remove();
  await waiting;
  await server.pass(0);
  assert.equal(server.watches, 0);
});

test('processes enter and leave a double barrier together', async () => {
  const server = new MemoryServer();
  const clients = await Promise.all([1, 2, 3].map(() => server.client()));
  const steps: string[] = [];
  const members = clients.map((zk) => new DoubleBarrier(zk, '/d', { membersMin: 3 }));
  const entering = members.map(async (member, index) => {
    if (index === 2) await server.pass(100);
    steps.push('in');
    await member.enter();
    steps.push('entered');
  });
  await Promise.all(entering);
  assert.deepEqual(steps, ['in', 'in', 'in', 'entered', 'entered', 'entered']);
  let left = 0;
  const leaving = members.slice(0, 2).map((member) => member.leave().then(() => left++));
  await server.pass(100);
  assert.equal(left, 0);
  await members[2]?.leave();
  await Promise.all(leaving);
  assert.deepEqual(server.children('/d'), []);
});

test('a process whose session ends has left a double barrier, one that aborts has not entered', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const members = [one, two].map((zk) => new DoubleBarrier(zk, '/d', { membersMin: 2 }));
  const late = outcome(members[0]?.enter({ timeoutMs: 100 }) ?? Promise.resolve());
  await server.pass(100);
  assert.equal(await late, 'WaitTimeoutError');
  await server.pass(0);
  assert.deepEqual(server.children('/d'), []);
  const again = [one, two].map((zk) => new DoubleBarrier(zk, '/d', { membersMin: 2 }));
  await Promise.all(again.map((member) => member.enter()));
  const leaving = again[0]?.leave();
  await server.pass(0);
  await server.expire(two);
  await leaving;
  assert.deepEqual(server.children('/d'), []);
  assert.throws(() => new DoubleBarrier(one, '/d', { membersMin: 0 }), /membersMin is 0/);
});

test('remove() fails if the session ends before the server confirms it', async () => {
  const [server, zk] = await serverAndClient();
  const barrier = new Barrier(zk, '/barrier');
  await barrier.set();
  await server.expire(zk);
  const removed = outcome(barrier.remove());
  await server.pass(3000);
  assert.equal(await removed, 'SessionExpiredError');
});

test('leave() waits for a process that enters while the last one leaves', async () => {
  const [server, one, two] = await serverAndTwoClients();
  const [first, late] = [one, two].map((zk) => new DoubleBarrier(zk, '/round', { membersMin: 1 }));
  assert.ok(first && late);
  await first.enter();
  let isOut = false;
  const leaving = first.leave().then(() => {
    isOut = true;
  });
  await late.enter();
  await server.pass(100);
  assert.equal(isOut, false);
  await late.leave();
  await leaving;
});

test('the last process to enter a double barrier sets no watch, and a deleted one fails', async () => {
  const [server, zk] = await serverAndClient();
  const enter = (): Promise<unknown> =>
    outcome(new DoubleBarrier(zk, '/d', { membersMin: 2 }).enter().then(() => 'entered'));
  const deleted = enter();
  await server.pass(0);
  await server.remove(`/d/${server.children('/d')[0]}`);
  const first = enter();
  await server.pass(0);
  server.handled.clear();
  const ends = await server.run(Promise.all([deleted, first, enter()]));
  assert.deepEqual(ends, ['LeaseLostError', 'entered', 'entered']);
  assert.equal(server.handled.get(OpCode.exists), undefined);
});
