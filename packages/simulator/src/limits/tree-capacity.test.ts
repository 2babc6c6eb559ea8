import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Limits } from '@meerkat/engine';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import {
  acl,
  create,
  ephemeral,
  exists,
  multi,
  readMultiResults,
  remove,
  setAcl,
  setData,
} from '../model/operations.ts';

const { ok, apiError } = ErrorCode;
const data = new Uint8Array(1000);

function clusterWith(limits: Partial<Limits>): ScriptedCluster {
  return new ScriptedCluster({ observers: 1, limits }).start();
}

/** Checks the advice in the leader's log, and that all members serve the same tree. */
function assertRefusedByLeader(cluster: ScriptedCluster, limit: string): void {
  cluster.advanceTicks(2);
  const lines = new Set(cluster.notices.filter((line) => line.includes('its limit')));
  const text = `the tree has reached its limit of ${limit}. Delete znodes, or move them to another ensemble`;
  assert.deepEqual([...lines], [`${cluster.leader.id}: ${text}`]);
  assert.ok(cluster.members.every(({ isServing }) => isServing));
  assert.equal(
    new Set(cluster.members.map(({ replica }) => replica?.state.tree.digest.lo)).size,
    1,
  );
}

for (const role of ['leading', 'following', 'observing'] as const) {
  test(`a full tree refuses more data, but not deletes and closes, on a member that is ${role}`, () => {
    const cluster = clusterWith({ treeBytesMax: 2 ** 21 });
    const client = cluster.open(cluster.first(role));
    const owner = cluster.open(cluster.first(role));
    assert.equal(owner.call(...ephemeral('/e', { data })).err, ok);
    assert.equal(client.call(...create('/small')).err, ok);
    let count = 0;
    while (client.call(...create(`/n${count}`, { data })).err === ok) assert.ok(++count < 2048);
    assert.equal(client.call(...create('/a', { data })).err, apiError);
    assert.equal(client.call(...setData('/small', data)).err, apiError);
    const results = readMultiResults(client.call(...multi([create('/b'), create('/a', { data })])));
    assert.deepEqual(
      results.map(({ err }) => err),
      [ok, apiError],
    );
    assert.equal(client.call(...exists('/b')).err, ErrorCode.noNode);
    assert.equal(client.call(...setData('/n0', data)).err, ok);
    assert.equal(client.call(...remove('/n0')).err, ok);
    assert.equal(owner.call(OpCode.closeSession).err, ok);
    const errors = ['/a', '/b', '/c'].map((path) => client.call(...create(path, { data })).err);
    assert.deepEqual(errors, [ok, ok, apiError]);
    // No page is left for its new size.
    assert.equal(client.call(...setData('/n1', new Uint8Array(500))).err, ok);
    assertRefusedByLeader(cluster, `${2 ** -9} GiB`);
  });
}

test('writes that were accepted together are applied beyond the limit, also after a restart', () => {
  const cluster = clusterWith({ treeBytesMax: 2 ** 21 });
  const client = cluster.open(cluster.leader);
  const creates = Array.from({ length: 500 }, (_, i) => create(`/n${i}`, { data }));
  client.send(...multi(creates));
  cluster.advance(1000);
  client.take();
  assert.equal(client.call(...create('/a', { data })).err, apiError);
  const follower = cluster.first('following');
  follower.crash('kill');
  follower.start();
  cluster.until(() => follower.isServing);
  assert.equal(cluster.open(follower).call(...exists('/n499')).err, ok);
  assertRefusedByLeader(cluster, `${2 ** -9} GiB`);
});

test('a tree with too many znodes refuses another one until one is deleted', () => {
  // A new tree counts as five.
  const cluster = clusterWith({ znodesMax: 7 });
  const client = cluster.open(cluster.first('following'));
  const writes = [create('/a'), create('/b'), create('/c'), setData('/a', data), remove('/a')];
  const errors = [...writes, create('/c')].map((write) => client.call(...write).err);
  assert.deepEqual(errors, [ok, ok, apiError, ok, ok, ok]);
  assertRefusedByLeader(cluster, '7 znodes');
});

test('a tree with too many ACLs refuses new ones, and accepts those that it has', () => {
  // /zookeeper/config has one.
  const cluster = clusterWith({ aclsMax: 2 });
  const client = cluster.open(cluster.first('following'));
  const [known, other] = [acl('world', 'anyone', 23), acl('ip', '10.0.0.1')];
  const writes = [create('/a', { acl: known }), create('/b', { acl: known }), create('/c')];
  writes.push(create('/d', { acl: other }), setAcl('/c', other), setAcl('/c', known));
  const errors = writes.map((write) => client.call(...write).err);
  assert.deepEqual(errors, [ok, ok, ok, apiError, apiError, ok]);
  assertRefusedByLeader(cluster, '2 distinct ACLs');
});
