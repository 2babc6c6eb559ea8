import type { MemberMemory } from '@meerkat/api';
import { serverLimits } from '../../base/limits.ts';
import type { SurveyedMember } from './survey.ts';

/** Returns the memory and the heap of each member that reports them, the fullest first. */
export function clusterMemory(members: readonly SurveyedMember[]): MemberMemory[] {
  const { warning, refusal } = serverLimits.memory.shares;
  const all = members.flatMap(({ name, figures }) =>
    (['memory', 'heap'] as const).flatMap((kind): MemberMemory[] => {
      const used = figures.get(`meerkat_${kind}_used_bytes`);
      const max = figures.get(`meerkat_${kind}_limit_bytes`);
      if (used === undefined || max === undefined) return [];
      // The refusals begin when the next write would exceed the share.
      const level =
        used >= (refusal - 0.01) * max ? 'critical' : used >= warning * max ? 'warning' : 'ok';
      return [{ member: name, kind, level, used, max, refusalBytes: Math.floor(refusal * max) }];
    }),
  );
  return all.sort((a, b) => b.used / b.max - a.used / a.max);
}
