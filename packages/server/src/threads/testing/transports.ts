import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TestContext } from 'node:test';
import { connect as connectTls, TLSSocket } from 'node:tls';
import type { ClientStream, StreamReceiver } from '../../base/client-stream.ts';
import { NegotiatingStream } from '../../listener/negotiating-stream.ts';
import { SocketStream } from '../../listener/socket-stream.ts';
import { HandFedTls } from '../../runtime/hand-fed-tls.ts';
import {
  type StreamHandle,
  socketOver,
  usesStaticBuffer,
} from '../../runtime/static-buffer-socket.ts';
import { HandshakeGate } from '../../security/tls/handshake-gate.ts';
import { TlsStream } from '../../security/tls/tls-stream.ts';

/** TLS uses a shared key here, which needs no certificates. */
export type Transport = 'plain' | 'TLS';

/** The values of `test-worker.ts`. It reports each update, and fails when a socket asks for it. */
export interface TestProgram {
  readonly settings: null;
  readonly origin: Transport | 'throw' | 'hang';
  readonly update: string;
  readonly report: string;
}

/** The module of that program. */
export const testProgram = new URL('./test-worker.ts', import.meta.url);

/** The identities of every TLS client. */
export const tlsIdentities = [{ scheme: 'x509', id: 'CN=Zoë' }];

const psk = Buffer.alloc(32, 1);

/** Returns the client's socket and the accepted one. */
export async function socketPair(t: TestContext, transport: Transport): Promise<[Socket, Socket]> {
  const server = createServer({ pauseOnConnect: true, noDelay: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const tls = { pskCallback: () => ({ psk, identity: 'test' }), rejectUnauthorized: false };
  const client = transport === 'plain' ? connect(target) : connectTls({ ...target, ...tls });
  const [accepted] = (await once(server, 'connection')) as [Socket];
  server.close();
  t.after(() => client.destroy());
  return [client.setNoDelay().on('error', () => {}), accepted];
}

/** Starts the server's side of a handshake with the client of `socketPair`. */
export function acceptTls(socket: Duplex): TLSSocket {
  const options = { isServer: true, pskCallback: () => psk, ciphers: 'TLS_AES_128_GCM_SHA256' };
  return Object.assign(new TLSSocket(socket, options), { allowHalfOpen: false });
}

/** Lets the gates of this thread use `RelayedTls` during a test. */
export function useRelayedTls(t: TestContext): void {
  t.mock.method(HandFedTls, 'supports', () => false);
}

/** Makes a stream in this thread. */
export function localStream(accepted: Socket, transport: Transport): ClientStream {
  const socket = usesStaticBuffer(accepted) ? accepted : takeOver(accepted);
  if (transport === 'plain') return new SocketStream(socket);
  const gate: HandshakeGate = new HandshakeGate(socket, acceptTls, Buffer.alloc(0), {
    bytesMax: 4096,
    onWaiting: () => gate.feed(),
    onTooLong: () => gate.secured.destroy(),
  });
  const { secured } = gate;
  const stream = new TlsStream(secured);
  const listen = (receiver: StreamReceiver): void => {
    stream.start(receiver);
    secured.once('secure', () => stream.admit(receiver, tlsIdentities));
  };
  return new NegotiatingStream({ stream, listen });
}

/** Returns a socket like those of `acceptSockets` for one of `socketPair`. */
function takeOver(accepted: Socket): Socket {
  const handle = Reflect.get(accepted, '_handle') as StreamHandle;
  Reflect.set(accepted, '_handle', null);
  return socketOver(handle);
}
