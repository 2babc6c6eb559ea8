import assert from 'node:assert/strict';
import { test } from 'node:test';
import { progressPacketType } from '@meerkat/engine';
import { ErrorCode } from '@meerkat/protocol';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { create, setData } from '../model/operations.ts';
import { ackEpoch, HostilePeer, hello, packet } from '../testing/hostile-peer.ts';
import { assertDisconnected, servingCluster } from '../testing/hostile-scripts.ts';
import { ScriptedCluster, type ScriptedClusterOptions } from './scripted-cluster.ts';

/* Synchronisations that take longer than initLimit, which is 10 ticks. syncLimit is 5. */

const tickTimeMs = 200;
const initLimitMs = 10 * tickTimeMs;
const slowLink = {
  systemBytesMax: 10,
  ensembleLimits: { streamPieceBytes: 1000, streamAheadBytes: 1 },
};

/** Member 1 is down, and needs a snapshot of 100 KB that has a slice for each of its znodes. */
function withoutFirst(options: ScriptedClusterOptions = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({
    tickTimeMs,
    snapshotSliceBytes: 1000,
    commitLogCount: 5,
    snapshotSizeFactor: -1,
    resetMs: 1,
    ...options,
  });
  for (const id of options.javaIds ?? []) cluster.member(id).java = behaveLikeJava;
  cluster.start();
  cluster.until(() => cluster.members.every(({ isServing }) => isServing));
  assert.notEqual(cluster.leader.id, 1);
  cluster.member(1).crash('kill');
  const client = cluster.open(cluster.leader);
  for (let i = 0; i < 100; i++) client.call(...create(`/n${i}`, { data: new Uint8Array(1000) }));
  cluster.takeNotices();
  return cluster;
}

/** Starts member 1, and checks that one long attempt brings it into the ensemble. */
function assertJoinsAtOnce(cluster: ScriptedCluster, meanwhile = (): void => {}): void {
  const member = cluster.member(1);
  member.start();
  const startMs = cluster.clock.monotonicMs();
  while (!member.isServing) {
    assert.ok(cluster.clock.monotonicMs() - startMs < 20 * initLimitMs, 'it joins');
    meanwhile();
    cluster.advance(20);
  }
  assert.ok(cluster.clock.monotonicMs() - startMs > 2 * initLimitMs, 'it takes long');
  member.diskDelayMs = 0;
  cluster.fabric.heal();
  cluster.advanceTicks(12);
  const notices = cluster.takeNotices();
  const text = notices.join('\n');
  assert.equal(notices.filter((line) => /gets a SNAP/.test(line)).length, 1, text);
  const since = notices.slice(notices.findIndex((line) => /gets a SNAP/.test(line)));
  assert.deepEqual(
    since.filter((line) => /lost|looking/.test(line)),
    [],
  );
  const [own, leaders] = [member, cluster.leader].map(
    ({ replica }) => replica?.state.tree.digest.lo,
  );
  assert.equal(own, leaders);
}

/** Leaves a bare majority with member 1, which has to elect a leader. */
function crashLeaderAndSpares(cluster: ScriptedCluster): void {
  const { leader, members } = cluster;
  const others = members.filter((each) => each !== leader && each.id !== 1);
  for (const member of [leader, ...others.slice((members.length - 1) / 2)]) member.crash('kill');
}

/** Stops the disk of a member in the middle of its snapshot. */
function hangWhileStoring(cluster: ScriptedCluster, member: EnsembleMember): void {
  member.diskDelayMs = 50;
  member.start();
  cluster.until(() => member.replica?.isWritingSnapshot === true);
  cluster.advance(1.5 * initLimitMs);
  assert.ok(member.replica?.isWritingSnapshot);
  member.diskDelayMs = 1000 * initLimitMs;
  cluster.takeNotices();
}

test('a follower that stores a snapshot for longer than initLimit joins at its first attempt', () => {
  const cluster = withoutFirst();
  cluster.member(1).diskDelayMs = 50;
  assertJoinsAtOnce(cluster);
});

test('a follower stores its snapshot without pauses between the slices', () => {
  const cluster = withoutFirst();
  const member = cluster.member(1);
  member.diskDelayMs = 5;
  member.start();
  cluster.until(() => member.replica?.isWritingSnapshot === true);
  const startMs = cluster.clock.monotonicMs();
  cluster.until(() => member.replica?.isWritingSnapshot === false);
  // A pause would add a millisecond to each of the 100 slices.
  const elapsedMs = cluster.clock.monotonicMs() - startMs;
  assert.ok(elapsedMs >= 500 && elapsedMs < 600, `${elapsedMs}`);
});

for (const voters of [3, 5]) {
  test(`a new leader of ${voters} waits for the follower that it needs while that stores a snapshot`, () => {
    const cluster = withoutFirst({ voters });
    crashLeaderAndSpares(cluster);
    cluster.member(1).diskDelayMs = 50;
    assertJoinsAtOnce(cluster);
  });
}

