import assert from 'node:assert/strict';
import test from 'node:test';
import { defaultEnsembleLimits, PacketType } from '@meerkat/engine';
import { JuteWriter, OpCode } from '@meerkat/protocol';
import type { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { observerMasterPort } from '../members/ensemble-member.ts';
import { ackEpoch, HostilePeer, hello, longs, packet, zxidOf } from '../testing/hostile-peer.ts';
import { assertDisconnected, commit, servingCluster } from '../testing/hostile-scripts.ts';

/** The observer port of the first follower. */
const port1 = { host: 'host1', port: observerMasterPort };

/** Three members, of which 3 leads and the others listen for observers. */
function masters(
  options: { systemBytesMax?: number; observerMasterBytesMax?: number } = {},
): ScriptedCluster {
  const { observerMasterBytesMax = 32 * 1024 * 1024, ...others } = options;
  // The scripted observers speak like ZooKeeper's.
  const config = { publicSessionPasswords: true };
  return servingCluster([1, 2, 3], {
    ...others,
    config,
    ensemble: () => ({ observerMasterBytesMax }),
  });
}

/** A peer that observes through member 1, as server `sid`. */
function observing(cluster: ScriptedCluster, sid = 8, host = 'intruder'): HostilePeer {
  const peer = new HostilePeer(cluster, host);
  const ack = packet(PacketType.ack, zxidOf(1, 0));
  const last = cluster.member(1).lastProcessedZxid;
  peer.dialPort(port1, hello(sid, { isObserver: true }), ackEpoch(last, 0), ack);
  assert.equal(peer.isClosed, false, cluster.notices.join('\n'));
  cluster.takeNotices();
  return peer;
}

/** Encodes a REQUEST, without a session unless one is given. */
function request(type: number, body: Uint8Array = new Uint8Array(0), session = 0): Uint8Array {
  const writer = new JuteWriter(64);
  writer.writeLongFromDouble(session);
  writer.writeInt(1);
  writer.writeInt(type);
  writer.writeBytes(body, 0, body.length);
  return writer.toBytes();
}

test('a packet that the leader would refuse disconnects the observer, not its follower', () => {
  const cluster = masters();
  const cases: readonly (readonly [Uint8Array, RegExp])[] = [
    [packet(PacketType.request, -1, request(99)), /operation code 99/],
    [packet(PacketType.request, -1, request(OpCode.getData)), /operation code 4/],
    [packet(PacketType.request, -1, longs(5)), /instead of a whole REQUEST/],
    [packet(PacketType.revalidate, -1, longs(5)), /instead of a whole REVALIDATE/],
    [
      Buffer.concat([
        packet(PacketType.request, -1, request(OpCode.delete)).subarray(0, -4),
        Buffer.from([0xff, 0xff, 0xff, 0xfe]),
      ]),
      /it sent a malformed packet/,
    ],
  ];
  for (const [bytes, why] of cases) {
    const peer = observing(cluster);
    peer.send(bytes);
    assertDisconnected(cluster, peer, why);
  }
});

test('a write that fails is answered through the follower, and the next ones are served', () => {
  const cluster = masters();
  const peer = observing(cluster);
  const before = cluster.leader.lastProcessedZxid;
  peer.send(packet(PacketType.request, -1, request(OpCode.delete)));
  peer.send(packet(PacketType.request, -1, request(OpCode.check)));
  assert.equal(cluster.leader.lastProcessedZxid, before + 2);
  assert.deepEqual(peer.packets().slice(-2), ['8 0x100000001', '8 0x100000002']);
  assert.deepEqual(cluster.takeNotices(), []);
});

test('endless syncs and revalidations have to wait, and disconnect no other member', () => {
  for (const bytes of [
    packet(PacketType.request, -1, request(OpCode.sync, new Uint8Array(4))),
    packet(PacketType.revalidate, -1, longs(5, null)),
  ]) {
    const cluster = masters();
    const peer = observing(cluster);
    const other = observing(cluster, 9, 'other');
    const count = 3 * defaultEnsembleLimits.forwardedQuestionsMax;
    const answersTo = (each: HostilePeer): number =>
      each.packets().filter((text) => /^[67] /.test(text)).length;
    peer.send(Buffer.concat(Array.from({ length: count }, () => bytes)));
    other.send(bytes);
    cluster.advance(100);
    assert.equal(answersTo(peer), count);
    assert.equal(answersTo(other), 1);
    assert.deepEqual(cluster.takeNotices(), []);
  }
});

test('a thousand silent streams do not displace an observer', () => {
  const cluster = masters();
  const crowd = new HostilePeer(cluster, 'crowd');
  for (let i = 0; i < 1200; i++) crowd.dialLater(port1);
  cluster.advance(200);
  const open = crowd.streams.filter(({ isClosed }) => !isClosed).length;
  assert.equal(open, defaultEnsembleLimits.namelessLearnersMax);
  const peer = observing(cluster);
  cluster.advanceTicks(16);
  assert.equal(crowd.streams.filter(({ isClosed }) => !isClosed).length, 0);
  assert.ok(peer.packets().length > 0);
  assert.deepEqual(cluster.roles, []);
});

test('observers that have taken their snapshot leave room for the next ones', () => {
  const cluster = masters();
  for (const address of [port1, { host: 'host3', port: 2888 }]) {
    const peers = Array.from({ length: 15 }, (_, i) => {
      const peer = new HostilePeer(cluster, `${address.host}-${i}`);
      const ack = packet(PacketType.ack, zxidOf(1, 0));
      peer.dialPort(address, hello(20 + i, { isObserver: true }), ackEpoch(-1, 0), ack);
      return peer;
    });
    assert.deepEqual(
      peers.map(({ isClosed }) => isClosed),
      peers.map(() => false),
    );
    commit(cluster, 'to-all');
    for (const peer of peers) peer.network.close(peer.stream.id);
    cluster.advance(100);
  }
});

test('observers above the limit of concurrent snapshots are admitted only after one finishes', () => {
  const cluster = masters();
  const taking = Array.from({ length: 10 }, (_, i) => {
    const peer = new HostilePeer(cluster, `taking-${i}`);
    peer.dialPort(port1, hello(20 + i, { isObserver: true }), ackEpoch(-1, 0));
    return peer;
  });
  cluster.takeNotices();
  const late = new HostilePeer(cluster, 'late');
  late.dialPort(port1, hello(30, { isObserver: true }), ackEpoch(-1, 0));
  assert.equal(late.isClosed, true);
  assert.match(cluster.takeNotices().join('\n'), /too many observers are being synchronised/);
  taking[0]?.send(packet(PacketType.ack, zxidOf(1, 0)));
  late.dialPort(port1, hello(30, { isObserver: true }), ackEpoch(-1, 0));
  assert.equal(late.isClosed, false);
});

test('two observers with one id are told which of them must change, and the first one stays', () => {
  const cluster = masters();
  const first = observing(cluster, 8, 'here');
  for (let i = 0; i < 3; i++) {
    first.send(packet(PacketType.ping, 0, new Uint8Array(0)));
    const second = new HostilePeer(cluster, 'there');
    second.dialPort(port1, hello(8, { isObserver: true }));
    assert.equal(second.isClosed, true);
    assert.match(cluster.takeNotices().join('\n'), /server 8 is connected from here already/);
    assert.equal(first.isClosed, false);
  }
  const own = new HostilePeer(cluster, 'there');
  own.dialPort(port1, hello(1, { isObserver: true }));
  assert.equal(own.isClosed, true);
  assert.match(cluster.takeNotices().join('\n'), /it has the id of this server, 1/);
});

test('an observer that reconnects replaces its old connection', () => {
  const cluster = masters();
  const first = observing(cluster, 8, 'here');
  const again = observing(cluster, 8, 'here');
  assert.equal(first.isClosed, true);
  commit(cluster, 'a');
  assert.equal(again.packets().filter((each) => each.startsWith('8 ')).length, 1);
});

test('an observer that reads a long snapshot slowly stays connected', () => {
  const cluster = masters({ systemBytesMax: 10 });
  const writer = observing(cluster);
  for (let i = 0; i < 8; i++) {
    const body = new JuteWriter(64);
    body.writeString(`/n${i}`);
    body.writeBuffer(new Uint8Array(500_000));
    body.writeInt(1);
    body.writeInt(31);
    body.writeString('world');
    body.writeString('anyone');
    body.writeInt(0);
    writer.send(packet(PacketType.request, -1, request(OpCode.create, body.toBytes())));
  }
  cluster.advance(2000);
  writer.network.close(writer.stream.id);
  cluster.advance(100);
  cluster.takeNotices();
  assert.equal(cluster.member(1).lastProcessedZxid, zxidOf(1, 8));
  const peer = new HostilePeer(cluster, 'slow');
  peer.dialPort(port1, hello(77, { isObserver: true }));
  peer.network.setReading(peer.stream.id, false);
  peer.send(ackEpoch(-1, 0));
  let ticks = 0;
  for (; ticks < 1000 && !peer.isClosed; ticks += 8) {
    cluster.advanceTicks(8);
    peer.network.setReading(peer.stream.id, true);
    cluster.advance(1);
    peer.network.setReading(peer.stream.id, false);
    if (Buffer.concat(peer.stream.heard).includes('BenWasHere')) break;
  }
  // Longer than initLimit and syncLimit together, which are 15.
  assert.ok(ticks > 16, `${ticks}`);
  assert.deepEqual(
    cluster.takeNotices().filter((line) => line.includes('learner lost')),
    [],
  );
  assert.ok(Buffer.concat(peer.stream.heard).length > 4_000_000);
});

test('an observer that never reads is disconnected, and the others are served meanwhile', () => {
  const cluster = masters();
  const peer = observing(cluster);
  const other = observing(cluster, 9, 'other');
  peer.network.setReading(peer.stream.id, false);
  for (let i = 0; i < 20; i++) commit(cluster, `a${i}`);
  assert.equal(other.packets().filter((each) => each.startsWith('8 ')).length, 20);
  for (let i = 0; i < 8; i++) {
    cluster.advance(cluster.tickTimeMs);
    other.send(packet(PacketType.ping, 0, new Uint8Array(0)));
  }
  peer.network.setReading(peer.stream.id, true);
  cluster.advance(100);
  assert.equal(peer.isClosed, true);
  assert.equal(other.isClosed, false);
  assert.deepEqual(cluster.roles, []);
});

test('an observer with too many unread bytes is disconnected at once, and the others get everything', () => {
  const cluster = masters({ systemBytesMax: 100, observerMasterBytesMax: 2000 });
  const peer = observing(cluster);
  const other = observing(cluster, 9, 'other');
  peer.network.setReading(peer.stream.id, false);
  let count = 0;
  const isDisconnected = (): boolean =>
    cluster.notices.some((line) => line.includes('reads too slowly'));
  for (; count < 200 && !isDisconnected(); count++) commit(cluster, `a${count}`);
  assert.deepEqual(cluster.takeNotices(), [
    '1: learner lost of 8: observer 8 is disconnected: it reads too slowly',
  ]);
  // An INFORM of a failed write has some fifty bytes.
  assert.ok(count > 20 && count < 100, `${count}`);
  commit(cluster, 'after');
  assert.equal(other.packets().filter((each) => each.startsWith('8 ')).length, count + 1);
  assert.deepEqual(cluster.roles, []);
});
