/** Members go back to ZooKeeper on new disks, which have no history id, and return to Meerkat. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recordOf, replaceFiles } from '../ensemble/data-files.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { foreignFiles } from '../testing/foreign-disk.ts';
import { autocreate, decide, served, start, write } from '../testing/wrong-disks.ts';

function serving(voters = 3): ScriptedCluster {
  const cluster = new ScriptedCluster({ voters, config: autocreate, snapshotSizeFactor: -1 });
  write(cluster.start(), '/before');
  return cluster;
}

function goBack(cluster: ScriptedCluster, ids: readonly number[], hasNewDisks = true): void {
  for (const id of ids) cluster.member(id).crash('kill');
  for (const id of ids) {
    if (hasNewDisks) cluster.member(id).wipe();
    cluster.member(id).java = behaveLikeJava;
  }
  start(cluster, ...ids);
}

function stopAll(cluster: ScriptedCluster): void {
  write(cluster, '/after');
  for (const member of cluster.members) {
    member.crash('kill');
    member.java = null;
  }
}

function assertAllServe(cluster: ScriptedCluster, note = ''): void {
  const all = cluster.members.map(({ id }) => id);
  for (const path of ['/before', '/after']) assert.deepEqual(served(cluster, path), all, note);
  const ids = cluster.members.map((member) => recordOf(member)?.isFinal && recordOf(member)?.id);
  assert.deepEqual(ids, Array(all.length).fill(recordOf(cluster.leader)?.id), note);
}

test('three members serve in any order after two were synchronised as ZooKeeper on new disks', () => {
  for (const back of ['12', '21', '13', '31', '23', '32']) {
    for (const order of ['123', '132', '213', '231', '312', '321']) {
      const cluster = serving();
      for (const id of back) goBack(cluster, [Number(id)]);
      stopAll(cluster);
      for (const id of order) start(cluster, Number(id));
      assertAllServe(cluster, `${back} go back, ${order} start`);
    }
  }
});

test('so do five members after three were', () => {
  const cluster = serving(5);
  for (const id of [5, 1, 4]) goBack(cluster, [id]);
  stopAll(cluster);
  start(cluster, 2, 3, 1, 4, 5);
  assertAllServe(cluster);
});

test('so do three members after two were synchronised together, for an accepted loss', () => {
  const cluster = serving();
  goBack(cluster, [1, 2]);
  decide(cluster, 3, 'accept');
  stopAll(cluster);
  start(cluster, 3, 1, 2);
  assertAllServe(cluster);
});

test('so do they if the third member is restarted between the two', () => {
  const cluster = serving();
  goBack(cluster, [1]);
  cluster.member(3).crash('kill');
  start(cluster, 3);
  goBack(cluster, [2]);
  stopAll(cluster);
  start(cluster, 3, 1, 2);
  assertAllServe(cluster);
});

for (const [who, ids, hasNewDisks] of [
  ['a voter has run ZooKeeper on a new disk', [1], true],
  ['two voters have run ZooKeeper on their own disks', [1, 2], false],
] as const) {
  test(`a foreign disk wins no election after ${who}`, () => {
    const cluster = serving();
    for (const id of ids) goBack(cluster, [id], hasNewDisks);
    stopAll(cluster);
    replaceFiles(cluster.member(1), foreignFiles(5, 1, false));
    start(cluster, 1, 3);
    assert.deepEqual(served(cluster, '/'), []);
    start(cluster, 2);
    assert.deepEqual(served(cluster, '/after').slice(-2), [2, 3]);
  });
}