test('a new leader waits for the follower that it needs while that receives a snapshot', () => {
  const cluster = withoutFirst(slowLink);
  crashLeaderAndSpares(cluster);
  for (const { host } of cluster.members) cluster.fabric.setSlow(host, 'host1', 50);
  assertJoinsAtOnce(cluster);
});

test('a follower whose disk hangs in a snapshot is disconnected after initLimit', () => {
  const cluster = withoutFirst();
  hangWhileStoring(cluster, cluster.member(1));
  cluster.advanceTicks(9);
  assert.doesNotMatch(cluster.takeNotices().join('\n'), /disconnected/);
  cluster.advanceTicks(3);
  assert.match(cluster.takeNotices().join('\n'), /follower 1 is disconnected: it has sent nothing/);
});

test('a new leader gives up after initLimit when the disk of the follower that it needs hangs', () => {
  const cluster = withoutFirst({ voters: 5 });
  crashLeaderAndSpares(cluster);
  hangWhileStoring(cluster, cluster.member(1));
  cluster.advanceTicks(12);
  assert.match(cluster.takeNotices().join('\n'), /looking.*syncTimeout/);
});

test('a new leader does not wait for a follower that cannot complete its quorum', () => {
  const cluster = withoutFirst({ voters: 5 });
  crashLeaderAndSpares(cluster);
  const member = cluster.member(1);
  member.diskDelayMs = 100;
  member.start();
  cluster.until(() => member.replica?.isWritingSnapshot === true);
  cluster.advanceTicks(12);
  cluster.takeNotices();
  cluster.member(2).crash('kill');
  cluster.advanceTicks(1);
  assert.match(cluster.takeNotices().join('\n'), /looking.*syncTimeout/);
});

/** Writes 10 KB in each tick in which member 1 stores its snapshot, `count` times in all. */
function writingWhileStoring(cluster: ScriptedCluster, count: number): () => void {
  const client = cluster.open(cluster.leader);
  const member = cluster.member(1);
  member.diskDelayMs = 50;
  let left = count;
  return () => {
    if (member.replica?.isWritingSnapshot !== true) return;
    cluster.advanceTicks(1);
    if (left-- > 0) client.send(...setData('/n0', new Uint8Array(10_000)));
  };
}

const shortQueue = {
  ...slowLink,
  ensembleLimits: { ...slowLink.ensembleLimits, learnerBytesMax: 20_000 },
};

test('half the size of its snapshot may wait for a follower, besides the usual limit', () => {
  const cluster = withoutFirst(shortQueue);
  assertJoinsAtOnce(cluster, writingWhileStoring(cluster, 6));
  // The follower has caught up, so the usual limit applies.
  cluster.fabric.setBlocked(cluster.leader.host, 'host1', true);
  const client = cluster.open(cluster.leader);
  for (let i = 0; i < 3; i++) client.call(...setData('/n0', new Uint8Array(10_000)));
  assert.match(cluster.takeNotices().join('\n'), /follower 1 is disconnected: it reads too slowly/);
});

test('a follower is disconnected when more than that waits for it', () => {
  const cluster = withoutFirst(shortQueue);
  const write = writingWhileStoring(cluster, 9);
  cluster.member(1).start();
  cluster.until(() => cluster.member(1).replica?.isWritingSnapshot === true);
  for (let i = 0; i < 10; i++) write();
  assert.match(cluster.takeNotices().join('\n'), /follower 1 is disconnected: it reads too slowly/);
});

test('a follower may take longer than syncLimit for the writes behind its snapshot', () => {
  const cluster = withoutFirst(slowLink);
  const client = cluster.open(cluster.leader);
  cluster.fabric.setSlow(cluster.leader.host, 'host1', 50);
  let count = 0;
  assertJoinsAtOnce(cluster, () => {
    if (count === 80 || !cluster.notices.some((line) => /gets a SNAP/.test(line))) return;
    assert.equal(client.call(...create(`/w${count++}`)).err, ErrorCode.ok);
  });
  assert.equal(count, 80);
});

for (const javaIds of [[1], [2, 3]]) {
  test(`initLimit holds for a slow snapshot if ZooKeeper runs on ${javaIds.join(' and ')}`, () => {
    const cluster = withoutFirst({ javaIds });
    cluster.member(1).diskDelayMs = 50;
    cluster.member(1).start();
    cluster.until(() => cluster.notices.some((line) => /follower 1 is disconnected/.test(line)));
    assert.match(
      cluster.notices.join('\n'),
      /follower 1 is disconnected: it has sent nothing within its time limit/,
    );
  });
}

test('a learner without a claim cannot report progress', () => {
  const cluster = servingCluster([2, 3]);
  const peer = new HostilePeer(cluster, 'host1');
  peer.dial('host3', hello(1), ackEpoch(0, 0));
  assert.match(cluster.takeNotices().join(), /syncing of 1/);
  peer.send(packet(progressPacketType, 0));
  assertDisconnected(cluster, peer, /type 103 instead of an ACK of NEWLEADER/);
});
