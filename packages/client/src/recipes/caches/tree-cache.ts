import { validateOptions } from '../../base/option-spellings.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import type { WatchMethod } from './cached-znodes.ts';
import { isAddWatchMissing, ZnodeCache } from './znode-cache.ts';

/** Options of `TreeCache.start`. */
export interface TreeCacheOptions extends WaitOptions {
  /**
   * `recursive`: one persistent watch, for servers from 3.6 on. `oneShot`: a watch on each znode.
   * Default: `recursive`, or `oneShot` if the server answers that it does not support `addWatch`.
   * Servers before 3.5 do not answer: choose `oneShot` for them.
   */
  readonly watches?: WatchMethod;
}

/**
 * A copy of a znode and everything below it.
 *
 * Guarantee: the cache follows the server. Each change appears after the time of an event and a
 * read, in the order in which the changes happened; several changes of a znode in quick succession
 * may appear as one. After a lost connection the cache reads everything again: `changes` yields
 * `missed`, and `isInStep` is false until it has caught up. `snapshot` returns the state of the
 * server at one moment.
 *
 * ```ts
 * await using cache = await TreeCache.start(zk, '/services');
 * cache.get('/services/billing')?.data;
 * for await (const change of cache.changes({ signal })) {
 *   if (change.type === 'added') console.log('new:', change.node.path);
 * }
 * ```
 *
 * Servers before 3.9 lose the recursive watch on a path when the same session sets a one-shot watch
 * there (ZOOKEEPER-4466). Do not watch the root of a tree cache by other means with the same
 * client; a `NodeCache` does, too.
 *
 * The znode may be missing at first. Curator's `CuratorCache` and `TreeCache` do the same.
 */
export class TreeCache extends ZnodeCache {
  /**
   * Reads everything below `path`, many znodes at a time, and watches it.
   *
   * @throws WaitTimeoutError; NoAuthError; SessionExpiredError; or the signal's reason
   */
  static async start(
    zk: ZooKeeper,
    path: string,
    options: TreeCacheOptions = {},
  ): Promise<TreeCache> {
    validateOptions(options, ['watches']);
    const { watches } = options;
    if (watches === 'oneShot') return new TreeCache(zk, path, 'oneShot').fill(options);
    try {
      return await new TreeCache(zk, path, 'recursive').fill(options);
    } catch (error) {
      if (watches !== undefined || !isAddWatchMissing(error)) throw error;
    }
    return new TreeCache(zk, path, 'oneShot').fill(options);
  }

  private constructor(zk: ZooKeeper, path: string, method: WatchMethod) {
    super(zk, path, Number.MAX_SAFE_INTEGER, method);
  }
}
