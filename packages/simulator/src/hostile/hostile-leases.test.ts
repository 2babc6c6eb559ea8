import assert from 'node:assert/strict';
import test from 'node:test';
import { PacketType } from '@meerkat/engine';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { quorumPort } from '../members/ensemble-member.ts';
import { HostilePeer, longs, packet } from '../testing/hostile-peer.ts';
import { assertDisconnected, servingCluster } from '../testing/hostile-scripts.ts';

function learnersOf({ leader }: ScriptedCluster) {
  // biome-ignore lint/complexity/useLiteralKeys: the role is protected
  return leader.replica?.member?.['leader']?.master.learners ?? [];
}

/** Replaces the first packet of a type that arrives from or at member 1 by other bytes. */
function replaceOnce(cluster: ScriptedCluster, type: number, other: Uint8Array): void {
  const sender = cluster.member(type === PacketType.leaseReport ? 1 : 3);
  const { peers } = sender.replica?.member?.context ?? assert.fail();
  const send = peers.send.bind(peers);
  peers.send = (stream, bytes, start, end) => {
    if (Buffer.from(bytes).readInt32BE(start) !== type) return send(stream, bytes, start, end);
    peers.send = send;
    return send(stream, other, 0, other.length);
  };
}

test('a peer that names the key of a learner, or of none, gets no lease', () => {
  const cluster = servingCluster();
  const keys = learnersOf(cluster).map(({ stream }) => stream);
  assert.equal(keys.length, 2);
  for (const key of [...keys, 0, -1, 2 ** 40]) {
    const peer = new HostilePeer(cluster, 'intruder');
    peer.dial('host3', packet(PacketType.leaseHello, key));
    assert.deepEqual(peer.stream.heard, []);
    assertDisconnected(cluster, peer, /it asks for the lease of a learner/);
  }
});

test('a peer that cannot prove to be the learner does not get its awaited stream', () => {
  const cluster = new ScriptedCluster().start(2, 3);
  cluster.expectRefusal(/it has not proved its name/);
  let dials = 0;
  cluster.fabric.canProve = (host) => host !== 'intruder';
  cluster.fabric.obstacles = {
    onDial: (from, _to, port) =>
      from === 'host1' && port === quorumPort && dials++ > 0 ? 'lost' : 'open',
    onListen: () => null,
    passes: () => true,
  };
  cluster.start(1);
  const link = learnersOf(cluster).find(({ sid }) => sid === 1);
  const peer = new HostilePeer(cluster, 'intruder');
  peer.dial('host3', packet(PacketType.leaseHello, link?.stream ?? 0));
  assert.ok(peer.isClosed);
  assert.match(cluster.notices.join('\n'), /has not proved its name/);
  // A learner whose second stream never opens does not go on without a lease.
  assert.ok(cluster.until(() => cluster.member(1).role === 'looking') <= 10_100);
});

const malformed = {
  'a report without a time': [PacketType.leaseReport, packet(PacketType.leaseReport, 1, longs(0))],
  'a report with half a session': [
    PacketType.leaseReport,
    packet(PacketType.leaseReport, 1, longs(0, 1, 2)),
  ],
  'a grant without an origin': [PacketType.leaseGrant, packet(PacketType.leaseGrant, 1)],
} as const;

for (const [name, [type, bytes]] of Object.entries(malformed)) {
  test(`${name} ends the link of that learner, which then joins again`, () => {
    const cluster = new ScriptedCluster().start();
    cluster.expectRefusal(/malformed/i);
    cluster.roles.length = 0;
    replaceOnce(cluster, type, bytes);
    cluster.advanceTicks(3);
    assert.match(cluster.roles.join(), /^([12]) looking,\1 following$/);
  });
}

test('a grant for a time that has not come starts no later than now', () => {
  const cluster = new ScriptedCluster().start();
  replaceOnce(cluster, PacketType.leaseGrant, packet(PacketType.leaseGrant, 2 ** 50, longs(0)));
  cluster.advanceTicks(2);
  for (const { replica } of cluster.members) {
    assert.ok((replica?.member?.context.lease.startMs ?? Infinity) <= cluster.clock.monotonicMs());
  }
});
