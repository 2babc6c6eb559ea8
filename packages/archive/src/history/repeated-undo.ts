import { asZxid, formatZxid, shellWord, type Zxid } from '@meerkat/protocol';
import { type Content, isSameAcl, isSameData } from '@meerkat/subtree';
import { ArchiveError } from '../base/archive-error.ts';
import { archiveLimits } from '../base/limits.ts';
import type { UndoRequest } from '../base/undo-request.ts';
import { resolvePoint } from '../source/resolve-point.ts';
import type { Source } from '../source/source.ts';
import { subtreeAt } from '../source/subtree.ts';
import { revertKeys } from '../values/revert-keys.ts';
import type { IndexFolder } from './index/index-folder.ts';
import { selectPaths } from './index/path-selection.ts';
import { isGap, LogSearch } from './log-search.ts';

/**
 * Returns the earlier change of a znode that the selected change has taken back: the data, the
 * changed JSON keys or the ACL have gone from A to B, and back to A. The log does not mark an undo,
 * so the author does not matter. Returns null if the source shows no such change, or is damaged:
 * the plan does not depend on the older logs.
 *
 * @param afterZxid only later transactions are read
 */
export async function takenBackBy(
  source: Source,
  { path, firstZxid, lastZxid }: UndoRequest,
  { afterZxid = 0, indexes }: { afterZxid?: number; indexes?: IndexFolder } = {},
): Promise<Zxid | null> {
  if (path === undefined || firstZxid !== lastZxid) return null;
  const quiet = { ...source, onUnverified: () => {} };
  try {
    const search = await LogSearch.open(quiet, indexes);
    return await findReturn(path, valuesOf(quiet, search, path, afterZxid, lastZxid));
  } catch (error) {
    if (error instanceof ArchiveError) return null;
    throw error;
  }
}

/** The refusal to undo the latest change of a path, which has taken back `earlierZxid`. */
export function repeatedUndo(path: string, latestZxid: Zxid, earlierZxid: Zxid): ArchiveError {
  const [latest, earlier] = [formatZxid(latestZxid), formatZxid(earlierZxid)];
  return new ArchiveError(
    `The latest change of ${path}, ${latest}, has already taken back ${earlier}. To write the ` +
      `value of ${earlier} again, run \`meerkat undo ${latest} --path ${shellWord(path)}\`.`,
  );
}

/** The data or the ACL of a znode, with the other one empty, and the zxid that has written it. */
interface Written extends Pick<Content, 'data' | 'acl'> {
  readonly zxid: Zxid;
}

/** Passes over the changes that have left the written value, or the written JSON keys, alone. */
async function findReturn(
  path: string,
  values: AsyncGenerator<Written, undefined>,
): Promise<Zxid | null> {
  const [after, before] = [(await values.next()).value, (await values.next()).value];
  const isSame = (a: Written, b: Written) =>
    isSameData(path, a.data, b.data) && isSameAcl(a.acl, b.acl);
  if (after === undefined || before === undefined || isSame(after, before)) return null;
  // The number of JSON keys that the change would alter in a value; undefined for a conflict.
  const keysToSet = ({ data }: Written) => revertKeys(after.data, before.data, data)?.keys.length;
  const changesKeys = Boolean(keysToSet(before));
  let newerZxid = before.zxid;
  let count = 0;
  for await (const value of values) {
    const left = changesKeys ? keysToSet(value) : undefined;
    if (left === 0 || isSame(value, after)) return newerZxid;
    if (left === undefined && !isSame(value, before)) break;
    if (++count === archiveLimits.takenBackValuesMax) break;
    newerZxid = value.zxid;
  }
  return null;
}

/** Yields the value of a set or setAcl, then the earlier values of its field, newest first. */
async function* valuesOf(
  source: Source,
  search: LogSearch,
  path: string,
  afterZxid: number,
  zxid: Zxid,
): AsyncGenerator<Written, undefined> {
  const query = { paths: selectPaths(new Set([path])), throughZxid: zxid, newestFirst: true };
  let type: string | undefined;
  for await (const result of search.find({ ...query, afterZxid: zxid - 1 }))
    if (!isGap(result)) type = result.changes.at(-1)?.type;
  if (type !== 'set' && type !== 'setAcl') return;
  const field = type === 'set' ? 'data' : 'acl';
  const written = (at: Zxid, { data = null, acl = [] }: Partial<Written>): Written =>
    field === 'data' ? { zxid: at, data, acl: [] } : { zxid: at, data: null, acl };
  let oldestZxid = zxid;
  for await (const result of search.find({ ...query, afterZxid })) {
    if (isGap(result)) break;
    const change = result.changes.findLast((each) => field in each);
    if (change === undefined || change.type === 'delete') continue;
    oldestZxid = result.zxid;
    yield written(oldestZxid, change);
    if (result.changes[0]?.type === 'create') return;
  }
  if (oldestZxid === zxid) return;
  const start = await resolvePoint(source, { kind: 'zxid', zxid: asZxid(oldestZxid - 1) });
  const znode = (await subtreeAt(source, path, start.zxid, { paths: new Set([path]) })).get(path);
  if (znode !== undefined) yield written(start.zxid, znode);
}
