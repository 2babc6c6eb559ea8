/** Elections among members whose syncs are slow. Each has a directory of its own for the logs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lossMarkerPath } from '@meerkat/engine';
import { ErrorCode } from '@meerkat/protocol';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { create, exists } from '../model/operations.ts';
import { write } from '../testing/wrong-disks.ts';

/** The last member leads. */
function started(voters = 3): ScriptedCluster {
  const cluster = new ScriptedCluster({ voters, resetMs: 5, separateLogs: true }).start();
  write(cluster, '/before');
  cluster.advance(100);
  assert.equal(cluster.leader.id, voters);
  return cluster;
}

/** Waits until these members serve in a later epoch than the first, and returns for how long. */
function untilElected(cluster: ScriptedCluster, ids: readonly number[]): number {
  const members = ids.map((id) => cluster.member(id));
  return cluster.until(
    () => members.every(({ isServing, epoch }) => isServing && epoch > 1),
    100_000,
  );
}

test('a candidate with a slow disk gives way to a healthy quorum', () => {
  const cluster = started();
  cluster.member(2).syncMs = 1500;
  cluster.crash([cluster.leader], 'kill');
  cluster.advance(1000);
  cluster.world.start(cluster.member(3));
  assert.ok(untilElected(cluster, [1, 3]) < 2000);
  assert.ok(cluster.notices.some((line) => line.startsWith('2: looking diskStuck')));
});

test('a candidate with a slow disk leads if the others have lost theirs', () => {
  const cluster = new ScriptedCluster({ resetMs: 5, dbAutocreate: true }).start();
  write(cluster, '/before');
  for (const member of cluster.members) member.crash('kill');
  for (const id of [1, 2]) cluster.member(id).wipe();
  for (const member of cluster.members) member.start();
  const { disk, config } = cluster.member(3);
  cluster.advanceTicks(1);
  cluster.member(3).syncMs = 1000;
  disk.place(lossMarkerPath(config.dataDir, 'accept'), new Uint8Array(0));
  assert.ok(untilElected(cluster, [1, 2, 3]) < 15_000);
  assert.ok(!cluster.notices.some((line) => line.includes('diskStuck')));
});

test('a candidate with a slow disk gives way once at most, although the others cannot hear each other', () => {
  const cluster = started();
  const { leader } = cluster;
  cluster.fabric.setBlocked('host1', 'host2', true);
  cluster.fabric.setBlocked('host2', 'host1', true);
  cluster.crash([leader], 'kill');
  cluster.advance(1000);
  cluster.world.start(leader);
  leader.syncMs = 1000;
  untilElected(cluster, [3]);
  assert.equal(cluster.notices.filter((line) => line.startsWith('3: looking diskStuck')).length, 1);
});

for (const syncMs of [300, 1000, 2600, 4500]) {
  test(`members whose syncs take ${syncMs} ms elect at the first attempt, with four syncs in a row`, () => {
    const cluster = started();
    for (const member of cluster.members) member.syncMs = syncMs;
    cluster.crash([cluster.leader], 'kill');
    const tookMs = untilElected(cluster, [1, 2]);
    // The accepted epoch, the history, the current epoch, and the joined voters.
    assert.equal(Math.floor(tookMs / syncMs), 4);
    assert.equal(cluster.leader.epoch, 2);
    assert.ok(!cluster.members.some((member) => member.wasPausedSince(1)), 'no thread has waited');
  });
}

test('a candidate does not give way to a quorum that is as slow as itself', () => {
  const cluster = new ScriptedCluster({ voters: 5, resetMs: 5 }).start();
  for (const member of cluster.members) member.syncMs = 1000;
  cluster.crash([cluster.leader], 'kill');
  untilElected(cluster, [1, 2, 3, 4]);
  assert.equal(cluster.leader.epoch, 2);
});

/** Ends the leader. Each quorum of the others has a member with syncs of 2,000 ms, or slower. */
function withSlowMajority(voters: number, candidateSyncMs: number): ScriptedCluster {
  const cluster = started(voters);
  for (const member of cluster.members.slice((voters - 1) / 2, -1)) member.syncMs = 2000;
  cluster.member(voters - 1).syncMs = candidateSyncMs;
  cluster.crash([cluster.leader], 'kill');
  return cluster;
}

for (const voters of [5, 7]) {
  for (const syncMs of [2000, 2020, 3000]) {
    test(`a candidate of ${voters} voters with syncs of ${syncMs} ms leads if the next one would need one of 2000 ms`, () => {
      const cluster = withSlowMajority(voters, syncMs);
      assert.ok(untilElected(cluster, [1, 2, voters - 1]) < 6 * syncMs);
      assert.equal(cluster.leader.epoch, 2);
    });
  }
}

