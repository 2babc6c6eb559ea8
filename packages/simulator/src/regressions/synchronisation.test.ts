import assert from 'node:assert/strict';
import test from 'node:test';
import { ScriptedCluster, withModel } from '../ensemble/scripted-cluster.ts';
import { create } from '../model/plain-requests.ts';
import { ackEpoch, HostilePeer, hello, zxidOf } from '../testing/hostile-peer.ts';
import { servingCluster } from '../testing/hostile-scripts.ts';

/** Crash points: a member's first disk and network operations, and some later ones. */
const crashPoints = [...Array.from({ length: 30 }, (_, i) => i + 1), 35, 40, 50, 70, 100];

test('ZOOKEEPER-3023, 3911, 4643, 4646, 4785: a follower may die anywhere while it is synchronised', () => {
  for (const operation of crashPoints) {
    const ensemble = new ScriptedCluster(withModel).start();
    const old = ensemble.leader;
    const [late, other] = ensemble.followers;
    // Two members have acknowledged the transactions, so these are committed. The third member has
    // none of them.
    ensemble.crash([late]);
    ensemble.write(ensemble.client(1, old), 'kept', 5);
    // The two up-to-date members are separated. One leads the late member into a new epoch, and
    // that member crashes meanwhile.
    ensemble.crash([old]);
    ensemble.world.start(late);
    late.crashAfter(operation, 'power');
    ensemble.advance(3000);
    ensemble.crash([late, other]);
    // With the epoch but not its history on disk, the late member would win now and the writes
    // would be lost.
    ensemble.start(late, old);
    ensemble.finish();
    assert.ok(ensemble.world.agreed.length >= 5, `operation ${operation}`);
  }
});

test('ZOOKEEPER-4646: the history acknowledged with NEWLEADER is on disk', () => {
  for (const operation of crashPoints) {
    const ensemble = new ScriptedCluster({ ...withModel, diskLatencyMs: 1 }).start();
    const old = ensemble.leader;
    const [late, other] = ensemble.followers;
    ensemble.crash([late]);
    ensemble.write(ensemble.client(1, old), 'kept', 3);
    ensemble.crash([other]);
    // The late member completes the quorum for new writes as soon as it reports being in sync.
    ensemble.world.start(late);
    ensemble.world.clients[0]?.submit([create('/more')]);
    ensemble.advance(200 + 10 * operation);
    ensemble.crash([old, late]);
    ensemble.start(late, other);
    ensemble.finish();
  }
});

test('ZOOKEEPER-4394, 4685, 4925: proposals and commits that come before UPTODATE count', () => {
  for (let waitMs = 0; waitMs < 400; waitMs += 20) {
    const ensemble = new ScriptedCluster({ ...withModel, latencyMs: [1, 20] }).start();
    const leader = ensemble.leader;
    const [joining, behind] = ensemble.followers;
    const client = ensemble.client(1, leader);
    ensemble.crash([joining]);
    ensemble.world.start(joining);
    // Writes continue all the time while it is brought up to date.
    for (let i = 0; ensemble.world.nowMs() % 1000 < 990 && i < 30; i++) {
      client.submit([create(`/a${i}`), create(`/b${i}`)]);
      ensemble.advance(waitMs / 10 + 1);
    }
    ensemble.untilServing([leader, joining]);
    ensemble.crash([behind]);
    ensemble.write(client, 'last', 3);
    // It leads now, and must send its history to the lagging member without a gap.
    ensemble.crash([leader]);
    ensemble.start(joining, behind);
    ensemble.finish();
  }
});

test('ZOOKEEPER-3642: half a snapshot is never built upon', () => {
  for (const operation of crashPoints) {
    const ensemble = new ScriptedCluster({
      ...withModel,
      commitLogCount: 2,
      snapshotSizeFactor: -1,
    }).start();
    const [late, other] = ensemble.followers;
    const client = ensemble.client(1, ensemble.leader);
    ensemble.crash([late]);
    ensemble.write(client, 'many', 20);
    // Memory holds only two transactions, which forces a snapshot. The member crashes partway
    // through it.
    ensemble.world.start(late);
    late.crashAfter(operation, operation % 2 === 0 ? 'power' : 'kill');
    ensemble.advance(2000);
    if (late.isUp) ensemble.crash([late], 'kill');
    ensemble.write(client, 'more', 1);
    ensemble.start(late);
    ensemble.crash([other]);
    ensemble.write(client, 'with-it', 1);
    ensemble.finish();
  }
});

