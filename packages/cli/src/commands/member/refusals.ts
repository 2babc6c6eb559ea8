/** The checks before a change of the members. Each throws an error that says what to do. */
import { join } from 'node:path';
import { hostAsJavaPrintsIt, isVoter, type QuorumConfig, votersOf } from '@meerkat/engine';
import { accessOf, openReconfigText } from '../../folder/access-settings.ts';
import { reasonOf } from '../../folder/init-error.ts';
import { adminPortOf, listedOf, type Member } from '../../folder/manifest.ts';
import { readSettings, valuesOf } from '../../folder/settings-file.ts';
import { readRevision } from '../../folder/settings-record.ts';

/** Returns the addresses of a host. */
export type Resolver = (host: string) => Promise<readonly string[]>;

/**
 * Refuses a manifest that lacks a member of the ensemble or has other addresses for it, because all
 * files would get these.
 *
 * @param leaving the member that the change removes
 */
export function checkManifest(
  members: readonly Member[],
  config: QuorumConfig,
  leaving?: number,
): void {
  for (const { id, addresses } of config.members.values()) {
    const known = members.find((member) => member.id === id);
    const own =
      known && `${hostAsJavaPrintsIt(known.host)}:${known.quorumPort}:${known.electionPort}`;
    const actual = addresses.map((each) => `${each.host}:${each.quorumPort}:${each.electionPort}`);
    if (id === leaving || actual.join('|') === own) continue;
    throw new Error(
      `Cannot change the members: the ensemble has member ${id} at ${actual.join('|')}, and ensemble.json has ${own ?? 'none'}. If another operator changes the members, run the command again afterwards. Otherwise remove that member`,
    );
  }
}

/**
 * Refuses a host that does not resolve, or that has the address of a member. Members share an
 * address only if the operator has named other ports.
 */
export async function checkAddress(
  added: Member,
  hasPorts: boolean,
  members: readonly Member[],
  resolve: Resolver,
): Promise<void> {
  const addresses = await resolve(added.host).catch((error: unknown) => {
    throw new Error(
      `Cannot add ${added.host}: the name does not resolve (${reasonOf(error)}). Correct it, or create its DNS record first`,
    );
  });
  const portsOf = (member: Member): number[] => {
    const { clientPort, quorumPort, electionPort } = member;
    return [clientPort, quorumPort, electionPort, adminPortOf(member, members)];
  };
  for (const other of members) {
    if (hasPorts && !portsOf(other).some((port) => portsOf(added).includes(port))) continue;
    // The name of a lost machine may be gone.
    const shared = (await resolve(other.host).catch(() => [])).find((one) =>
      addresses.includes(one),
    );
    if (shared === undefined) continue;
    throw new Error(
      `Cannot add ${added.host}: member ${other.id} (${other.host}) has its address ${shared}. For a new disk or machine there, run \`meerkat member replace ${other.id}\`. Otherwise use another machine, or remove that member first`,
    );
  }
}

/** Refuses a model with a change that `set-up` would refuse: a new machine cannot tell. */
export function checkModel(directory: string): void {
  const [file, applied] = [join(directory, 'zoo.cfg'), readRevision(directory)];
  if (applied === null || accessOf(Object.entries(applied.values)).isReconfigOpen) return;
  if (!accessOf(valuesOf(readSettings(file))).isReconfigOpen) return;
  throw new Error(
    `Cannot add a member with the settings of ${file}: ${openReconfigText}. Take that change back, or first apply it with meerkat set-up`,
  );
}

/** The members that a reconfiguration gives a vote, and takes out. */
export interface VoterChange {
  readonly promoted?: number | undefined;
  readonly leaving?: number | undefined;
}

/**
 * Refuses a change after which the voters that serve now are no quorum. As for the leader, an
 * observer does not count before it is a voter.
 */
export function checkQuorum(
  config: QuorumConfig,
  serving: ReadonlySet<number>,
  { promoted, leaving }: VoterChange,
): void {
  const staying = votersOf(config).filter((id) => id !== leaving);
  const count = staying.length + (promoted === undefined ? 0 : 1);
  const needed = Math.floor(count / 2) + 1;
  const down = staying.filter((id) => !serving.has(id));
  if (staying.length - down.length >= needed) return;
  if (count === 0) throw new Error(`Cannot remove member ${leaving}: it is the only voter`);
  const remedy =
    staying.length >= needed
      ? `First start, replace or remove ${down.map((id) => `member ${id}`).join(' and ')}`
      : leaving === undefined
        ? 'See docs/guides/maintenance.md#change-the-members'
        : 'Add the new member first, then remove the old one';
  throw new Error(
    `Cannot change the members: the new quorum would be ${needed} of ${count} voters, and only ${staying.length - down.length} of them would be serving. ${remedy}`,
  );
}

/** Refuses a removal that leaves the applications without a member, or that has no way back. */
export function checkRemoval(
  id: number,
  config: QuorumConfig,
  members: readonly Member[],
  serving: ReadonlySet<number>,
): void {
  const tier = listedOf(members).filter((each) => each.isObserver && serving.has(each.id));
  if (tier.length === 1 && tier[0]?.id === id) {
    throw new Error(
      `Cannot remove member ${id}: it is the last observer that serves, and the applications connect only to observers. Add another one, or give them the addresses of the voters and pass --force`,
    );
  }
  if (isVoter(config, id) && votersOf(config).length === 2) {
    throw new Error(
      `Cannot remove member ${id}: a single voter would be left, and meerkat member cannot give it a second one. Add another voter first, or pass --force`,
    );
  }
}
