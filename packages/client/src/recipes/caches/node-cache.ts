import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { WaitOptions } from '../primitives/waiting.ts';
import type { CachedNode } from './cached-znodes.ts';
import { ZnodeCache } from './znode-cache.ts';

/**
 * A copy of one znode.
 *
 * Guarantee: that of `TreeCache`, for one znode: its creation, the changes of its data (several in
 * quick succession may appear as one), its deletion.
 *
 * ```ts
 * await using settings = await NodeCache.start(zk, '/settings');
 * for await (const change of settings.changes({ signal })) {
 *   if (change.type !== 'inStep') apply(settings.current?.data ?? null);
 * }
 * ```
 *
 * The znode may be missing at first. Curator's `NodeCache` does the same.
 */
export class NodeCache extends ZnodeCache {
  /** @throws WaitTimeoutError; NoAuthError; SessionExpiredError; or the signal's reason */
  static start(zk: ZooKeeper, path: string, options: WaitOptions = {}): Promise<NodeCache> {
    return new NodeCache(zk, path).fill(options);
  }

  private constructor(zk: ZooKeeper, path: string) {
    super(zk, path, 0, 'oneShot');
  }

  /** The cached znode; null if it does not exist. */
  get current(): CachedNode | null {
    return this.get(this.path) ?? null;
  }
}
