import type { ClusterCertificate, ClusterHealth, ClusterMember, Level } from '@meerkat/api';
import { isServing, isSlow, worstLevel } from '@meerkat/api/text';
import { parseQuorumConfig } from '@meerkat/engine';
import type { MemberFacts } from '../../members/member-facts.ts';

/** Sums up the states of all members, and the certificates. */
export function clusterHealth(
  members: readonly ClusterMember[],
  facts: MemberFacts,
  certificates: readonly ClusterCertificate[] = [],
): ClusterHealth {
  const voters = members.filter(({ voter }) => voter);
  const serving = voters.filter(isWorking);
  const hasGroups = facts.configurations.some((text) => parseQuorumConfig(text).groups !== null);
  const votersNeeded = hasGroups ? null : Math.floor(voters.length / 2) + 1;
  const isSimple = votersNeeded !== null && facts.configurations.length === 1;
  const surplus = isSimple ? serving.length - votersNeeded : 1;
  const state = stateOf(members, facts);
  const isAllKnown = voters.every((voter) => voter.state !== 'unknown');
  const level = surplus < 0 && isAllKnown ? 'critical' : levels[state];
  const ofFiles = members.some(({ hasUnusableFiles }) => hasUnusableFiles) ? 'warning' : 'ok';
  const access = facts.access === 'publicPasswords' && isMixed(members) ? undefined : facts.access;
  return {
    state,
    level: worstLevel([
      { level },
      { level: ofFiles },
      { level: access ? 'warning' : 'ok' },
      ...certificates,
    ]),
    voters: voters.length,
    votersAnswering: voters.filter((voter) => !['unreachable', 'unknown'].includes(voter.state))
      .length,
    votersNeeded,
    spare: serving.some(({ stop }) => stop.safe) ? surplus : 0,
    leaderlessSinceMs: facts.leaderlessSinceMs,
    ...(access && { access }),
    ...(facts.wait && { wait: facts.wait }),
  };
}

/** Whether a member runs another release or ZooKeeper, or may do so, because it serves unseen. */
function isMixed(members: readonly ClusterMember[]): boolean {
  const running = members.filter(({ state }) => state !== 'unreachable');
  return new Set(running.map(({ product, version }) => `${product} ${version}`)).size > 1;
}

function stateOf(members: readonly ClusterMember[], facts: MemberFacts): ClusterHealth['state'] {
  const allServe = members.every(isWorking);
  if (facts.configurations.length === 0) return allServe ? 'standalone' : 'notServing';
  if (!members.some(({ state }) => state === 'leader')) return 'noLeader';
  if (!allServe) return 'degraded';
  return members.some(isSlow) ? 'slow' : 'healthy';
}

function isWorking({ state, syncOverdueMs }: ClusterMember): boolean {
  return isServing(state) && syncOverdueMs === undefined;
}

const levels: Record<ClusterHealth['state'], Level> = {
  standalone: 'ok',
  healthy: 'ok',
  slow: 'warning',
  degraded: 'warning',
  noLeader: 'critical',
  notServing: 'critical',
};
