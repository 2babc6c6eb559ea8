/**
 * A whole member in virtual time, new for each input. It is member 2 of three, and the input comes
 * from member 3. The member may refuse anything, but must neither throw nor stop.
 */

import assert from 'node:assert/strict';
import {
  encodeInitialMessage,
  encodeNotification,
  formatQuorumConfig,
  PacketType,
  PeerState,
} from '@meerkat/engine';
import { OpCode } from '@meerkat/protocol';
import type { ScriptedCluster } from '#packages/simulator/src/ensemble/scripted-cluster.ts';
import { electionPort } from '#packages/simulator/src/members/ensemble-member.ts';
import {
  ackEpoch,
  createTxn,
  HostilePeer,
  hello,
  leaderInfo,
  membersOf,
  packet,
  zxidOf,
} from '#packages/simulator/src/testing/hostile-peer.ts';
import {
  exposedCluster,
  withHostileLeader,
} from '#packages/simulator/src/testing/hostile-scripts.ts';
import { framed, joinParts, separator, splitParts } from '../inputs.ts';
import type { Target } from '../target.ts';
import { type RecordedPacket, recordedPackets } from './recorded-packets.ts';

/** The election port. The parts are the hello, then notifications. */
export function elector(): Target {
  return {
    seeds: [2, 3].map((id) => joinParts([electionHello, voteFor(id).subarray(4)])),
    words: [separator, ':observer', ';2181', '\ngroup.1=1:2:3', '\nweight.1=0'],
    run: (input) =>
      withMember((cluster, peer) => {
        const [first, ...notifications] = splitParts(input);
        peer.dialPort(electionAddress, first, ...notifications.map(framed));
        cluster.advance(electionMs);
        return !peer.isClosed && peer.stream.heard.length > 0;
      }),
  };
}

/** The stream that a leader receives from a learner. Time passes between the parts. */
export function leader(): Target {
  const joining = [hello(3), ackEpoch(0, 0), packet(PacketType.ack, zxidOf(1, 0))];
  let counter = 0;
  // The recording has other zxids, so each write gets a new ACK.
  const serving = sentBy('learner', 'serving').flatMap(({ kind, bytes }) => {
    const isWrite = kind === 'REQUEST' && bytes.readInt32BE(requestTypeOffset) !== OpCode.sync;
    if (isWrite) return [bytes, packet(PacketType.ack, zxidOf(1, ++counter))];
    return kind === 'ACK' ? [] : [bytes];
  });
  return {
    seeds: [joinParts(joining), joinParts([...joining, ...serving])],
    words: [separator],
    run: (input) =>
      withMember((cluster, peer) => {
        elect(2, cluster, peer);
        peer.dial('host2');
        return sendParts(input, cluster, peer);
      }),
  };
}

/** The stream that a learner receives from its leader. Time passes between the parts. */
export function learner(): Target {
  const zxid = zxidOf(1, 1);
  const newLeader = packet(PacketType.newLeader, zxidOf(1, 0), Buffer.from(configText));
  const bySnap = sentBy('leader', 'snap', 'serving')
    .filter(({ kind }) => kind !== 'SYNC' && kind !== 'REVALIDATE')
    .map(({ kind, bytes }) => (kind === 'NEWLEADER' ? newLeader : bytes));
  const byDiff = [
    leaderInfo(1),
    packet(PacketType.diff, 0),
    newLeader,
    packet(PacketType.upToDate, -1),
    packet(PacketType.proposal, zxid, createTxn(zxid, '/a')),
    packet(PacketType.commit, zxid),
  ];
  return {
    seeds: [joinParts(bySnap), joinParts(byDiff)],
    words: [separator],
    run: (input) =>
      withMember((cluster, peer) => {
        peer.listen();
        elect(3, cluster, peer);
        return sendParts(input, cluster, peer);
      }),
  };
}

const configText = formatQuorumConfig(membersOf(3));
const electionAddress = { host: 'host2', port: electionPort };
const electionHello = encodeInitialMessage(3, [{ host: 'host3', port: electionPort }], false);
const electionMs = 500;
const requestTypeOffset = 28;

function withMember(talk: (cluster: ScriptedCluster, peer: HostilePeer) => boolean): boolean {
  const cluster = exposedCluster([2], withHostileLeader);
  const isAccepted = talk(cluster, new HostilePeer(cluster, 'host3'));
  cluster.advanceTicks(1);
  assert.deepEqual(cluster.ended, []);
  return isAccepted;
}

function elect(id: number, cluster: ScriptedCluster, peer: HostilePeer): void {
  peer.dialPort(electionAddress, electionHello, voteFor(id));
  cluster.advance(electionMs);
}

function voteFor(id: number): Uint8Array {
  const vote = { leader: id, zxid: 0, electionEpoch: 1, peerEpoch: 0 };
  return encodeNotification({ ...vote, state: PeerState.looking, version: 2, configText });
}

/** Returns whether the member serves afterwards. */
function sendParts(input: Buffer, cluster: ScriptedCluster, peer: HostilePeer): boolean {
  const { stream } = peer;
  for (const part of splitParts(input)) if (!stream.isClosed) peer.send(part);
  return !stream.isClosed && cluster.member(2).isServing;
}

function sentBy(side: RecordedPacket['from'], ...names: readonly string[]): RecordedPacket[] {
  return recordedPackets(...names).filter(({ from }) => from === side);
}
