import { type LookupAddress, lookup } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { serverLimits } from '../base/limits.ts';

/** Looks up all addresses of a host. */
export type Resolver = (
  host: string,
  done: (error: NodeJS.ErrnoException | null, addresses: readonly LookupAddress[]) => void,
) => void;

/** The result of the last successful lookup of a name. */
interface CachedName {
  addresses: readonly LookupAddress[] | null;
  /** Callbacks that wait for the current lookup. */
  waiting: ((error: NodeJS.ErrnoException | null) => void)[];
}

/**
 * Resolves the names of other members for each connection, so that the address of a member can
 * change. While DNS fails or does not answer, the last known addresses are used, as in ZooKeeper
 * (`QuorumServer.recreateSocketAddresses`). There is only one lookup per name at a time, because
 * the system runs only a few in parallel.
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
    let isAnswered = false;
    const answer = (error: NodeJS.ErrnoException | null): void => {
      if (isAnswered) return;
      isAnswered = true;
      clearTimeout(timer);
      const all = name.addresses ?? [];
      const [first] = all;
      if (first === undefined) callback(error ?? notFound(host), '', 0);
      else if (options.all === true) callback(null, [...all]);
      else callback(null, first.address, first.family);
    };
    const timer = name.addresses === null ? undefined : setTimeout(answer, this.#waitMs, null);
    name.waiting.push(answer);
    if (name.waiting.length === 1) this.#start(host, name);
  };

  #start(host: string, name: CachedName): void {
    this.#resolve(host, (error, addresses) => {
      if (error === null && addresses.length > 0) name.addresses = addresses;
      for (const answer of name.waiting.splice(0)) answer(error);
    });
  }

  #cacheEntry(host: string): CachedName {
    const known = this.#names.get(host);
    if (known !== undefined) return known;
    if (this.#names.size >= serverLimits.hostNamesMax) {
      const [oldest] = this.#names.keys();
      if (oldest !== undefined) this.#names.delete(oldest);
    }
    const name: CachedName = { addresses: null, waiting: [] };
    this.#names.set(host, name);
    return name;
  }
}

function resolveAll(host: string, done: Parameters<Resolver>[1]): void {
  lookup(host, { all: true }, (error, addresses) => done(error, addresses ?? []));
}

function notFound(host: string): NodeJS.ErrnoException {
  return Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND' });
}
