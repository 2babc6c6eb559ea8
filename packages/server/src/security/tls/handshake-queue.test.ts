import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ManualClock } from '@meerkat/world';
import { serverLimits } from '../../base/limits.ts';
import { type HandshakeBatch, HandshakeQueue, type QueuedHandshake } from './handshake-queue.ts';

/** A queue of handshakes that never end. The first letter of a name is the address. */
function setUp({ costMs = 0, busyTurns = (): number => 0 } = {}, batch?: HandshakeBatch) {
  const clock = new ManualClock();
  const queue = new HandshakeQueue(clock, 8, busyTurns, batch);
  const started: string[] = [];
  const stepped: string[] = [];
  const named = (name: string): QueuedHandshake => ({
    address: name.charAt(0),
    start() {
      started.push(name);
      clock.advance(costMs);
    },
    step() {
      stepped.push(name);
      clock.advance(costMs);
    },
  });
  return { clock, queue, started, stepped, named };
}

test('one handshake starts per turn, and addresses take turns', async () => {
  const { queue, started, named } = setUp();
  for (const name of ['a1', 'a2', 'a3', 'b1', 'c1', 'b2']) queue.add(named(name));
  for (let turns = 1; turns <= 6; turns++) {
    await nextTurn();
    assert.equal(started.length, turns);
  }
  assert.deepEqual(started, ['a1', 'b1', 'c1', 'a2', 'b2', 'a3']);
});

test('a turn runs eight quick steps, or one slow one', async () => {
  for (const [costMs, steps] of [
    [0, 8],
    [serverLimits.tlsHandshakeBatchMs, 1],
  ] as const) {
    const { queue, started, stepped, named } = setUp({ costMs });
    const all = Array.from({ length: 20 }, () => named('a'));
    for (const handshake of all) queue.add(handshake);
    while (started.length < all.length) await nextTurn();
    for (const handshake of all) queue.onReady(handshake);
    await nextTurn();
    assert.equal(stepped.length, steps);
  }
});

test('started handshakes come first, but cannot keep a new one out', async () => {
  const { queue, started, stepped, named } = setUp({ costMs: serverLimits.tlsHandshakeBatchMs });
  const all = Array.from({ length: 20 }, () => named('a'));
  for (const handshake of all) queue.add(handshake);
  while (started.length < all.length) await nextTurn();
  for (const handshake of all) queue.onReady(handshake);
  queue.add(named('b'));
  while (!started.includes('b')) await nextTurn();
  assert.equal(stepped.length, serverLimits.tlsStepsPerStartMax);
});

test('a batch starts several handshakes, but only one while others wait for a step', async () => {
  const { queue, started, stepped, named } = setUp({ costMs: 1 }, { durationMs: 5, startsMax: 4 });
  const all = Array.from({ length: 20 }, () => named('a'));
  for (const handshake of all) queue.add(handshake);
  await nextTurn();
  await nextTurn();
  assert.equal(started.length, 8);
  for (const handshake of all.slice(0, 8)) queue.onReady(handshake);
  await nextTurn();
  assert.deepEqual([stepped.length, started.length], [5, 9]);
  await nextTurn();
  assert.deepEqual([stepped.length, started.length], [8, 13]);
});

test('handshakes get half of the time of a busy server, and all of an idle one', async () => {
  let busyTurns = 0;
  const { clock, queue, started, named } = setUp({ costMs: 2, busyTurns: () => busyTurns });
  for (let count = 0; count < 30; count++) queue.add(named('a'));
  for (const endMs = clock.monotonicMs() + 80; clock.monotonicMs() < endMs; clock.advance(1)) {
    busyTurns += 1;
    await nextTurn();
  }
  assert.equal(started.length, 20);
  for (let turn = 0; turn < 10; turn++) await nextTurn();
  assert.equal(started.length, 30);
});

test('neither new nor late handshakes can keep the others out', async () => {
  const { clock, queue, started, named } = setUp();
  for (const name of ['a1', 'b1', 'c1']) queue.add(named(name));
  clock.advance(serverLimits.tlsLate.afterMs);
  for (const name of ['d1', 'd2', 'd3', 'd4']) queue.add(named(name));
  while (started.length < 7) await nextTurn();
  assert.deepEqual(started, ['d1', 'a1', 'b1', 'd2', 'c1', 'd3', 'd4']);
});

test('after a very long step, all handshakes take a break', async () => {
  const { clock, queue, started, named } = setUp({ costMs: serverLimits.tlsLongTurnMs });
  for (const name of ['a', 'b']) queue.add(named(name));
  for (let turn = 0; turn < 5; turn++) await nextTurn();
  assert.deepEqual(started, ['a']);
  clock.advance(serverLimits.tlsBreakMs);
  assert.deepEqual(started, ['a', 'b']);
});

test('a full queue refuses handshakes, and removed ones never start', async () => {
  const { clock, queue, started, named } = setUp();
  const all = Array.from({ length: serverLimits.tlsQueueLengthMax }, () => named('a'));
  assert.ok(all.every((handshake) => queue.add(handshake)));
  assert.equal(queue.add(named('b')), false);
  for (const handshake of all) queue.remove(handshake);
  await nextTurn();
  assert.deepEqual([started, queue.size, clock.pendingCount], [[], 0, 0]);
});
