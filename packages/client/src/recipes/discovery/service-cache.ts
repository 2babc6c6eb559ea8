import { childPath } from '@meerkat/protocol';
import { ofUntimedCalls, validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { type CachedNode, CachedZnodes } from '../caches/cached-znodes.ts';
import { SortedChildren } from '../caches/sorted-children.ts';
import { type WaitOptions, withTimeout } from '../primitives/waiting.ts';
import { readChildren } from '../primitives/znodes.ts';
import { decodeInstance, type ServiceInstance } from './service-instance.ts';

/**
 * The registered instances of one service.
 *
 * Guarantee: that of `ChildrenCache`: registrations and removals appear after the time of an event
 * and a read. While the client is disconnected the last known instances remain, and `isInStep` is
 * false: an old list is better than none.
 *
 * ```ts
 * await using billing = await ServiceCache.start(zk, '/services', 'billing');
 * for await (const instances of billing.changes({ signal })) rebalance(instances);
 * ```
 *
 * Layout: Curator's `ServiceDiscovery`, `/base/name/id`. Znodes that cannot be read or decoded are
 * left out, and listed in `unreadable`.
 */
export class ServiceCache implements AsyncDisposable {
  readonly name: string;
  readonly #cache: CachedZnodes;
  /** Caches the result for each version of a znode. */
  readonly #parsed = new WeakMap<CachedNode, ServiceInstance | Error>();
  readonly #instances: SortedChildren<ServiceInstance>;

  private constructor(name: string, cache: CachedZnodes) {
    this.name = name;
    this.#cache = cache;
    this.#instances = this.select(() => true);
  }

  /**
   * Reads the instances and follows them.
   *
   * @throws WaitTimeoutError; NoAuthError; SessionExpiredError; or the signal's reason
   */
  static async start(
    zk: ZooKeeper,
    basePath: string,
    name: string,
    options: WaitOptions = {},
  ): Promise<ServiceCache> {
    const root = childPath(basePath, name);
    const cache = new CachedZnodes(zk, { root, depthMax: 1, method: 'children' });
    await cache.fill(options);
    return new ServiceCache(name, cache);
  }

  /** The known instances, sorted by the names of their znodes; including disabled ones. */
  get instances(): ServiceInstance[] {
    return this.#instances.values.slice();
  }

  /** The errors of znodes that could not be read or decoded, by path. */
  get unreadable(): Map<string, Error> {
    const wrong = this.#all().flatMap(({ path, parsed }): [string, Error][] =>
      parsed instanceof Error ? [[path, parsed]] : [],
    );
    return new Map([...this.#cache.forbidden.errors, ...wrong]);
  }

  /** False after a lost connection or a refused read: the list may be old. */
  get isInStep(): boolean {
    return this.#cache.isInStep;
  }

  /** As `ChildrenCache.problem`. */
  get problem(): Error | null {
    return this.#cache.problem;
  }

  /** @internal Grows with each change of `instances`. */
  get revision(): number {
    return this.#cache.revision;
  }

  /** @internal Follows a part of the instances. `includes` may depend on the instance only. */
  select(includes: (instance: ServiceInstance) => boolean): SortedChildren<ServiceInstance> {
    return new SortedChildren(this.#cache.copy, (node) => {
      const parsed = this.#parse(node);
      return parsed instanceof Error || !includes(parsed) ? undefined : parsed;
    });
  }

  /**
   * Yields the instances, first the current ones, then after each round of reads with a change.
   *
   * @throws SessionExpiredError
   */
  changes(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<ServiceInstance[], void, undefined> {
    validateOptions(options, ['signal'], ofUntimedCalls);
    return this.#cache.views(() => this.instances, options.signal);
  }

  /** Stops following the instances. */
  close(): Promise<void> {
    return this.#cache.close();
  }

  /** `await using cache = …` closes it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #all(): { readonly path: string; readonly parsed: ServiceInstance | Error }[] {
    return this.#cache.copy
      .childrenOfRoot()
      .map((node) => ({ path: node.path, parsed: this.#parse(node) }));
  }

  #parse(node: CachedNode): ServiceInstance | Error {
    let parsed = this.#parsed.get(node);
    if (parsed === undefined) {
      try {
        parsed = decodeInstance(node.data, node.path);
      } catch (error) {
        parsed = error as Error;
      }
      this.#parsed.set(node, parsed);
    }
    return parsed;
  }
}

/** The names of all services that are or were registered, sorted; empty if the path is missing. */
export async function serviceNames(
  zk: ZooKeeper,
  basePath: string,
  options: WaitOptions = {},
): Promise<string[]> {
  const list = (signal: AbortSignal): Promise<string[]> => readChildren(zk, basePath, signal);
  const unfinished = `The services in ${basePath} were not listed`;
  return (await withTimeout(zk, options, unfinished, list)).sort();
}
