import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { InProcessServer } from '@meerkat/world/node';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, ephemeral, exists } from '../model/operations.ts';

/** Advances the clock until a member other than `old` leads. */
function nextLeader(cluster: ScriptedCluster, old: EnsembleMember): EnsembleMember {
  const isNext = (member: EnsembleMember): boolean => member !== old && member.role === 'leading';
  cluster.until(() => cluster.members.some(isNext));
  return cluster.members.find(isNext) as EnsembleMember;
}

test('a leader that is cut off tells no client that its session has expired', () => {
  // An earlier successor would expire the session before this leader ends.
  const cluster = new ScriptedCluster({ ensemble: () => ({ leaderTimeoutMs: 0 }) }).start();
  const old = cluster.leader;
  const holder = cluster.open(old, { timeOut: 4000 });
  assert.equal(holder.call(...ephemeral('/lock')).err, ErrorCode.ok);
  // The proposal of the expiry reaches no follower.
  cluster.until(() => cluster.notices.some((text) => text.endsWith('expires')));
  cluster.isolate(old);
  cluster.advance(1000);
  assert.equal(old.role, 'leading');
  const back = cluster.open(old, { session: holder.session });
  const next = nextLeader(cluster, old);
  cluster.until(() => old.role !== 'leading');
  cluster.advance(10);
  assert.equal(back.session, null);
  assert.ok(back.isClosed);
  const other = cluster.open(next, { session: holder.session });
  assert.notEqual(other.session?.timeOut, 0);
  assert.equal(other.call(...exists('/lock')).err, ErrorCode.ok);
});

test('a follower of an isolated leader tells no client that its session has expired', () => {
  const cluster = new ScriptedCluster({ voters: 5 }).start();
  const old = cluster.leader;
  const beside = cluster.first('following');
  const holder = cluster.open(beside, { timeOut: 4000 });
  assert.equal(holder.call(...ephemeral('/lock')).err, ErrorCode.ok);
  for (const other of cluster.members) {
    if (other === old || other === beside) continue;
    for (const one of [old, beside]) {
      cluster.fabric.setBlocked(one.host, other.host, true);
      cluster.fabric.setBlocked(other.host, one.host, true);
    }
  }
  cluster.advance(7000);
  const back = cluster.open(beside, { session: holder.session });
  cluster.until(() => beside.role === 'looking');
  cluster.advance(10);
  assert.equal(back.session, null);
  assert.ok(back.isClosed);
});

test('a leader that is cut off does not deny a session that began under the next one', () => {
  // Its clock is slower than those of the others.
  const ensemble = (id: number) => (id === 3 ? { syncLimitTicks: 6 } : {});
  const cluster = new ScriptedCluster({ ensemble }).start();
  const old = cluster.leader;
  cluster.isolate(old);
  cluster.until(() => cluster.members.some(({ role }) => role === 'looking'));
  const next = nextLeader(cluster, old);
  const client = cluster.open(next);
  assert.equal(old.role, 'leading', 'it does not know yet');
  const lost = cluster.open(old, { session: client.session });
  cluster.until(() => old.role !== 'leading');
  cluster.advance(10);
  assert.equal(lost.session, null);
  const back = cluster.open(next, { session: client.session });
  assert.equal(back.call(...create('/a')).err, ErrorCode.ok);
});

test('a client that reconnects while its session ends learns of the end only after the commit', () => {
  const cluster = new ScriptedCluster().start();
  const { leader } = cluster;
  const followers = cluster.members.filter(({ role }) => role === 'following');
  const [one, two] = [leader, followers[0] as EnsembleMember].map((member) =>
    cluster.open(member, { timeOut: 4000 }),
  );
  assert.ok(one !== undefined && two !== undefined);
  cluster.advance(4000);
  for (const { host } of followers) cluster.fabric.setSlow(leader.host, host, 1500);
  cluster.until(() => cluster.notices.filter((text) => text.endsWith('expires')).length === 2);
  const back = [one, two].map(({ session }) => {
    const client = new ScriptedClient(cluster.server(leader));
    client.sendHandshake({ session });
    return client;
  });
  cluster.advance(1000);
  for (const { session } of back) assert.equal(session, null);
  cluster.advance(1000);
  for (const { session } of back) assert.equal(session?.timeOut, 0);
});

test('a server tells a client that its session has expired only when that is on disk', () => {
  const server = new InProcessServer({ disk: { latencyMs: 50 } }).start();
  const client = ScriptedClient.open(server, { timeOut: 4000 });
  server.advance(1000);
  const { sessions } = server.replica.state;
  for (let i = 0; i < 10_000 && ![...sessions.all()].some(({ closing }) => closing); i++) {
    server.advance(1);
  }
  const back = ScriptedClient.open(server, { session: client.session });
  assert.equal(timeOutOf(back), undefined);
  server.advance(1000);
  assert.equal(timeOutOf(back), 0);
  assert.ok(back.isClosed);
});

/**
 * Returns the timeout that the server has granted: 0 for an ended session, undefined before the
 * answer.
 */
function timeOutOf({ session }: ScriptedClient): number | undefined {
  return session?.timeOut;
}
