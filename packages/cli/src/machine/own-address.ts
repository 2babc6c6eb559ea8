/** The addresses at which this machine reaches the ports of a zoo.cfg. */
import { bracketed, isWildcardHost } from '@meerkat/engine';
import type { ServerConfig } from '@meerkat/server';

/** Returns the host on which a port listens, or `fallback` if it listens on all addresses. */
export function hostOr(host: string | null, fallback: string): string {
  return host === null || isWildcardHost(host) ? fallback : host;
}

/** Returns `host:port` of the admin server. */
export function adminAddressOf({ host, port }: ServerConfig['admin']): string {
  return `${bracketed(hostOr(host, '127.0.0.1'))}:${port ?? 8080}`;
}
