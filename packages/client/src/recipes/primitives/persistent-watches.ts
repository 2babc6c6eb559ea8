import { MarshallingError } from '../../base/errors.ts';
import type { ConnectionState } from '../../base/states.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { errorKind, retry } from '../../requests/retry.ts';

/**
 * Whether the server has persistent watches that leave the other watches of a path alone, as
 * Meerkat and ZooKeeper from 3.9 on do. In 3.6 to 3.8, a one-shot watch of the same client replaces
 * them without a word (ZOOKEEPER-4466).
 *
 * Earlier servers reject this type in `checkWatches`. Unlike `addWatch`, the question does not make
 * 3.5 close the connection, which would end the client's locks.
 *
 * @throws SessionExpiredError; the signal's reason
 */
export function hasPersistentWatches(
  zk: ZooKeeper,
  path: string,
  signal: AbortSignal,
): Promise<boolean> {
  let losses = 0;
  return retry(
    zk,
    async (request) => {
      await zk.connected({ signal });
      const { state } = zk;
      if (withoutThem.has(state)) return false;
      try {
        await zk.checkWatches(path, { ...request, type: 'persistentRecursive' });
        return true;
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof MarshallingError) withoutThem.add(state);
        const kind = errorKind(error);
        if (kind === 'lasting' || (kind === 'unanswered' && ++losses === lossesMax)) return false;
        throw error;
      }
    },
    signal,
  );
}

/** The connections that are not asked again, since their server logs an error each time. */
const withoutThem = new WeakSet<ConnectionState>();

/** Some servers close the connection at a request that they do not know, without an answer. */
const lossesMax = 3;