test('a candidate gives way to a slow quorum if it needs more than twice its time', () => {
  const cluster = withSlowMajority(5, 4500);
  untilElected(cluster, [1, 2, 3]);
  assert.ok(cluster.notices.some((line) => line.startsWith('4: looking diskStuck')));
});

for (const lateMs of [2500, 5500, 6500]) {
  test(`a candidate gives way to a healthy quorum that is complete only after ${lateMs} ms`, () => {
    const cluster = withSlowMajority(5, 2000);
    cluster.advance(lateMs);
    cluster.world.start(cluster.member(5));
    assert.ok(untilElected(cluster, [1, 2, 5]) < 1000);
    assert.ok(cluster.notices.some((line) => line.startsWith('4: looking diskStuck')));
  });
}

test('a candidate whose disk hangs gives way to a quorum with a reserve that has a longer history', () => {
  const cluster = started();
  const writer = cluster.open(cluster.leader);
  cluster.isolate(cluster.leader);
  writer.send(...create('/uncommitted'));
  cluster.advance(50);
  cluster.crash(cluster.members, 'kill');
  cluster.fabric.heal();
  cluster.advance(100);
  for (const member of cluster.members) cluster.world.start(member);
  cluster.advance(1);
  cluster.member(3).syncMs = 850;
  cluster.until(() => cluster.notices.some((line) => line.startsWith('3: looking diskStuck')));
  cluster.member(3).syncMs = 0;
  cluster.member(2).syncMs = 1e6;
  assert.ok(untilElected(cluster, [1, 3]) < 2000);
  assert.ok(cluster.notices.some((line) => line.startsWith('2: looking diskStuck')));
});

for (const voters of [5, 7]) {
  test(`a fast leader of ${voters} voters commits although its slow followers join one by one`, () => {
    const cluster = started(voters);
    for (const member of cluster.members.slice(0, (voters - 1) / 2))
      member.syncMs = 2900 + 10 * member.id;
    cluster.crash([cluster.leader], 'kill');
    untilElected(cluster, [voters - 1]);
    cluster.advance(100);
    const client = cluster.open(cluster.leader);
    cluster.until(() => client.session !== null || client.isClosed);
    assert.notEqual(client.session, null, 'the creation of a session is a write');
    cluster.advanceTicks(10);
    assert.equal(cluster.leader.epoch, 2);
  });
}

test('a leader that needs a slow follower stays while that one stores a voter that has joined', () => {
  const cluster = new ScriptedCluster({ resetMs: 5, separateLogs: true }).start(2, 3);
  cluster.advance(3000);
  const writer = cluster.open(cluster.leader, { timeOut: 40_000 });
  writer.take();
  cluster.member(2).syncMs = 4500;
  cluster.start(1);
  cluster.crash([cluster.member(1)], 'kill');
  const xid = writer.send(...create('/after'));
  cluster.until(() => writer.received.length > 0 || writer.isClosed);
  assert.deepEqual(writer.takeSummary(), [`#${xid}`]);
  assert.equal(cluster.leader.epoch, 1);
});

test('a follower logs no write before it has stored that a voter has joined', () => {
  const cluster = started();
  cluster.crash([cluster.leader], 'kill');
  untilElected(cluster, [1, 2]);
  const writer = cluster.open(cluster.leader);
  cluster.advance(100);
  const { disk, replica } = cluster.member(1);
  const { context } = replica?.member ?? assert.fail();
  disk.delayMs = (path) => (path.endsWith('historyId') ? 1000 : 0);
  cluster.world.start(cluster.member(3));
  untilElected(cluster, [3]);
  const before = context.durableZxid;
  assert.equal(context.storage.history.stored?.memory[3], 1);
  writer.send(...create('/after'));
  cluster.until(() => context.durableZxid > before);
  assert.equal(context.storage.history.stored?.memory[3], 2);
});

test('a leader answers reads while it stores that a voter has joined, and commits afterwards', () => {
  const cluster = started();
  cluster.crash([cluster.leader], 'kill');
  untilElected(cluster, [1, 2]);
  const { leader } = cluster;
  const [reader, writer] = [cluster.open(leader), cluster.open(leader)];
  leader.syncMs = 1000;
  cluster.start(3);
  writer.take();
  writer.send(...create('/after'));
  cluster.advance(500);
  assert.equal(reader.call(...exists('/after')).err, ErrorCode.noNode);
  cluster.until(() => writer.received.length > 0);
  assert.equal(reader.call(...exists('/after')).err, ErrorCode.ok);
});

