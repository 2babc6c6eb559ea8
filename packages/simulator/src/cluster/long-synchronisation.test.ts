import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PacketType } from '@meerkat/engine';
import { ErrorCode } from '@meerkat/protocol';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { create, setData } from '../model/operations.ts';
import { ackEpoch, HostilePeer, hello, packet } from '../testing/hostile-peer.ts';
import { assertDisconnected, servingCluster } from '../testing/hostile-scripts.ts';

/* Synchronisations that take longer than initLimit, which is 10 ticks. syncLimit is 5. */

const tickTimeMs = 200;
const initLimitMs = 10 * tickTimeMs;
/** The leader sends a kilobyte when the last one was read. */
const slowLink = {
  systemBytesMax: 10,
  ensembleLimits: { streamPieceBytes: 1000, streamAheadBytes: 1 },
};

/** The leader sends 20 bytes per millisecond, and never waits for the network. */
const slowLeader = {
  systemBytesMax: 1e6,
  limits: { sliceMs: Number.MIN_VALUE },
  ensembleLimits: { streamPieceBytes: 20 },
};

const unhurried = { skipped: { service: 'These joins are slow on purpose.' } };

/** Member 1 is down, and needs a snapshot of 100 KB. */
function withoutFirst(options: ScriptedClusterOptions = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({
    tickTimeMs,
    snapshotSliceBytes: 1000,
    limits: { snapshotUnsyncedBytesMax: 1000 },
    ...slowLink,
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
  assert.equal(digestOf(member), digestOf(cluster.leader));
}

function digestOf({ replica }: EnsembleMember): number {
  return replica?.state.tree.digest.lo ?? assert.fail('the member is up');
}

function znodesOf({ replica }: EnsembleMember): number {
  return replica?.state.tree.znodes.count ?? assert.fail('the member is up');
}

function unfinishedBytes({ disk, snapshotDirectory }: EnsembleMember): number {
  const name = disk.list(snapshotDirectory).find((each) => each.startsWith('unfinished-'));
  return name === undefined ? 0 : disk.sizeBytes(`${snapshotDirectory}/${name}`);
}

/** Leaves a bare majority with member 1, which has to elect a leader. */
function crashLeaderAndSpares(cluster: ScriptedCluster): void {
  const { leader, members } = cluster;
  const others = members.filter((each) => each !== leader && each.id !== 1);
  for (const member of [leader, ...others.slice((members.length - 1) / 2)]) member.crash('kill');
}

/** Stops the disk of a member in the middle of its snapshot. */
function hangWhileStoring(cluster: ScriptedCluster, member: EnsembleMember): void {
  member.diskDelayMs = 100;
  member.start();
  cluster.until(() => member.replica?.isWritingSnapshot === true);
  cluster.advance(1.5 * initLimitMs);
  assert.ok(member.replica?.isWritingSnapshot);
  member.diskDelayMs = 1000 * initLimitMs;
  cluster.takeNotices();
}

test('a follower that stores a snapshot for longer than initLimit joins at its first attempt', () => {
  const cluster = withoutFirst(unhurried);
  cluster.member(1).diskDelayMs = 150;
  assertJoinsAtOnce(cluster);
});

test('a follower that reads a long snapshot without delay joins at its first attempt', () => {
  assertJoinsAtOnce(withoutFirst(slowLeader));
});

test('a follower stores a snapshot while it arrives, and recovers the same tree from it', () => {
  const cluster = withoutFirst();
  const member = cluster.member(1);
  cluster.fabric.setSlow(cluster.leader.host, 'host1', 10);
  member.start();
  cluster.until(() => unfinishedBytes(member) > 50_000);
  assert.ok(znodesOf(member) < 60);
  cluster.until(() => member.isServing);
  member.crash('power');
  cluster.isolate(member);
  member.start();
  assert.equal(digestOf(member), digestOf(cluster.leader));
});

test('a follower reads no more of a snapshot while its disk is behind', () => {
  const cluster = withoutFirst();
  const member = cluster.member(1);
  hangWhileStoring(cluster, member);
  cluster.advanceTicks(5);
  assert.ok(znodesOf(member) < unfinishedBytes(member) / 1000 + 10);
});

test('a follower with a slow disk stores a whole znode with one write, however it arrives', () => {
  const cluster = withoutFirst({
    ...unhurried,
    snapshotSliceBytes: 50,
    limits: { snapshotUnsyncedBytesMax: 50 },
    ensembleLimits: { streamPieceBytes: 20, streamAheadBytes: 1 },
  });
  const member = cluster.member(1);
  let writes = 0;
  member.diskDelayMs = 150;
  member.diskFault = ({ kind }) => {
    if (kind === 'write') writes++;
    return null;
  };
  member.start();
  cluster.until(() => member.isServing, 60_000);
  assert.ok(writes > 50 && writes < 150, `${writes} writes for 100 znodes`);
});

for (const cause of ['its leader', 'its power', 'the space on its disk']) {
  test(`a follower that loses ${cause} within a snapshot keeps its history, and joins later`, () => {
    const cluster = withoutFirst();
    const member = cluster.member(1);
    cluster.fabric.setSlow(cluster.leader.host, 'host1', 10);
    member.start();
    const before = digestOf(member);
    cluster.until(() => unfinishedBytes(member) > 50_000);
    if (cause === 'its leader') cluster.fabric.cutAllOf(member.host);
    else if (cause === 'its power') member.crash('power');
    else member.diskFault = ({ kind }) => (kind === 'write' ? 'ENOSPC' : null);
    if (!member.isUp) member.start();
    cluster.until(() => member.role === 'looking' && digestOf(member) === before, 100);
    assert.equal(unfinishedBytes(member), 0);
    member.diskFault = () => null;
    cluster.until(() => member.isServing);
    assert.equal(digestOf(member), digestOf(cluster.leader));
  });
}

for (const voters of [3, 5]) {
  test(`a new leader of ${voters} waits for the follower that it needs while that stores a snapshot`, () => {
    const cluster = withoutFirst({ voters });
    crashLeaderAndSpares(cluster);
    cluster.member(1).diskDelayMs = 150;
    assertJoinsAtOnce(cluster);
  });
}

test('a new leader waits for the follower that it needs while that receives a snapshot', () => {
  const cluster = withoutFirst();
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

/** Writes `count` times 10 KB as soon as member 1 has got four fifths of its snapshot. */
function writingWhileStoring(cluster: ScriptedCluster, count: number): () => void {
  const member = cluster.member(1);
  member.diskDelayMs = 150;
  let left = count;
  return () => {
    if (znodesOf(member) < 85 || left === 0) return;
    const client = cluster.open(cluster.leader);
    for (; left > 0; left--) {
      assert.equal(client.call(...setData('/n0', new Uint8Array(10_000))).err, ErrorCode.ok);
    }
  };
}

const shortQueue = {
  ensembleLimits: { ...slowLink.ensembleLimits, learnerBytesMax: 20_000 },
};

test('half the size of its snapshot may wait for a follower, besides the usual limit', () => {
  const cluster = withoutFirst({ ...unhurried, ...shortQueue });
  assertJoinsAtOnce(cluster, writingWhileStoring(cluster, 5));
  // The follower has caught up, so the usual limit applies.
  cluster.fabric.setBlocked(cluster.leader.host, 'host1', true);
  const client = cluster.open(cluster.leader);
  for (let i = 0; i < 3; i++) client.call(...setData('/n0', new Uint8Array(10_000)));
  assert.match(cluster.takeNotices().join('\n'), /follower 1 is disconnected: it reads too slowly/);
});

test('learners that have caught up take no share of the memory for catching up', () => {
  const ensembleLimits = { ...shortQueue.ensembleLimits, catchUpBytesMax: 50_000 };
  const cluster = withoutFirst({ ...unhurried, ensembleLimits });
  assertJoinsAtOnce(cluster, writingWhileStoring(cluster, 5));
});

for (const [what, writes, limits] of [
  ['that', 7, {}],
  ['its share of the memory for all learners', 5, { catchUpBytesMax: 20_000 }],
] as const) {
  test(`a follower is disconnected when more than ${what} waits for it`, () => {
    const cluster = withoutFirst({
      ...unhurried,
      ensembleLimits: { ...shortQueue.ensembleLimits, ...limits },
    });
    const write = writingWhileStoring(cluster, writes);
    cluster.member(1).start();
    cluster.until(() => znodesOf(cluster.member(1)) >= 85);
    write();
    assert.match(
      cluster.takeNotices().join('\n'),
      /follower 1 is disconnected: it reads too slowly/,
    );
  });
}

test('a follower may take longer than syncLimit for the writes behind its snapshot', () => {
  const cluster = withoutFirst();
  const client = cluster.open(cluster.leader);
  cluster.fabric.setSlow(cluster.leader.host, 'host1', 50);
  let count = 0;
  assertJoinsAtOnce(cluster, () => {
    if (count === 80 || !cluster.notices.some((line) => /gets a SNAP/.test(line))) return;
    assert.equal(client.call(...create(`/w${count++}`)).err, ErrorCode.ok);
  });
  assert.equal(count, 80);
});

test('a follower may take longer than syncLimit to log the writes behind its snapshot', () => {
  const cluster = withoutFirst({ ensembleLimits: {}, logGroupBytesMax: 1 });
  const [client, first] = [cluster.open(cluster.leader, { timeOut: 4000 }), cluster.member(1)];
  first.diskDelayMs = 60;
  cluster.takeNotices();
  first.start();
  while (!first.isServing) client.call(...setData('/n0', new Uint8Array(1)));
  const log = first.replica?.log ?? assert.fail();
  assert.ok(log.pendingCount * first.diskDelayMs > 7 * tickTimeMs, `${log.pendingCount} wait`);
  client.call(...create('/last'));
  cluster.until(() => log.pendingCount === 0);
  assert.doesNotMatch(cluster.notices.join(), /is disconnected/);
});

for (const javaIds of [[1], [2, 3]]) {
  test(`initLimit holds for a slow snapshot if ZooKeeper runs on ${javaIds.join(' and ')}`, () => {
    const cluster = withoutFirst({ ...slowLeader, javaIds });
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
  peer.send(packet(PacketType.progress, 0));
  assertDisconnected(cluster, peer, /type 103 instead of an ACK of NEWLEADER/);
});

test('while a snapshot arrives, the log is closed and the tree counts the received znodes', () => {
  const cluster = withoutFirst();
  const member = cluster.member(1);
  member.start();
  const counts = new Set<number>();
  cluster.until(() => {
    const { replica } = member;
    const isReceiving = replica?.member?.phase === 'synchronization' && replica.log === null;
    if (isReceiving) counts.add(replica.state.tree.znodes.count);
    return member.role === 'following';
  });
  assert.ok(counts.size > 5, [...counts].join());
  const share = Math.max(...counts) / (cluster.leader.replica?.state.tree.znodes.count ?? 0);
  assert.ok(share > 0.9 && share <= 1, String(share));
});
