import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverLimits } from '../base/limits.ts';
import { ArrivalQueue } from './arrival-queue.ts';

function start() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const calls: string[] = [];
  const queue = new ArrivalQueue(clock, (arrival) => void arrival.open());
  const add = (name: string, received: Buffer, hasEnded = false) => {
    const open = () => {
      clock.nowMs += 1;
      return calls.push(name) as never;
    };
    const close = () => void calls.push(`close ${name}`);
    const read = (): boolean => arrival.received.length > 0;
    const arrival = { received, read, hasEnded: () => hasEnded, address: () => '', open, close };
    queue.add(arrival, 'client');
    return arrival;
  };
  return { clock, calls, queue, add };
}

function connectRequest(timeoutMs: number): Buffer {
  const bytes = Buffer.alloc(49);
  bytes.writeInt32BE(45);
  bytes.writeInt32BE(timeoutMs, 16);
  return bytes;
}

const hello = Buffer.alloc(100, 0x16);

test('the client whose session would end first is admitted first', () => {
  const { calls, queue, add } = start();
  add('long', connectRequest(18_000));
  add('TLS', hello);
  add('longer', connectRequest(30_000));
  add('short', connectRequest(4000));
  queue.admit(2);
  assert.deepEqual(calls, ['short', 'TLS']);
  queue.admit(2);
  assert.deepEqual([calls.slice(2), queue.size], [['long', 'longer'], 0]);
});

test('a four-letter word goes first', () => {
  const { calls, queue, add } = start();
  add('short', connectRequest(4000));
  add('word', Buffer.from('ruok'));
  queue.admit(2);
  assert.deepEqual(calls, ['word', 'short']);
});

test('the client that can wait longest is the one that is refused', () => {
  const { calls, queue, add } = start();
  add('long', connectRequest(30_000));
  add('short', connectRequest(4000));
  queue.passLast();
  assert.deepEqual([calls, queue.size], [['long'], 1]);
});

test('a timeout that no member would grant counts like the nearest one', () => {
  const { calls, queue, add } = start();
  add('endless', connectRequest(2 ** 31 - 1));
  add('longest', connectRequest(40_000));
  add('shortest', connectRequest(4000));
  add('negative', connectRequest(-1));
  queue.admit(4);
  assert.deepEqual(calls, ['shortest', 'negative', 'endless', 'longest']);
});

test('a request that arrives after its connection has the same place', () => {
  const { calls, queue, add } = start();
  const late = add('late', Buffer.alloc(0));
  for (const name of ['one', 'other']) add(name, connectRequest(10_000));
  queue.admit(1);
  late.received = connectRequest(4000);
  queue.admit(2);
  assert.deepEqual(calls, ['one', 'late', 'other']);
});

test('a silent client waits only for others, and not forever', () => {
  const { clock, calls, queue, add } = start();
  add('alone', Buffer.alloc(0));
  queue.admit(1);
  add('silent', Buffer.alloc(0));
  add('long', connectRequest(18_000));
  clock.nowMs += serverLimits.arrivals.silentMsMax;
  queue.admit(2);
  assert.deepEqual(calls, ['alone', 'silent', 'long']);
});

test('clients with short sessions cannot keep another one out', () => {
  const { clock, calls, queue, add } = start();
  add('long', connectRequest(18_000));
  clock.nowMs = 14_001;
  add('short', connectRequest(4000));
  queue.admit(1);
  assert.deepEqual(calls, ['long']);
});

test('a client that has left is dropped, unless it has sent text', () => {
  const { calls, queue, add } = start();
  add('request', connectRequest(4000), true);
  add('TLS', hello, true);
  add('probe', Buffer.alloc(0), true);
  add('word', Buffer.from('ruok'), true);
  queue.admit(4);
  assert.deepEqual(calls, ['word', 'close request', 'close TLS', 'close probe']);
});

test('clear() closes the connections that wait', () => {
  const { calls, queue, add } = start();
  add('waiting', connectRequest(4000));
  queue.clear('secureClient');
  assert.equal(queue.size, 1);
  queue.clear();
  assert.deepEqual([calls, queue.size], [['close waiting'], 0]);
});
