import type { PastZnode } from '../base/znode.ts';
import { keptParts, partsOf, type ValuePart } from '../values/value-parts.ts';
import type { Value } from '../values/value-text.ts';
import { selectPaths } from './index/path-selection.ts';
import { type Gap, isGap, type LogSearch } from './log-search.ts';
import { type Revision, revisions } from './revisions.ts';

/**
 * Finds the transaction that last changed each JSON key or line of a znode. It walks back through
 * the records of the path until each part has one, or up to a gap.
 *
 * @param decode is applied to each value before it is compared
 */
export function blame(
  search: LogSearch,
  znode: Pick<PastZnode, 'path' | 'data' | 'mzxid'>,
  decode: (value: Value) => Value = (value) => value,
): Promise<BlamedPart[]> {
  const paths = selectPaths(new Set([znode.path]));
  const query = { paths, throughZxid: znode.mzxid, newestFirst: true };
  return blameRevisions(revisions(search, query, ['set']), znode.data, decode);
}

/** Like `blame`, with the revisions that have led to the data, newest first. */
export async function blameRevisions(
  all: AsyncIterable<Revision | Gap>,
  data: Value,
  decode: (value: Value) => Value,
): Promise<BlamedPart[]> {
  let newer = partsOf(decode(data));
  const blamed = newer.parts.map((part): BlamedPart => ({ ...part, transaction: null }));
  // The parts that have no transaction yet, with their keys in `newer`.
  const open = new Map(blamed.map((part) => [part, part.key]));
  for await (const revision of all) {
    if (isGap(revision)) break;
    const { change, transaction, before } = revision;
    if (change.type === 'setAcl') continue;
    if (change.type === 'create') for (const part of open.keys()) part.transaction = transaction;
    if (before === undefined) break;
    const older = partsOf(decode(before));
    const kept = keptParts(older, newer);
    for (const [part, key] of open) {
      const olderKey = kept.get(key);
      if (olderKey === undefined) {
        part.transaction = transaction;
        open.delete(part);
      } else {
        open.set(part, olderKey);
      }
    }
    if (open.size === 0) break;
    newer = older;
  }
  return blamed;
}

/** A part of a value with its last change. */
export interface BlamedPart extends ValuePart {
  /** Null if the logs do not reach back far enough. */
  transaction: Revision['transaction'] | null;
}
