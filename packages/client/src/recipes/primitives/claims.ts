import type { Acl } from '../../base/acl.ts';
import { NodeExistsError } from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import { isUnanswered, untilAnswered, untimed } from '../../requests/retry.ts';
import { createWithParents } from '../../znodes/protected-create.ts';
import { deleteOwn, syncAndRead, unlessMissing, uuid } from './znodes.ts';

/** An ephemeral znode at a path that other clients may claim as soon as it is free. */
export interface Claim {
  readonly path: string;
  /** The czxid of the znode: the next claim of the path has a greater one. */
  readonly token: bigint;
}

/**
 * Creates an ephemeral znode and its missing parents. Returns null if the path is taken, be it by
 * the same session. Leaves no znode on failure.
 *
 * The data is a random id, by which the znode is recognised after a lost answer.
 *
 * @throws like `untilAnswered`
 */
export async function tryClaim(
  zk: ZooKeeper,
  path: string,
  acl: Acl,
  signal: AbortSignal,
): Promise<Claim | null> {
  const id = uuid(zk);
  let mayExist = false;
  const attempt = async (): Promise<Claim | null> => {
    try {
      const { stat } = await createWithParents(
        zk,
        path,
        { parents: 'container', acl, signal },
        () => zk.createWithStat(path, id, { ...untimed, mode: 'ephemeral', acl }),
      );
      return { path, token: stat.czxid };
    } catch (error) {
      mayExist ||= isUnanswered(error);
      if (!(error instanceof NodeExistsError)) throw error;
    }
    const znode = mayExist ? await unlessMissing(syncAndRead(zk, path)) : null;
    return znode?.text === id ? { path, token: znode.stat.czxid } : null;
  };
  try {
    return await untilAnswered(zk, attempt, signal);
  } catch (error) {
    if (mayExist) deleteOwn(zk, path, ({ text }) => text === id).catch(() => {});
    throw error;
  }
}

/** Deletes the znode of a claim, but not that of a later one. */
export function releaseClaim(zk: ZooKeeper, { path, token }: Claim): Promise<void> {
  return deleteOwn(zk, path, ({ stat }) => stat.czxid === token);
}
