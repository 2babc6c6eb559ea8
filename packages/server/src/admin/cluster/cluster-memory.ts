import type { ClusterQuota, MemberMemory } from '@meerkat/api';
import { worstLevel } from '@meerkat/api/text';
import { quotasOf } from '@meerkat/engine';
import { adminLimits } from '../base/limits.ts';
import { levelOf } from './cluster-limits.ts';
import type { SurveyedMember } from './survey.ts';

/** Returns the sizes beside the quotas that the leader applies; without one, beside the least. */
export function clusterQuotas(members: readonly SurveyedMember[]): ClusterQuota[] {
  return (['data', 'acl'] as const).flatMap((kind) => {
    const all = members.flatMap(({ state, figures }) => {
      const used = figures.get(`meerkat_${kind}_bytes`);
      const max = figures.get(`meerkat_${kind}_quota_bytes`);
      const hasRefused = (figures.get('meerkat_memory_refused_writes') ?? 0) > 0;
      return used === undefined || max === undefined ? [] : [{ state, used, max, hasRefused }];
    });
    const found =
      all.find(({ state }) => state === 'leader') ?? all.sort((a, b) => a.max - b.max)[0];
    if (found === undefined) return [];
    const { used, max, hasRefused } = found;
    // A refused write leaves the size below the quota.
    const isFull = used >= (hasRefused ? adminLimits.fullQuotaShare * max : max);
    return { kind, level: levelOf(used / max), used, max, ...(isFull && { isFull }) };
  });
}

/**
 * Returns the memory and the heap of each member that reports them, the fullest first. The member
 * that sets a quota also has its level.
 */
export function clusterMemory(members: readonly SurveyedMember[]): MemberMemory[] {
  const quotas = clusterQuotas(members);
  const all = members.flatMap(({ name, figures }) =>
    (['memory', 'heap'] as const).flatMap((kind): MemberMemory[] => {
      const used = figures.get(`meerkat_${kind}_used_bytes`);
      const max = figures.get(`meerkat_${kind}_limit_bytes`);
      if (used === undefined || max === undefined) return [];
      const quotaKind = kind === 'memory' ? 'data' : 'acl';
      const refusalBytes = Math.floor(quotasOf({ memoryBytes: max, heapBytes: max })[quotaKind]);
      const quota = quotas.find((each) => each.kind === quotaKind && each.max === refusalBytes);
      // Data within its quota takes a member beyond the usual warning, and nothing fails yet.
      const measured = levelOf(used / max) === 'critical' ? 'warning' : 'ok';
      const level = worstLevel([{ level: measured }, quota]);
      return [{ member: name, kind, level, used, max, refusalBytes }];
    }),
  );
  return all.sort((a, b) => b.used / b.max - a.used / a.max);
}
