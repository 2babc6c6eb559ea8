import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import type { TestContext } from 'node:test';
import { connect, createServer, type SecureContextOptions, type TLSSocket } from 'node:tls';
import type { TlsOptions } from '@meerkat/client';
import { pki } from '../tls-server.ts';
import type { SetUp } from './table.ts';

/** The options of a peer that presents any chain, and accepts only those of `pki().authority`. */
export function peerOptions({ key, cert }: SetUp['peer']): SecureContextOptions {
  return { key, cert, ca: pki().authority.cert, ciphers: 'DEFAULT:@SECLEVEL=0' };
}

/** Starts the peer as a server that requires a certificate, and returns its port. */
export async function listenAsPeer(
  t: TestContext,
  peer: SetUp['peer'],
  serve: (socket: TLSSocket) => void,
): Promise<number> {
  const server = createServer({ ...peerOptions(peer), requestCert: true }, (socket) =>
    serve(socket.on('error', () => {})),
  );
  server.on('connection', (socket: Socket) => t.after(() => socket.destroy()));
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Connects as the peer. */
export function dialAsPeer(port: number, peer: SetUp['peer']): TLSSocket {
  return connect({ host: '127.0.0.1', port, ...peerOptions(peer) }).on('error', () => {});
}

/** The stores of a set-up as options of Meerkat's client. */
export function clientOptionsOf(setUp: SetUp, servername = '127.0.0.1'): TlsOptions {
  return {
    keyStore: { store: setUp.keyStore, passphrase: setUp.keyPassword },
    trustStore: { store: setUp.trustStore, passphrase: setUp.trustPassword },
    servername,
  };
}
