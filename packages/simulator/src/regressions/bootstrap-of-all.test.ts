import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { autocreate, decide, served, start, waitText, write } from '../testing/wrong-disks.ts';

const options = { config: autocreate, ensemble: () => ({ bootstrapNeedsAllVoters: true }) };

function servingIds({ members }: ScriptedCluster): number[] {
  return members.filter(({ isServing }) => isServing).map(({ id }) => id);
}

/** Returns three members that have had a znode. All are down. */
function stopped(): ScriptedCluster {
  const cluster = new ScriptedCluster(options).start();
  write(cluster, '/kept');
  for (const member of cluster.members) member.crash('kill');
  return cluster;
}

test('a new majority elects a leader by default', () => {
  const cluster = new ScriptedCluster({ config: autocreate });
  start(cluster, 1, 2);
  assert.deepEqual(servingIds(cluster), [1, 2]);
});

test('with bootstrapNeedsAllVoters, the first election waits for each voter, but no observer', () => {
  for (const late of [1, 2, 3]) {
    const cluster = new ScriptedCluster({ ...options, observers: 1, seed: late });
    const early = [1, 2, 3].filter((id) => id !== late);
    start(cluster, ...early);
    assert.deepEqual(servingIds(cluster), []);
    for (const id of early)
      assert.match(waitText(cluster, id), new RegExp(`new ensemble waits for .*server ${late}`));
    start(cluster, late);
    assert.deepEqual(servingIds(cluster), [1, 2, 3]);
    start(cluster, 4);
    assert.deepEqual(servingIds(cluster), [1, 2, 3, 4]);
  }
});

test('with bootstrapNeedsAllVoters, a majority with new disks begins no empty tree', () => {
  const cluster = stopped();
  for (const id of [1, 2]) cluster.member(id).wipe();
  start(cluster, 1, 2);
  assert.deepEqual(servingIds(cluster), []);
  start(cluster, 3);
  assert.deepEqual(servingIds(cluster), []);
  assert.match(waitText(cluster, 3), /accept-loss/);
  decide(cluster, 3, 'accept');
  start(cluster);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
});

test('with bootstrapNeedsAllVoters, later elections need a quorum, and a new disk joins', () => {
  const cluster = stopped();
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/kept'), [1, 2]);
  cluster.member(3).wipe();
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
});
