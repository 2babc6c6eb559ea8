import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AdmissionQueue } from './admission-queue.ts';

/** The first letter of a name is the address. */
function setUp(startMs = 0) {
  const clock = { nowMs: 10_000, monotonicMs: () => clock.nowMs };
  const calls: string[] = [];
  let room = 0;
  type Client = { name: string; address: string; acceptedMs: number; isGone: boolean };
  const queue = new AdmissionQueue<Client>(clock, {
    hasRoom: () => room > 0,
    dropIfGone: ({ name, isGone }) => isGone && calls.push(`drop ${name}`) > 0,
    start({ name }) {
      room -= 1;
      clock.nowMs += startMs;
      calls.push(name);
    },
  });
  const add = (names: string, { agoMs = 0, isGone = false } = {}): void => {
    for (const name of names.split(' '))
      queue.add({ name, address: name.charAt(0), acceptedMs: clock.nowMs - agoMs, isGone });
  };
  const admit = (count: number, durationMs = Infinity): string => {
    room = count;
    queue.admit(durationMs);
    return calls.splice(0).join(' ');
  };
  return { queue, add, admit };
}

test('connections start as the host gets room, and addresses take turns', () => {
  const { add, admit } = setUp();
  add('a1 a2 a3 b1');
  assert.deepEqual([admit(0), admit(2), admit(9)], ['', 'a1 b1', 'a2 a3']);
});

test('a call ends with its time, but starts at least one connection', () => {
  const { add, admit } = setUp(1);
  add('a b c d');
  assert.deepEqual([admit(9, 0), admit(9, 2)], ['a', 'b c']);
});

test('a client that has left gets no handshake, and takes no room', () => {
  const { add, admit } = setUp();
  add('a', { isGone: true });
  add('b');
  assert.equal(admit(1), 'drop a b');
});

test('a queue that keeps up serves the oldest first, and is never behind', () => {
  const { queue, add, admit } = setUp();
  add('x y', { agoMs: 499 });
  add('a');
  assert.deepEqual([admit(1), queue.isBehind, admit(9)], ['x', false, 'y a']);
});

test('late connections come last, the newest first, and the queue is behind until then', () => {
  const { queue, add, admit } = setUp();
  add('x', { agoMs: 3000 });
  add('y', { agoMs: 500 });
  add('a');
  assert.deepEqual([admit(2), queue.isBehind], ['a y', true]);
  assert.deepEqual([admit(2), queue.isBehind], ['x', false]);
});

test('the oldest client gets a turn now and then, unless an older one has just left', () => {
  const { add, admit } = setUp();
  add('x', { agoMs: 5000, isGone: true });
  add('y', { agoMs: 2000 });
  add('a b c d e f g h i');
  assert.equal(admit(10), 'a b c d drop x e f g h y i');
});

test('requests get a ration only while the queue is behind and handshakes succeed', () => {
  const { queue, add, admit } = setUp();
  const unitsAfter = (room: number): number => {
    admit(room);
    return queue.takeRequestUnits();
  };
  queue.onSuccess();
  add('a');
  assert.equal(unitsAfter(1), Infinity);
  add('p q r s t u v w', { agoMs: 2000 });
  assert.deepEqual([unitsAfter(2), unitsAfter(0)], [96, 0]);
  // The fourth start since the last success.
  assert.equal(unitsAfter(1), Infinity);
  queue.onSuccess();
  assert.deepEqual([unitsAfter(1), unitsAfter(9)], [48, Infinity]);
});

test('removed connections leave the counts, whether they are late or not', () => {
  const { queue, add, admit } = setUp();
  add('a1 b1', { agoMs: 1000 });
  add('c a2 b2');
  assert.deepEqual([admit(1), queue.countOf('a')], ['c', 2]);
  const removed = queue.remove(({ address }) => address === 'a').map(({ name }) => name);
  assert.deepEqual([removed, queue.countOf('a'), admit(9)], [['a1', 'a2'], 0, 'b2 b1']);
});
