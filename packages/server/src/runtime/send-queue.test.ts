import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { SendQueue } from './send-queue.ts';

/** A socket whose peer does not read yet, with a full buffer in the kernel. */
async function stalledPair(t: TestContext) {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[peer]] = (await Promise.all([once(server, 'connection'), once(socket, 'connect')])) as [
    [Socket],
    unknown,
  ];
  t.after(() => [socket, peer].map((each) => each.destroy()));
  let writes = 0;
  const write = (bytes: Buffer): void => {
    writes++;
    socket.write(bytes);
  };
  const queue = new SendQueue(socket, write);
  const sent: Buffer[] = [];
  const send = (bytes: Buffer): void => {
    sent.push(Buffer.from(bytes));
    if (queue.take(bytes)) bytes.fill(0);
    else write(bytes);
  };
  while (socket.writableLength === 0) send(randomBytes(1_000_000));
  return { socket, peer, queue, send, sent, writes: () => writes };
}

test('many small writes for a slow peer are joined, and arrive in order', async (t) => {
  const { socket, peer, queue, send, sent, writes } = await stalledPair(t);
  const before = writes();
  for (let i = 0; i < 20_000; i++) send(randomBytes(53));
  assert.ok(writes() - before < 10 && queue.length > 1_000_000);
  const received = buffer(peer);
  // Further ones meet the queue in each state while it drains.
  for (let i = 0; i < 300; i++) {
    send(randomBytes(i % 10 === 0 ? 200_000 : i));
    if (i % 3 === 0) await nextTurn();
  }
  send(randomBytes(9_000_000));
  send(randomBytes(9_000_000));
  queue.finish(() => socket.end());
  assert.ok((await received).equals(Buffer.concat(sent)));
});

test('a short view of a large buffer is copied at once', async (t) => {
  const { queue, send } = await stalledPair(t);
  send(Buffer.alloc(65_536).subarray(0, 53));
  assert.equal(queue.length, 53);
});

test('the socket reports a drain when the queue is empty', async (t) => {
  const { socket, peer, queue, send } = await stalledPair(t);
  for (let i = 0; i < 100; i++) send(randomBytes(30_000));
  peer.resume();
  while (queue.length + socket.writableLength > 0) await once(socket, 'drain');
  assert.equal(queue.length, 0);
});
