import type { MemberState } from '@meerkat/api';
import { isVoter, isWildcardHost, type QuorumMember } from '@meerkat/engine';
import { askWord, parseSrvr } from '@meerkat/server/members';
import { AdminError, explained } from '../../admin/admin-client.ts';
import { Members } from '../../admin/members.ts';
import { type HostAndPort, parseHosts } from '../../base/dial.ts';
import { printJson, runOperation } from '../../base/run-operation.ts';
import { type Column, displayOf, tableLines } from '../../base/terminal/table.ts';
import { EnsembleRecord } from '../../folder/ensemble-record.ts';
import type { FolderOptions } from '../../folder/folder-options.ts';
import { reasonOf } from '../../folder/init-error.ts';
import { formatAddress, isLoopback, isSameHost } from '../../folder/manifest.ts';
import { findAdmin } from '../../lookup/find-admin.ts';
import { findTarget } from '../../lookup/find-target.ts';
import type { Target } from '../../lookup/target.ts';
import type { TargetOptions } from '../../lookup/target-options.ts';

interface ListedMember {
  readonly id: number;
  readonly host: string;
  readonly role: 'voter' | 'observer';
  /** Whether `meerkat member` has yet to finish its addition. */
  readonly isJoining: boolean;
  /** Null if neither an admin server nor its client address is known. */
  readonly state: MemberState | null;
  /** The host and port for clients; null if unknown. */
  readonly address: string | null;
}

const columns: readonly Column<ListedMember>[] = [
  { title: 'ID', isNumber: true, cell: ({ id }) => `${id}` },
  { title: 'HOST', cell: ({ host }) => host },
  { title: 'ROLE', cell: ({ role, isJoining }) => (isJoining ? `${role}, being added` : role) },
  { title: 'STATE', cell: ({ state }) => state },
  { title: 'CLIENT ADDRESS', cell: ({ address }) => address },
];

/** Runs `meerkat member list`. Without an admin server, as on ZooKeeper, it asks a client port. */
export function listMembers(options: FolderOptions): Promise<void> {
  return runOperation(options, async () => {
    const connection = await findTarget(options);
    const members = await askAdminServer(options).catch((error: unknown) => {
      if (!(error instanceof AdminError)) throw error;
      // The default address may be that of another ensemble.
      if (connection.hasAdminUrls && (options.url || connection.server === undefined))
        throw explained(error);
      return askClientPort(connection);
    });
    if (options.json) printJson({ members });
    else console.log(tableLines(columns, members, displayOf(process.stdout)).join('\n'));
  });
}

async function askAdminServer(options: TargetOptions): Promise<ListedMember[]> {
  const { members } = (await Members.ask(await findAdmin(options), { fresh: true })).cluster;
  return members.map(({ id, host, voter, isJoining = false, state, address }) => {
    return { id: Number(id), host, role: voter ? 'voter' : 'observer', isJoining, state, address };
  });
}

async function askClientPort(connection: Target): Promise<ListedMember[]> {
  const server = (connection.server ?? 'localhost:2181').replace(/\/.*/, '');
  const config = await EnsembleRecord.read(server, connection.clientOptions(), (record) =>
    record.config(),
  ).catch((error: unknown) => {
    throw new Error(
      `Cannot list the members: ${reasonOf(error).replace(/\.( .*|$)/s, '')}. Name the ensemble with --server, --client-configuration or --folder`,
      { cause: error },
    );
  });
  if (config.members.size === 0) {
    const host = server.replace(/(:\d+)?(,.*)?$/, '');
    return [{ id: 0, host, role: 'voter', isJoining: false, state: 'standalone', address: server }];
  }
  const [listed, dial] = [parseHosts(server), await connection.dial()];
  const members = [...config.members.values()].map(async (line): Promise<ListedMember> => {
    const { id, addresses } = line;
    const host = addresses[0]?.host ?? '';
    const own = clientAddressOf(line, listed, connection.tls !== undefined);
    const answer = own && (await askWord(dial(own), 'srvr').catch(() => ''));
    return {
      id,
      host,
      role: isVoter(config, id) ? 'voter' : 'observer',
      isJoining: false,
      state: answer === null ? null : parseSrvr(answer).state,
      address: own && formatAddress(own.host, own.port),
    };
  });
  return Promise.all(members);
}

/** That in the member's line, or else the only one with its host among those of the command. */
function clientAddressOf(
  { addresses, client, secureClient }: QuorumMember,
  listed: readonly HostAndPort[],
  hasTls: boolean,
): HostAndPort | null {
  const [host, own] = [addresses[0]?.host ?? '', hasTls ? secureClient : client];
  if (own !== null) return { host: isWildcardHost(own.host) ? host : own.host, port: own.port };
  const [first = null, second] = listed.filter((each) => isSameHost(each.host, host));
  return second === undefined && !isLoopback(host) ? first : null;
}
