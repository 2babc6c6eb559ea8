import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import test from 'node:test';
import { HandshakeGate } from './handshake-gate.ts';

/** A gate for 8 bytes, of which 2 were read before. A full stop ends the handshake. */
async function setUp(input: string) {
  const socket = new PassThrough();
  const seen: string[] = [];
  const gate = new HandshakeGate(socket as unknown as Socket, Buffer.from('12'), 8, {
    onWaiting: () => {},
    onTooLong: () => seen.push('too long'),
  });
  gate.on('data', (bytes: Buffer) => {
    seen.push(String(bytes));
    if (bytes.includes('.')) gate.open();
  });
  await once(gate, 'resume');
  socket.write(input);
  return { socket, gate, seen };
}

test('the bytes of a handshake pass only during feed, and only up to the limit', async () => {
  const { socket, gate, seen } = await setUp('345678.');
  assert.deepEqual([seen.length, socket.isPaused()], [0, true]);
  gate.feed();
  assert.deepEqual(seen, ['12345678', 'too long']);
});

test('requests in the same read as the end of the handshake do not count', async () => {
  const { socket, gate, seen } = await setUp('34567.request');
  gate.feed();
  assert.deepEqual([seen, socket.isPaused()], [['1234567.', 'request'], false]);
});
