import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@meerkat/world';
import { serverLimits } from '../base/limits.ts';
import type { PortKind } from '../configuration/settings/server-config.ts';
import { Admission, roomCheckMs } from './admission.ts';

function setUp(isUnified = false) {
  const clock = new ManualClock();
  const calls: string[] = [];
  const thread = { hasRoom: false };
  const admission = new Admission(clock, {
    isUnified,
    hasTlsRoom: () => thread.hasRoom,
    admits: () => true,
    start({ address }) {
      calls.push(address);
      thread.hasRoom &&= address !== 'last';
    },
    onQueueFull: (address) => void calls.push(`full ${address}`),
  });
  const add = (address: string, received: Buffer, portKind: PortKind, hasEnded = false): void => {
    const arrival = {
      received,
      hasEnded: () => hasEnded,
      address: () => address,
      open: () => assert.fail(),
      close: () => void calls.push(`close ${address}`),
    };
    const client = { arrival, address, portKind, acceptedMs: clock.monotonicMs() };
    admission.add(client);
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

test('on a unified port, only a client that has begun TLS waits for a thread', () => {
  const { calls, admission, add } = setUp(true);
  add('TLS', hello, 'client');
  add('silent', nothing, 'client');
  add('plain', request, 'client');
  admission.admit(10);
  assert.deepEqual([calls, admission.tls.size], [['silent', 'plain'], 1]);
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

test('a full queue gives up its oldest late client, or else the new one', () => {
  const { clock, calls, thread, admission, add } = setUp();
  add('oldest', hello, 'secureClient');
  clock.advance(1000);
  add('last', hello, 'secureClient');
  thread.hasRoom = true;
  admission.admit(10);
  while (admission.size < serverLimits.tlsHandshakesMax) add('flood', hello, 'secureClient');
  assert.deepEqual(calls.splice(0), ['last']);
  add('new', hello, 'secureClient');
  add('newer', hello, 'secureClient');
  assert.deepEqual(calls, ['close oldest', 'full oldest', 'close newer', 'full newer']);
});