test('a member keeps the snapshot of an epoch without transactions until the next one replaces it', () => {
  for (const operation of crashPoints) {
    const ensemble = new ScriptedCluster({
      ...withModel,
      commitLogCount: 2,
      snapshotSizeFactor: -1,
    }).start();
    const first = ensemble.leader;
    const [late, other] = ensemble.followers;
    ensemble.crash([late]);
    ensemble.write(ensemble.client(1, first), 'kept', 5);
    ensemble.crash([first, other]);
    // The late member gets the writes in a snapshot that is named after the start of epoch 2.
    ensemble.start(first, other).start(late);
    assert.equal(late.lastProcessedZxid, zxidOf(2, 0));
    // The next leader has the same history, but its snapshot is named after the last write.
    ensemble.crash([ensemble.leader]);
    late.crashAfter(operation, 'power');
    ensemble.advance(3000);
    ensemble.crash(ensemble.members);
    ensemble.finish();
  }
});

test('a member that restarts on a snapshot sent while the tree changed counts no digest mismatches', () => {
  const ensemble = new ScriptedCluster({
    ...withModel,
    commitLogCount: 2,
    snapshotSizeFactor: -1,
  }).start();
  const [late] = ensemble.followers;
  const client = ensemble.client(1, ensemble.leader);
  ensemble.crash([late]);
  for (let i = 0; i < 40; i++) ensemble.ask(client, create(`/large${i}`, 'x'.repeat(50_000)));
  ensemble.world.start(late);
  // The walk over the tree takes many turns. Each of them changes znodes that it has not come to
  // yet.
  while (!late.isServing) {
    for (const i of [0, 20, 39]) {
      client.submit([{ kind: 'setData', path: `/large${i}`, data: 'changed', version: -1 }]);
    }
    ensemble.advance(1);
  }
  const mismatches = (): number | undefined => late.replica?.applier.digestMismatches;
  assert.equal(mismatches(), 0);
  for (const how of ['kill', 'power'] as const) {
    ensemble.crash([late], how);
    ensemble.start(late);
    assert.equal(mismatches(), 0);
  }
  ensemble.finish();
});

for (const digests of [true, false]) {
  const how = digests ? 'with' : 'without';
  test(`ZOOKEEPER-2418: logs with a hole before them are not sent, ${how} digests`, () => {
    const ensemble = new ScriptedCluster({
      ...withModel,
      voters: 6,
      commitLogCount: 2,
      evenSendSnapshots: true,
      digests,
    }).start();
    const leader = ensemble.leader;
    const [stale, ...others] = ensemble.followers;
    const holed = others.at(-1);
    assert.ok(holed !== undefined);
    const client = ensemble.client(1, leader);
    ensemble.write(client, 'all', 3);
    ensemble.crash([stale, holed]);
    ensemble.write(client, 'some', 40);
    // It is sent a snapshot and keeps its older log: between the two there is a hole.
    ensemble.start(holed);
    // A new epoch starts after the gap. Its leader has the missing transactions.
    ensemble.crash([leader]);
    ensemble.untilServing(others);
    assert.equal(ensemble.leader, holed);
    ensemble.write(ensemble.client(2, holed), 'later', 10);
    ensemble.start(stale);
    ensemble.finish();
  });
}

test('ZOOKEEPER-3701: a member that cannot cut its log does not come back with it', () => {
  const ensemble = new ScriptedCluster(withModel).start();
  const leader = ensemble.leader;
  const client = ensemble.client(1, leader);
  ensemble.write(client, 'agreed', 2);
  // The isolated leader logs proposals that will never be committed.
  ensemble.isolate(leader);
  client.submit([create('/never1'), create('/never2')]);
  ensemble.advance(200);
  ensemble.crash([leader], 'kill');
  ensemble.untilServing(ensemble.others(leader));
  leader.diskFault = ({ kind }) => (kind === 'truncate' || kind === 'remove' ? 'EIO' : null);
  ensemble.fabric.heal();
  ensemble.world.start(leader);
  ensemble.advance(5000);
  assert.ok(!leader.isServing, 'it serves with a history that no other member has');
  ensemble.finish();
});

test('ZOOKEEPER-2307, 4269: the next leader may crash at any point of its election', () => {
  for (const operation of crashPoints) {
    const ensemble = new ScriptedCluster({ ...withModel, seed: operation });
    // The last of them wins the first election.
    const [first, second, winner] = ensemble.members;
    assert.ok(first !== undefined && second !== undefined && winner !== undefined);
    for (const member of ensemble.members) ensemble.world.start(member);
    winner.crashAfter(operation, operation % 2 === 0 ? 'power' : 'kill');
    ensemble.advance(3000);
    ensemble.crash([winner]);
    ensemble.advance(500);
    ensemble.untilServing([first, second]);
    ensemble.write(ensemble.client(1), 'kept', 2);
    ensemble.crash([first]);
    ensemble.start(second, winner);
    ensemble.finish();
  }
});

