import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@meerkat/world';
import { serverLimits } from '../base/limits.ts';
import type { PortKind } from '../configuration/settings/server-config.ts';
import { TlsArrivals } from './tls-arrivals.ts';

const { checkMs, pauseMsMax, requestUnitsPerStart } = serverLimits.tlsArrivals;

/** The first letter of a name is the address. */
function start() {
  const clock = new ManualClock();
  const calls: string[] = [];
  const thread = { room: 0 };
  const queue = new TlsArrivals(
    clock,
    () => thread.room > 0,
    ({ arrival }) => {
      thread.room = Math.max(0, thread.room - 1);
      arrival.open();
    },
  );
  const add = (name: string, { hasEnded = false, agoMs = 0, port = 'secureClient' } = {}): void => {
    const arrival = {
      received: Buffer.alloc(0),
      read: () => false,
      hasEnded: () => hasEnded,
      address: () => name.charAt(0),
      open: () => calls.push(name) as never,
      close: () => void calls.push(`close ${name}`),
    };
    const acceptedMs = clock.monotonicMs() - agoMs;
    queue.add({ arrival, address: arrival.address(), portKind: port as PortKind, acceptedMs });
  };
  const makeRoom = (room: number): string[] => {
    thread.room = room;
    clock.advance(checkMs);
    return calls.splice(0);
  };
  return { clock, calls, thread, queue, add, makeRoom };
}

test('no client waits while a thread has room and no other waits', () => {
  const { thread, queue, add } = start();
  assert.equal(queue.isHolding, true);
  thread.room = 1;
  assert.equal(queue.isHolding, false);
  add('a');
  assert.equal(queue.isHolding, true);
});

test('clients pass as a thread gets room, and addresses take turns', () => {
  const { add, makeRoom } = start();
  for (const name of ['a1', 'a2', 'a3', 'b1']) add(name);
  assert.deepEqual([makeRoom(0), makeRoom(2), makeRoom(9)], [[], ['a1', 'b1'], ['a2', 'a3']]);
});

test('a client that has left gets no handshake, and takes no turn', () => {
  const { add, makeRoom } = start();
  add('a', { hasEnded: true });
  add('b');
  assert.deepEqual(makeRoom(1), ['close a', 'b']);
});

test('clients that have waited long come last, the newest first', () => {
  const { add, makeRoom } = start();
  const count = serverLimits.tlsLate.shortQueueMax;
  for (let at = 0; at < count; at++) add(String.fromCodePoint(256 + at), { agoMs: 4000 });
  add('x', { agoMs: 3000 });
  add('y', { agoMs: 2000 });
  add('a');
  assert.deepEqual(makeRoom(3), ['a', 'y', 'x']);
});

test('the oldest client gets every fourth turn, unless the one before it has just left', () => {
  const { add, makeRoom } = start();
  add('x', { agoMs: 5000, hasEnded: true });
  add('y', { agoMs: 2000 });
  for (const name of 'abcdefgh') add(name);
  for (let count = 0; count < 2 * serverLimits.tlsLate.shortQueueMax; count++) add('z');
  assert.deepEqual(makeRoom(9), ['a', 'b', 'c', 'close x', 'd', 'e', 'f', 'g', 'y', 'h']);
});

test('in a short queue, new clients cannot keep the oldest ones waiting, and still get turns', () => {
  const { add, makeRoom } = start();
  for (const name of 'uvwxyz') add(name, { agoMs: 1000 });
  for (const name of 'abc') add(name);
  assert.deepEqual(makeRoom(9), ['a', 'u', 'v', 'b', 'w', 'x', 'y', 'c', 'z']);
});

test('handshakes come before requests while each waits for a fifth of a second', () => {
  const { queue, add, makeRoom } = start();
  queue.onSuccess();
  for (const name of 'ab') add(name, { agoMs: serverLimits.tlsArrivals.behindMs });
  makeRoom(1);
  assert.equal(queue.takeRequestUnits(), requestUnitsPerStart);
  makeRoom(1);
  add('c');
  assert.equal(queue.takeRequestUnits(), Infinity);
});

test('requests get a ration only while clients are late and handshakes succeed', () => {
  const { queue, add, makeRoom } = start();
  const unitsAfter = (room: number): number => {
    makeRoom(room);
    return queue.takeRequestUnits();
  };
  queue.onSuccess();
  for (const name of 'ab') add(name);
  assert.equal(unitsAfter(1), Infinity);
  for (const name of 'pqrstuvw') add(name, { agoMs: 2000 });
  assert.deepEqual([unitsAfter(2), unitsAfter(0)], [2 * requestUnitsPerStart, 0]);
  // The fourth start since the last success.
  assert.equal(unitsAfter(1), Infinity);
  queue.onSuccess();
  assert.deepEqual([unitsAfter(1), unitsAfter(9)], [requestUnitsPerStart, Infinity]);
});

test('a thread that stays full still gets a client now and then', () => {
  const { clock, calls, add } = start();
  for (const name of 'abc') add(name);
  clock.advance(2 * pauseMsMax);
  assert.deepEqual(calls, ['a', 'b']);
});

test('a port that closes takes only its own clients with it', () => {
  const { queue, add, makeRoom } = start();
  add('a');
  add('b', { port: 'client' });
  queue.clear('secureClient');
  assert.deepEqual(makeRoom(9), ['close a', 'b']);
});

test('a crowd is reported once, and ends with its last client or with the port', () => {
  const { queue, add, makeRoom } = start();
  const reports: boolean[] = [];
  queue.onCrowd = (isWaiting) => reports.push(isWaiting);
  const addCrowd = (): void => {
    for (let count = 0; count <= serverLimits.tlsArrivals.crowdMin; count++) add('a');
  };
  addCrowd();
  makeRoom(serverLimits.tlsArrivals.crowdMin);
  assert.deepEqual(reports, [true]);
  makeRoom(1);
  addCrowd();
  queue.clear();
  assert.deepEqual(reports, [true, false, true, false]);
});
