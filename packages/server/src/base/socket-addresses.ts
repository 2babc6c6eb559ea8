import type { ListenOptions } from 'node:net';

/** As in Java, `0.0.0.0` includes the addresses of IPv6. Node listens so if it gets no host. */
export function withBothFamilies(options: ListenOptions): ListenOptions {
  const { host, ...others } = options;
  return host === '0.0.0.0' ? others : options;
}

/** Removes the prefix that such a port gives to an address of IPv4. */
export function plainAddress(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}
