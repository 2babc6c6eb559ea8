import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, exists, onPath, setAcl } from '../model/operations.ts';

const sync = onPath(OpCode.sync, '/');
const timeOut = 30_000;
const throughFollower = { ensemble: () => ({ observerMasterPort: 2191 }) };

/** Five voters and an observer. The leader runs ZooKeeper, unless the options say otherwise. */
function running(options: ScriptedClusterOptions = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({ voters: 5, observers: 1, javaIds: [5], ...options });
  assert.equal(cluster.start().leader.id, 5);
  return cluster;
}

/** Cuts the leader, a member and its observer master off from the others. */
function cutOffWithLeader(cluster: ScriptedCluster, member: EnsembleMember): void {
  const masterId = member.replica?.member?.learnerMasterId;
  const near = cluster.members.filter(({ id }) => [5, member.id, masterId].includes(id));
  for (const one of near) {
    for (const other of cluster.members.filter((each) => !near.includes(each))) {
      cluster.fabric.setBlocked(one.host, other.host, true);
      cluster.fabric.setBlocked(other.host, one.host, true);
    }
  }
}

for (const [name, role, options] of [
  ['a follower', 'following', {}],
  ['a follower with local sessions', 'following', { localSessions: true }],
  ['an observer', 'observing', {}],
  ['an observer behind a follower', 'observing', throughFollower],
] as const) {
  test(`${name} answers no sync while it is cut off together with ZooKeeper`, () => {
    const cluster = running(options);
    const member = cluster.first(role);
    const client = cluster.open(member, { timeOut });
    assert.equal(client.call(...sync).err, ErrorCode.ok);
    client.takeSummary();
    cutOffWithLeader(cluster, member);
    client.send(...sync);
    client.send(...exists('/'));
    cluster.until(() => client.isClosed);
    assert.deepEqual(client.takeSummary(), []);
  });

  test(`under ZooKeeper, the syncs of a turn share one transaction at ${name}`, () => {
    const cluster = running(options);
    const client = cluster.open(cluster.first(role), { timeOut });
    assert.equal(client.call(...create('/a')).err, ErrorCode.ok);
    client.takeSummary();
    const beforeZxid = cluster.leader.lastProcessedZxid;
    const requests = [sync, exists('/'), sync, create('/b'), sync, sync, exists('/b')];
    const xids = requests.map((request) => `#${client.send(...request)}`);
    cluster.advance(100);
    assert.deepEqual(client.takeSummary(), xids);
    assert.equal(cluster.leader.lastProcessedZxid - beforeZxid, 2);
  });

  test(`under Meerkat, a sync is no transaction at ${name}`, () => {
    const cluster = running({ ...options, javaIds: [], electionHoldMs: 0 });
    const client = cluster.open(cluster.first(role), { timeOut });
    const beforeZxid = cluster.leader.lastProcessedZxid;
    assert.equal(client.call(...sync).err, ErrorCode.ok);
    assert.equal(cluster.leader.lastProcessedZxid, beforeZxid);
  });
}

test('a sync that arrives while an earlier one waits for its quorum needs another one', () => {
  const cluster = running();
  const follower = cluster.first('following');
  const [early, late] = [cluster.open(follower, { timeOut }), cluster.open(follower, { timeOut })];
  for (const client of [early, late]) client.takeSummary();
  const beforeZxid = cluster.leader.lastProcessedZxid;
  early.send(...sync);
  cluster.until(() => follower.replica?.intake.inProcess === 1);
  late.send(...sync);
  cluster.advance(100);
  assert.deepEqual([early.takeSummary(), late.takeSummary()], [['#1'], ['#1']]);
  assert.equal(cluster.leader.lastProcessedZxid - beforeZxid, 2);
});

test('under ZooKeeper, a client that may write nothing can sync, and changes no znode', () => {
  const cluster = running();
  const client = cluster.open(cluster.first('following'), { timeOut });
  const readOnly = [{ perms: 1, id: { scheme: 'world', id: 'anyone' } }];
  assert.equal(client.call(...setAcl('/', readOnly)).err, ErrorCode.ok);
  assert.equal(client.call(...create('/a')).err, ErrorCode.noAuth);
  const digestOf = () => cluster.leader.replica?.state.tree.digest.lo;
  const before = digestOf();
  assert.equal(client.call(...sync).err, ErrorCode.ok);
  assert.equal(digestOf(), before);
});

test('a member in read-only mode refuses a sync', () => {
  const cluster = running({ readOnly: true, localSessions: true });
  const member = cluster.first('following');
  cluster.isolate(member);
  cluster.until(() => member.replica?.intake.isReadOnly === true);
  const client = cluster.open(member, { timeOut, readOnly: true });
  assert.equal(client.call(...sync).err, ErrorCode.notReadOnly);
});

test('a follower that is cut off together with ZooKeeper lists no voter as foreign', () => {
  const cluster = running();
  const [follower, leader] = [cluster.member(1), cluster.leader];
  const others = [2, 3, 4].map((id) => cluster.member(id));
  cutOffWithLeader(cluster, follower);
  cluster.crash(others, 'kill');
  cluster.start(...others);
  // A voter of the later epoch stands for election, and only the follower hears it.
  const [voter] = others as [EnsembleMember];
  cluster.crash(others, 'kill');
  cluster.fabric.setBlocked(voter.host, follower.host, false);
  cluster.fabric.setBlocked(follower.host, voter.host, false);
  cluster.world.start(voter);
  const { voters } = follower.replica?.member?.context ?? assert.fail();
  cluster.until(() => voters.get(voter.id).vote?.peerEpoch === 2);
  cluster.advance(100);
  assert.deepEqual([leader.role, follower.role], ['leading', 'following']);
  assert.doesNotMatch(cluster.notices.join('\n'), /foreign history/);
});
