/** The commands about the ensemble. */

import type { Member, NetworkAddress, QuorumMember } from '@meerkat/engine';
import { asZxid, counterOf, epochOf, formatZxid } from '@meerkat/protocol';
import { formatAddress } from '../../listener/listening-socket.ts';
import type { AdminContext } from '../access/admin-context.ts';
import { Entries, type JsonObject } from '../base/jackson.ts';
import type { Command } from './command.ts';

/** `leader`. */
export const leader: Command = ({ replica: { member } }) => {
  if (member === null || member.leaderId === null) return { error: 'server is not initialized' };
  const addresses = member.view.member(member.leaderId)?.addresses ?? [];
  return {
    is_leader: member.role === 'leading',
    leader_id: member.leaderId,
    leader_ip: addresses.map(({ host }) => host).join('|'),
  };
};

/** `voting_view`. */
export const votingView: Command = (context) => {
  const members = context.replica.member?.view.current.config.members.values() ?? [];
  const voters = [...members].filter(({ type }) => type === 'participant');
  const describe = (voter: QuorumMember): JsonObject => ({
    server_addresses: addressesOf(voter, 'quorumPort').map(formatAddress),
    election_addresses: addressesOf(voter, 'electionPort').map(formatAddress),
    client_address: clientAddress(context, voter) ?? '',
    learner_type: voter.type,
  });
  return { current_config: new Entries(voters.map((voter) => [voter.id, describe(voter)])) };
};

/** `zabstate`. */
export const zabState: Command = (context) => {
  const { member, config, state } = context.replica;
  const current = member?.view.current.config.members.get(config.serverId);
  const self = current ?? config.ensemble?.members.members.get(config.serverId);
  if (member === null || self === undefined) return { voting: false, zabstate: '' };
  // Without a leader, ZooKeeper has applied its whole log, and operators compare members by that.
  const lastZxid = member.role === 'looking' ? member.context.lastZxid : state.lastProcessedZxid;
  const zxid = asZxid(Math.max(0, lastZxid));
  return {
    myid: self.id,
    is_leader: member.role === 'leading',
    quorum_address: multipleAddresses(addressesOf(self, 'quorumPort')),
    election_address: multipleAddresses(addressesOf(self, 'electionPort')),
    client_address: clientAddress(context, self),
    voting: current?.type === 'participant',
    last_zxid: formatZxid(zxid),
    zab_epoch: epochOf(zxid),
    zab_counter: counterOf(zxid),
    zabstate: phaseOf(member),
  };
};

/** `observers`. Packets to learners are sent as blocks of bytes, so their numbers are -1. */
export const observers: Command = ({ replica }) => {
  const links = replica.member?.observers ?? [];
  return {
    synced_observers: links.length,
    observers: links.map(({ address, sid, traffic, unsentBytes }) => ({
      remote_socket_address: `/${formatAddress(address)}`,
      sid,
      established: traffic.establishedWallMs,
      queued_packets: -1,
      queued_packets_size: unsentBytes,
      packets_received: traffic.packets,
      packets_sent: -1,
      requests: traffic.requests,
      last_zxid: replica.state.lastProcessedZxid,
    })),
  };
};

/** `observer_connection_stat_reset`. */
export function resetObservers({ replica }: AdminContext): void {
  for (const { traffic } of replica.member?.observers ?? []) {
    traffic.packets = 0;
    traffic.requests = 0;
  }
}

function phaseOf({ role, leaderId }: Member): string {
  if (role !== 'looking') return 'broadcast';
  return leaderId === null ? 'election' : 'synchronization';
}

function addressesOf(member: QuorumMember, kind: 'quorumPort' | 'electionPort'): NetworkAddress[] {
  return member.addresses.map((address) => ({ host: address.host, port: address[kind] }));
}

function clientAddress({ config, words }: AdminContext, member: QuorumMember): string | null {
  if (member.client !== null) return formatAddress(member.client);
  const port = member.id === config.replica.serverId ? words.portOf('client') : null;
  return port === null ? null : formatAddress({ host: config.listener.host, port });
}

/** The getters of Java's `MultipleAddresses`. The member's own addresses count as reachable. */
function multipleAddresses(addresses: readonly NetworkAddress[]): JsonObject {
  const all = addresses.map(formatAddress);
  const [one = null] = all;
  return {
    empty: one === null,
    all_addresses: all,
    all_reachable_addresses: all,
    one,
    reachable_address: one,
    wildcard_addresses: new Set(addresses.map(({ port }) => `0.0.0.0:${port}`)),
    all_ports: new Set(addresses.map(({ port }) => port)),
    all_host_strings: new Set(addresses.map(({ host }) => host)),
    all_reachable_addresses_or_all: all,
    reachable_or_one: one,
  };
}
