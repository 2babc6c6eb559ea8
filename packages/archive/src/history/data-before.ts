import { archiveLimits } from '../base/limits.ts';
import type { Value } from '../values/value-text.ts';
import { selectPaths } from './index/path-selection.ts';
import { isGap, type LogSearch } from './log-search.ts';
import { searchSnapshots } from './snapshot-search.ts';

/**
 * Returns the data that existing znodes had before a transaction: that of their newest record, or
 * else of a snapshot. A path is left out if the source has neither, or beyond `bytesMax`.
 */
export async function dataBefore(
  search: LogSearch,
  wanted: Iterable<string>,
  zxid: number,
  bytesMax: number = archiveLimits.oldDataBytesMax,
): Promise<Map<string, Value>> {
  const found = new Map<string, Value>();
  const missing = new Set(wanted);
  if (missing.size === 0) return found;
  const copy = limitedCopies(bytesMax);
  const baseZxid = search.snapshotBefore(zxid - 1)?.zxid ?? Infinity;
  let snapshots = search.snapshots.filter((file) => file.zxid >= baseZxid);
  // Index files answer faster than a snapshot, and logs without one slower.
  const afterZxid = baseZxid < zxid ? search.indexedAfter(baseZxid) : 0;
  const query = { paths: selectPaths(missing), afterZxid, throughZxid: zxid, newestFirst: true };
  for await (const result of search.find(query)) {
    if (isGap(result)) {
      const kept = [];
      for (const file of snapshots.filter((each) => each.zxid > result.afterZxid)) {
        if (await search.leadsTo(file.zxid, result.beforeZxid)) kept.push(file);
      }
      snapshots = kept;
      break;
    }
    for (const change of result.zxid < zxid ? result.changes.toReversed() : []) {
      if (change.type === 'setAcl' || !missing.delete(change.path)) continue;
      const data = change.type === 'delete' ? undefined : copy(change.data);
      if (data !== undefined) found.set(change.path, data);
    }
    if (missing.size === 0) return found;
  }
  // No write lies between these snapshots and `zxid`, so each has the wanted data or a later one.
  const stored = await searchSnapshots(snapshots, selectPaths(missing), ({ mzxid, data }) =>
    mzxid < zxid ? copy(data) : undefined,
  );
  return new Map([...found, ...stored]);
}

function limitedCopies(bytesMax: number): (data: Value) => Value | undefined {
  let bytesLeft = bytesMax;
  return (data) => {
    bytesLeft -= data?.length ?? 0;
    return bytesLeft < 0 ? undefined : data && new Uint8Array(data);
  };
}
