import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultEnsembleLimits, PacketType } from '@meerkat/engine';
import { JuteWriter } from '@meerkat/protocol';
import type { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { createTxn, HostilePeer, leaderInfo, packet, zxidOf } from '../testing/hostile-peer.ts';
import {
  commit,
  exposedCluster,
  untilServing,
  withHostileLeader,
} from '../testing/hostile-scripts.ts';

/**
 * Three members, of which 3 is elected, but a hostile peer has taken its port for learners. Members
 * 1 and 2 follow that peer and receive `greeting` and the packets after it. Member 3 runs
 * ZooKeeper, so that it does not stand back and is elected again.
 */
function replacedLeader(...greeting: readonly Uint8Array[]): {
  cluster: ScriptedCluster;
  peer: HostilePeer;
  listener: number;
} {
  const cluster = exposedCluster([], withHostileLeader);
  cluster.member(3).java = behaveLikeJava;
  const peer = new HostilePeer(cluster, 'host3');
  peer.greeting = Buffer.concat(greeting);
  const listener = peer.listen();
  cluster.advance(10);
  for (const id of [1, 2, 3]) cluster.member(id).start();
  for (let i = 0; i < 100 && peer.streams.length === 0; i++) cluster.advance(50);
  cluster.advance(100);
  assert.ok(peer.streams.length > 0, cluster.notices.join('\n'));
  return { cluster, peer, listener };
}

/**
 * Checks that the members have disconnected from the hostile leader, with one log line each time,
 * and that they follow a real leader afterwards.
 */
function assertLeft(
  { cluster, peer, listener }: ReturnType<typeof replacedLeader>,
  why: RegExp,
): void {
  const logged = cluster.takeNotices().filter((line) => /^[12]: looking/.test(line));
  assert.ok(logged.length > 0, 'no member has logged anything');
  for (const line of logged) assert.match(line, why);
  const first = peer.streams[0];
  assert.equal(first?.isClosed, true);
  assert.deepEqual(cluster.ended, []);
  peer.network.stopListening(listener);
  untilServing(cluster, 3);
  commit(cluster, 'still');
  cluster.advanceTicks(12);
  const roles = cluster.members.map(({ role }) => role).sort();
  assert.deepEqual(roles, ['following', 'following', 'leading']);
  const zxids = new Set(cluster.members.map(({ lastProcessedZxid }) => lastProcessedZxid));
  assert.equal(zxids.size, 1);
}

/** The packets of a leader of epoch 1 until its learner has to acknowledge NEWLEADER. */
const begun = [leaderInfo(1), packet(PacketType.diff, 0)];
const newLeader = packet(PacketType.newLeader, zxidOf(1, 0), Buffer.from('version=0'));
const serving = [...begun, newLeader, packet(PacketType.upToDate, -1)];

function proposal(zxid: number, inside = zxid, path = `/n${zxid}`): Uint8Array {
  return packet(PacketType.proposal, zxid, createTxn(inside, path));
}

test('a learner disconnects from a leader that sends garbage', () => {
  const cases: readonly (readonly [Uint8Array, RegExp])[] = [
    [Buffer.from('SSH-2.0-OpenSSH_9.2p1 Debian\r\n\r\n'), /packetUnexpected|packetMalformed/],
    [Buffer.alloc(64, 0xff), /packetMalformed|packetUnexpected -1/],
    [Buffer.alloc(64), /packetUnexpected 0 registering$/],
    [packet(PacketType.ping, 0), /packetUnexpected 5 registering$/],
    [packet(PacketType.upToDate, -1), /packetUnexpected 12 registering$/],
  ];
  for (const [bytes, why] of cases) assertLeft(replacedLeader(bytes), why);
});

test('a learner disconnects in time from a leader that sends nothing or half a packet', () => {
  for (const greeting of [new Uint8Array(0), leaderInfo(1).subarray(0, 13), leaderInfo(1)]) {
    const world = replacedLeader(greeting);
    world.cluster.advanceTicks(11);
    assertLeft(world, /leaderSilent 3 10$/);
  }
});

test('a learner refuses an epoch that is older than its accepted one or out of range', () => {
  const world = replacedLeader(leaderInfo(7), packet(PacketType.ping, 0));
  world.cluster.takeNotices();
  // Both have accepted epoch 7. They reconnect and are offered an older one.
  world.peer.greeting = leaderInfo(6);
  world.cluster.advanceTicks(3);
  assertLeft(world, /epochOutdated 6 7$|packetUnexpected 5 /);
  const beyond = replacedLeader(leaderInfo(defaultEnsembleLimits.epochMax));
  beyond.cluster.advance(1000);
  assertLeft(beyond, /epochInvalid 2097150$/);
});

test('an epoch that was promised once is not promised to the next leader of it', () => {
  const world = replacedLeader(leaderInfo(7));
  const { cluster, peer } = world;
  const [first] = peer.streams;
  assert.ok(first !== undefined);
  assert.deepEqual(peer.packets(first), ['11 0x0', '18 0x0']);
  peer.network.close(first.id);
  cluster.advanceTicks(2);
  const again = peer.streams.findLast((each) => each !== first && each.heard.length > 0);
  assert.ok(again !== undefined);
  assert.deepEqual(peer.packets(again), ['11 0x700000000', '18 0x0']);
  // Its currentEpoch is -1: a leader does not count that.
  const heard = Buffer.concat(again.heard);
  // It is followed by the digest of its tree, twelve bytes, and no ids.
  assert.equal(heard.readInt32BE(heard.length - 8 - 12), -1);
  for (const { id } of peer.streams) peer.network.close(id);
  cluster.advance(100);
  assertLeft(world, /closed by the peer/);
});

test('a learner refuses packets that violate the protocol, in every phase', () => {
  const cases: readonly (readonly [readonly Uint8Array[], RegExp])[] = [
    // COMMIT of an unknown proposal, before it serves and after.
    [[...begun, packet(PacketType.commit, zxidOf(1, 1))], /commitUnexpected 4294967297 -1$/],
    [[...serving, packet(PacketType.commit, zxidOf(1, 1))], /commitUnexpected 4294967297 -1$/],
    [
      [...serving, proposal(zxidOf(1, 1)), packet(PacketType.commit, zxidOf(1, 2))],
      /commitUnexpected 4294967298 4294967297$/,
    ],
    // EARLYCOMMIT before it serves, and of an unknown proposal.
    [
      [...begun, proposal(zxidOf(1, 1)), packet(PacketType.earlyCommit, zxidOf(1, 1))],
      /packetUnexpected 109 syncing$/,
    ],
    [[...serving, packet(PacketType.earlyCommit, zxidOf(1, 1))], /packetUnexpected 109 serving$/],
    // A question about the epoch before it is proposed, and after the history has begun.
    [[packet(PacketType.confirmEpoch, 1)], /packetUnexpected 104 registering$/],
    [[...begun, packet(PacketType.confirmEpoch, 1)], /packetUnexpected 104 syncing$/],
    // Gaps, decreasing zxids, and two transactions with one zxid.
    [[...begun, proposal(zxidOf(1, 2))], /proposalsMissing 0 4294967298$/],
    [
      [...serving, proposal(zxidOf(1, 1)), proposal(zxidOf(1, 3))],
      /proposalsMissing 4294967297 4294967299$/,
    ],
    [
      [...serving, proposal(zxidOf(1, 1)), proposal(zxidOf(1, 1))],
      /proposalsMissing 4294967297 4294967297$/,
    ],
    [
      [...serving, packet(PacketType.inform, zxidOf(1, 5), createTxn(zxidOf(1, 5), '/a'))],
      /proposalsMissing/,
    ],
    // A transaction whose zxid differs from its packet's, and a malformed one.
    [[...begun, proposal(zxidOf(1, 1), zxidOf(1, 2))], /packetUnexpected 2 syncing$/],
    [[...serving, proposal(zxidOf(1, 1), zxidOf(1, 2))], /packetUnexpected 2 serving$/],
    [[...serving, packet(PacketType.proposal, zxidOf(1, 1))], /packetUnexpected 2 serving$/],
    [[...serving, packet(PacketType.proposal, 0, new Uint8Array(31))], /packetUnexpected 2 /],
    // Packets in the wrong phase.
    [[leaderInfo(1), newLeader], /packetUnexpected 10 promised$/],
    [[leaderInfo(1), leaderInfo(2)], /packetUnexpected 17 promised$/],
    [[...begun, packet(PacketType.upToDate, -1)], /packetUnexpected 12 syncing$/],
    [[...serving, packet(PacketType.upToDate, -1)], /packetUnexpected 12 serving$/],
    [[...serving, newLeader], /packetUnexpected 10 serving$/],
    [[...begun, packet(PacketType.newLeader, zxidOf(2, 0))], /packetUnexpected 10 syncing$/],
    [[...serving, packet(PacketType.snap, 0)], /packetUnexpected 15 serving$/],
    [[...serving, packet(PacketType.trunc, 0)], /packetUnexpected 14 serving$/],
    [[...serving, packet(PacketType.sync, 0)], /packetUnexpected 7 serving$/],
    [[...serving, packet(PacketType.commitAndActivate, zxidOf(1, 1))], /packetUnexpected 9 /],
    [[...serving, packet(PacketType.revalidate, -1, new Uint8Array(8))], /packetUnexpected 6 /],
    [[...serving, packet(77, 0)], /packetUnexpected 77 /],
    // Impossible truncations and snapshots.
    [[leaderInfo(1), packet(PacketType.trunc, zxidOf(1, 9))], /syncInvalid TRUNC 4294967305$/],
    [[leaderInfo(1), packet(PacketType.trunc, -5)], /syncInvalid TRUNC -5$/],
    [[leaderInfo(1), packet(PacketType.snap, -2)], /syncInvalid SNAP -2$/],
  ];
  for (const [greeting, why] of cases) {
    const world = replacedLeader(...greeting);
    world.cluster.advance(1000);
    assertLeft(world, why);
  }
});

test('a transaction that cannot be read disconnects the learner before it is in its log', () => {
  const txn = createTxn(zxidOf(1, 1), '/a');
  for (const length of [32, 36, 40, 60]) {
    const zxid = zxidOf(1, 1);
    const world = replacedLeader(
      ...serving,
      packet(PacketType.proposal, zxid, txn.subarray(0, length)),
      packet(PacketType.commit, zxid),
    );
    world.cluster.advance(1000);
    // It was not logged, so it is not recovered.
    for (const id of [1, 2]) {
      world.cluster.member(id).crash('kill');
      world.cluster.member(id).start();
    }
    assertLeft(world, /packetMalformed/);
  }
});

test('a member that cannot listen for learners reports the address and the system error code', () => {
  const { cluster } = replacedLeader(leaderInfo(1));
  const logged = cluster.takeNotices().filter((line) => line.startsWith('3: looking '));
  assert.match(logged[0] ?? '', /listenFailed learners host3 2888 EADDRINUSE$/);
});

test('an invalid snapshot leaves the member with its previous state', () => {
  const snapshots = [Buffer.alloc(100, 0xff), Buffer.alloc(1000), Buffer.from('x'.repeat(500))];
  for (const bytes of snapshots) {
    const world = replacedLeader(leaderInfo(1), packet(PacketType.snap, zxidOf(1, 0)), bytes);
    world.cluster.advanceTicks(12);
    assertLeft(world, /packetMalformed|leaderSilent/);
  }
});

test('an endless snapshot times out', () => {
  const world = replacedLeader(
    leaderInfo(1),
    packet(PacketType.snap, zxidOf(1, 0)),
    snapshotHead(),
  );
  const { cluster, peer } = world;
  const first = peer.streams[0];
  assert.ok(first !== undefined);
  for (let i = 0; !first.isClosed; i++) {
    assert.ok(i < 1000, 'it continues forever');
    const node = snapshotNode(`/n${i}`);
    peer.network.send(first.id, node, 0, node.length);
    cluster.advance(10_000);
  }
  const logged = cluster.takeNotices().filter((line) => /^[12]: looking/.test(line));
  assert.ok(
    logged.some((line) => line.includes('snapshotTooLarge')),
    logged.join('\n'),
  );
});

test('learners keep waiting for a leader that proposes without committing, or only pings', () => {
  const world = replacedLeader(...serving);
  const { cluster, peer } = world;
  const first = peer.streams[0];
  assert.ok(first !== undefined);
  for (let i = 1; i <= 100; i++) {
    const bytes = Buffer.concat([proposal(zxidOf(1, i)), packet(PacketType.ping, zxidOf(1, i))]);
    peer.network.send(first.id, bytes, 0, bytes.length);
    cluster.advance(100);
  }
  assert.equal(first.isClosed, false);
  // Each proposal is acknowledged, each ping answered with a buffer.
  const heard = peer.packets(first);
  assert.equal(heard.filter((each) => each.startsWith('5 ')).length, 100);
  assert.equal(heard.filter((each) => each.startsWith('3 ')).length, 102);
});

/** Sessions, and a table of ACLs with the open ACL. */
function snapshotHead(): Uint8Array {
  const writer = new JuteWriter(64);
  writer.writeInt(0);
  writer.writeInt(1);
  writer.writeLong(0, 1);
  writer.writeInt(1);
  writer.writeInt(31);
  writer.writeString('world');
  writer.writeString('anyone');
  writer.writeBytes(snapshotNode(''), 0, snapshotNode('').length);
  return writer.toBytes();
}

function snapshotNode(path: string): Uint8Array {
  const writer = new JuteWriter(64);
  writer.writeString(path);
  writer.writeInt(-1);
  writer.writeLong(0, 1);
  writer.writeBytes(new Uint8Array(60), 0, 60);
  return writer.toBytes();
}