test('ZOOKEEPER-3644, 3781: a member that received only a DIFF recovers it after a power cut', () => {
  const ensemble = new ScriptedCluster(withModel).start();
  const leader = ensemble.leader;
  const [lost, other] = ensemble.followers;
  const client = ensemble.client(1, leader);
  ensemble.write(client, 'before', 3);
  ensemble.wipe(lost);
  ensemble.start(lost);
  ensemble.crash([other]);
  ensemble.write(client, 'after', 3);
  ensemble.crash([leader, lost]);
  ensemble.world.start(lost);
  assert.equal(lost.lastProcessedZxid, leader.historyZxid, 'it is where the leader was');
  ensemble.finish();
});

test('members whose whole state came as a snapshot may vote with it', () => {
  const ensemble = new ScriptedCluster({ ...withModel, voters: 3 }).start();
  const [a, b] = ensemble.followers;
  ensemble.write(ensemble.client(1, ensemble.leader), 'kept', 3);
  // The members lose their disks one after the other and get snapshots. Then there are no further
  // writes.
  ensemble.wipe(a);
  ensemble.start(a);
  ensemble.wipe(b);
  ensemble.start(b);
  ensemble.crash([ensemble.leader]);
  ensemble.untilServing([a, b]);
  ensemble.finish();
});

test('a lost disk never lets an older history win, at any crash point of the leader that restores it', () => {
  let takenOver = 0;
  for (const operation of crashPoints) {
    const ensemble = new ScriptedCluster(withModel).start();
    const old = ensemble.leader;
    const [late, other] = ensemble.followers;
    ensemble.crash([late]);
    ensemble.write(ensemble.client(1, old), 'kept', 5);
    // Of the two that have acknowledged the writes one loses its disk, and is sent everything by
    // the other.
    ensemble.crash([old, other]);
    ensemble.wipe(other);
    for (const member of ensemble.members) ensemble.world.start(member);
    old.crashAfter(operation, 'power');
    ensemble.advance(5000);
    // If its vote ranked below the late member's, that member would lead without the writes.
    const isBack = other.isUp && other.historyZxid >= ensemble.world.agreed.lastZxid;
    if (!old.isUp && isBack) {
      ensemble.untilServing([late, other]);
      takenOver++;
    }
    ensemble.finish();
    assert.ok(ensemble.world.agreed.length >= 5, `operation ${operation}`);
  }
  assert.ok(takenOver > 0, 'the leader never crashed after its snapshot was adopted');
});

test('a snapshot that becomes durable after its leader has failed counts in the next election', () => {
  const ensemble = new ScriptedCluster({
    ...withModel,
    commitLogCount: 2,
    snapshotSizeFactor: -1,
  }).start();
  const old = ensemble.leader;
  const [late, wiped] = ensemble.followers;
  ensemble.crash([late]);
  ensemble.write(ensemble.client(1, old), 'kept', 5);
  ensemble.crash([old, wiped]);
  ensemble.wipe(wiped);
  for (const member of ensemble.members) ensemble.world.start(member);
  // The late member votes, but never gets the writes onto its disk.
  late.disk.renameLater = () => {};
  const { disk } = wiped;
  const renameLater = disk.renameLater.bind(disk);
  // The role of the follower ends while its snapshot gets its name.
  disk.renameLater = (from, to, done) => {
    disk.renameLater = renameLater;
    ensemble.clock.after(0, () => {
      ensemble.crash([old], 'kill');
      ensemble.crash([late]);
    });
    ensemble.clock.after(2000, () => renameLater(from, to, done));
  };
  // Until the late member has voted.
  ensemble.until(() => late.replica?.member?.proposal === null, 20_000);
  // The empty member connects before the epoch is proposed, so it need not wait for the late one.
  late.pause(500);
  // Until the snapshot is sent.
  ensemble.until(() => !old.isUp, 20_000);
  ensemble.world.start(late);
  ensemble.untilServing([late, wiped]);
  assert.equal(ensemble.leader.id, wiped.id);
  ensemble.finish();
});

test('one TRUNC removes what only a former leader has, also from a separate dataLogDir', () => {
  for (const separateLogs of [false, true]) {
    const ensemble = new ScriptedCluster({ ...withModel, separateLogs }).start();
    const old = ensemble.leader;
    const client = ensemble.client(1, old);
    ensemble.write(client, 'all', 3);
    ensemble.isolate(old);
    client.submit(['/alone0', '/alone1'].map((path) => create(path)));
    const others = ensemble.others(old);
    ensemble.advance(7 * ensemble.tickTimeMs);
    ensemble.untilServing(others);
    // A wrong truncation shows as a second synchronisation, because digests then differ.
    const syncs: string[] = [];
    ensemble.world.trace.onLine = (line) => {
      const kind = new RegExp(`follower ${old.id} at 0x\\w+ gets a (\\w+)`).exec(line)?.[1];
      if (kind !== undefined) syncs.push(kind);
    };
    ensemble.fabric.heal();
    ensemble.untilServing([old, ...others]);
    assert.deepEqual(syncs, ['TRUNC']);
    ensemble.finish();
  }
});

