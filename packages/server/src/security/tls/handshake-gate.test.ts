import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import test, { type TestContext } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { HandFedTls } from '../../runtime/hand-fed-tls.ts';
import {
  acceptTls,
  localStream,
  socketPair,
  type Transport,
  useRelayedTls,
} from '../../threads/testing/transports.ts';
import { HandshakeGate } from './handshake-gate.ts';

/** Runs a test with the private parts of Node, and without them. */
function testBoth(name: string, run: (t: TestContext) => Promise<void>): void {
  test(name, run);
  test(`${name}, also with an ordinary TLS socket`, (t) => {
    useRelayedTls(t);
    return run(t);
  });
}

/** A gate in front of a real client. The test decides about each step. */
async function setUp(t: TestContext, bytesMax: number) {
  const [client, accepted] = await socketPair(t, 'TLS');
  const guard = new EventEmitter();
  const gate = new HandshakeGate(accepted, acceptTls, Buffer.alloc(0), {
    bytesMax,
    onWaiting: () => guard.emit('waiting'),
    onTooLong: () => guard.emit('too long'),
  });
  const { secured } = gate;
  t.after(() => secured.destroy());
  const seen: string[] = [];
  guard.on('too long', () => seen.push('too long'));
  secured.on('secure', () => seen.push('secure')).on('data', (bytes) => seen.push(String(bytes)));
  await once(guard, 'waiting');
  return { client, secured, gate, guard, seen };
}

/** Feeds the hello, and waits until the rest of the handshake and a request are held. */
async function untilLastStep({ client, gate, guard }: Awaited<ReturnType<typeof setUp>>) {
  client.once('secureConnect', () => client.write('request'));
  gate.feed();
  await once(guard, 'waiting');
}

testBoth('the bytes of a handshake pass only during feed', async (t) => {
  const setting = await setUp(t, 4096);
  await untilLastStep(setting);
  await delay(20);
  assert.deepEqual(setting.seen, []);
  setting.gate.feed();
  assert.equal(setting.seen[0], 'secure');
});

testBoth('a hello that the socket has read ahead in two pieces keeps its order', async (t) => {
  const [client, accepted] = await socketPair(t, 'TLS');
  await once(accepted, 'readable');
  const hello = accepted.read(accepted.readableLength);
  accepted.unshift(hello.subarray(10));
  accepted.unshift(hello.subarray(0, 10));
  const gate = new HandshakeGate(accepted, acceptTls, Buffer.alloc(0), {
    bytesMax: 4096,
    onWaiting: () => gate.feed(),
    onTooLong: () => assert.fail('the handshake is short'),
  });
  t.after(() => gate.secured.destroy());
  await Promise.all([once(client, 'secureConnect'), once(gate.secured, 'secure')]);
  assert.ok(gate.fedBytes > hello.length);
});

testBoth('a handshake gets no byte beyond its limit', async (t) => {
  const { gate, seen } = await setUp(t, 8);
  gate.feed();
  assert.deepEqual([gate.fedBytes, seen], [8, ['too long']]);
});

testBoth('later bytes do not count, keep their order, and do not pass the gate', async (t) => {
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

testBoth('the gate notices a peer that ends or resets its connection', async (t) => {
  for (const end of ['end', 'resetAndDestroy'] as const) {
    const [client, accepted] = await socketPair(t, 'plain');
    const guard = { bytesMax: 8, onWaiting: assert.fail, onTooLong: assert.fail };
    const gate = new HandshakeGate(accepted, acceptTls, Buffer.alloc(0), guard);
    const secured = gate.secured.on('error', () => {}).resume();
    client[end]();
    await new Promise((resolve) => secured.once('close', resolve));
    assert.equal(gate.fedBytes, 0);
  }
});

test('this Node.js needs no relay', async (t) => {
  const [, accepted] = await socketPair(t, 'plain');
  t.after(() => accepted.destroy());
  assert.ok(HandFedTls.supports(accepted));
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
