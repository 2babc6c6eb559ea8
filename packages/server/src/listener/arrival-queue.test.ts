import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ArrivalQueue } from './arrival-queue.ts';

function start() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const calls: string[] = [];
  const queue = new ArrivalQueue(clock, (arrival) => void arrival.open());
  const add = (name: string, received: Buffer, hasEnded = false): void => {
    const open = () => {
      clock.nowMs += 1;
      return calls.push(name) as never;
    };
    const close = () => void calls.push(`close ${name}`);
    queue.add({ received, hasEnded: () => hasEnded, open, close }, 'client');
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
  add('silent', Buffer.alloc(0));
  add('short', connectRequest(4000));
  queue.admit(2);
  assert.deepEqual(calls, ['short', 'TLS']);
  queue.admit(2);
  assert.deepEqual([calls.slice(2), queue.size], [['silent', 'long'], 0]);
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
  assert.deepEqual(calls, ['close request', 'close TLS', 'close probe', 'word']);
});

test('clear() closes the connections that wait', () => {
  const { calls, queue, add } = start();
  add('waiting', connectRequest(4000));
  queue.clear();
  assert.deepEqual([calls, queue.size], [['close waiting'], 0]);
});
