import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { quorumPort } from '../members/ensemble-member.ts';
import { create, exists } from '../model/operations.ts';

/** Member 3 is elected. The priorities are those of members 1, 2 and 3. */
function started(...priorities: number[]): ScriptedCluster {
  const ensemble = (id: number) => ({ leaderPriority: priorities[id - 1] ?? 0 });
  const cluster = new ScriptedCluster({ electionHoldMs: 2000, resetMs: 5, ensemble }).start();
  assert.equal(cluster.leader.id, 3);
  return cluster;
}

test('the member with the highest priority gets the leadership after 30 s, without a disconnect', () => {
  const cluster = started(2, 1, 0);
  const client = cluster.open(cluster.member(2), { timeOut: 40_000 });
  cluster.advance(29_000);
  assert.equal(cluster.leader.id, 3);
  assert.equal(client.call(...create('/a')).err, 0);
  cluster.advance(4000);
  assert.equal(cluster.leader.id, 1);
  assert.equal(client.call(...exists('/a')).err, 0);
  cluster.advance(600_000);
  assert.equal(cluster.leader.epoch, 2);
});

test('members of equal priority never hand over to each other', () => {
  const cluster = started(1, 1, 1);
  cluster.advance(600_000);
  assert.equal(cluster.leader.epoch, 1);
});

test('a preferred member that restarts or falls behind again and again does not get the leadership', () => {
  const cluster = started(1, 0, 0);
  const preferred = cluster.member(1);
  for (let i = 0; i < 10; i++) {
    cluster.advance(20_000);
    if (i % 2 === 0) preferred.pause(5000);
    else {
      preferred.crash('kill');
      preferred.start();
    }
  }
  assert.equal(cluster.leader.epoch, 1);
});

test('a preferred member that cannot lead is tried ever more rarely', () => {
  const cluster = started(1, 0, 0);
  cluster.fabric.obstacles = {
    onDial: (_from, to, port) => (to === 'host1' && port === quorumPort ? 'lost' : 'open'),
    onListen: () => null,
    passes: () => true,
  };
  cluster.advance(3_600_000);
  // After 30 s, and then after 2, 8 and 32 minutes.
  assert.equal(
    cluster.notices.filter((line) => line.includes('looking followerPreferred')).length,
    4,
  );
  assert.ok(cluster.members.every(({ isServing }) => isServing));
});

test('a leader that stops hands over to the follower with the highest priority', () => {
  for (const id of [1, 2]) {
    const cluster = started(Number(id === 1), Number(id === 2), 1);
    cluster.leader.stop(() => {});
    cluster.advance(100);
    assert.equal(cluster.leader.id, id);
  }
});

const delays = {
  'a slow disk': (cluster: ScriptedCluster) => (cluster.member(1).syncMs = 1200),
  'a slow link from its leader': ({ fabric }: ScriptedCluster) =>
    fabric.setSlow('host3', 'host1', 700),
  'a slow link to its leader': ({ fabric }: ScriptedCluster) =>
    fabric.setSlow('host1', 'host3', 3000),
};

for (const [name, delay] of Object.entries(delays)) {
  test(`a leader keeps its role beside a preferred member with ${name}`, () => {
    const cluster = started(1, 0, 0);
    const client = cluster.open(cluster.member(2));
    delay(cluster);
    for (let i = 0; i < 100; i++) {
      assert.equal(client.call(...create(`/${i}`)).err, 0);
      cluster.advance(400);
    }
    assert.equal(cluster.leader.epoch, 1);
  });
}
