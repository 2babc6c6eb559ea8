import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PacketType } from '@meerkat/engine';
import { ErrorCode, linearizableSync, OpCode } from '@meerkat/protocol';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { create, exists, onPath } from '../model/operations.ts';

const timeOut = 30_000;

function running(options: ScriptedClusterOptions = {}) {
  const settings = { linearizableReads: true, electionHoldMs: 2000, resetMs: 1, ...options };
  const cluster = new ScriptedCluster(settings);
  for (const id of options.javaIds ?? []) cluster.member(id).java = behaveLikeJava;
  cluster.start();
  const followers = cluster.members.filter(({ role }) => role === 'following');
  const [near, far] = followers as [EnsembleMember, EnsembleMember];
  const open = (member: EnsembleMember) => {
    const client = cluster.open(member, { timeOut });
    cluster.advance(50);
    client.takeSummary();
    return client;
  };
  return { cluster, leader: cluster.leader, near, far, open };
}

test('a follower that is behind answers a read only with the write that another client has seen', () => {
  const { cluster, leader, near, open } = running();
  const [writer, reader] = [open(leader), open(near)];
  cluster.fabric.setBlocked(leader.host, near.host, true);
  writer.send(...create('/a'));
  cluster.advance(50);
  assert.deepEqual(writer.takeSummary(), ['#1']);
  reader.send(...exists('/a'));
  cluster.advance(50);
  assert.deepEqual(reader.takeSummary(), []);
  cluster.fabric.setBlocked(leader.host, near.host, false);
  cluster.until(() => reader.received.length > 0);
  assert.deepEqual(reader.takeSummary(), ['#1']);
});

for (const role of ['leading', 'following', 'observing'] as const) {
  test(`a member that is cut off while ${role} answers no read`, () => {
    const { cluster, open } = running({ observers: 1 });
    const member = cluster.first(role);
    const client = open(member);
    cluster.isolate(member);
    client.send(...exists('/'));
    cluster.until(() => client.isClosed);
    assert.deepEqual(client.takeSummary(), []);
  });
}

test('reads and writes of a connection keep their order', () => {
  const { cluster, near, open } = running();
  const client = open(near);
  for (const request of [exists('/a'), create('/a'), exists('/a'), exists('/b'), create('/b')]) {
    client.send(...request);
  }
  cluster.advance(100);
  const missing = ErrorCode.noNode;
  assert.deepEqual(client.takeSummary(), [`#1!${missing}`, '#2', '#3', `#4!${missing}`, '#5']);
});

test('the reads that arrive during a round share the next one', (t) => {
  const { cluster, near, open } = running();
  const clients = Array.from({ length: 20 }, () => open(near));
  const { intake, member } = near.replica ?? assert.fail('the member runs');
  const { peers } = member?.context ?? assert.fail('the replica is a member');
  const sent = t.mock.method(peers, 'send');
  cluster.fabric.setBlocked(cluster.leader.host, near.host, true);
  for (const client of clients) {
    client.send(...exists('/'));
    cluster.advance(5);
  }
  cluster.fabric.setBlocked(cluster.leader.host, near.host, false);
  cluster.until(() => intake.inProcess === 0);
  cluster.advance(50);
  for (const client of clients) assert.deepEqual(client.takeSummary(), ['#1']);
  const packets = sent.mock.calls.map(({ arguments: [, bytes, start] }) => bytes[start + 3]);
  assert.equal(packets.filter((type) => type === PacketType.request).length, 2);
});

test('a read whose leader is lost is answered under the next one, on its connection', () => {
  const { cluster, leader, near, open } = running();
  const client = open(near);
  cluster.fabric.setBlocked(leader.host, near.host, true);
  client.send(...exists('/'));
  cluster.advance(20);
  leader.crash('kill');
  cluster.fabric.setBlocked(leader.host, near.host, false);
  cluster.until(() => client.received.length > 0);
  assert.deepEqual([client.takeSummary(), client.isClosed], [['#1'], false]);
});

test('without the key, only the reads behind a linearizable sync wait', () => {
  const { cluster, near, open } = running({ linearizableReads: false });
  const [plain, careful] = [open(near), open(near)];
  cluster.fabric.setBlocked(cluster.leader.host, near.host, true);
  careful.send(...onPath(OpCode.sync, linearizableSync.request));
  for (const client of [plain, careful]) client.send(...exists('/'));
  cluster.advance(50);
  assert.deepEqual([plain.takeSummary(), careful.takeSummary()], [['#1'], []]);
  cluster.fabric.setBlocked(cluster.leader.host, near.host, false);
  cluster.until(() => careful.received.length === 2);
  assert.deepEqual(careful.takeSummary(), ['#1', '#2']);
});

test('a member in read-only mode refuses reads', () => {
  const { cluster, near } = running({ readOnly: true, localSessions: true });
  cluster.isolate(near);
  cluster.until(() => near.replica?.intake.isReadOnly === true);
  const client = cluster.open(near, { timeOut, readOnly: true });
  client.send(...exists('/'));
  cluster.advance(50);
  assert.equal(client.takeSummary().at(-1), `#1!${ErrorCode.notReadOnly}`);
});

test('under a leader that runs ZooKeeper, a round is a transaction', () => {
  const { cluster, leader, near, open } = running({ javaIds: [3] });
  assert.equal(leader.id, 3);
  const client = open(near);
  const before = leader.lastProcessedZxid;
  for (let i = 0; i < 3; i++) client.send(...exists('/'));
  cluster.advance(100);
  assert.deepEqual(client.takeSummary(), ['#1', '#2', '#3']);
  assert.ok([1, 2].includes(leader.lastProcessedZxid - before));
});

test('reads between pipelined writes do not give each write a commit of its own', () => {
  const { cluster, near, open } = running();
  const client = open(near);
  const commitZxids = new Set<number>();
  for (let i = 0; i < 90; i++) {
    client.send(...exists('/'));
    client.send(...create(`/${i}`));
  }
  while (client.received.length < 180) {
    cluster.advance(1);
    commitZxids.add(near.lastProcessedZxid);
  }
  assert.ok(commitZxids.size < 30, `${commitZxids.size} commits`);
});
