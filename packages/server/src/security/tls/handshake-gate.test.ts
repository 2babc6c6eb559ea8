import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import test from 'node:test';
import { localStream, socketPair, type Transport } from '../../threads/testing/transports.ts';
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

test('an open gate keeps a copy of the bytes that arrive during a pause, and their order', async () => {
  const { gate, seen } = await setUp('.');
  gate.feed();
  const shared = Buffer.from('a');
  gate.pause().onBytes(shared, 1);
  gate.resume().onBytes(shared.fill('b'), 1);
  gate.onBytes(shared.fill('c'), 1);
  assert.equal(seen.join(''), '12.abc');
});

test('an open gate keeps the order of writes when the kernel takes only a part', async (t) => {
  const [peer, accepted] = await socketPair(t, 'plain');
  const gate = new HandshakeGate(accepted, Buffer.alloc(0), 8, { onWaiting() {}, onTooLong() {} });
  gate.open();
  const parts = [Buffer.from('first'), Buffer.alloc(32 << 20, 'no page'), Buffer.from('last')];
  const done: number[] = [];
  gate.cork();
  for (const [index, part] of parts.entries()) gate.write(part, () => done.push(index));
  gate.end();
  assert.deepEqual(done, [0]);
  assert.ok(Buffer.concat(await peer.toArray()).equals(Buffer.concat(parts)));
  assert.deepEqual(done, [0, 1, 2]);
});

test('decrypted bytes do not overwrite the read that an open gate has passed on', async (t) => {
  const bufferOf = async (transport: Transport): Promise<Uint8Array> => {
    const [peer, accepted] = await socketPair(t, transport);
    peer.write('bytes');
    return await new Promise((onBytes) => {
      localStream(accepted, transport).start({ onBytes, onDrain() {}, onClose() {} });
    });
  };
  const read = await bufferOf('plain');
  assert.equal((await bufferOf('plain')).buffer, read.buffer);
  assert.notEqual((await bufferOf('TLS')).buffer, read.buffer);
});
