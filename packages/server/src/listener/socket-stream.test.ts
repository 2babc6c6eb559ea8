import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { SocketStream } from './socket-stream.ts';

test('the unsent bytes of one long reply fall while its client reads', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = (await once(server, 'connection')) as [Socket];
  t.after(() => [socket, client].map((each) => each.destroy()));
  const stream = new SocketStream(socket);
  const reply = randomBytes(40_000_000);
  stream.send(reply);
  stream.close();
  const received: Buffer[] = [];
  const unsentBytes = new Set<number>();
  for await (const bytes of client) {
    received.push(bytes as Buffer);
    unsentBytes.add(stream.unsentBytes);
  }
  assert.ok(Buffer.concat(received).equals(reply));
  assert.ok(unsentBytes.size > 5, [...unsentBytes].join());
});
