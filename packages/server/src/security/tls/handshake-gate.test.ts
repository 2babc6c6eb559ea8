import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import test, { type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import {
  acceptTls,
  localStream,
  socketPair,
  type Transport,
} from '../../threads/testing/transports.ts';
import { HandshakeGate } from './handshake-gate.ts';

/** A gate in front of a real client. The test decides about each step. */
async function setUp(t: TestContext, bytesMax: number) {
  const [client, accepted] = await socketPair(t, 'TLS');
  const secured = acceptTls(accepted);
  t.after(() => secured.destroy());
  const guard = new EventEmitter();
  const gate = new HandshakeGate(accepted, secured, Buffer.alloc(0), {
    bytesMax,
    onWaiting: () => guard.emit('waiting'),
    onTooLong: () => guard.emit('too long'),
  });
  const seen: string[] = [];
  guard.on('too long', () => seen.push('too long'));
  secured.on('secure', () => seen.push('secure')).on('data', (bytes) => seen.push(`${bytes}`));
  await once(guard, 'waiting');
  return { client, secured, gate, guard, seen };
}

/** Feeds the hello, and waits until the rest of the handshake and a request are held. */
async function untilLastStep({ client, gate, guard }: Awaited<ReturnType<typeof setUp>>) {
  client.once('secureConnect', () => client.write('request'));
  gate.feed();
  await once(guard, 'waiting');
}

test('the bytes of a handshake pass only during feed', async (t) => {
  const setting = await setUp(t, 4096);
  await untilLastStep(setting);
  await delay(20);
  assert.deepEqual(setting.seen, []);
  setting.gate.feed();
  assert.equal(setting.seen[0], 'secure');
});

test('a handshake gets no byte beyond its limit', async (t) => {
  const { gate, seen } = await setUp(t, 8);
  gate.feed();
  assert.deepEqual([gate.fedBytes, seen], [8, ['too long']]);
});

test('later bytes do not count, keep their order, and do not pass the gate', async (t) => {
  const setting = await setUp(t, 4096);
  const { client, secured, gate, guard, seen } = setting;
  await untilLastStep(setting);
  guard.on('waiting', () => seen.push('gate'));
  gate.feed();
  const long = 'long'.repeat(1 << 16);
  client.end(long);
  await once(secured, 'end');
  assert.equal(seen.join(''), `securerequest${long}`);
});

test('the gate notices a peer that ends or resets its connection', async (t) => {
  for (const end of ['end', 'resetAndDestroy'] as const) {
    const [client, accepted] = await socketPair(t, 'plain');
    const secured = acceptTls(accepted).on('error', () => {});
    const guard = { bytesMax: 8, onWaiting: assert.fail, onTooLong: assert.fail };
    const gate = new HandshakeGate(accepted, secured.resume(), Buffer.alloc(0), guard);
    client[end]();
    await new Promise((resolve) => secured.once('close', resolve));
    assert.equal(gate.fedBytes, 0);
  }
});

test('decrypted bytes do not overwrite the buffer of plain reads', async (t) => {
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
