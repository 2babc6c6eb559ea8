import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import test, { type TestContext } from 'node:test';
import { TLSSocket } from 'node:tls';
import { silentLog } from '../logging/log.ts';
import { Fallbacks } from './fallbacks.ts';
import { shareReadBuffer } from './static-buffer-socket.ts';
import { writeAtOnce } from './write-at-once.ts';

/** Returns an accepted socket that has not been read from, and its peer. */
async function acceptOne(t: TestContext): Promise<{ accepted: Socket; peer: Socket }> {
  const server = createServer({ pauseOnConnect: true });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  assert.ok(address !== null && typeof address === 'object');
  const peer = connect(address.port, '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [Socket];
  t.after(() => {
    server.close();
    peer.destroy();
    accepted.destroy();
  });
  return { accepted, peer };
}

test('writeAtOnce() keeps the order of bytes when the kernel takes only a part', async (t) => {
  const { accepted, peer } = await acceptOne(t);
  const bytes = Buffer.alloc(32 << 20, 'no multiple of a page');
  const at = writeAtOnce(accepted, bytes, 1, bytes.length);
  assert.ok(at > 1 && at < bytes.length, `${at}`);
  accepted.write(bytes.subarray(at, -1));
  await once(peer, 'readable');
  assert.equal(writeAtOnce(accepted, bytes, 0, 1), 0);
  accepted.end(bytes.subarray(-1));
  assert.ok(Buffer.concat(await peer.toArray()).equals(bytes.subarray(1)));
});

test('writeAtOnce() writes nothing to a socket that is encrypted, ending or closed', async (t) => {
  const bytes = Buffer.from('secret');
  const changes = [
    (socket: Socket) => new TLSSocket(socket, { isServer: true }),
    (socket: Socket) => socket.end(),
    (socket: Socket) => socket.destroy(),
  ];
  for (const change of changes) {
    const { accepted, peer } = await acceptOne(t);
    const socket = change(accepted);
    assert.equal(writeAtOnce(socket, bytes, 0, bytes.length), 0);
    socket.destroy();
    assert.deepEqual(await peer.toArray(), []);
  }
});

test('this Node.js needs no fallback, and one that does is logged once for each', async (t) => {
  const warnings: string[] = [];
  const log = { ...silentLog, warn: (text: string) => warnings.push(text.split(':')[0] ?? '') };
  const { accepted, peer } = await acceptOne(t);
  const present = new Fallbacks(log);
  present.checkAccepted(shareReadBuffer(accepted));
  present.checkTls();
  assert.deepEqual(warnings, []);

  const missing = new Fallbacks(log);
  missing.checkAccepted(peer);
  missing.checkAccepted(peer);
  missing.checkTls({} as Socket);
  assert.deepEqual(warnings, [
    'Cannot read into a shared buffer',
    'Cannot pass a handshake to OpenSSL',
    'Cannot decrypt into a shared buffer',
    'Cannot give each reply a TLS record',
  ]);
});
