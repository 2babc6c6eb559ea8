import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import type { CachedNode } from './cached-znodes.ts';
import { ZnodeCache } from './znode-cache.ts';

/**
 * A copy of the children of a znode and of their data.
 *
 * Guarantee: that of `TreeCache`, for the znode and its children but no deeper. It follows
 * single children by a persistent watch, so a change costs the same among any number of them. On
 * ZooKeeper before 3.9 it sets a one-shot watch on each, and lists them when one comes or goes.
 *
 * ```ts
 * await using workers = await ChildrenCache.start(zk, '/workers');
 * console.log(workers.all().map(({ path }) => path));
 * ```
 *
 * The znode may be missing at first. Curator's `PathChildrenCache` does the same.
 */
export class ChildrenCache extends ZnodeCache {
  readonly #children = this.sortedChildren();

  /**
   * Reads the children and watches them.
   *
   * @throws WaitTimeoutError; NoAuthError; SessionExpiredError; or the signal's reason
   */
  static start(zk: ZooKeeper, path: string, options: WaitOptions = {}): Promise<ChildrenCache> {
    return new ChildrenCache(zk, path).fill(options);
  }

  private constructor(zk: ZooKeeper, path: string) {
    super(zk, path, 1, 'children');
  }

  /** The cached children, sorted by name. */
  all(): CachedNode[] {
    return this.#children.values.slice();
  }
}
