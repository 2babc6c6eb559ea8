import { connect, type OnReadOpts, type Socket } from 'node:net';

/** The address of one server in a connect string. */
export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

const defaultPort = 2181;

/**
 * Parses `host:port,host:port`. The default port is 2181; IPv6 addresses are in brackets.
 *
 * @throws Error when a part is not a valid address
 */
export function parseHosts(text: string): HostAndPort[] {
  return text.split(',').map((part) => {
    const match = /^(?:\[([^\]]+)\]|([^:[\]/]+))(?::(\d{1,5}))?$/.exec(part.trim());
    const host = match?.[1] ?? match?.[2];
    const port = match?.[3] === undefined ? defaultPort : Number(match[3]);
    if (host === undefined || port === 0 || port > 65535) {
      throw new Error(`Cannot connect: --server is "${text}", expected host:port[,host:port...]`);
    }
    return { host, port };
  });
}

/** Opens a socket, which reads into the buffer of `onread`. Writes wait until it is connected. */
export type Dial = (server: HostAndPort, onread?: OnReadOpts) => Socket;

/** Connects without TLS. */
export const dialPlain: Dial = (server, onread) => connect({ ...server, noDelay: true, onread });
