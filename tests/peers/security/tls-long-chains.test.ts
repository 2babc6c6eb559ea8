import { once } from 'node:events';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { ConnectionOptions } from 'node:tls';
import { peerTest } from '../support/peers.ts';
import { expired, TestAuthority, type TestCertificate } from './support/pki.ts';
import { pki, TlsServer } from './support/tls-server.ts';

/* Penalties for long invalid chains. These are as long as forged ones, but cheap to check. */

function withLongChain({ tls }: TestCertificate): ConnectionOptions {
  return { key: tls.key, cert: tls.cert + tls.ca.repeat(200) };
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

peerTest('long valid chains and expired certificates have no penalty', ['openssl'], async (t) => {
  const server = await TlsServer.start(t);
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
      const server = await TlsServer.start(t);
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
