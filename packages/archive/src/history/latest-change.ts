import {
  asZxid,
  changeIdBetween,
  formatZxid,
  isInSubtree,
  OpCode,
  parentOf,
  shellWord,
} from '@meerkat/protocol';
import { ArchiveError } from '../base/archive-error.ts';
import type { Transaction } from '../base/transaction.ts';
import type { UndoRequest } from '../base/undo-request.ts';
import { IncompleteSourceError, type Source } from '../source/source.ts';
import { isStartOfHistory } from './begins-empty.ts';
import { deletesOnlyEphemerals, deletionEndingWith } from './deletion-readings.ts';
import { selectPaths, selectSubtree } from './index/path-selection.ts';
import { isGap, type LogSearch } from './log-search.ts';
import { pathTransactions } from './path-transactions.ts';

/**
 * Selects the latest deletion or change of a znode. A recursive delete is one change, and so is a
 * move: the path of the result then has both the source and the target.
 *
 * Creations are passed over. Applications create a lost parent again at once, and an undo that is
 * repeated must not delete what it has brought back.
 *
 * @throws NoChangeError; IncompleteSourceError if the change may be older than the logs;
 *   AmbiguousDeletionError; ArchiveError if znodes below it have been deleted since
 */
export async function latestChange(
  source: Source,
  search: LogSearch,
  path: string,
  throughZxid: number = Infinity,
): Promise<UndoRequest> {
  const last = await lastEdit(source, search, path, throughZxid);
  const { zxid: lastZxid, changes, tag } = last;
  const request = { firstZxid: lastZxid, lastZxid, path };
  if (changes.at(-1)?.type !== 'delete') {
    await refuseLaterDeletions(source, search, path, lastZxid, throughZxid);
    return request;
  }
  const moveRoot = await rootOfMove(search, path, lastZxid);
  if (moveRoot !== null) return { ...request, path: moveRoot };
  if (last.type === OpCode.closeSession) return request;
  if (tag === undefined) return deletionEndingWith(source, search, path, last);
  // Only an undo can have been resumed by another session.
  if (tag.kind !== 'undo')
    return { ...changeIdBetween(asZxid(tag.firstZxid), lastZxid, [last.session]), path };
  return { ...request, ...(await taggedChange(source, search, path, tag.firstZxid, lastZxid)) };
}

/** Returns the transactions in a subtree of the change that has begun at `firstZxid`. */
async function taggedChange(
  source: Source,
  search: LogSearch,
  path: string,
  firstZxid: number,
  throughZxid: number,
): Promise<Pick<UndoRequest, 'firstZxid' | 'sessions'>> {
  const sessions = new Set<string>();
  const query = { paths: selectSubtree(path), afterZxid: firstZxid - 1, throughZxid };
  for await (const result of search.find(query)) {
    if (isGap(result)) {
      throw new IncompleteSourceError(
        `The deletion of ${path} has begun at ${formatZxid(firstZxid)}, and ${source.name} lacks transactions before ${formatZxid(result.beforeZxid)}.`,
      );
    }
    if (result.tag?.firstZxid === firstZxid) sessions.add(result.session);
  }
  return { firstZxid: asZxid(firstZxid), sessions: [...sessions] };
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
  source: Source,
  search: LogSearch,
  path: string,
  changeZxid: number,
  throughZxid: number,
): Promise<void> {
  const sessions = new Set<string>();
  let [firstZxid, lastZxid] = [asZxid(0), asZxid(0)];
  const query = { paths: selectSubtree(path), afterZxid: changeZxid, throughZxid };
  for await (const result of pathTransactions(search, query)) {
    if (isGap(result) || result.type === OpCode.closeSession) continue;
    if (!result.changes.some(({ type }) => type === 'delete')) continue;
    sessions.add(result.session);
    [firstZxid, lastZxid] = [firstZxid || result.zxid, result.zxid];
  }
  // The servers delete an emptied container themselves, as after the release of a lock.
  sessions.delete('0x0');
  const deletions = { firstZxid, lastZxid, path, sessions: [...sessions] };
  if (sessions.size === 0 || (await deletesOnlyEphemerals(source, search, deletions))) return;
  const word = shellWord(path);
  throw new ArchiveError(
    `Cannot tell what to undo: znodes below ${path} were deleted after its last change. For the ` +
      `deletions, take their change from \`meerkat history -r ${word} --only delete\`. For the ` +
      `change, run \`meerkat undo ${formatZxid(changeZxid)} --path ${word}\`.`,
  );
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
