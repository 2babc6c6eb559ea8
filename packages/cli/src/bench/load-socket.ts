import { connect, isIP, type OnReadOpts, type Socket } from 'node:net';
import type { HostAndPort } from './bench-options.ts';

/** Opens a socket that reads into a given buffer. Writes wait until it is connected. */
export type Dial = (server: HostAndPort, onread: OnReadOpts) => Socket;

/** Connects without TLS. */
export const dialPlain: Dial = (server, onread) => connect({ ...server, noDelay: true, onread });

/**
 * Returns the way to connect that a properties file of Java's client asks for.
 *
 * @throws Error when the file or its stores cannot be used
 */
export async function dialOf(clientConfiguration: string): Promise<Dial> {
  // Imported here, because every command loads this file.
  const { parseStartOptions } = await import('../shell/start-options.ts');
  const { secureContextOf } = await import('@meerkat/client');
  const { connect: connectTls } = await import('node:tls');
  const { tls } = parseStartOptions(['-client-configuration', clientConfiguration]).client;
  if (typeof tls !== 'object') return dialPlain;
  const settings = {
    secureContext: await secureContextOf(tls),
    ...(tls.hostnameVerification === false ? { checkServerIdentity: () => undefined } : {}),
  };
  return (server, onread) => {
    const servername = isIP(server.host) === 0 ? server.host : '';
    const options = { ...server, ...settings, servername, onread };
    return connectTls(options).setNoDelay(true);
  };
}
