import { BadArgumentsError } from './base/errors.ts';
import type { ClientPorts } from './base/ports.ts';
import type { ClientOptions } from './client/options.ts';
import { ZooKeeper } from './client/zookeeper.ts';
import { nodePorts } from './node/node-ports.ts';
import { secureContextOf, type TlsOptions } from './node/tls-options.ts';
import { tlsTransport } from './node/tls-transport.ts';

/** Options of `connect`. */
export interface ConnectOptions extends ClientOptions {
  /** Time limit for the first connection, ms. Default: the session timeout. */
  readonly connectTimeoutMs?: number;
  /** Aborts the wait for the first connection. Has no effect later. */
  readonly signal?: AbortSignal;
  /** TLS with these options, or true for the defaults. Default: plain TCP. */
  readonly tls?: boolean | TlsOptions;
  /**
   * Streams, time, randomness and DNS for the client, for example of a simulation. Default: those
   * of Node.
   */
  readonly ports?: ClientPorts;
}

/**
 * Connects to an ensemble and waits until a server serves the session.
 *
 * ```ts
 * await using zk = await connect('127.0.0.1:2181/app', { createChroot: true });
 * await zk.create('/greeting', 'hello');
 * const { text, stat } = await zk.getData('/greeting', { watch: (event) => console.log(event) });
 * ```
 *
 * The client shuffles the hosts once and tries them in turn. It looks up a host when its turn
 * comes, and dials each of its addresses as a server of its own. An IPv6 address with a port needs
 * brackets. `dns-srv://name/chroot` reads the servers from SRV records, without their priority and
 * weight.
 *
 * @param connectString `host:port,host:port/chroot`; the port defaults to 2181
 * @throws BadArgumentsError when the connect string or an option is invalid
 * @throws ConnectionLossError when no server was reached in time; `cause` is the error of the last
 * attempt
 * @throws SessionExpiredError when the session to resume has expired; AuthFailedError when the
 * credentials were rejected
 */
export async function connect(
  connectString: string,
  options: ConnectOptions = {},
): Promise<ZooKeeper> {
  options.signal?.throwIfAborted();
  const zk = open(connectString, options);
  const timeoutMs = options.connectTimeoutMs ?? zk.sessionTimeoutMs;
  try {
    const { signal, tls } = options;
    // Reports an unusable key at once, not when the time limit is over.
    if (typeof tls === 'object') await secureContextOf(tls);
    await zk.connected(signal === undefined ? { timeoutMs } : { timeoutMs, signal });
    return zk;
  } catch (error) {
    await zk.close();
    throw error;
  }
}

/**
 * As `connect`, without waiting for the connection. Calls wait until a server is reached or all
 * servers have failed.
 *
 * @throws BadArgumentsError when the connect string or an option is invalid
 */
export function open(connectString: string, options: ConnectOptions = {}): ZooKeeper {
  return new ZooKeeper(connectString, options, portsOf(options));
}

function portsOf(options: ConnectOptions): ClientPorts {
  const { ports, tls = false } = options;
  if (tls === false) return ports ?? nodePorts;
  if (ports !== undefined) {
    const message =
      'Cannot connect: options tls and ports are both set, expected one of them, since ports include a transport';
    throw new BadArgumentsError({ message });
  }
  return { ...nodePorts, transport: tlsTransport(tls === true ? {} : tls) };
}
