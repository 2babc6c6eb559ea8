import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { setImmediate as nextPoll } from 'node:timers/promises';
import { ManualClock } from '@meerkat/world';
import { serverLimits } from '../base/limits.ts';
import { Turn } from '../base/turn.ts';
import { emptyDraft } from '../configuration/settings/draft.ts';
import type { ClientPortConfig } from '../configuration/settings/server-config.ts';
import { silentLog } from '../logging/log.ts';
import { roomCheckMs } from './admission.ts';
import { ClientListener, type TlsLayer } from './client-listener.ts';
import { type ClientEvents, type ClientInfo, NodeNetwork } from './node-network.ts';
import { SocketStream } from './socket-stream.ts';

const word = Buffer.from('ruok').readInt32BE(0);
const longWord = Buffer.from('cons').readInt32BE(0);
const longAnswer = Array.from({ length: 200_000 }, (_, index) => `line ${index}\n`);
const wordWithArgument = Buffer.from('stmk').readInt32BE(0);

/** Records the events for a replica as text. */
class Recorder implements ClientEvents {
  readonly events: string[] = [];
  #wake: () => void = () => {};
  onBytes: (connection: number, text: string) => void = () => {};

  onClientOpened(connection: number, info: ClientInfo): void {
    this.#note(`opened ${connection} ${info.address}`);
  }

  onClientBytes(connection: number, bytes: Uint8Array, start: number, end: number): void {
    const text = Buffer.from(bytes.subarray(start, end)).toString('latin1');
    this.#note(`bytes ${connection} ${JSON.stringify(text)}`);
    this.onBytes(connection, text);
  }

  onClientClosed(connection: number): void {
    this.#note(`closed ${connection}`);
  }

  onTurnEnd(): void {
    this.#note('turn end');
  }

  async until(event: string): Promise<void> {
    while (!this.events.includes(event)) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  #note(event: string): void {
    this.events.push(event);
    this.#wake();
  }
}

interface Bench {
  recorder: Recorder;
  network: NodeNetwork;
  listener: ClientListener;
  clock: ManualClock;
  client: () => Promise<Socket>;
}

async function setUp(
  t: TestContext,
  changes: Partial<ClientPortConfig> = {},
  descriptors?: number,
  tls: TlsLayer | null = null,
): Promise<Bench> {
  const recorder = new Recorder();
  const clock = new ManualClock();
  const network: NodeNetwork = new NodeNetwork({
    clock,
    turn: new Turn(() => recorder.onTurnEnd()),
    events: recorder,
    words: {
      isWord: (code) => [word, longWord, wordWithArgument].includes(code),
      argumentBytes: (code) => (code === wordWithArgument ? 8 : 0),
      onWord: (_connection, code, argument) => {
        if (code === longWord) return longAnswer;
        return code === word ? 'imok' : `mask ${argument}`;
      },
    },
    handshakeTimeoutMs: 10_000,
    onClosed: (connection) => listener.onClosed(connection),
    onHandshakeTimeout: (connection) => listener.onHandshakeTimeout(connection),
    onUnexpectedTls: (connection) => listener.onUnexpectedTls(connection),
  });
  const config = { ...emptyDraft().server.listener, host: '127.0.0.1', ...changes };
  const listener = new ClientListener(config, network, clock, silentLog, tls, descriptors);
  await listener.listen();
  const port = listener.portOf('secureClient') ?? portOf(listener);
  const clients: Socket[] = [];
  t.after(() => {
    listener.close();
    network.destroyAll();
    for (const client of clients) client.destroy();
  });
  const client = async (): Promise<Socket> => {
    const socket = connect({ port, host: '127.0.0.1' });
    socket.on('error', () => {});
    clients.push(socket);
    await once(socket, 'connect');
    return socket;
  };
  return { recorder, network, listener, clock, client };
}

function portOf(listener: ClientListener): number {
  return listener.portOf('client') ?? assert.fail('there is no port');
}

async function answerOf(socket: Socket): Promise<string> {
  const pieces: Buffer[] = [];
  socket.on('data', (piece: Buffer) => pieces.push(piece)).resume();
  if (!socket.closed) await once(socket, 'close');
  return Buffer.concat(pieces).toString('latin1');
}

/** A connect request: its length, followed by `length` bytes. */
function handshake(length: number): Buffer {
  const bytes = Buffer.alloc(4 + length, 'h');
  bytes.writeInt32BE(length);
  return bytes;
}

const greeting = JSON.stringify(handshake(3).toString('latin1'));

