import assert from 'node:assert/strict';
import test from 'node:test';
import { PacketType } from '@meerkat/engine';
import { JuteWriter } from '@meerkat/protocol';
import { ackEpoch, HostilePeer, hello, packet, zxidOf } from '../testing/hostile-peer.ts';
import {
  assertDisconnected,
  commit,
  servingAs1,
  servingCluster,
} from '../testing/hostile-scripts.ts';

test('a learner that never reads is disconnected, and the others are served meanwhile', () => {
  const cluster = servingCluster([2, 3]);
  const peer = servingAs1(cluster);
  peer.network.setReading(peer.stream.id, false);
  for (let i = 0; i < 50; i++) commit(cluster, `a${i}`);
  assert.equal(cluster.leader.lastProcessedZxid, zxidOf(1, 50));
  cluster.advanceTicks(8);
  peer.network.setReading(peer.stream.id, true);
  cluster.advance(100);
  assertDisconnected(
    cluster,
    peer,
    /it has sent nothing within its time limit|does not acknowledge proposals/,
  );
});

test('a learner that answers pings but no proposals is disconnected', () => {
  const cluster = servingCluster([2, 3]);
  const peer = servingAs1(cluster);
  commit(cluster, 'a');
  for (let i = 0; i < 10; i++) {
    cluster.advanceTicks(1);
    if (!peer.isClosed) peer.send(packet(PacketType.ping, 0, new Uint8Array(0)));
  }
  assertDisconnected(cluster, peer, /does not acknowledge proposals/);
});

test('a learner that does not read its snapshot is disconnected', () => {
  const cluster = servingCluster([2, 3], { systemBytesMax: 10 });
  cluster.takeNotices();
  cluster.roles.length = 0;
  const peer = new HostilePeer(cluster, 'host1');
  peer.dial('host3', hello(1));
  peer.network.setReading(peer.stream.id, false);
  peer.send(ackEpoch(-1, 0));
  cluster.advanceTicks(12);
  peer.network.setReading(peer.stream.id, true);
  cluster.advance(100);
  const lines = cluster.takeNotices().filter((line) => !/syncing|stream ended/.test(line));
  cluster.notices.push(...lines);
  assertDisconnected(cluster, peer, /it has sent nothing within its time limit/);
});

test('a learner that reads a long snapshot slowly stays connected', () => {
  const cluster = servingCluster([2, 3], { systemBytesMax: 10 });
  const writer = servingAs1(cluster);
  for (let i = 0; i < 8; i++)
    writer.send(packet(PacketType.request, -1, createRequest(`/n${i}`, 500_000)));
  cluster.advance(1000);
  assert.equal(cluster.leader.lastProcessedZxid, zxidOf(1, 8));
  writer.network.close(writer.stream.id);
  cluster.advance(100);
  cluster.takeNotices();
  const peer = new HostilePeer(cluster, 'intruder');
  peer.dial('host3', hello(77));
  peer.network.setReading(peer.stream.id, false);
  peer.send(ackEpoch(-1, 0));
  let ticks = 0;
  for (; cluster.leader.replica?.member?.learners.some(({ sid }) => sid === 77); ticks += 8) {
    cluster.advanceTicks(8);
    peer.network.setReading(peer.stream.id, true);
    cluster.advance(1);
    peer.network.setReading(peer.stream.id, false);
    if (Buffer.concat(peer.stream.heard).includes('BenWasHere')) break;
  }
  // Longer than initLimit, which is 10.
  assert.ok(ticks > 11, `${ticks}`);
  assert.equal(cluster.takeNotices().filter((line) => line.includes('learner lost')).length, 0);
  assert.ok(Buffer.concat(peer.stream.heard).length > 4_000_000);
});

/** Encodes a REQUEST without a session that creates an open znode. */
function createRequest(path: string, dataBytes: number): Uint8Array {
  const writer = new JuteWriter(64);
  writer.writeLong(0, 0);
  writer.writeInt(7);
  writer.writeInt(1);
  writer.writeString(path);
  writer.writeBuffer(new Uint8Array(dataBytes));
  writer.writeInt(1);
  writer.writeInt(31);
  writer.writeString('world');
  writer.writeString('anyone');
  writer.writeInt(0);
  return writer.toBytes();
}
