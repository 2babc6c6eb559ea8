import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { exists } from '../model/operations.ts';

function running(options: ScriptedClusterOptions = {}): ScriptedCluster {
  return new ScriptedCluster({ electionHoldMs: 2000, resetMs: 1, ...options }).start();
}

/** Returns whether an active client is still connected just after its member has lost its role. */
function isHeld(cluster: ScriptedCluster, member: EnsembleMember, fault: () => void): boolean {
  const client = cluster.open(member, { timeOut: 15_000 });
  fault();
  for (let step = 0; member.isServing && step < 600; step++) {
    client.send(...exists('/'));
    // An observer joins another master within a few milliseconds.
    for (let ms = 0; ms < 50 && member.isServing; ms++) cluster.advance(1);
  }
  assert.equal(member.role, 'looking');
  cluster.advance(5);
  return !client.isClosed;
}

test('a follower that is cut off holds no session that its leader is about to expire', () => {
  const cluster = running();
  const follower = cluster.first('following');
  assert.ok(!isHeld(cluster, follower, () => cluster.isolate(follower)));
});

test('neither does one that hears its leader, but is not heard', () => {
  const cluster = running();
  const follower = cluster.first('following');
  const block = () => cluster.fabric.setBlocked(follower.host, cluster.leader.host, true);
  assert.ok(!isHeld(cluster, follower, block));
});

test('neither does an observer behind a follower that is cut off', () => {
  const cluster = running({ observers: 1, observerMasters: true });
  const observer = cluster.first('observing');
  const master = cluster.member(observer.replica?.member?.learnerMasterId ?? 0);
  assert.equal(master.role, 'following');
  const block = () => cluster.fabric.setBlocked(cluster.leader.host, master.host, true);
  assert.ok(!isHeld(cluster, observer, block));
});

test('neither does a follower whose leader has lost its quorum, nor that leader', () => {
  for (const role of ['following', 'leading'] as const) {
    const cluster = running({ voters: 5 });
    const side = [cluster.leader, cluster.first('following')];
    const split = () => {
      for (const other of cluster.members.filter((member) => !side.includes(member))) {
        for (const { host } of side) cluster.fabric.setBlocked(other.host, host, true);
      }
    };
    assert.ok(!isHeld(cluster, cluster.first(role), split), role);
  }
});

test('a follower holds its sessions after a silence if a quorum is looking too', () => {
  const cluster = running();
  const { leader } = cluster;
  const [first, second] = cluster.members.filter((member) => member !== leader);
  assert.ok(first !== undefined && second !== undefined);
  const client = cluster.open(second, { timeOut: 30_000 });
  cluster.fabric.setBlocked(leader.host, first.host, true);
  cluster.advanceTicks(1);
  cluster.isolate(leader);
  cluster.until(() => second.role === 'looking');
  cluster.advanceTicks(1);
  assert.ok(second.isServing);
  assert.equal(client.isClosed, false);
});

test('a hold ends with the lease, although voters that were looking seem to be a quorum', () => {
  const cluster = running({ voters: 5, electionHoldMs: 20_000 });
  const { leader } = cluster;
  const [holder, ...others] = cluster.members.filter((member) => member !== leader);
  assert.ok(holder !== undefined);
  const client = cluster.open(holder, { timeOut: 20_000 });
  cluster.fabric.setBlocked(leader.host, holder.host, true);
  const cutMs = cluster.clock.monotonicMs();
  cluster.advanceTicks(4);
  // The holder gets their votes, but does not hear that they have joined the leader again.
  const restarted = others.slice(0, 2);
  for (const member of restarted) {
    member.crash('kill');
    member.start();
    cluster.advance(4);
    cluster.fabric.setBlocked(member.host, holder.host, true);
    cluster.until(() => member.isServing);
  }
  cluster.until(() => !holder.isServing);
  cluster.advance(100);
  assert.equal(client.isClosed, false);
  cluster.advance(cutMs + 13_340 - cluster.clock.monotonicMs());
  assert.ok(client.isClosed);
});

test('a hold counts the first timeout of a session that has reconnected with a longer one', () => {
  const cluster = running({ voters: 5, electionHoldMs: 10_000 });
  const member = cluster.member(1);
  const { session } = cluster.open(cluster.member(2), { timeOut: 4000 });
  const client = cluster.open(member, { timeOut: 30_000, session });
  for (const { host } of cluster.followers) cluster.fabric.setBlocked(host, member.host, true);
  cluster.crash([cluster.leader], 'kill');
  assert.ok(cluster.until(() => client.isClosed) <= 2700);
});
