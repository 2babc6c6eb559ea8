/** The set-up, steps and checks that the scripts with hostile peers share. */

import assert from 'node:assert/strict';
import { PacketType } from '@meerkat/engine';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import { ackEpoch, HostilePeer, hello, packet, zxidOf } from './hostile-peer.ts';

/** For a script whose peer leads in the name of a member. */
export const withHostileLeader: ScriptedClusterOptions = {
  skipped: {
    history: 'The peer invents epochs and transactions.',
    promises: 'The peer sends any bytes from the host of a member.',
    service: 'The peer holds the port of the leader.',
  },
};

/**
 * Three voters on a network with jitter. Followers accept observers.
 *
 * @param real the members that are started; a peer may take the place of another one
 */
export function exposedCluster(
  real: readonly number[],
  options: ScriptedClusterOptions = {},
): ScriptedCluster {
  const cluster = new ScriptedCluster({
    latencyMs: [1, 5],
    systemBytesMax: 100_000,
    observerMasters: true,
    evenSendSnapshots: true,
    ...options,
    skipped: { links: 'The peers break the protocol.', ...options.skipped },
  });
  for (const id of real) cluster.member(id).start();
  return cluster;
}

/** An `exposedCluster` that member 3 leads. The notices and roles of its start are forgotten. */
export function servingCluster(
  real: readonly number[] = [1, 2, 3],
  options: ScriptedClusterOptions = {},
): ScriptedCluster {
  const cluster = exposedCluster(real, options);
  untilServing(cluster, real.length);
  assert.equal(cluster.leader.id, 3);
  cluster.takeNotices();
  cluster.roles.length = 0;
  return cluster;
}

/** Waits until this many members serve and one of them leads, and then half a second. */
export function untilServing(cluster: ScriptedCluster, count: number): void {
  cluster.until(() => {
    const serving = cluster.members.filter(({ isServing }) => isServing);
    return serving.length >= count && serving.some(({ role }) => role === 'leading');
  }, 60_000);
  cluster.advance(500);
}

/** Commits a transaction without a session: a failed one, for there is no such container. */
export function commit(cluster: ScriptedCluster, name: string): void {
  const { replica } = cluster.leader;
  assert.ok(replica !== null);
  replica.intake.deleteContainer(`/${name}`);
  replica.onTurnEnd();
  cluster.advance(100);
}

/** A peer that has come as far as serving, as member 1. */
export function servingAs1(cluster: ScriptedCluster, host = 'host1'): HostilePeer {
  const peer = new HostilePeer(cluster, host);
  peer.dial('host3', hello(1), ackEpoch(0, 0));
  peer.send(packet(PacketType.ack, zxidOf(1, 0)));
  assert.equal(peer.isClosed, false, cluster.notices.join('\n'));
  cluster.takeNotices();
  return peer;
}

/**
 * Checks that a leader, or a follower with observers, has closed the stream with one log line, and
 * that no other member was affected.
 */
export function assertDisconnected(cluster: ScriptedCluster, peer: HostilePeer, why: RegExp): void {
  assert.equal(peer.isClosed, true, `not closed: ${why}`);
  const lines = cluster.takeNotices();
  assert.equal(lines.length, 1, lines.join('\n'));
  assert.match(lines[0] ?? '', why);
  commit(cluster, 'still');
  cluster.advanceTicks(12);
  // Sessions that the peer has created may expire meanwhile.
  const later = cluster.takeNotices().filter((line) => !line.endsWith(' expires'));
  assert.deepEqual(later, []);
  assert.deepEqual(cluster.roles, []);
  assert.deepEqual(cluster.ended, []);
}