test('the replica receives the connection, the bytes and the end of a client', async (t) => {
  const { recorder, client } = await setUp(t);
  const socket = await client();
  socket.write(handshake(3));
  await recorder.until(`bytes 1 ${greeting}`);
  await recorder.until('turn end');
  socket.write('more');
  await recorder.until('bytes 1 "more"');
  socket.destroy();
  await recorder.until('closed 1');
  const told = recorder.events.filter((event) => event !== 'turn end');
  assert.deepEqual(told, [
    'opened 1 127.0.0.1',
    `bytes 1 ${greeting}`,
    'bytes 1 "more"',
    'closed 1',
  ]);
});

test('the handshake of a client that has left before it was accepted does not run', {
  skip: process.platform === 'win32' && 'its sockets have no descriptors',
}, async (t) => {
  const { recorder, listener, client } = await setUp(t);
  const bytes = `Buffer.from('${handshake(5).toString('hex')}', 'hex')`;
  const socket = `require('net').connect(${portOf(listener)}, '127.0.0.1')`;
  execFileSync(process.execPath, ['-e', `${socket}.end(${bytes}, () => process.exit())`]);
  (await client()).write(handshake(3));
  await recorder.until(`bytes 1 ${greeting}`);
  const told = recorder.events.filter((event) => event !== 'turn end');
  assert.deepEqual(told, ['opened 1 127.0.0.1', `bytes 1 ${greeting}`]);
});

for (const port of ['plain', 'secure'] as const) {
  test(`attempts that were given up on the ${port} port take no place of their address`, {
    skip: process.platform === 'win32' && 'its sockets have no descriptors',
  }, async (t) => {
    const secure = port === 'secure' ? await setUpFullThreads(t, 2) : null;
    if (secure !== null) secure.tls.hasRoom = true;
    const { network, listener, client } = secure ?? (await setUp(t, { maxClientCnxns: 2 }));
    const target = `${listener.portOf('secureClient') ?? portOf(listener)}, '127.0.0.1'`;
    const attempt = `const socket = require('net').connect(${target}, () => socket.destroy())`;
    execFileSync(process.execPath, ['-e', `for (let i = 0; i < 5; i++) { ${attempt} }`]);
    (await client()).write(handshake(3));
    const { counters } = listener;
    while (network.connections.size + counters.addressLimitReached === 0) await nextPoll();
    assert.equal(counters.addressLimitReached, 0);
  });
}

