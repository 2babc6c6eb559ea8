import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import test, { type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { type Arrival, acceptSockets } from './accept-sockets.ts';
import { startReading, usesStaticBuffer } from './static-buffer-socket.ts';

async function listen(t: TestContext, hasPrivateParts = true) {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const handle: unknown = Reflect.get(server, '_handle');
  const asked: [string, boolean][] = [];
  const accepted = new Promise<{ socket: Socket; received: Buffer }>((resolve) => {
    if (!hasPrivateParts) Reflect.set(server, '_handle', {});
    acceptSockets(server, (arrival) => {
      const hasEnded = arrival.hasEnded();
      asked.push([arrival.received.toString(), hasEnded]);
      if (hasEnded) arrival.close();
      else resolve({ socket: arrival.open(), received: arrival.received });
    });
    Reflect.set(server, '_handle', handle);
  });
  return { port: (server.address() as AddressInfo).port, asked, accepted };
}

/** Returns all bytes of a socket up to its end. */
function readAll(socket: Socket, received: Buffer): Promise<string> {
  let text = received.toString();
  return new Promise((resolve) => {
    const onBytes = (bytes: Uint8Array, end: number): void => {
      text += Buffer.from(bytes.subarray(0, end)).toString();
    };
    startReading(socket, { onBytes, onDrain() {}, onClose: () => resolve(text) });
  });
}

/** Runs a peer to its end while this process accepts nothing. */
function runPeer(port: number, action: string): void {
  const script = `const socket = require('net').connect(${port}, '127.0.0.1', () => { ${action} })`;
  execFileSync(process.execPath, ['-e', script]);
}

const readsAtOnce = { skip: process.platform === 'win32' && 'its sockets have no descriptors' };

for (const hasPrivateParts of [true, false]) {
  test(`a socket has all bytes ${hasPrivateParts ? 'with' : 'without'} Node's private parts`, async (t) => {
    const { port, accepted } = await listen(t, hasPrivateParts);
    const peer = connect(port, '127.0.0.1');
    peer.write('some');
    const { socket, received } = await accepted;
    assert.equal(usesStaticBuffer(socket), hasPrivateParts);
    peer.end('bytes');
    assert.equal(await readAll(socket, received), 'somebytes');
  });
}

test(
  'an arrival tells whether its peer has closed or reset its connection',
  readsAtOnce,
  async (t) => {
    const { port, asked, accepted } = await listen(t);
    runPeer(port, "socket.write('hello', () => socket.destroy())");
    runPeer(port, 'socket.resetAndDestroy()');
    const peer = connect(port, '127.0.0.1');
    (await accepted).socket.destroy();
    peer.destroy();
    assert.deepEqual(asked, [
      ['hello', true],
      ['', true],
      ['', false],
    ]);
  },
);

test('a peer that has closed its side gets a reset', readsAtOnce, async (t) => {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const arrived = new Promise<Arrival>((resolve) => acceptSockets(server, resolve));
  const peer = connect((server.address() as AddressInfo).port, '127.0.0.1').resume();
  const [arrival] = await Promise.all([arrived, once(peer.end(), 'finish')]);
  while (!arrival.hasEnded()) await setImmediate();
  arrival.close();
  await assert.rejects(once(peer, 'end'), { code: 'ECONNRESET' });
});

test('bytes beyond those that are read at once stay in the socket', readsAtOnce, async (t) => {
  const { port, accepted } = await listen(t);
  runPeer(port, "socket.write('0123456789'.repeat(1000), () => socket.destroy())");
  const { socket, received } = await accepted;
  assert.ok(received.length > 0 && received.length < 10_000);
  assert.equal(await readAll(socket, received), '0123456789'.repeat(1000));
});
