import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { serverLimits } from '../../base/limits.ts';
import { ManualClock } from '../../testing/manual-clock.ts';
import { HandshakeQueue, type QueuedHandshake } from './handshake-queue.ts';

/** A queue of handshakes that never end. The first letter of a name is the address. */
function setUp({ costMs = 0, busyTurns = (): number => 0 } = {}) {
  const clock = new ManualClock();
  const queue = new HandshakeQueue(clock, 8, busyTurns);
  const started: string[] = [];
  const reading = new Set<string>();
  const named = (name: string): QueuedHandshake => ({
    address: name.charAt(0),
    start() {
      started.push(name);
      reading.add(name);
      clock.advance(costMs);
    },
    setReading: (isReading) => (isReading ? reading.add(name) : reading.delete(name)),
  });
  return { clock, queue, started, reading, named };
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

test('silent handshakes lose their slots to others, and all get one again', async () => {
  const { clock, queue, started, reading, named } = setUp();
  for (let count = 1; count <= 40; count++) {
    queue.add(named(`a${count}`));
    await nextTurn();
    assert.deepEqual([started.length, reading.size], [count, Math.min(count, 8)]);
  }
  const resumed = new Set<string>();
  for (let round = 0; round < 10; round++) {
    clock.advance(serverLimits.tlsSlotRotationMs);
    assert.equal(reading.size, 8);
    for (const name of reading) resumed.add(name);
  }
  assert.equal(resumed.size, 40);
});

test('handshakes get a quarter of the time of a busy server, and all of an idle one', async () => {
  let busyTurns = 0;
  const { clock, queue, started, named } = setUp({ costMs: 1, busyTurns: () => busyTurns });
  for (let count = 0; count < 20; count++) queue.add(named('a'));
  for (const endMs = clock.monotonicMs() + 80; clock.monotonicMs() < endMs; clock.advance(1)) {
    busyTurns += 1;
    await nextTurn();
  }
  // A whole handshake counts as twice its start.
  assert.equal(started.length, 10);
  for (let turn = 0; turn < 10; turn++) await nextTurn();
  assert.equal(started.length, 20);
});

test('a full queue refuses handshakes, and removed ones never start', async () => {
  const { clock, queue, started, named } = setUp();
  const all = Array.from({ length: serverLimits.tlsQueueLengthMax }, () => named('a'));
  assert.ok(all.every((handshake) => queue.add(handshake)));
  assert.equal(queue.add(named('b')), false);
  for (const handshake of all) queue.remove(handshake);
  await nextTurn();
  assert.deepEqual([started, queue.size, clock.timerCount], [[], 0, 0]);
});
