import { counterOf } from '@meerkat/protocol';
import { linkBetween } from '../base/gaps.ts';
import { archiveLimits } from '../base/limits.ts';
import { readRootCreations } from '../base/root-creations.ts';
import type { Source } from '../source/source.ts';
import type { Gap } from './log-search.ts';

/** Whether a gap of a search is only the start of the history, and hides no change. */
export async function isStartOfHistory(gap: Gap, source: Source): Promise<boolean> {
  const { afterZxid, beforeZxid } = gap;
  return afterZxid === 0 && source.earlierName === undefined && beginsEmpty(source, beforeZxid);
}

/**
 * Whether a transaction directly follows a tree that has never had a znode of a client. The members
 * of a new ensemble get such a snapshot from their leader, so it stands for no missing log.
 */
export async function beginsEmpty(source: Source, firstZxid: number): Promise<boolean> {
  const snapshot = (await source.snapshots()).findLast(({ zxid }) => zxid < firstZxid);
  if (snapshot === undefined || counterOf(snapshot.zxid) !== 0) return false;
  if (linkBetween(snapshot.zxid, firstZxid, { snapshots: [snapshot] }) === 'gap') return false;
  const file = await snapshot.open();
  if (file.sizeBytes(snapshot.path) > archiveLimits.emptySnapshotBytesMax) return false;
  return readRootCreations(file, snapshot)?.count === 0;
}
