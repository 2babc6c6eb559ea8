/**
 * Lets members stop one at a time. A *permit* is a znode that names the member. Only a write at the
 * version that a survey has seen grants one, so two members never get a yes from the same evidence.
 * Each member that reads it sees whether it still holds, also before `endPermit` has run.
 */
import { isServing } from '@meerkat/api/text';
import { readAcl, type ZooKeeper } from '@meerkat/client';
import { type Permit, permitPath } from '../../members/ensemble-znodes.ts';
import { adminLimits } from '../base/limits.ts';
import type { Survey, SurveyedMember } from './survey.ts';

/** Returns the member whose permit holds; null if there is none. */
export function permitHolder({ members, operations, timeMs }: Survey): SurveyedMember | null {
  const permit = operations?.permit ?? null;
  const holder = members.find(({ id }) => id === permit?.member);
  if (permit === null || holder === undefined) return null;
  const isUp = isServing(holder.state);
  if (isUp && startTimeOf(holder) !== permit.startTimeMs) return null;
  const limitMs = isUp ? adminLimits.unusedPermitMs : adminLimits.permitMs;
  // A time far in the future, after a clock was set back, must not hold forever.
  return Math.abs(timeMs - permit.grantedMs) < limitMs ? holder : null;
}

/**
 * Grants a permit, or renews it.
 *
 * @param seen the permit in the survey that has allowed the stop
 * @throws ZooKeeperError, also when another member has got one since
 */
export async function writePermit(
  zk: ZooKeeper,
  member: SurveyedMember,
  seen: Permit | null,
): Promise<void> {
  const data = JSON.stringify({ format: 1, member: member.id, startTimeMs: startTimeOf(member) });
  if (seen === null) await zk.create(permitPath, data, { acl: readAcl });
  else await zk.setData(permitPath, data, { version: seen.version });
}

function startTimeOf({ figures }: SurveyedMember): number | null {
  const seconds = figures.get('meerkat_start_time_seconds');
  return seconds === undefined ? null : Math.round(seconds * 1000);
}
