import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode, SpecialXid } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { ephemeral, exists } from '../model/operations.ts';

test('the locks of a dead client are freed on a server that pauses a little every two seconds', () => {
  const server = new InProcessServer().start();
  const other = ScriptedClient.open(server, { timeOut: 4000 });
  const dead = ScriptedClient.open(server, { timeOut: 4000 });
  assert.equal(dead.call(...ephemeral('/lock')).err, ErrorCode.ok);
  for (let i = 0; i < 5; i++) {
    server.advance(1550);
    other.send(OpCode.ping, () => {}, SpecialXid.ping);
    server.pause(450);
  }
  assert.equal(other.call(...exists('/lock')).err, ErrorCode.noNode);
});

test('an ensemble whose members all pause at once continues with the same leader and sessions', () => {
  const cluster = new ScriptedCluster({ observers: 1 }).start();
  const { leader } = cluster;
  const { epoch } = leader;
  const clients = cluster.members.map((member) => cluster.open(member, { timeOut: 4000 }));
  // As long as a laptop sleeps.
  for (const member of cluster.members) member.pause(3_600_000);
  cluster.advance(3_600_000);
  cluster.advance(100);
  // No member can know that the others have paused too, so the leases have ended.
  assert.ok(clients.every(({ isClosed }) => isClosed));
  const resumed = cluster.members.map((member, at) =>
    cluster.open(member, { timeOut: 4000, session: clients[at]?.session ?? null }),
  );
  cluster.advance(2000);
  assert.equal(cluster.leader, leader);
  assert.equal(leader.epoch, epoch);
  for (const client of resumed) assert.equal(client.call(...exists('/')).err, ErrorCode.ok);
});

test('a short pause right after a long one of all members causes no election either', () => {
  const cluster = new ScriptedCluster().start();
  for (const pauseMs of [60_000, 600]) {
    for (const member of cluster.members) member.pause(pauseMs);
    cluster.advance(pauseMs);
  }
  cluster.advanceTicks(2);
  assert.equal(cluster.leader.epoch, 1);
});
