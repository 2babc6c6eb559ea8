import dns, { type LookupAddress } from 'node:dns';
import { isIP, type ListenOptions, type LookupFunction, type Server } from 'node:net';
import { serverLimits } from '../base/limits.ts';
import { withBothFamilies } from '../base/socket-addresses.ts';

/** Looks up all addresses of a host. */
export type Resolver = (
  host: string,
  done: (error: NodeJS.ErrnoException | null, addresses: readonly LookupAddress[]) => void,
) => void;

/** The result of the last successful lookup of a name. */
interface CachedName {
  addresses: readonly LookupAddress[] | null;
  /** Callbacks that wait for the current lookup. */
  readonly waiting: Set<(error: NodeJS.ErrnoException | null) => void>;
  /** The start of the current lookup, ms; null if there is none. */
  askedMs: number | null;
}

/**
 * Resolves the names of members for each use, so that the address of a member can
 * change. While DNS fails or does not answer, the last known addresses are used, as in ZooKeeper
 * (`QuorumServer.recreateSocketAddresses`).
 *
 * A lookup cannot be cancelled, so there is only one per name at a time. Lookups run in the thread
 * pool that writes the log, but libuv gives them at most half of its threads.
 */
export class HostNames {
  readonly #resolve: Resolver;
  readonly #waitMs: number;
  readonly #names = new Map<string, CachedName>();

  /** @param waitMs time limit for a lookup, after which the last known addresses are used */
  constructor(resolve: Resolver = resolveAll, waitMs: number = serverLimits.lookupTimeoutMs) {
    this.#resolve = resolve;
    this.#waitMs = waitMs;
  }

  /** The option `lookup` of `net.connect`. */
  readonly lookup: LookupFunction = (host, options, callback) => {
    const name = this.#cacheEntry(host);
    const answer = (error: NodeJS.ErrnoException | null): void => {
      name.waiting.delete(answer);
      clearTimeout(timer);
      const all = name.addresses ?? [];
      const [first] = all;
      if (first === undefined) callback(error ?? notFound(host), '', 0);
      else if (options.all === true) callback(null, [...all]);
      else callback(null, first.address, first.family);
    };
    // The limit is that of the lookup: an election uses a name several times in a row.
    const usedMs = name.askedMs === null ? 0 : performance.now() - name.askedMs;
    const leftMs = Math.max(0, this.#waitMs - usedMs);
    const timer = name.addresses === null ? undefined : setTimeout(answer, leftMs, null);
    name.waiting.add(answer);
    this.#start(host, name);
  };

  /** Returns the first of the last known addresses of a host; null if it has none. */
  addressOf(host: string): string | null {
    return isName(host) ? (this.#names.get(host)?.addresses?.[0]?.address ?? null) : host;
  }

  /** Looks up names ahead of their use, so that they have addresses when DNS fails later. */
  refresh(hosts: readonly string[]): void {
    for (const host of hosts) if (isName(host)) this.#start(host, this.#cacheEntry(host));
  }

  /**
   * Like `server.listen`, which has no option `lookup`.
   *
   * @param isWanted asked after a lookup, during which the server may have been closed
   */
  listen(server: Server, options: ListenOptions, isWanted: () => boolean): void {
    const { host = '' } = options;
    if (!isName(host)) return void server.listen(withBothFamilies(options));
    this.lookup(host, { all: true }, (error, found) => {
      if (!isWanted()) return;
      if (error !== null) return void server.emit('error', error);
      // As in Node: a link-local address cannot be used without its interface.
      const all = (found as LookupAddress[]).map(({ address }) => address);
      server.listen({ ...options, host: all.find((each) => !/^fe[89ab].:/i.test(each)) ?? all[0] });
    });
  }

  #start(host: string, name: CachedName): void {
    if (name.askedMs !== null) return;
    name.askedMs = performance.now();
    this.#resolve(host, (error, addresses) => {
      if (error === null && addresses.length > 0) name.addresses = addresses;
      name.askedMs = null;
      // An answer may start the next lookup.
      const answers = [...name.waiting];
      for (const answer of answers) answer(error);
    });
  }

  #cacheEntry(host: string): CachedName {
    const known = this.#names.get(host);
    if (known !== undefined) return known;
    if (this.#names.size >= serverLimits.hostNamesMax) {
      const [oldest] = this.#names.keys();
      if (oldest !== undefined) this.#names.delete(oldest);
    }
    const name: CachedName = { addresses: null, waiting: new Set(), askedMs: null };
    this.#names.set(host, name);
    return name;
  }
}

/** The names of this thread. All uses share their last addresses. */
export const hostNames: HostNames = new HostNames();

function isName(host: string): boolean {
  return host !== '' && isIP(host) === 0;
}

function resolveAll(host: string, done: Parameters<Resolver>[1]): void {
  dns.lookup(host, { all: true }, (error, addresses) => done(error, addresses ?? []));
}

function notFound(host: string): NodeJS.ErrnoException {
  return Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND' });
}
