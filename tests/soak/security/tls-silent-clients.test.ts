import assert from 'node:assert/strict';
import { connect, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { peerTest } from '../../support/peers.ts';
import { ask, TlsServer } from '../../support/security/tls-server.ts';
import { until } from '../../support/until.ts';

function clientHello(): Promise<Buffer> {
  return new Promise((write) => connectTls({ socket: new Duplex({ read() {}, write }) }));
}

/** Opens connections from 100 addresses that send some bytes and then stay silent. */
async function openSilent(server: TlsServer, count: number, bytes: Uint8Array): Promise<Socket[]> {
  const sockets: Socket[] = [];
  while (sockets.length < count) {
    const batch = Array.from({ length: 100 }, (_, at) => {
      // Only Linux has more than one loopback address by default.
      const localAddress = `127.0.0.${process.platform === 'linux' ? at + 1 : 1}`;
      return connect({ host: '127.0.0.1', port: server.tlsPort, localAddress })
        .on('error', () => {})
        .resume();
    });
    await Promise.all(batch.map((socket) => new Promise((sent) => socket.write(bytes, sent))));
    // The server has accepted the batch when it answers a later connection.
    await ask(server.dialPlain(server.tlsPort), 'ruok');
    sockets.push(...batch);
  }
  return sockets;
}

peerTest(
  '5,000 connections that are silent after one byte keep no client out',
  ['openssl'],
  async (t) => {
    const server = await TlsServer.start(t);
    const silent = await openSilent(server, 5000, Uint8Array.of(0x16));
    assert.equal(await server.metric('outstanding_tls_handshake'), 0);
    await server.admits();
    assert.ok(silent.every((socket) => !socket.closed));
  },
);

peerTest(
  'handshakes that are silent after their first message keep no client out',
  ['openssl'],
  async (t) => {
    const server = await TlsServer.start(t);
    const silent = await openSilent(server, 200, await clientHello());
    await Promise.all(Array.from({ length: 20 }, () => server.admits()));
    // A socket on its way to a thread counts again only when that thread has read its hello.
    await until(
      'all are counted',
      async () => (await server.metric('outstanding_tls_handshake')) === 200,
    );
    for (const socket of silent) socket.destroy();
    await until(
      'the queue is empty',
      async () => (await server.metric('outstanding_tls_handshake')) === 0,
    );
  },
);

peerTest(
  'silent connections are closed after the time limit of the handshake',
  ['openssl'],
  async (t) => {
    const server = await TlsServer.start(t, { 'ssl.handshakeDetectionTimeoutMillis': 200 });
    const silent = [
      ...(await openSilent(server, 100, Uint8Array.of())),
      ...(await openSilent(server, 100, await clientHello())),
      ...(await openSilent(server, 5000, Uint8Array.of(0x16))),
    ];
    await until('all are closed', () => silent.every((socket) => socket.closed));
    await server.untilLogged(/took longer than ssl.handshakeDetectionTimeoutMillis/);
  },
);