test('a leader may fail while a learner closes its log for a truncation or a snapshot', () => {
  for (let seed = 1; seed <= 24; seed++) {
    // The disk is slow, so the learner notices the leader's crash before the log is closed.
    const settings = seed % 2 === 0 ? { commitLogCount: 2, snapshotSizeFactor: -1 } : {};
    const ensemble = new ScriptedCluster({
      ...withModel,
      ...settings,
      diskLatencyMs: 100,
      seed,
    }).start();
    const old = ensemble.leader;
    const client = ensemble.client(1, old);
    ensemble.write(client, 'all', 3);
    // Transactions that only the old leader has must disappear when it comes back.
    ensemble.isolate(old);
    client.submit(['/alone0', '/alone1', '/alone2'].map((path) => create(path)));
    const others = ensemble.others(old);
    ensemble.advance(7 * ensemble.tickTimeMs);
    ensemble.untilServing(others);
    const next = ensemble.leader;
    ensemble.write(ensemble.client(2, next), 'later', 5);
    ensemble.world.trace.onLine = (line) => {
      if (!line.includes(`follower ${old.id} at 0x`) || !/ gets a (TRUNC|SNAP)/.test(line)) return;
      // The crash is noticed within a second; with these seeds often before the log is closed.
      ensemble.clock.after(5, () => next.isUp && ensemble.crash([next], 'kill'));
    };
    ensemble.fabric.heal();
    const isGone = (): boolean => !next.isUp;
    ensemble.until(isGone, 20_000);
    // The two that are left are a quorum: it must not wait for anything.
    ensemble.untilServing([old, ...others.filter((each) => each !== next)]);
    ensemble.finish();
  }
});

test('a learner that accepted the epoch late stays connected while the logs are searched for it', () => {
  const cluster = servingCluster([2, 3], {
    commitLogCount: 10,
    // A search in the logs reads one record in each turn.
    ensembleLimits: { searchSliceBytes: 1 },
    // The scripted learner looks like Java.
    repairJavaFollowers: false,
    ensemble: () => ({ initLimitTicks: 4 }),
  });
  const { replica } = cluster.leader;
  for (let i = 0; i < 2000; i++) replica?.intake.deleteContainer(`/${i}`);
  replica?.onTurnEnd();
  cluster.advance(1000);
  cluster.takeNotices();
  const peer = new HostilePeer(cluster, 'host1');
  peer.dial('host3', hello(1));
  // The leader waits initLimit for the learner. The search begins shortly before that time is over,
  // and takes nearly a tick.
  cluster.advanceTicks(4);
  peer.send(ackEpoch(zxidOf(1, 1900), 1));
  cluster.advanceTicks(1);
  assert.deepEqual(cluster.takeNotices(), [
    '3: syncing of 1: follower 1 at 0x10000076c gets a DIFF',
  ]);
});

test('a learner that has waited for the quorum stays connected while the logs are searched for it', () => {
  const cluster = servingCluster([1, 2, 3], {
    voters: 5,
    // Beside ZooKeeper, a leader waits initLimit for its quorum.
    javaIds: [1],
    commitLogCount: 10,
    ensembleLimits: { searchSliceBytes: 1 },
    repairJavaFollowers: false,
    ensemble: () => ({ initLimitTicks: 4 }),
  });
  const { leader } = cluster;
  for (let i = 0; i < 2000; i++) leader.replica?.intake.deleteContainer(`/${i}`);
  leader.replica?.onTurnEnd();
  cluster.advance(1000);
  // The same member is elected again, but its followers end before they reach it.
  cluster.crash([leader]);
  leader.start();
  cluster.takeNotices();
  cluster.until(() => cluster.notices.some((line) => line.startsWith('3: listening for learners')));
  cluster.crash([cluster.member(1), cluster.member(2)]);
  const [early, late] = [new HostilePeer(cluster, 'host4'), new HostilePeer(cluster, 'host5')];
  early.dial('host3', hello(4, { acceptedEpoch: 1 }));
  late.dial('host3', hello(5, { acceptedEpoch: 1 }));
  early.send(ackEpoch(zxidOf(1, 1900), 1));
  // The search begins shortly before the early one's initLimit is over, and takes nearly a tick.
  cluster.advanceTicks(3.5);
  late.send(ackEpoch(zxidOf(1, 2000), 1));
  cluster.advanceTicks(1);
  assert.match(cluster.takeNotices().join('\n'), /follower 4 at 0x10000076c gets a DIFF/);
});
