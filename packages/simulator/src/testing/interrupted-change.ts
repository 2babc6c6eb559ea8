import { parseQuorumConfig, type QuorumConfig } from '@meerkat/engine';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { memberLine } from '../members/ensemble-settings.ts';

/**
 * A reconfiguration during which all members stopped. The roles are one letter for each member,
 * from server 1 on: `V` votes, `O` observes, `-` does not belong to the configuration.
 */
export interface InterruptedChange {
  readonly before: string;
  readonly after: string;
  /**
   * The members whose `zoo.cfg.dynamic.next` holds the new configuration; the present voters by
   * default.
   */
  readonly informed?: readonly number[];
  /** The members that the new configuration moves to other ports. */
  readonly moved?: readonly number[];
  /** How much later than the others the new members start, ms. */
  readonly joinersLateMs?: number;
}

/** The state of the ensemble after all members were started again. */
export interface CompletedChange {
  /** The version in force at each member. */
  readonly versions: readonly number[];
  /** `leading`, `following`, `observing` or `looking`, by member. */
  readonly roles: readonly string[];
  /**
   * Until all members of the new configuration had their roles and one version, ms of virtual time.
   */
  readonly elapsedMs: number;
}

/** The versions of the two configurations. */
const versionBefore = 0x1_0000_0000;
export const versionAfter = 0x1_0000_0005;

/**
 * Runs the members of the old configuration, stops them, gives them the files of an interrupted
 * change and starts everything, new members with a file of the old configuration and their own
 * line.
 */
export function restartDuring(change: InterruptedChange): CompletedChange {
  const cluster = clusterOf(change);
  const { before, after } = change;
  const present = cluster.members.filter(({ id }) => before[id - 1] !== '-');
  const joining = cluster.members.filter(({ id }) => before[id - 1] === '-');
  for (const member of present) member.start();
  cluster.until(() => present.every(isServing));
  for (const member of present) member.crash('kill');

  const proposedMembers = configOf(after, versionAfter, change.moved);
  const voters = present.filter(({ id }) => before[id - 1] === 'V').map(({ id }) => id);
  for (const member of present) {
    const { ensemble } = member.config;
    if (ensemble === null || !(change.informed ?? voters).includes(member.id)) continue;
    member.config = { ...member.config, ensemble: { ...ensemble, proposedMembers } };
  }
  const startedMs = cluster.clock.monotonicMs();
  for (const member of present) member.start();
  cluster.advance(change.joinersLateMs ?? 0);
  for (const member of joining) member.start();
  const members = cluster.members.filter(({ id }) => after[id - 1] !== '-');
  cluster.until(() => {
    const isOneVersion = new Set(members.map(versionAt)).size === 1;
    return isOneVersion && members.every((member) => hasItsRole(member));
  }, patienceMs);
  return {
    versions: members.map(versionAt),
    roles: cluster.members.map(({ role }) => role),
    elapsedMs: cluster.clock.monotonicMs() - startedMs,
  };
}

function clusterOf({ before, after, moved }: InterruptedChange): ScriptedCluster {
  const old = configOf(before, versionBefore);
  const next = configOf(after, versionAfter, moved);
  return new ScriptedCluster({
    voters: before.length,
    skipped: { promises: 'The configurations are planted, and have no files.' },
    config: { reconfigEnabled: true },
    ensemble: (id) => {
      const own = next.members.get(id);
      const isPresent = old.members.has(id) || own === undefined;
      const members = new Map(old.members);
      if (own !== undefined) members.set(id, own);
      return { members: isPresent ? old : { ...old, members, version: 0 }, dynamicFile: `/${id}` };
    },
  });
}

function configOf(roles: string, version: number, moved: readonly number[] = []): QuorumConfig {
  const lines = roles.split('').flatMap((role, index) => {
    const id = index + 1;
    const type = role === 'V' ? 'participant' : 'observer';
    return role === '-'
      ? []
      : [`server.${id}=${memberLine(id, type, moved.includes(id) ? 10 : 0)}`];
  });
  return parseQuorumConfig([...lines, `version=${version.toString(16)}`].join('\n'));
}

function isServing({ isUp, role }: EnsembleMember): boolean {
  return isUp && role !== 'looking';
}

/** Whether a member votes or observes as the configuration in force says. */
function hasItsRole({ id, role, replica }: EnsembleMember): boolean {
  const isVoter = replica?.member?.view.isVoter(id) ?? false;
  return isVoter ? role === 'leading' || role === 'following' : role === 'observing';
}

function versionAt({ replica }: EnsembleMember): number {
  return replica?.member?.context.membership.current.version ?? -1;
}

/** Several elections, and a leader that waits in vain for a quorum once. */
const patienceMs = 60_000;
