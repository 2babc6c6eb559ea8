/** The list of members with which a restored member starts. */
import {
  configDifference,
  formatQuorumConfig,
  isVoter,
  makeQuorumConfig,
  type QuorumConfig,
  quorumConfigOf,
  votersOf,
} from '@meerkat/engine';
import {
  parseSettings,
  replaceSettings,
  type Setting,
  valuesOf,
} from '../../folder/settings-file.ts';
import { isMembersKey } from '../../folder/settings-record.ts';

/** Returns the members in the lines of a zoo.cfg or a dynamic file. */
export function membersOf(settings: readonly Setting[]): QuorumConfig {
  const lines = [...valuesOf(settings)].filter(([key]) => /^(server|group|weight)\./.test(key));
  return quorumConfigOf(new Map(lines));
}

/** Returns why a restore must not begin with the voters of a file; null if it may. */
export function refusalOfMembers(
  file: string,
  own: QuorumConfig,
  stored: QuorumConfig,
): string | null {
  // Addresses are checked by the restore itself.
  const votesOf = (config: QuorumConfig): string =>
    [
      ...votersOf(config).map(String),
      ...linesOf(config).filter((line) => !line.startsWith('server.')),
    ]
      .sort()
      .join();
  if (votesOf(own) === votesOf(stored)) return null;
  return `${file} has other voters than the backup. Nothing was restored. Put these lines into it, in place of its members:\n${linesOf(stored).join('\n')}`;
}

/**
 * Returns the settings of a member with the observers and client ports of the backup. No directory
 * has an unfinished addition, or a port that `reconfig` has changed.
 *
 * @returns null if the own lines stay: they are equal, the ensemble has never changed its lines, or
 * they are those of other machines
 */
export function withStoredMembers(
  id: number,
  settings: readonly Setting[],
  own: QuorumConfig,
  stored: QuorumConfig,
): Setting[] | null {
  const [before, after] = [own, stored].map(({ members }) => members.get(id));
  if (after === undefined || stored.version === 0) return null;
  if (linesOf(own).join() === linesOf(stored).join()) return null;
  if (configDifference(withoutObservers(own), withoutObservers(stored)) !== null) return null;
  // As in a reconfiguration, a line with a port replaces its keys and the ports of the old line.
  const hasPort = (after.client ?? after.secureClient) !== null;
  const moved = (['client', 'secureClient'] as const).filter(
    (kind) => hasPort && (after[kind] ?? before?.[kind]),
  );
  const isReplaced = (key: string): boolean =>
    isMembersKey(key) || moved.some((kind) => [`${kind}Port`, `${kind}PortAddress`].includes(key));
  return replaceSettings(settings, isReplaced, parseSettings(linesOf(stored).join('\n')));
}

function withoutObservers(config: QuorumConfig): QuorumConfig {
  const members = [...config.members.values()].filter(({ id }) => isVoter(config, id));
  return makeQuorumConfig({ members });
}

/** Without the version. */
function linesOf(config: QuorumConfig): string[] {
  return formatQuorumConfig(config).split('\n').slice(0, -1);
}
