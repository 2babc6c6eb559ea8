import { formatZxid, isInSubtree, OpCode, parentOf, shellWord } from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Transaction } from '../base/transaction.ts';
import { IncompleteSourceError, type Source } from '../source/source.ts';
import type { UndoRequest } from '../subtree/plan-undo.ts';
import { isStartOfHistory } from './begins-empty.ts';
import { foldDeletions } from './fold-deletions.ts';
import { selectPaths, selectSubtree } from './index/path-selection.ts';
import { isGap, type LogSearch } from './log-search.ts';
import { pathTransactions } from './path-transactions.ts';
import { revisions, withoutData } from './revisions.ts';

/**
 * Selects the latest deletion or change of a znode. A recursive delete is one change, and so is a
 * move: the path of the result then has both the source and the target.
 *
 * Creations are passed over. Applications create a lost parent again at once, and an undo that is
 * repeated must not delete what it has brought back.
 *
 * @throws NoChangeError; IncompleteSourceError if the change may be older than the logs;
 *   ArchiveError if znodes below it have been deleted since
 */
export async function latestChange(
  source: Source,
  search: LogSearch,
  path: string,
  throughZxid: number = Infinity,
): Promise<Required<UndoRequest>> {
  const { zxid: lastZxid, session, changes } = await lastEdit(source, search, path, throughZxid);
  const request = { firstZxid: lastZxid, lastZxid, path, session };
  if (changes.at(-1)?.type !== 'delete') {
    await refuseLaterDeletions(search, path, lastZxid, throughZxid);
    return request;
  }
  const moveRoot = await rootOfMove(search, path, lastZxid);
  if (moveRoot !== null) return { ...request, path: moveRoot };
  const query = { paths: selectSubtree(path), throughZxid: lastZxid, newestFirst: true };
  for await (const fold of foldDeletions(withoutData(revisions(search, query), () => true))) {
    if (!('first' in fold) || fold.change.path !== path) continue;
    const firstZxid = fold.first.zxid;
    if (firstZxid !== (await source.logs())[0]?.zxid) return { ...request, firstZxid };
    throw new IncompleteSourceError(
      `The deletion of ${path} may have begun before ${formatZxid(firstZxid)}, where ${source.name} starts.`,
    );
  }
  return request;
}

/** A znode has never been deleted or changed. */
export class NoChangeError extends ArchiveError {}

/**
 * Returns the common ancestor of all changes of a transaction that has deleted a znode, if it has
 * also left a new one elsewhere. Otherwise null: a multi of deletions may be a mere batch.
 */
async function rootOfMove(search: LogSearch, path: string, zxid: number): Promise<string | null> {
  const { changes } = await search.read(zxid);
  let root = path;
  const created = new Set<string>();
  for (const change of changes) {
    if (isInSubtree(change.path, path)) continue;
    while (!isInSubtree(change.path, root)) root = parentOf(root);
    if (change.type === 'create' && change.owner === null) created.add(change.path);
    if (change.type === 'delete') created.delete(change.path);
  }
  return created.size > 0 ? root : null;
}

/** After a recursive delete that has left the znode itself, its last change is seldom meant. */
async function refuseLaterDeletions(
  search: LogSearch,
  path: string,
  changeZxid: number,
  throughZxid: number,
): Promise<void> {
  const query = { paths: selectSubtree(path), throughZxid, newestFirst: true };
  for await (const result of pathTransactions(search, query)) {
    if (isGap(result) || result.zxid <= changeZxid) return;
    const deletes = result.changes.some(({ type }) => type === 'delete');
    if (!deletes || result.type === OpCode.closeSession) continue;
    const word = shellWord(path);
    throw new ArchiveError(
      `Cannot tell what to undo: znodes below ${path} were deleted after its last change. For the ` +
        `deletions, take the zxids from \`meerkat history -r ${word} --only delete\`. For the ` +
        `change, run \`meerkat undo ${formatZxid(changeZxid)} --path ${word}\`.`,
    );
  }
}

async function lastEdit(
  source: Source,
  search: LogSearch,
  path: string,
  throughZxid: number,
): Promise<Transaction> {
  const query = { paths: selectPaths(new Set([path])), throughZxid, newestFirst: true };
  for await (const result of pathTransactions(search, query)) {
    if (isGap(result)) {
      if (await isStartOfHistory(result, source)) break;
      throw new IncompleteSourceError(
        `${path} was not deleted or changed since ${formatZxid(result.beforeZxid)}, and ${source.name} reaches back no further.`,
      );
    }
    if (result.changes[0]?.type !== 'create') return result;
  }
  throw new NoChangeError(`${path} was never deleted or changed.`);
}
