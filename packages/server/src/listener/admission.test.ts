import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@meerkat/world';
import type { PortKind } from '../configuration/settings/server-config.ts';
import { Admission, roomCheckMs } from './admission.ts';

function setUp(isUnified = false) {
  const clock = new ManualClock();
  const calls: string[] = [];
  const thread = { hasRoom: false };
  const admission = new Admission(
    clock,
    () => thread.hasRoom,
    ({ address }) => void calls.push(address),
  );
  const add = (address: string, received: Buffer, portKind: PortKind, hasEnded = false): void => {
    const arrival = {
      received,
      read: () => received.length > 0,
      hasEnded: () => hasEnded,
      address: () => address,
      open: () => assert.fail(),
      close: () => void calls.push(`close ${address}`),
    };
    const client = { arrival, address, portKind, acceptedMs: clock.monotonicMs() };
    admission.queueFor(client, isUnified).add(client);
  };
  return { clock, calls, thread, admission, add };
}

const [request, hello, nothing] = [Buffer.alloc(49), Buffer.alloc(100, 0x16), Buffer.alloc(0)];

test('a plain client does not wait behind TLS clients, who pass when a thread has room', () => {
  const { clock, calls, thread, admission, add } = setUp();
  add('TLS', hello, 'secureClient');
  add('plain', request, 'client');
  assert.deepEqual([admission.admit(10), calls], [false, ['plain']]);
  clock.advance(3 * roomCheckMs);
  thread.hasRoom = true;
  clock.advance(roomCheckMs);
  assert.deepEqual([calls, clock.pendingCount], [['plain', 'TLS'], 0]);
});

test('on a unified port, a client waits for a thread unless it has sent plain bytes', () => {
  const { calls, admission, add } = setUp(true);
  add('TLS', hello, 'client');
  add('silent', nothing, 'client');
  add('plain', request, 'client');
  admission.admit(10);
  assert.deepEqual([calls, admission.tls.size], [['plain'], 2]);
});

test('a client that has left is dropped, unless it has sent text', () => {
  const { calls, admission, add } = setUp();
  add('request', request, 'client', true);
  add('TLS', hello, 'client', true);
  add('probe', nothing, 'client', true);
  add('word', Buffer.from('ruok'), 'client', true);
  admission.admit(10);
  assert.deepEqual(calls, ['close request', 'close TLS', 'close probe', 'word']);
});

test('a port that closes takes only its own clients with it', () => {
  const { calls, admission, add } = setUp(true);
  add('secure', hello, 'secureClient');
  add('unified', hello, 'client');
  add('plain', request, 'client');
  admission.clear('secureClient');
  assert.deepEqual([calls.splice(0), admission.size], [['close secure'], 2]);
  admission.clear();
  assert.deepEqual([calls, admission.size], [['close unified', 'close plain'], 0]);
});
