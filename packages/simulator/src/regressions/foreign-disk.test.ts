import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@meerkat/protocol';
import { replaceFiles } from '../ensemble/data-files.ts';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { create } from '../model/operations.ts';
import { foreignFiles } from '../testing/foreign-disk.ts';
import { has } from '../testing/wrong-disks.ts';

const later = foreignFiles(99);

/** Members 2 and 3 serve and have acknowledged `/kept`. Member 1 is down. */
function living(options: ScriptedClusterOptions = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({ ...options }).start(2, 3);
  const client = cluster.open(cluster.leader);
  assert.equal(client.call(...create('/kept')).err, ErrorCode.ok);
  return cluster;
}

function assertKept(cluster: ScriptedCluster, ...ids: readonly number[]): void {
  for (const id of ids) {
    assert.notEqual(cluster.member(id).role, 'looking', cluster.notices.join('\n'));
    assert.ok(has(cluster, cluster.member(id), '/kept'), `member ${id}`);
  }
}

test('a member with a later epoch of another ensemble cannot depose a leader that has a quorum', () => {
  const cluster = living();
  const { leader } = cluster;
  const { epoch } = leader;
  cluster.markForeign(cluster.member(1));
  replaceFiles(cluster.member(1), later);
  cluster.member(1).start();
  cluster.advanceTicks(60);
  assert.equal(cluster.leader, leader);
  assert.equal(leader.epoch, epoch);
  assert.equal(cluster.member(1).role, 'looking');
  assertKept(cluster, 2, 3);
  const logged = cluster.notices.filter((line) => line.includes('foreign history'));
  assert.match(
    logged.join('\n'),
    /^1: .*disk of this member is in epoch 100, but a quorum runs the earlier/m,
  );
  assert.match(logged.join('\n'), /^2: .*server 1 contains the history of another ensemble/m);
  assert.match(logged.join('\n'), /^3: .*server 1 contains the history of another ensemble/m);
});

test('a foreign member cannot depose a leader whose follower answers late', () => {
  // Until a quorum has answered, the leader does not know that the member's history is a foreign
  // one.
  for (const answerMs of [1000, 2000, 4000, 8000]) {
    const cluster = living();
    const { leader } = cluster;
    const follower = cluster.member(leader.id === 2 ? 3 : 2);
    cluster.fabric.setSlow(follower.host, leader.host, answerMs);
    replaceFiles(cluster.member(1), later);
    cluster.member(1).start();
    cluster.advanceTicks(20);
    assert.equal(cluster.leader, leader);
    cluster.fabric.heal();
    cluster.advance(answerMs);
    assertKept(cluster, 2, 3);
  }
});

test('a foreign member wins no election when the leader fails or returns, or all members restart', () => {
  for (const how of ['power', 'kill'] as const) {
    for (const afterMs of [100, 1000, 60_000]) {
      const cluster = living();
      replaceFiles(cluster.member(1), later);
      cluster.member(1).start();
      cluster.advance(afterMs);
      const old = cluster.leader;
      old.crash(how);
      cluster.advanceTicks(30);
      // One of the two that are left has lost its quorum, and the other one may not help it.
      for (const id of [1, 2, 3]) assert.equal(cluster.member(id).role, 'looking');
      old.start();
      cluster.until(() => cluster.member(2).isServing && cluster.member(3).isServing);
      assertKept(cluster, 2, 3);
      for (const member of cluster.members) member.crash(how);
      for (const member of cluster.members) member.start();
      cluster.until(() => cluster.member(2).isServing && cluster.member(3).isServing);
      assertKept(cluster, 2, 3);
      assert.equal(cluster.member(1).role, 'looking');
    }
  }
});

test('nor does one that has joined as ZooKeeper, so that only the list of foreign voters shows it', () => {
  const cluster = living();
  const member = cluster.member(1);
  member.java = behaveLikeJava;
  cluster.start(1);
  member.crash('kill');
  replaceFiles(member, later);
  member.start();
  cluster.advance(1000);
  cluster.leader.crash('kill');
  cluster.advanceTicks(30);
  assert.deepEqual(
    cluster.members.filter(({ isServing }) => isServing).map(({ id }) => id),
    [],
  );
});

test('the member joins with the state of the ensemble once its foreign files are moved away', () => {
  const cluster = living();
  const member = cluster.member(1);
  replaceFiles(member, later);
  member.start();
  cluster.advanceTicks(30);
  member.crash('kill');
  member.wipe();
  member.start();
  cluster.until(() => member.isServing);
  assertKept(cluster, 1, 2, 3);
  assert.ok(!has(cluster, member, '/foreign'));
  // From now on its vote counts again.
  cluster.leader.crash('power');
  cluster.until(() => cluster.members.filter(({ isServing }) => isServing).length === 2);
});

test('a foreign observer does not join, at the leader or at a follower, and says so', () => {
  for (const observerMasterPort of [0, 2191]) {
    const cluster = new ScriptedCluster({
      observers: 1,
      ensemble: () => ({ observerMasterPort }),
    });
    cluster.start(1, 2, 3);
    const observer = cluster.member(4);
    cluster.markForeign(observer);
    replaceFiles(observer, later);
    observer.start();
    cluster.advanceTicks(60);
    assert.equal(observer.role, 'looking');
    assert.match(
      cluster.notices.join('\n'),
      /^4: foreign history: .*contains the history of another/m,
    );
  }
});

