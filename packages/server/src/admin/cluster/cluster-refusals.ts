import type { ClientRefusal } from '@meerkat/api';
import { serverLimits } from '../../base/limits.ts';
import { refusalsOf } from '../../members/recent-refusals.ts';
import type { SurveyedMember } from './survey.ts';

/**
 * Sums up the recent refusals of all members, the most frequent first. Any stranger can cause them,
 * so they are never critical. Those for a certificate or rule are often intended, and no warning.
 */
export function clusterRefusals(
  members: readonly Pick<SurveyedMember, 'name' | 'texts'>[],
): ClientRefusal[] {
  const sums = new Map<string, ClientRefusal>();
  for (const member of members) {
    for (const series of refusalsOf(member)) {
      const { reason, address, path, max, code, count, firstAgeMs, lastAgeMs } = series;
      const key = JSON.stringify([reason, address, path, max, code]);
      const sum = sums.get(key);
      sums.set(key, {
        ...(sum !== undefined && sum.lastAgeMs < lastAgeMs ? sum : series),
        level: reason === 'certificate' || reason === 'blocked' ? 'ok' : 'warning',
        members: [...(sum?.members ?? []), member.name],
        count: count + (sum?.count ?? 0),
        firstAgeMs: Math.max(firstAgeMs, sum?.firstAgeMs ?? 0),
      });
    }
  }
  const ranked = [...sums.values()].sort((a, b) => b.count - a.count);
  return [...Map.groupBy(ranked, ({ reason }) => reason).values()].flatMap((ofReason) =>
    ofReason.slice(0, serverLimits.refusals.namedMax),
  );
}
