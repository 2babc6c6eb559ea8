import { bracketed, votersOf } from '@meerkat/engine';
import type { ServerConfig } from '@meerkat/server';
import { dialPort } from '../base/dial-port.ts';
import { cliLimits } from '../base/limits.ts';
import { hostOr } from './own-address.ts';

/**
 * Looks for this member, since a Java server takes no lock, and for a leader.
 *
 * @returns a description of the first one that runs; null if there is none
 */
export function findRunningMember(config: ServerConfig): Promise<string | null> {
  return firstOf([findOwnServer(config), findLeader(config)]);
}

/** Only a leader listens on its quorum port, so this needs no client address and no credentials. */
export function findLeader({ replica }: ServerConfig): Promise<string | null> {
  const leaders = [...(replica.ensemble?.members.members.values() ?? [])].flatMap(
    ({ id, addresses }) =>
      addresses.map(({ host, quorumPort }) => probe(`server ${id} is leading`, host, quorumPort)),
  );
  return firstOf(leaders);
}

/** Whether all other voters refuse their quorum ports. One that does not answer may be leading. */
export async function isLeaderless({ replica }: ServerConfig): Promise<boolean> {
  const { ensemble, serverId } = replica;
  const others = ensemble ? votersOf(ensemble.members).filter((id) => id !== serverId) : [];
  const dials = others
    .flatMap((id) => ensemble?.members.members.get(id)?.addresses ?? [])
    .map(({ host, quorumPort: port }) =>
      dialPort({ host: hostOr(host, 'localhost'), port }, cliLimits.runningMemberTimeoutMs),
    );
  return (await Promise.all(dials)).every((failure) => failure === 'ECONNREFUSED');
}

/**
 * Returns the other voters that run, also without a leader: they listen on their election ports.
 */
export async function findRunningVoters({ replica }: ServerConfig): Promise<number[]> {
  const { ensemble, serverId } = replica;
  if (ensemble === null) return [];
  const others = votersOf(ensemble.members).filter((id) => id !== serverId);
  const found = await Promise.all(
    others.map((id) => {
      const addresses = ensemble.members.members.get(id)?.addresses ?? [];
      return firstOf(addresses.map(({ host, electionPort }) => probe('', host, electionPort)));
    }),
  );
  return others.filter((_, at) => found[at] !== null);
}

/** Looks for the server of this configuration. Returns null if it does not run. */
export function findOwnServer({ listener }: ServerConfig): Promise<string | null> {
  return firstOf(
    [listener, listener.secure].flatMap((address) =>
      address?.port ? [probe('this member is running', address.host, address.port)] : [],
    ),
  );
}

async function firstOf(probes: readonly Promise<string | null>[]): Promise<string | null> {
  return (await Promise.all(probes)).find((found) => found !== null) ?? null;
}

async function probe(
  meaning: string,
  listedHost: string | null,
  port: number,
): Promise<string | null> {
  const host = hostOr(listedHost, 'localhost');
  const failure = await dialPort({ host, port }, cliLimits.runningMemberTimeoutMs);
  return failure === null ? `${meaning} (${bracketed(host)}:${port} is open)` : null;
}
