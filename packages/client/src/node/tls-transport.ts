import type { OnReadOpts } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { connectToServer } from '@meerkat/security/tls/trust';
import type { HostPort, Stream, StreamHandler, Transport } from '../base/ports.ts';
import { SocketStream } from './socket-stream.ts';
import { loadTls, type TlsOptions, validateTls } from './tls-options.ts';

/**
 * Connects to servers over TLS. The stream opens when the client has accepted the server's
 * certificate. Whether the server accepts the client's certificate is known only when it sends the
 * first bytes.
 *
 * @throws BadArgumentsError when the options are invalid or contradict each other
 */
export function tlsTransport(options: TlsOptions): Transport {
  validateTls(options);
  return { dial: (server, handler) => dial(server, handler, options) };
}

/**
 * Opens a socket. If the server's certificate is refused, the socket fails with the reason, and
 * sends nothing that was written to it.
 */
export type TlsDialer = (server: HostPort, onread?: OnReadOpts) => TLSSocket;

/**
 * Reads the files of the options once, for connections that are not sessions, such as four-letter
 * words. Servers are checked as for a session.
 *
 * @throws BadArgumentsError as `secureContextOf`
 */
export async function tlsDialerOf(options: TlsOptions): Promise<TlsDialer> {
  const { trust, secureContext } = await loadTls(options);
  const verifiesName = options.hostnameVerification !== false;
  return ({ host, address = host, port }, onread) => {
    const target = { host: address, port, name: options.servername ?? host, verifiesName, onread };
    return connectToServer(target, trust, secureContext);
  };
}

function dial(server: HostPort, handler: StreamHandler, options: TlsOptions): Stream {
  const stream = new SocketStream(handler);
  tlsDialerOf(options)
    .then((dialer) => {
      if (!stream.isClosed) stream.attach(dialer(server), 'secureConnect');
    })
    .catch((error: unknown) => stream.fail(error as Error));
  return stream;
}
