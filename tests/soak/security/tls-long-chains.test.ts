import { once } from 'node:events';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import { peerTest } from '../../support/peers.ts';
import { expired, TestAuthority, type TestCertificate } from '../../support/security/pki.ts';
import { pki, TlsServer } from '../../support/security/tls-server.ts';

/* The limit and penalties for long chains. These are as long as forged ones, but cheap to check. */

const highLimit = { 'ssl.handshakeBytesMax': 131_072 };

function withLongChain({ tls }: TestCertificate, issuers = 200): ConnectionOptions {
  return { key: tls.key, cert: tls.cert + tls.ca.repeat(issuers) };
}

/** Withholds the last byte of the messages that follow the chain. */
function neverFinishing(socket: Socket, onSent: (socket: Socket) => void): Duplex {
  const stream = new Duplex({
    read: () => {},
    writev: (chunks, done) => {
      const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer));
      if (socket.bytesRead === 0) socket.write(bytes, done);
      else socket.write(bytes.subarray(0, -1), () => onSent(socket));
    },
  });
  socket.on('data', (bytes) => stream.push(bytes));
  return stream;
}

for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
  peerTest(`a handshake of ${maxVersion} above the limit is refused`, ['openssl'], async (t) => {
    const { alice } = pki();
    const server = await TlsServer.start(t);
    await server.refuses({ ...withLongChain(alice), maxVersion }, /raise ssl.handshakeBytesMax/);
    await server.admits({ ...withLongChain(alice, 15), maxVersion });
  });
}

peerTest(
  'a long handshake without a certificate or a cipher does no harm',
  ['openssl'],
  async (t) => {
    const server = await TlsServer.start(t, { 'ssl.handshakeDetectionTimeoutMillis': 300 });
    // A whole record with the first 5 KB of a hello of 8 KB.
    const record = Buffer.concat([Buffer.from('160301140001002000', 'hex')], 5 + 0x1400);
    server.dialPlain(server.tlsPort).resume().write(record);
    await server.untilLogged(/took longer than/);
  },
);

peerTest('long valid chains and expired certificates have no penalty', ['openssl'], async (t) => {
  const server = await TlsServer.start(t, highLimit);
  await server.admits(withLongChain(pki().alice));
  await server.refuses(pki().authority.issue('old', expired).tls, /has expired/);
  await server.admits();
});

for (const [ending, wrap] of Object.entries<(socket: Socket) => Duplex>({
  finishes: (socket) => socket,
  'stays silent': (socket) => neverFinishing(socket, () => {}),
  leaves: (socket) => neverFinishing(socket, () => socket.end()),
})) {
  peerTest(
    `an address is refused after a peer sends a long invalid chain and ${ending}`,
    ['openssl'],
    async (t) => {
      const chain = withLongChain(new TestAuthority('Other').issue('mallory'));
      const server = await TlsServer.start(t, highLimit);
      const session = await server.session();
      const socket = server.dialPlain(server.tlsPort);
      await once(socket, 'connect');
      server.dial({ ...chain, socket: wrap(socket) }).resume();
      await server.untilLogged(/refusing TLS handshakes from 127.0.0.1/);
      await server.refuses(pki().alice.tls, /client refused: its address has sent/);
      await session.setData('/', 'still open');
    },
  );
}
