import { badArgument } from '../base/arguments.ts';
import type { BadArgumentsError } from '../base/errors.ts';
import { pathProblem } from '../base/paths.ts';
import type { HostPort } from '../base/ports.ts';

/** A parsed connect string. */
export interface ConnectTarget {
  /** The servers in the given order; empty when `srvName` is set. */
  readonly servers: readonly HostPort[];
  /** The name whose SRV records list the servers; null when the connect string lists them. */
  readonly srvName: string | null;
  /** The prefix of all paths of the client; '' when there is none. */
  readonly chroot: string;
}

/**
 * Parses a connect string: `host:port,host:port/chroot` or `dns-srv://name/chroot`, like
 * ZooKeeper's `ConnectStringParser.java`. The port defaults to 2181; an IPv6 address with a port
 * needs brackets.
 *
 * @throws BadArgumentsError when there is no server, or a port or the chroot is invalid
 */
export function parseConnectString(connectString: string): ConnectTarget {
  if (typeof connectString !== 'string') throw invalidConnectString(connectString, 'a string');
  const isSrv = connectString.startsWith(srvPrefix);
  const target = isSrv ? connectString.slice(srvPrefix.length) : connectString;
  const slash = target.indexOf('/');
  const chroot = slash === -1 ? '' : target.slice(slash).trim();
  const hosts = slash === -1 ? target : target.slice(0, slash);
  const rule = chroot === '' ? null : pathProblem(chroot);
  if (rule !== null) throw invalidConnectString(connectString, `${rule} as its chroot`);
  const path = chroot === '/' ? '' : chroot;
  if (isSrv) return { servers: [], srvName: parseSrvName(hosts, connectString), chroot: path };
  const servers = hosts
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .map((part) => parseServer(part, connectString));
  if (servers.length === 0) throw invalidConnectString(connectString, 'at least one server');
  return { servers, srvName: null, chroot: path };
}

/** Formats a server as `host:port`, with brackets around an IPv6 address. */
export function formatServer(server: HostPort): string {
  return server.host.includes(':')
    ? `[${server.host}]:${server.port}`
    : `${server.host}:${server.port}`;
}

const defaultPort = 2181;

const srvPrefix = 'dns-srv://';

function parseSrvName(text: string, connectString: string): string {
  const name = text.trim();
  if (!/^[^\s,:[\]]{1,253}$/u.test(name))
    throw invalidConnectString(connectString, 'one name without a port after dns-srv://');
  return name;
}

function parseServer(part: string, connectString: string): HostPort {
  // No name has these. They are a mistaken separator, as in `a;b`, `a b` or Dubbo's `a?backup=b`.
  if (/[\s;?&=|，、；：]/.test(part))
    throw invalidConnectString(connectString, 'host:port, with a comma (,) between the servers');
  const bracketed = /^\[([^\]]+)\](?::(.*))?$/.exec(part);
  if (bracketed !== null) {
    return { host: bracketed[1] ?? '', port: parsePort(bracketed[2], connectString) };
  }
  const colon = part.lastIndexOf(':');
  // An IPv6 address without brackets has several colons, and no port.
  if (colon === -1 || URL.canParse(`http://[${part.replace(/%.*/, '')}]`))
    return { host: part, port: defaultPort };
  if (part.indexOf(':') !== colon)
    throw invalidConnectString(
      connectString,
      'a comma (,) between the servers, and brackets around an IPv6 address with a port',
    );
  if (colon === 0) throw invalidConnectString(connectString, 'a host before each port');
  return { host: part.slice(0, colon), port: parsePort(part.slice(colon + 1), connectString) };
}

function parsePort(text: string | undefined, connectString: string): number {
  if (text === undefined) return defaultPort;
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  if (port < 1 || port > 65535) throw invalidConnectString(connectString, 'ports from 1 to 65535');
  return port;
}

function invalidConnectString(value: unknown, expected: string): BadArgumentsError {
  return badArgument('connect', 'the connect string', value, expected);
}
