import { isWildcardHost, type QuorumConfig, type QuorumMember } from '@meerkat/engine';
import type { ServerConfig } from '@meerkat/server';
import { type Dial, dialPlain, type HostAndPort } from '../../../base/dial.ts';
import { dialPort } from '../../../base/dial-port.ts';
import { probeLimits } from './limits.ts';
import { addressText, askMember, type MemberAnswers, notAsked } from './member.ts';

/** An ensemble as seen from this machine. */
export interface Survey {
  /** The `server.N` lines of the examined member; null if it is standalone or has not told. */
  readonly quorum: QuorumConfig | null;
  /** The examined member: that of the zoo.cfg, or the first given one that serves. */
  readonly own: MemberAnswers;
  readonly ownId: number | null;
  readonly members: readonly SurveyedMember[];
  /** Whether the members were asked with TLS. */
  readonly usesTls?: boolean;
}

/** A member with the state of its ports. */
export interface SurveyedMember extends MemberAnswers {
  readonly id: number | null;
  /** `server.N`, or its address. */
  readonly name: string;
  readonly ports: readonly PeerPort[];
}

/** A port for other members. */
export interface PeerPort {
  readonly kind: 'election' | 'quorum';
  readonly address: string;
  /** Null when it accepts connections. */
  readonly failure: string | null;
}

/**
 * Asks the member of a configuration, or those at some addresses, and then all members they name.
 *
 * @param given the client addresses of the members, in the order of their ids
 */
export async function surveyEnsemble(
  target: ServerConfig | HostAndPort[],
  dial: Dial,
  given?: readonly HostAndPort[],
): Promise<Survey> {
  const config = Array.isArray(target) ? null : target;
  const usesTls = dial !== dialPlain;
  const kind = usesTls ? 'secureClient' : 'client';
  const seeds = Array.isArray(target) ? target : [ownAddress(target, kind)];
  const ask = async (client: HostAndPort | null) =>
    client === null
      ? notAsked
      : askMember(client, dial, adminAddress(client, config, client === seeds[0]));
  const first = await Promise.all(seeds.map(ask));
  const own = first.find(({ zxid }) => zxid !== null) ?? first[0] ?? notAsked;
  const ownClient = seeds[first.indexOf(own)] ?? null;
  const quorum = config?.replica.ensemble?.members ?? own.quorum;
  const ownId = config?.replica.ensemble?.myId ?? own.claimedId;
  if (quorum === null) {
    const members = (given ? await Promise.all(given.map(ask)) : first).map((answers) => ({
      ...answers,
      id: null,
      name: answers.address ?? 'the server',
      ports: [],
    }));
    return { quorum, own, ownId, members, usesTls };
  }
  const lines = [...quorum.members.values()]
    .sort((a, b) => a.id - b.id)
    .slice(0, probeLimits.membersMax);
  // Some members, as other commands take them, are only the first ones to ask.
  const isSeeds = config === null && given?.every((address, i) => isSame(address, seeds[i]));
  const inOrder = given?.length === lines.length ? given : undefined;
  if (given !== undefined && inOrder === undefined && !isSeeds) {
    throw new Error(
      `Cannot ask the members: --server has ${given.length} addresses, expected ${lines.length}`,
    );
  }
  // All are asked at the same time, so that their zxids can be compared.
  const members = lines.map(async (line, i) => {
    const { id } = line;
    const seed = seeds[first.findIndex(({ claimedId }) => claimedId === id)];
    const known = inOrder?.[i] ?? (id === ownId ? ownClient : seed);
    const client = known ?? clientAddress(line, lines, kind, ownClient);
    const [answers, ports] = await Promise.all([ask(client), dialPorts(line, client)]);
    return { ...answers, id, name: `server.${id}`, ports };
  });
  return { quorum, own, ownId, members: await Promise.all(members), usesTls };
}

function isSame(a: HostAndPort, b: HostAndPort | null | undefined): boolean {
  return a.host === b?.host && a.port === b.port;
}

type PortKind = 'client' | 'secureClient';

function ownAddress(
  { listener, replica: { ensemble } }: ServerConfig,
  kind: PortKind,
): HostAndPort | null {
  const { host, port } = (kind === 'secureClient' ? listener.secure : null) ?? listener;
  // The server's certificate has the name under which the other members know it.
  const name =
    kind === 'secureClient' ? hostOf(ensemble?.members.members.get(ensemble.myId)) : null;
  return port === null ? null : { host: specific(host) ?? name ?? 'localhost', port };
}

/** A member with a host of its own is expected to use the same port as the examined one. */
function clientAddress(
  line: QuorumMember,
  lines: readonly QuorumMember[],
  kind: PortKind,
  own: HostAndPort | null,
): HostAndPort | null {
  const host = specific(line[kind]?.host) ?? hostOf(line);
  const isShared = lines.some((other) => other !== line && hostOf(other) === hostOf(line));
  const port = line[kind]?.port ?? (isShared ? undefined : own?.port);
  return host === null || port === undefined ? null : { host, port };
}

function adminAddress(
  client: HostAndPort,
  config: ServerConfig | null,
  isOwn: boolean,
): HostAndPort | null {
  if (config?.admin.enabled === false) return null;
  const host =
    config !== null && isOwn ? (specific(config.admin.host) ?? '127.0.0.1') : client.host;
  return { host, port: config?.admin.port ?? 8080 };
}

function dialPorts({ addresses }: QuorumMember, client: HostAndPort | null): Promise<PeerPort[]> {
  const ports = addresses.flatMap((line) =>
    (['election', 'quorum'] as const).map(async (kind) => {
      const host = specific(line.host) ?? client?.host ?? 'localhost';
      const address = { host, port: line[`${kind}Port`] };
      const failure = await dialPort(address, probeLimits.timeoutMs);
      return { kind, address: addressText(address), failure };
    }),
  );
  return Promise.all(ports);
}

function hostOf(line: QuorumMember | undefined): string | null {
  return specific(line?.addresses[0]?.host);
}

function specific(host: string | null | undefined): string | null {
  return host && !isWildcardHost(host) ? host : null;
}