test('a four-letter word is answered although its sender has closed its side', async (t) => {
  const { listener } = await setUp(t);
  const peer = `const socket = require('net').connect(${portOf(listener)}, '127.0.0.1');
    socket.end('ruok', () => require('fs').writeFileSync(process.argv[1], '')).pipe(process.stdout)`;
  const directory = mkdtempSync(join(tmpdir(), 'meerkat-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const child = spawn(process.execPath, ['-e', peer, join(directory, 'sent')]);
  // Nothing is accepted before the word and the end have arrived.
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  while (!existsSync(join(directory, 'sent'))) Atomics.wait(sleeper, 0, 0, 10);
  assert.equal(Buffer.concat(await child.stdout.toArray()).toString(), 'imok');
});

test('a long answer is whole although its client has closed its side', async (t) => {
  const { client } = await setUp(t);
  const answer = await answerOf((await client()).end('cons'));
  assert.equal(answer.length, longAnswer.join('').length);
});

test('connections that wait count as descriptors, and those beyond the limit are refused', async (t) => {
  const { listener, network } = await setUp(t, {}, 3);
  const sockets = Array.from({ length: 5 }, () => connect(portOf(listener), '127.0.0.1'));
  t.after(() => sockets.map((socket) => socket.destroy()));
  for (const socket of sockets) socket.on('error', () => {});
  while (network.connections.size + listener.counters.outOfDescriptors < 5) await nextPoll();
  assert.deepEqual([network.connections.size, listener.counters.outOfDescriptors], [3, 2]);
});

test('closeAll() closes idle connections at once, and the urgent ones first', async (t) => {
  const { recorder, network, client } = await setUp(t);
  const closed: number[] = [];
  for (const id of [1, 2, 3]) {
    (await client()).write(handshake(3));
    await recorder.until(`bytes ${id} ${greeting}`);
    const socket = network.connections.get(id)?.stream.idleSocket ?? assert.fail();
    const destroy = socket.destroy.bind(socket);
    t.mock.method(socket, 'destroy', () => closed.push(id) && destroy());
  }
  const closing = network.closeAll([{ id: 3 }]);
  assert.deepEqual([...new Set(closed)], [3, 1, 2]);
  await closing;
});

test('a connect request can arrive byte by byte', async (t) => {
  const { recorder, clock, client } = await setUp(t);
  const socket = await client();
  socket.setNoDelay(true);
  let sent = 0;
  const sendNext = (): void => {
    if (sent < 7) socket.write(handshake(3).subarray(sent, ++sent));
  };
  sendNext();
  const seen = (): string =>
    recorder.events
      .filter((event) => event.startsWith('bytes 1 '))
      .map((event) => JSON.parse(event.slice(8)) as string)
      .join('');
  while (seen() !== handshake(3).toString('latin1')) {
    await new Promise((resolve) => setImmediate(resolve));
    sendNext();
  }
  assert.equal(recorder.events[0], 'opened 1 127.0.0.1');
  clock.advance(20_000);
  assert.equal(socket.closed, false);
});

test('a four-letter word is answered without the replica, and the connection is closed', async (t) => {
  const { recorder, network, client } = await setUp(t);
  const whole = await client();
  whole.write('ruok\n');
  assert.equal(await answerOf(whole), 'imok');
  const pieces = await client();
  pieces.setNoDelay(true);
  for (const piece of ['r', 'uo', 'k']) {
    pieces.write(piece);
    await new Promise((resolve) => setImmediate(resolve));
  }
  assert.equal(await answerOf(pieces), 'imok');
  const halfClosed = await client();
  halfClosed.end('ruok');
  assert.equal(await answerOf(halfClosed), 'imok');
  const masked = await client();
  masked.write(Buffer.from('stmk\xff\xff\xff\xff\xff\xff\xff\xfe', 'latin1'));
  assert.equal(await answerOf(masked), 'mask -2');
  assert.deepEqual(recorder.events, []);
  while (network.connections.size > 0) await new Promise((resolve) => setImmediate(resolve));
});

test('connections without a connect request are closed after some time, with one timer for all', async (t) => {
  const { recorder, network, listener, clock, client } = await setUp(t);
  const silent = await client();
  while (network.connections.size < 1) await nextPoll();
  const trickling = await client();
  trickling.write(handshake(3).subarray(0, 5));
  await recorder.until('opened 2 127.0.0.1');
  const known = await client();
  known.write(handshake(3));
  await recorder.until(`bytes 3 ${greeting}`);
  assert.equal(clock.pendingCount, 1);
  const bothClosed = Promise.all([answerOf(silent), answerOf(trickling)]);
  clock.advance(10_000);
  assert.deepEqual(await bothClosed, ['', '']);
  assert.equal(listener.counters.handshakeTimeouts, 2);
  await recorder.until('closed 2');
  assert.equal(network.connections.size, 1);
});

test('send() returns whether the buffer may be reused, and close() sends all bytes first', async (t) => {
  const { recorder, network, client } = await setUp(t);
  const socket = await client();
  socket.pause();
  socket.write(handshake(0));
  await recorder.until(`bytes 1 "\\u0000\\u0000\\u0000\\u0000"`);
  assert.equal(network.send(1, Buffer.from('<hello>'), 1, 6), true);
  assert.equal(network.unsentBytes(1), 0);
  const large = new Uint8Array(16 * 1024 * 1024);
  assert.equal(network.send(1, large, 0, large.length), false);
  assert.ok(network.unsentBytes(1) > 0);
  assert.equal(network.send(99, large, 0, 1), true, 'a closed connection does not keep the buffer');
  network.close(1);
  assert.equal(network.send(1, large, 0, 5), true, 'nothing is sent after close()');
  const answer = await answerOf(socket);
  assert.equal(answer.length, 5 + large.length);
  assert.ok(answer.startsWith('hello'));
  await recorder.until('closed 1');
});

test('close() gives the peer some time to read, and destroy() does not', async (t) => {
  const { recorder, network, clock, client } = await setUp(t);
  const large = new Uint8Array(16 * 1024 * 1024);
  for (const id of [1, 2]) {
    const socket = await client();
    socket.pause();
    socket.write(handshake(3));
    await recorder.until(`bytes ${id} ${greeting}`);
    network.send(id, large, 0, large.length);
  }
  network.close(1);
  clock.advance(5000);
  await recorder.until('closed 1');
  network.destroy(2);
  network.destroy(2);
  await recorder.until('closed 2');
});

test('setReading(false) pauses reading until setReading(true)', async (t) => {
  const { recorder, network, client } = await setUp(t);
  const socket = await client();
  recorder.onBytes = (connection, text) => {
    if (text.includes('pause')) network.setReading(connection, false);
  };
  socket.write(handshake(3));
  await recorder.until(`bytes 1 ${greeting}`);
  socket.write('pause');
  await recorder.until('bytes 1 "pause"');
  await new Promise<void>((resolve) => socket.write('later', () => resolve()));
  for (let i = 0; i < 20; i++) await new Promise((resolve) => setImmediate(resolve));
  assert.ok(!recorder.events.includes('bytes 1 "later"'));
  network.setReading(1, true);
  await recorder.until('bytes 1 "later"');
});

test('connections beyond maxClientCnxns and maxCnxns are rejected until others are closed', async (t) => {
  for (const limit of [{ maxClientCnxns: 2 }, { maxClientCnxns: 0, maxCnxns: 2 }]) {
    const { network, listener, client } = await setUp(t, limit);
    const first = await client();
    await client();
    const third = await client();
    assert.equal(await answerOf(third), '');
    assert.equal(network.connections.size, 2);
    assert.equal(listener.counters.addressLimitReached + listener.counters.totalLimitReached, 1);
    first.destroy();
    while (network.connections.size > 1) await new Promise((resolve) => setImmediate(resolve));
    await client();
    while (network.connections.size < 2) await new Promise((resolve) => setImmediate(resolve));
  }
});

test('listen() rejects with the system error when the port is in use', async (t) => {
  const { network, clock } = await setUp(t);
  const config = { ...emptyDraft().server.listener, host: '127.0.0.1' };
  const first = new ClientListener(config, network, clock, silentLog, null);
  await first.listen();
  const port = portOf(first);
  t.after(() => first.close());
  const second = new ClientListener({ ...config, port }, network, clock, silentLog, null);
  await assert.rejects(second.listen(), { code: 'EADDRINUSE' });
});

test('moveTo() closes the old port and keeps connected clients', async (t) => {
  const { recorder, listener, client } = await setUp(t);
  const former = portOf(listener);
  const stays = await client();
  stays.write(handshake(3));
  await recorder.until(`bytes 1 ${greeting}`);
  listener.moveTo('client', { host: '127.0.0.1', port: await freePort() });
  assert.notEqual(portOf(listener), former);
  await assert.rejects(connectTo(former), { code: 'ECONNREFUSED' });
  const comes = await connectTo(portOf(listener));
  t.after(() => comes.destroy());
  comes.write(handshake(3));
  await recorder.until(`bytes 2 ${greeting}`);
  stays.write('more');
  await recorder.until('bytes 1 "more"');
});

test('moveTo() retries a port that is in use until it is free or the address changes again', async (t) => {
  const { listener, clock } = await setUp(t);
  const former = portOf(listener);
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  listener.moveTo('client', { host: '127.0.0.1', port });
  // The timer is set after the first attempt has failed.
  while (clock.pendingCount === 0) await new Promise((resolve) => setImmediate(resolve));
  await assert.rejects(connectTo(former), { code: 'ECONNREFUSED' });
  other.close();
  await once(other, 'close');
  clock.advance(serverLimits.listenRetryMs);
  (await connectTo(port)).destroy();
  listener.moveTo('client', { host: '127.0.0.1', port: former });
  (await connectTo(former)).destroy();
});

async function connectTo(port: number): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1' });
  await once(socket, 'connect');
  return socket;
}

/** Returns a port that no process listens on. */
async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

/** A secure port whose threads have no room until the test gives it. It adds no TLS. */
async function setUpFullThreads(t: TestContext, maxClientCnxns: number) {
  const accept = (socket: Socket): SocketStream => new SocketStream(socket);
  const tls = {
    isDropping: false,
    hasRoom: false,
    descriptors: 0,
    onQueueFull() {},
    accept,
  };
  const secure = { host: '127.0.0.1', port: 0 };
  return { tls, ...(await setUp(t, { secure, maxClientCnxns }, undefined, tls)) };
}

test('a TLS client that waits for a thread reaches the replica when there is room', async (t) => {
  const { tls, recorder, network, listener, clock, client } = await setUpFullThreads(t, 0);
  const socket = await client();
  while (clock.pendingCount === 0) await nextPoll();
  clock.advance(10 * roomCheckMs);
  assert.deepEqual([listener.admission.size, network.connections.size], [1, 0]);
  tls.hasRoom = true;
  clock.advance(roomCheckMs);
  socket.write(handshake(8));
  await recorder.until('opened 1 127.0.0.1');
});

test('an address with maxClientCnxns waiting TLS clients does not overtake them', async (t) => {
  const { network, listener, client } = await setUpFullThreads(t, 2);
  await Promise.all([client(), client()]);
  await once((await client()).resume(), 'close');
  const { admission, counters } = listener;
  assert.deepEqual([admission.size, network.connections.size], [2, 0]);
  assert.equal(counters.addressLimitReached, 1);
});