test('a voter that is legitimately ahead of a follower cut off from its ensemble keeps its vote', () => {
  const cluster = new ScriptedCluster({ voters: 5 }).start();
  const old = cluster.leader;
  const [stale, ahead, ...others] = cluster.members.filter((each) => each !== old);
  assert.ok(stale !== undefined && ahead !== undefined);
  // The old leader and one follower are isolated from the others, which begin a later epoch at
  // once.
  const rest = [ahead, ...others];
  for (const [one, other] of [
    ...rest.map((each) => [old, each] as const),
    ...others.map((each) => [stale, each] as const),
  ]) {
    cluster.fabric.setBlocked(one.host, other.host, true);
    cluster.fabric.setBlocked(other.host, one.host, true);
  }
  for (const member of rest) member.crash('kill');
  for (const member of rest) member.start();
  cluster.until(() => rest.every(({ isServing }) => isServing));
  const next = cluster.leader;
  assert.notEqual(next, old);
  const client = cluster.open(next);
  assert.equal(client.call(...create('/kept')).err, ErrorCode.ok);
  // One of them looks for a leader, and the stale follower receives its vote.
  next.crash('kill');
  cluster.until(() => ahead.role === 'looking');
  cluster.advance(100);
  assert.deepEqual([old.role, stale.role, ahead.role], ['leading', 'following', 'looking']);
  old.crash('power');
  cluster.fabric.heal();
  const left = [stale, ...rest.filter((each) => each !== next)];
  cluster.until(() => left.every(({ isServing }) => isServing));
  assertKept(cluster, ...left.map(({ id }) => id));
  assert.ok(!cluster.notices.some((line) => line.includes('foreign history')));
});

test('of five members, one without a memory of the foreign disk cannot make it the leader', () => {
  const cluster = new ScriptedCluster({ voters: 5 }).start(2, 3, 4, 5);
  const client = cluster.open(cluster.leader);
  assert.equal(client.call(...create('/kept')).err, ErrorCode.ok);
  const absent = cluster.members.find(({ role }) => role === 'following');
  assert.ok(absent !== undefined);
  absent.crash('power');
  replaceFiles(cluster.member(1), later);
  cluster.member(1).start();
  cluster.advance(cluster.tickTimeMs);
  cluster.leader.crash('power');
  absent.start();
  const isUp = ({ id, isUp: isStarted }: EnsembleMember): boolean => id !== 1 && isStarted;
  cluster.until(() => cluster.members.filter(isUp).every(({ isServing }) => isServing));
  assertKept(cluster, ...cluster.members.filter(isUp).map(({ id }) => id));
});

test('a disk of another ensemble is replaced where zxids and epochs do not tell the two apart', () => {
  const kinds = new Set<string>();
  for (const commitLogCount of [500, 2]) {
    for (let writes = 1; writes <= 12; writes++) {
      const cluster = living({ ensemble: () => ({ commitLogCount, snapshotSizeFactor: 1000 }) });
      const client = cluster.open(cluster.leader);
      for (let i = 0; i < 5; i++) client.call(...create(`/more${i}`));
      const member = cluster.member(1);
      cluster.markForeign(member);
      cluster.expectRefusal(/historyDifferent/);
      replaceFiles(member, foreignFiles(0, writes));
      member.start();
      cluster.until(() => member.isServing);
      assertKept(cluster, 1, 2, 3);
      assert.ok(!has(cluster, member, '/foreign'), `after ${writes} writes`);
      const logged = cluster.notices.filter((line) => line.includes('different history'));
      kinds.add(logged.length > 0 ? 'found by the leader' : 'not found');
      if (cluster.notices.some((line) => line.includes('historyDifferent'))) {
        kinds.add('found after a cut');
      }
      // Nothing of the old history is left to be recovered.
      member.crash('power');
      member.start();
      cluster.until(() => member.isServing);
      assert.ok(!has(cluster, member, '/foreign'));
    }
  }
  assert.deepEqual([...kinds].sort(), ['found after a cut', 'found by the leader']);
});

test('a disk of another ensemble is replaced where it ends among transactions that failed', () => {
  // Failed transactions have no digest. They are in memory with those before them, at its
  // beginning, or on disk only.
  for (const commitLogCount of [500, 8, 2]) {
    for (let writes = 1; writes <= 12; writes += 2) {
      const cluster = living({ ensemble: () => ({ commitLogCount, snapshotSizeFactor: 1000 }) });
      const client = cluster.open(cluster.leader);
      for (let i = 0; i < 12; i++) {
        assert.equal(client.call(...create('/kept')).err, ErrorCode.nodeExists);
      }
      client.call(...create('/more'));
      const member = cluster.member(1);
      cluster.markForeign(member);
      replaceFiles(member, foreignFiles(0, writes));
      member.start();
      cluster.until(() => member.isServing);
      assertKept(cluster, 1, 2, 3);
      assert.ok(!has(cluster, member, '/foreign'), `${commitLogCount} kept, ${writes} writes`);
    }
  }
});

test('a voter that comes back before the first transaction of its epoch is not foreign', () => {
  const cluster = new ScriptedCluster({ voters: 5 }).start();
  const followers = cluster.members.filter(({ role }) => role === 'following');
  for (const member of followers.slice(0, 2)) {
    member.crash('kill');
    member.start();
  }
  cluster.advance(cluster.tickTimeMs);
  assert.ok(cluster.members.every(({ isServing }) => isServing));
  assert.ok(!cluster.notices.some((line) => line.includes('foreign history')));
});
