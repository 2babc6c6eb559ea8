import { type Acl, decodeUtf8 } from '@meerkat/protocol';
import { spareLimits } from '../../base/limits.ts';
import type { ReachedLimit } from '../../base/reached-limit.ts';
import { isSuperuser } from '../../rules/rule-set.ts';
import type { ReplicaState, WriteContext } from '../../transactions/replica-state.ts';
import { blockBytesFor } from '../../tree/memory/slab.ts';
import { QuotaPart, quotaPartOf, quotaSubject } from '../../tree/quotas/quota-roots.ts';
import { StatsTrack } from '../../tree/quotas/stats-track.ts';
import { admitGrowth, type GrowthKind } from './data-quota-check.ts';

/**
 * Whether a write gives a limits or stats znode data that is no quota, or sets a quota for the root
 * (`PrepRequestProcessor.validateQuotaData`).
 *
 * @param request contains the data before `dataEnd`
 * @param dataLength -1 for null
 */
export function isMalformedQuota(
  path: Uint8Array,
  start: number,
  end: number,
  request: Uint8Array,
  dataEnd: number,
  dataLength: number,
): boolean {
  if (quotaPartOf(path, start, end) === QuotaPart.none) return false;
  if (dataLength < 0 || quotaSubject(path, start, end).length === 0) return true;
  return !StatsTrack.isValid(request.subarray(dataEnd - dataLength, dataEnd));
}

/**
 * Whether a write exceeds the hard quota of a subtree (`ZooKeeperServer.checkQuota`). Uses the
 * applied state, so pipelined writes can exceed the quota, as in ZooKeeper. A soft quota is
 * reported only.
 *
 * @param bytesDiff change of the data size, bytes
 * @param countDiff change of the number of znodes
 */
export function exceedsQuota(
  state: ReplicaState,
  path: Uint8Array,
  start: number,
  end: number,
  bytesDiff: number,
  countDiff: number,
): boolean {
  if (!state.config.enforceQuota) return false;
  const root = state.tree.quotas.rootOf(path, start, end);
  if (root === undefined) return false;
  const limits = state.tree.quotas.limitsOf(root);
  const stats = state.tree.quotas.statsOf(root);
  if (limits === undefined || stats === undefined) return false;
  const countHit = isOver(stats.count, countDiff, limits.count, limits.countHardLimit);
  const bytesHit = isOver(stats.bytes, bytesDiff, limits.bytes, limits.byteHardLimit);
  if (countHit === 'no' && bytesHit === 'no') return false;
  const subtree = decodeUtf8(root.path, 0, root.path.length);
  if (countHit === 'soft' || bytesHit === 'soft') state.onSoftQuotaExceeded(subtree);
  if (countHit !== 'hard' && bytesHit !== 'hard') return false;
  const key = countHit === 'hard' ? 'countHardLimit' : 'byteHardLimit';
  const max = limits[key];
  state.onWriteRefused(
    `it would exceed the hard quota of ${subtree}, ${key}=${max}. Store less there, or raise it with setquota`,
    { key, max, path: subtree },
  );
  return true;
}

/**
 * Whether the tree or the quota of the data has no room for a write; see `Tree.exceededLimit` and
 * `admitGrowth`. Call it as the last check.
 *
 * @param bytes of the name and the data
 * @param oldBytes the same before the write; 0 for a new znode
 * @param count see `admitGrowth`
 */
export function exceedsCapacity(
  context: WriteContext,
  kind: GrowthKind,
  bytes: number,
  acl: readonly Acl[] | null,
  oldBytes: number,
  count = 0,
): boolean {
  const { state } = context;
  const isNew = kind !== 'change';
  let limit = state.tree.exceededLimit(isNew, bytes, acl);
  if (limit !== null && isSuperuser(context.authIds)) {
    // Its data gets separate arrays if the slab is full.
    limit = state.tree.exceededLimit(isNew, 0, acl, spareLimits.superuserCount);
  }
  const refusal =
    limit === null
      ? admitGrowth(context, kind, blockBytesFor(bytes) - blockBytesFor(oldBytes), acl, count)
      : `the tree has reached its limit of ${treeLimitText(limit)}. Delete znodes, or move them to another ensemble`;
  if (refusal !== null) state.onWriteRefused(refusal, limit ?? undefined);
  return refusal !== null;
}

function treeLimitText({ key, max }: ReachedLimit): string {
  if (key === 'treeBytes') return `${max / 2 ** 30} GiB`;
  return `${max} ${key === 'treeZnodes' ? 'znodes' : 'distinct ACLs'}`;
}

/**
 * Whether a session with `count` ephemeral znodes has as many as its end may delete in one step.
 */
export function exceedsEphemerals(state: ReplicaState, count: number): boolean {
  const { sessionEphemeralsMax: countMax } = state.limits;
  if (countMax === 0 || count < countMax) return false;
  state.onWriteRefused(
    `a session has ${countMax} ephemerals, the limit of maxEphemeralsPerSession`,
    { key: 'maxEphemeralsPerSession', max: countMax },
  );
  return true;
}

function isOver(
  current: number,
  diff: number,
  softLimit: number,
  hardLimit: number,
): 'no' | 'soft' | 'hard' {
  if (diff === 0) return 'no';
  if (hardLimit > -1) return current + diff > hardLimit ? 'hard' : 'no';
  return softLimit > -1 && current + diff > softLimit ? 'soft' : 'no';
}
