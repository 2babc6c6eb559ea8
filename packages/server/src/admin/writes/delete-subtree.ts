import { apiLimits, type DeletePreview } from '@meerkat/api';
import { walkLevels, writeBatches } from '@meerkat/api/transfer';
import { NoNodeError, NotEmptyError, type ZooKeeper } from '@meerkat/client';
import { isInSubtree } from '@meerkat/protocol';
import { ApiError } from '../base/api-error.ts';
import { adminLimits } from '../base/limits.ts';
import type { VisitorTree } from '../znodes/tree-reader.ts';
import { found } from '../znodes/znode-errors.ts';
import { writeError } from './write-errors.ts';

/**
 * Deletes the paths of {@link listSubtree}, children first, in multis. Each multi checks the
 * version of the root.
 *
 * @throws ApiError of the first failure, with its path and the number of deleted znodes
 */
export async function deleteSubtree(
  zk: Pick<ZooKeeper, 'multi'>,
  paths: readonly string[],
  version: number,
  requestBytesMax: number,
): Promise<void> {
  const [root = '/'] = paths;
  const deletes = paths.toReversed().map((path) => ({ op: 'delete' as const, path }));
  let deleted = 0;
  for (const batch of writeBatches(deletes, requestBytesMax)) {
    try {
      await zk.multi([{ op: 'check', path: root, version }, ...batch]);
    } catch (error) {
      throw writeError(error, { deleted });
    }
    deleted += batch.length;
  }
}

/**
 * Deletes a subtree of any size, and lists only its next part at a time. So it finds an unreadable
 * znode only when it gets there. Returns the number of deleted znodes.
 *
 * @throws ApiError of the first failure
 */
export async function deleteInParts(
  zk: Pick<ZooKeeper, 'multi'>,
  tree: Pick<VisitorTree, 'firstDeletions'>,
  { path: root, version }: { readonly path: string; readonly version: number },
  requestBytesMax: number,
): Promise<number> {
  requireDeletable(root);
  let deleted = 0;
  for (let attempts = 1; ; attempts++) {
    try {
      const part = await tree.firstDeletions(root);
      if (!Array.isArray(part)) {
        // The leader deletes a container that has become empty.
        if (part.reason === 'missing' && deleted > 0) return deleted;
        return found<never>(part.path, part.reason);
      }
      const deletes = part.map((path) => ({ op: 'delete' as const, path }));
      for (const batch of writeBatches(deletes, requestBytesMax)) {
        await zk.multi([{ op: 'check', path: root, version }, ...batch]);
        deleted += batch.length;
        attempts = 0;
      }
      if (deletes.at(-1)?.path === root) return deleted;
    } catch (error) {
      if (error instanceof ApiError && deleted > 0) {
        const { code, message, hint, details } = error;
        throw new ApiError(code, message, hint, { details: { ...details, deleted } });
      }
      const isOutdated = error instanceof NoNodeError || error instanceof NotEmptyError;
      if (!isOutdated || attempts === adminLimits.deletedPart.attemptsMax)
        throw writeError(error, { deleted });
    }
  }
}

/**
 * Returns all paths that a delete would remove, parents first.
 *
 * @throws ApiError if one is unreadable, if there are too many, or if the root cannot be deleted
 */
export async function listSubtree(
  tree: VisitorTree,
  root: string,
  isRecursive: boolean,
): Promise<DeletePreview> {
  requireDeletable(root);
  const subtree: DeletePreview = { znodes: 0, ephemerals: 0, dataBytes: 0, paths: [] };
  let count = 1;
  let characters = 0;
  const walk = walkLevels(
    {
      batchMax: apiLimits.statsPageMax,
      read: (paths) => tree.stats(paths),
      isParent: (stat) => typeof stat !== 'string' && stat.numChildren > 0,
      async children(path) {
        if (!isRecursive)
          throw new ApiError('NOTEMPTY', `${root} has children.`, 'Add ?recursive.');
        const result = await tree.children(path);
        const names = result === 'missing' ? [] : found(path, result);
        for (const name of names) {
          characters += path.length + name.length;
          checkSize(root, ++count, characters);
        }
        return names;
      },
    },
    root,
  );
  for await (const [path, result] of walk) {
    if (result === 'missing' && path !== root) continue;
    const { ephemeralOwner, dataLength } = found(path, result);
    subtree.znodes = subtree.paths.push(path);
    subtree.dataBytes += dataLength;
    if (ephemeralOwner !== null) subtree.ephemerals++;
  }
  return subtree;
}

const systemPaths = ['/zookeeper/config', '/zookeeper/quota'];

function requireDeletable(root: string): void {
  if (!systemPaths.some((path) => isInSubtree(path, root))) return;
  const message = `Cannot delete ${root}: the server needs it.`;
  throw new ApiError('BADARGUMENTS', message, 'Delete the znodes of applications one by one.');
}

function checkSize(root: string, count: number, characters: number): void {
  const { deletedZnodesMax } = apiLimits;
  if (count <= deletedZnodesMax && characters <= adminLimits.deletedPathCharactersMax) return;
  throw new ApiError(
    'TOOLARGE',
    `Cannot delete ${root}: it has over ${deletedZnodesMax} znodes, or very long paths.`,
    'Use deleteall in meerkat shell, or add inParts in the API.',
  );
}
