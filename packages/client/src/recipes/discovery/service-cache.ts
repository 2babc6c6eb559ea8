import { childPath } from '@meerkat/protocol';
import { NoNodeError } from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { CachedNode } from '../caches/cached-znodes.ts';
import { ChildrenCache } from '../caches/children-cache.ts';
import { untilAnswered, type WaitOptions, withTimeout } from '../primitives/waiting.ts';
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
 * Layout: Curator's `ServiceDiscovery`, `/base/name/id`. Znodes that cannot be decoded are left
 * out, and listed in `unreadable`.
 */
export class ServiceCache implements AsyncDisposable {
  readonly name: string;
  readonly #cache: ChildrenCache;
  /** Caches the result for each version of a znode. */
  readonly #parsed = new WeakMap<CachedNode, ServiceInstance | Error>();

  private constructor(name: string, cache: ChildrenCache) {
    this.name = name;
    this.#cache = cache;
  }

  /**
   * Reads the instances and follows them.
   *
   * @throws WaitTimeoutError; SessionExpiredError; or the signal's reason
   */
  static async start(
    zk: ZooKeeper,
    basePath: string,
    name: string,
    options: WaitOptions = {},
  ): Promise<ServiceCache> {
    const cache = await ChildrenCache.start(zk, childPath(basePath, name), options);
    return new ServiceCache(name, cache);
  }

  /** The known instances, sorted by the names of their znodes; including disabled ones. */
  get instances(): ServiceInstance[] {
    return this.#all().flatMap(({ parsed }) => (parsed instanceof Error ? [] : [parsed]));
  }

  /** The errors of znodes that could not be decoded, by path. */
  get unreadable(): Map<string, Error> {
    const wrong = this.#all().flatMap(({ path, parsed }): [string, Error][] =>
      parsed instanceof Error ? [[path, parsed]] : [],
    );
    return new Map(wrong);
  }

  /** False during the first fill and after a lost connection: the list may be old. */
  get isInStep(): boolean {
    return this.#cache.isInStep;
  }

  /**
   * Yields the instances, first the current ones, then after each change. @throws
   * SessionExpiredError
   */
  async *changes(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<ServiceInstance[], void, undefined> {
    for await (const { type } of this.#cache.changes(options)) {
      // If the cache is out of sync again, its next `inStep` shows a consistent list.
      if (type === 'inStep' && this.#cache.isInStep) yield this.instances;
    }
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
    return this.#cache.all().map((node) => ({ path: node.path, parsed: this.#parse(node) }));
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
  return await withTimeout(
    zk,
    options,
    `The services in ${basePath} were not listed`,
    async (signal) => {
      try {
        return (await untilAnswered(zk, () => zk.getChildren(basePath), signal)).sort();
      } catch (error) {
        if (error instanceof NoNodeError) return [];
        throw error;
      }
    },
  );
}
