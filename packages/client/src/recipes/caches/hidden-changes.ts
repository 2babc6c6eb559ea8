import { NoAuthError } from '../../base/errors.ts';
import { recipeLimits } from '../../base/limits.ts';
import type { Stat } from '../../base/stat.ts';
import { isConnected } from '../../base/states.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { untimed } from '../../requests/retry.ts';
import { sleep } from '../primitives/waiting.ts';

/** The cache whose znodes are compared with the server. */
export interface ComparedCache {
  readonly root: string;
  paths(): string[];
  /**
   * @param stat null if the znode is missing or forbidden
   * @param comparedZxid the changes up to it were found by earlier calls
   */
  compare(path: string, stat: Stat | null, comparedZxid: bigint): void;
}

/**
 * Finds the changes for which a cache has got no event, while its server sends no access notices.
 * ZooKeeper drops the event of a znode that the client may not read at that moment, together with
 * its one-shot watch, and says nothing when the permission returns.
 *
 * After each pause it reads the Stat of the root, and those of the next znodes in turn. No further
 * turn begins while the ensemble has no writes.
 *
 * @param comparedZxid a transaction from before the first read of the cache
 * @throws the signal's reason; SessionExpiredError
 */
export async function findHiddenChanges(
  zk: ZooKeeper,
  cache: ComparedCache,
  comparedZxid: bigint,
  signal: AbortSignal,
): Promise<never> {
  let [sinceZxid, turnZxid] = [comparedZxid, comparedZxid];
  let paths: string[] = [];
  /** Returns false if the znode has to be read again. */
  const compare = (path: string): Promise<boolean> => {
    const onStat = (stat: Stat | null): boolean => {
      if (!signal.aborted) cache.compare(path, stat, sinceZxid);
      return true;
    };
    const onError = (error: unknown): boolean => error instanceof NoAuthError && onStat(null);
    return zk.exists(path, untimed).then(onStat, onError);
  };
  for (;;) {
    await sleep(zk, recipeLimits.cacheComparePauseMs, signal);
    if (!isConnected(zk.state) || zk.accessNotices.areSent) continue;
    if (paths.length === 0) sinceZxid = turnZxid;
    const zxid = zk.lastZxid;
    if (!(await compare(cache.root))) continue;
    signal.throwIfAborted();
    if (paths.length === 0 && zk.lastZxid !== sinceZxid) {
      turnZxid = zxid;
      paths = cache.paths().filter((path) => path !== cache.root);
    }
    const next = paths.splice(-recipeLimits.cacheCompareZnodesMax);
    const results = await Promise.all(next.map(compare));
    paths.push(...next.filter((_, index) => !results[index]));
  }
}
