import type { ClientPorts, HostPort, Random } from '../base/ports.ts';
import { isSameServer, shuffled } from './host-list.ts';

/** Receives the server once per address of its name; an empty list with an error. */
export type AddressCallback = (error: Error | null, servers: readonly HostPort[]) => void;

/**
 * Looks up all addresses of a server's name, since each may belong to another member of the
 * ensemble.
 *
 * A DNS answer may take longer than the connect timeout of one server. Therefore a cancelled lookup
 * continues, and the next `resolve` uses its result, whatever name it asks for.
 */
export class AddressLookup {
  readonly #ports: ClientPorts;
  /** Servers whose lookups have not finished. */
  readonly #pending = new Set<HostPort>();
  /** Results of cancelled lookups, for the next `resolve`. */
  readonly #unclaimed: (readonly HostPort[])[] = [];
  #caller: { readonly server: HostPort; readonly callback: AddressCallback } | null = null;

  constructor(ports: ClientPorts) {
    this.#ports = ports;
  }

  /**
   * Calls back with the addresses of the server in random order, or with those of another server if
   * they are known first. Synchronous when no lookup is needed.
   */
  resolve(server: HostPort, callback: AddressCallback): void {
    const { resolver } = this.#ports;
    if (resolver === undefined || isAddress(server.host)) {
      callback(null, [server]);
      return;
    }
    const own = this.#unclaimed.findIndex(
      ([first]) => first !== undefined && isSameServer(first, server),
    );
    const [found] = this.#unclaimed.splice(Math.max(0, own), 1);
    if (found !== undefined) {
      callback(null, found);
      return;
    }
    this.#caller = { server, callback };
    if ([...this.#pending].some((other) => isSameServer(other, server))) return;
    this.#pending.add(server);
    resolver.resolveHost(server.host, (error, addresses) => {
      if (this.#pending.delete(server)) this.#onResolved(server, error, addresses);
    });
  }

  /** Drops the callback of `resolve`. The lookup itself continues. */
  cancel(): void {
    this.#caller = null;
  }

  /**
   * Drops the results of all lookups, including those that have not finished: they would be
   * outdated.
   */
  reset(): void {
    this.cancel();
    this.#pending.clear();
    this.#unclaimed.length = 0;
  }

  #onResolved(server: HostPort, error: Error | null, addresses: readonly string[]): void {
    const caller = this.#caller;
    if (error !== null || addresses.length === 0) {
      if (caller === null || !isSameServer(caller.server, server)) return;
      this.#caller = null;
      caller.callback(error ?? new Error(`${server.host} has no address`), []);
      return;
    }
    const ordered = interleaveFamilies(addresses.slice(0, addressesMax), this.#ports.random);
    const servers = ordered.map((address) => ({ ...server, address }));
    this.#caller = null;
    if (caller === null) this.#unclaimed.push(servers);
    else caller.callback(null, servers);
  }
}

/** Further addresses are ignored: no ensemble has as many members. */
const addressesMax = 1000;

function isAddress(host: string): boolean {
  return host.includes(':') || /^[\d.]+$/u.test(host);
}

/**
 * Shuffles the addresses and alternates between IPv4 and IPv6 (RFC 8305), so that an unreachable
 * family does not delay the other one. Starts with the family that the system prefers (RFC 6724).
 */
function interleaveFamilies(addresses: readonly string[], random: Random): string[] {
  const isPreferred = (address: string): boolean =>
    address.includes(':') === addresses[0]?.includes(':');
  const preferred = shuffled(addresses.filter(isPreferred), random);
  const others = shuffled(
    addresses.filter((address) => !isPreferred(address)),
    random,
  );
  const ordered: string[] = [];
  for (let i = 0; ordered.length < addresses.length; i++) {
    ordered.push(...preferred.slice(i, i + 1), ...others.slice(i, i + 1));
  }
  return ordered;
}
