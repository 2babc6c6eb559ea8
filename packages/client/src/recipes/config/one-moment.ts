import { NoAuthError } from '../../base/errors.ts';
import type { ZooKeeper } from '../../client/zookeeper.ts';
import type { NodeData } from '../../operations/data.ts';
import { untimed } from '../../requests/retry.ts';
import { unlessMissing } from '../primitives/znodes.ts';

/** A znode, the error if it is forbidden, or undefined if it is missing. */
export type Found = NodeData | Error | undefined;

/**
 * Reads children of `parent` as of one moment; returns null if this attempt fails.
 *
 * It reads all of them twice, and compares. The requests leave together, so a write seldom comes
 * between them, however long the round trip is. A multiRead would make servers before 3.6 close the
 * connection.
 */
export async function readAtOneMoment(
  zk: ZooKeeper,
  parent: string,
  paths: readonly string[],
): Promise<Found[] | null> {
  const read = async (path: string): Promise<Found> => {
    try {
      return (await unlessMissing(zk.getData(path, untimed))) ?? undefined;
    } catch (error) {
      if (error instanceof NoAuthError) return error;
      throw error;
    }
  };
  try {
    // The parent shows a child that was created and deleted in between.
    const [before, first, second, after] = await Promise.all([
      zk.exists(parent, untimed),
      Promise.all(paths.map(read)),
      Promise.all(paths.map(read)),
      zk.exists(parent, untimed),
    ]);
    const isUnchanged = first.every((one, index) => mzxidOf(one) === mzxidOf(second[index]));
    return isUnchanged && before?.pzxid === after?.pzxid ? first : null;
  } catch {
    return null;
  }
}

function mzxidOf(found: Found): bigint | undefined {
  return found instanceof Error ? undefined : found?.stat.mzxid;
}
