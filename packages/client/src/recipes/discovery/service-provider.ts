import { validateTimeout } from '../../base/arguments.ts';
import { ofConstructors, ofParts, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { SortedChildren } from '../caches/sorted-children.ts';
import { NoInstanceError } from '../primitives/errors.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import { mayKeepLists, type ProviderStrategy, roundRobin } from './provider-strategies.ts';
import { ServiceCache } from './service-cache.ts';
import type { ServiceInstance } from './service-instance.ts';

/** When a failing instance is skipped: Curator's `DownInstancePolicy`, with its defaults. */
export interface DownPolicy {
  /** The number of errors within `windowMs` after which an instance is skipped. Default 2. */
  readonly errorsMax?: number;
  /**
   * The time from the first error until the errors are cleared and the instance is used again, ms.
   * Default 30,000.
   */
  readonly windowMs?: number;
}

/** Options of `ServiceProvider.start`. */
export interface ServiceProviderOptions extends WaitOptions {
  /** Default `roundRobin()`. Do not share a strategy between providers. */
  readonly strategy?: ProviderStrategy;
  /**
   * Prefers instances of this zone; uses others only if it has none available. Default: no
   * preference.
   */
  readonly zone?: string;
  readonly downPolicy?: DownPolicy;
  /** Instances for which it returns false are skipped. Each selection calls it for all of them. */
  readonly filter?: (instance: ServiceInstance) => boolean;
}

/**
 * Selects an instance of a service for each call.
 *
 * Guarantee: the instance was registered, enabled and not down, as far as this process knew at that
 * moment. It may have stopped by the time of the call. In that case report the error and select
 * another one; `use` does both.
 *
 * ```ts
 * await using billing = await ServiceProvider.start(zk, '/services', 'billing', { zone: 'eu-1' });
 * const answer = await billing.use((instance) => fetch(uriOf(instance)), { attemptsMax: 3 });
 * ```
 *
 * A selection takes about the same time for any number of instances. Only a `filter` and a further
 * attempt visit all of them. So does the first selection after a change, if an instance is down, or
 * with `weightedRandom`, `sticky` or `leastLoaded`.
 *
 * Curator's `ServiceProvider`, with additional strategies by weight and by load.
 */
export class ServiceProvider implements AsyncDisposable {
  readonly cache: ServiceCache;
  readonly #zk: ZooKeeper;
  readonly #strategy: ProviderStrategy;
  readonly #zone: string | undefined;
  readonly #filter: ServiceProviderOptions['filter'];
  readonly #errorsMax: number;
  readonly #windowMs: number;
  /** In the order of `sinceMs`. */
  readonly #errors = new Map<string, { count: number; readonly sinceMs: number }>();
  readonly #loads = new Map<string, number>();
  readonly #enabled: SortedChildren<ServiceInstance>;
  readonly #enabledInZone: SortedChildren<ServiceInstance>;
  /** Valid until the cache changes, or an instance goes down or comes back. */
  #known: KnownInstances | null = null;

  private constructor(zk: ZooKeeper, cache: ServiceCache, options: ServiceProviderOptions) {
    const { errorsMax = 2, windowMs = 30_000 } = options.downPolicy ?? {};
    this.#zk = zk;
    this.cache = cache;
    this.#strategy = options.strategy ?? roundRobin();
    this.#zone = options.zone;
    this.#filter = options.filter;
    this.#errorsMax = errorsMax;
    this.#windowMs = windowMs;
    this.#enabled = cache.select(({ enabled }) => enabled);
    this.#enabledInZone = cache.select(({ enabled, zone }) => enabled && zone === this.#zone);
  }

  /**
   * Reads the instances of a service and follows them.
   *
   * @throws WaitTimeoutError; NoAuthError; SessionExpiredError; or the signal's reason
   */
  static async start(
    zk: ZooKeeper,
    basePath: string,
    name: string,
    options: ServiceProviderOptions = {},
  ): Promise<ServiceProvider> {
    validateOptions(options, ['strategy', 'zone', 'downPolicy', 'filter']);
    validateOptions(options.downPolicy, ['errorsMax', 'windowMs'], ofParts);
    validateTimeout(options.downPolicy?.windowMs);
    return new ServiceProvider(zk, await ServiceCache.start(zk, basePath, name, options), options);
  }

  /**
   * The available instances: registered, enabled, not down, and of the preferred zone if it has
   * any.
   */
  get candidates(): ServiceInstance[] {
    return [...this.#candidates()];
  }

  /** The error because of which instances may be old or missing; null if there is none. */
  get problem(): Error | null {
    return this.cache.problem;
  }

  /**
   * Selects an instance for one call; null if none is available. Select again for the next call.
   */
  pick(): ServiceInstance | null {
    return this.#pickFrom(this.#candidates());
  }

  /**
   * Calls an instance, and reports an error if the call fails. With an `attemptsMax` above 1 it
   * then calls other instances; use that only for calls that may happen twice.
   *
   * @throws NoInstanceError if none is available; else the error of the last call
   */
  async use<T>(
    call: (instance: ServiceInstance) => Promise<T>,
    options: { readonly attemptsMax?: number } = {},
  ): Promise<T> {
    validateOptions(options, ['attemptsMax'], ofConstructors);
    const { attemptsMax = 1 } = options;
    const tried = new Set<string>();
    let failed: { readonly error: unknown } | null = null;
    while (tried.size < attemptsMax) {
      const all = this.#candidates();
      const untried = tried.size === 0 ? all : all.filter(({ id }) => !tried.has(id));
      const instance = this.#pickFrom(untried);
      if (instance === null) break;
      tried.add(instance.id);
      try {
        return await this.#callInstance(instance, call);
      } catch (error) {
        this.noteError(instance);
        failed = { error };
      }
    }
    if (failed !== null) throw failed.error;
    const { name, instances, problem } = this.cache;
    const message = `No instance of service ${name} is available (${instances.length} registered)`;
    if (problem === null) throw new NoInstanceError(message);
    throw new NoInstanceError(`${message}. ${problem.message}`, { cause: problem });
  }

  /**
   * Reports an error of an instance. After `errorsMax` of them the instance is skipped for a while.
   */
  noteError(instance: ServiceInstance): void {
    this.#removeOldErrors();
    const key = keyOf(instance);
    const noted = this.#errors.get(key);
    if (noted !== undefined) noted.count++;
    else this.#errors.set(key, { count: 1, sinceMs: this.#zk.ports.clock.nowMs() });
    if (this.isDown(instance)) this.#known = null;
  }

  /** True if an instance is skipped because of its errors. */
  isDown(instance: ServiceInstance): boolean {
    this.#removeOldErrors();
    return (this.#errors.get(keyOf(instance))?.count ?? 0) >= this.#errorsMax;
  }

  /** The number of pending calls by `use` to an instance. */
  loadOf(instance: ServiceInstance): number {
    return this.#loads.get(keyOf(instance)) ?? 0;
  }

  /** Stops following the instances. Pending calls continue. */
  close(): Promise<void> {
    return this.cache.close();
  }

  /** `await using provider = …` closes it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #candidates(): readonly ServiceInstance[] {
    this.#removeOldErrors();
    // A filter may depend on more than the instance, so its result cannot be kept.
    const filter = this.#filter;
    if (filter) return this.#preferZone(this.#up(this.#enabled).filter((one) => filter(one)));
    const { revision } = this.cache;
    if (this.#known?.revision !== revision) {
      const inZone = this.#up(this.#enabledInZone);
      const all = inZone.length > 0 ? inZone : this.#up(this.#enabled);
      this.#known = { revision, candidates: mayKeepLists(this.#strategy) ? all.slice() : all };
    }
    return this.#known.candidates;
  }

  #up({ values }: SortedChildren<ServiceInstance>): readonly ServiceInstance[] {
    const isAnyDown = [...this.#errors.values()].some(({ count }) => count >= this.#errorsMax);
    return isAnyDown ? values.filter((one) => !this.isDown(one)) : values;
  }

  #preferZone(instances: readonly ServiceInstance[]): readonly ServiceInstance[] {
    const sameZone = instances.filter(({ zone }) => zone === this.#zone);
    return sameZone.length > 0 ? sameZone : instances;
  }

  #pickFrom(instances: readonly ServiceInstance[]): ServiceInstance | null {
    if (instances.length === 0) return null;
    const loadOf = (instance: ServiceInstance): number => this.loadOf(instance);
    return this.#strategy.pick(instances, { random: this.#zk.ports.random, loadOf });
  }

  async #callInstance<T>(
    instance: ServiceInstance,
    call: (instance: ServiceInstance) => Promise<T>,
  ): Promise<T> {
    const key = keyOf(instance);
    this.#loads.set(key, this.loadOf(instance) + 1);
    try {
      return await call(instance);
    } finally {
      const left = this.loadOf(instance) - 1;
      if (left > 0) this.#loads.set(key, left);
      else this.#loads.delete(key);
    }
  }

  #removeOldErrors(): void {
    for (const [key, { sinceMs }] of this.#errors) {
      if (this.#zk.ports.clock.nowMs() - sinceMs < this.#windowMs) return;
      this.#errors.delete(key);
      this.#known = null;
    }
  }
}

interface KnownInstances {
  readonly revision: number;
  readonly candidates: readonly ServiceInstance[];
}

/** An instance that registers again starts without errors. */
function keyOf({ id, registrationTimeMs }: ServiceInstance): string {
  return `${id} ${registrationTimeMs}`;
}