test('a member whose epoch cannot be stored stops, and promises nothing', () => {
  const cluster = started();
  cluster.member(1).diskFault = ({ kind }) => (kind === 'replace' ? 'ENOSPC' : null);
  cluster.crash([cluster.leader], 'kill');
  cluster.advanceTicks(3);
  assert.match(cluster.ended.join(), /^1: exit 1: .*acceptedEpoch: ENOSPC/);
  assert.equal(cluster.world.leader, undefined);
});

for (const sync of ['TRUNC', 'SNAP']) {
  test(`a member that a quorum needs takes a ${sync} at the first attempt, and waits for no sync`, () => {
    const ensemble = () => ({ commitLogCount: 0, snapshotSizeFactor: sync === 'SNAP' ? -1 : 1000 });
    const cluster = new ScriptedCluster({ resetMs: 5, separateLogs: true, ensemble }).start();
    write(cluster, '/before');
    const former = cluster.leader;
    const writer = cluster.open(former);
    cluster.advance(100);
    for (const host of ['host1', 'host2']) cluster.fabric.setBlocked('host3', host, true);
    writer.send(...create('/uncommitted'));
    untilElected(cluster, [1, 2]);
    if (sync === 'SNAP') cluster.open(cluster.member(2)).call(...create('/after'));
    cluster.until(() => !former.isServing);
    cluster.advanceTicks(1);
    cluster.crash([cluster.member(1)], 'kill');
    for (const member of cluster.members) member.syncMs = 1500;
    cluster.fabric.heal();
    cluster.until(() => former.isServing && cluster.member(2).isServing, 100_000);
    assert.ok(
      cluster.notices.some(
        (line) => line.includes(`gets a ${sync}`) && line.includes('follower 3'),
      ),
    );
    assert.ok(cluster.notices.some((line) => line.startsWith('3: files ')));
    assert.ok(former.epoch <= 3, `epoch ${former.epoch}`);
    assert.ok(!former.wasPausedSince(1), 'its thread has not waited');
  });
}

test('a handover finds a follower that has joined during the last write', () => {
  const cluster = started();
  cluster.crash([cluster.member(1)], 'kill');
  cluster.member(2).syncMs = 100;
  const writer = cluster.open(cluster.leader, { timeOut: 40_000 });
  cluster.member(1).syncMs = 200;
  cluster.world.start(cluster.member(1));
  cluster.until(() => cluster.notices.at(-1)?.includes('follower 1 at') === true);
  writer.send(...create('/last'));
  cluster.until(() => cluster.member(1).isServing);
  cluster.advanceTicks(1);
  for (const member of cluster.members) member.syncMs = 0;
  assert.equal(cluster.leader.replica?.member?.stepDown(1), null);
  assert.ok(cluster.until(() => cluster.world.leader?.id === 1) < 100);
});

test('a file that is removed before it is set aside does not end the member', () => {
  const cluster = new ScriptedCluster({ resetMs: 5 }).start();
  const member = cluster.member(1);
  write(cluster, '/before');
  cluster.crash([member], 'kill');
  cluster.markDamaged(member);
  const { disk, snapshotDirectory } = member;
  const snapshots = disk.list(snapshotDirectory).filter((name) => name.startsWith('snapshot.'));
  for (const name of snapshots) disk.corrupt(`${snapshotDirectory}/${name}`, 30, 0x55);
  member.syncMs = 20;
  member.start();
  cluster.until(() => disk.list(member.config.dataDir).some((name) => name.includes('replaced')));
  for (const name of snapshots) disk.remove(`${snapshotDirectory}/${name}`);
  cluster.until(() => member.isServing || !member.isUp);
  assert.deepEqual(cluster.ended, []);
});

test('a follower whose disk is more than commitLogCount behind stays with its leader', () => {
  const cluster = new ScriptedCluster({ ensemble: () => ({ commitLogCount: 2 }) }).start();
  const [slow] = cluster.followers;
  slow.syncMs = 500;
  const client = cluster.open(cluster.leader);
  cluster.takeNotices();
  for (let count = 0; count < 300; count++) {
    client.send(...create(`/n${count}`));
    cluster.advance(50);
  }
  assert.deepEqual(
    cluster.notices.filter((line) => line.includes('looking')),
    [],
  );
});
