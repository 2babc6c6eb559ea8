import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultEnsembleLimits } from '@meerkat/engine';
import { ScriptedClient } from '@meerkat/world';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, exists } from '../model/operations.ts';

const timeOut = 30_000;

function running(options: ScriptedClusterOptions = {}) {
  const cluster = new ScriptedCluster({ electionHoldMs: 2000, resetMs: 1, ...options }).start();
  const followers = cluster.members.filter(({ role }) => role === 'following');
  const [near, far] = followers as [EnsembleMember, EnsembleMember];
  /** Kills the leader, and keeps the others from electing one until the result is called. */
  const loseLeader = (): (() => void) => {
    const block = (isBlocked: boolean): void => {
      cluster.fabric.setBlocked(near.host, far.host, isBlocked);
      cluster.fabric.setBlocked(far.host, near.host, isBlocked);
    };
    block(true);
    cluster.leader.crash('kill');
    cluster.until(() => near.role === 'looking');
    return () => {
      block(false);
      cluster.until(() => near.isServing && far.isServing);
      cluster.advance(50);
    };
  };
  return { cluster, leader: cluster.leader, near, far, loseLeader };
}

test('a member without clients holds new and resumed sessions until it serves again', () => {
  const { cluster, leader, near, loseLeader } = running();
  const { session } = cluster.open(leader, { timeOut });
  const elect = loseLeader();
  const clients = [cluster.open(near, { timeOut, session }), cluster.open(near, { timeOut })];
  for (const [index, client] of clients.entries()) client.send(...create(`/${index}`));
  cluster.advance(50);
  for (const client of clients) assert.deepEqual([client.received, client.isClosed], [[], false]);
  elect();
  for (const client of clients) assert.deepEqual(client.takeSummary(), ['session 30000', '#1']);
  assert.equal(clients[0]?.session?.sessionIdLo, session?.sessionIdLo);
});

test('handshakes are refused from electionHoldMs after the end of the role', () => {
  const { cluster, near, loseLeader } = running();
  loseLeader();
  cluster.advance(1500);
  const client = cluster.open(near, { timeOut });
  cluster.advance(450);
  assert.equal(client.isClosed, false);
  cluster.advance(50);
  assert.deepEqual([client.received, client.isClosed], [[], true]);
  assert.equal(cluster.open(near, { timeOut }).isClosed, true);
});

test('a handshake is held for at most two thirds of its timeout', () => {
  const config = { minSessionTimeoutMs: 2000, maxSessionTimeoutMs: timeOut };
  const { cluster, near, loseLeader } = running({ config });
  cluster.advanceTicks(2);
  loseLeader();
  const long = cluster.open(near, { timeOut });
  const short = cluster.open(near, { timeOut: 2250 });
  assert.equal(short.isClosed, false);
  cluster.advance(1500);
  assert.deepEqual([long.isClosed, short.isClosed], [false, true]);
});

test('the held handshake of a client that has left does not take its session', () => {
  const { cluster, leader, near, far, loseLeader } = running();
  const { session } = cluster.open(leader, { timeOut });
  const elect = loseLeader();
  const moved = cluster.open(far, { timeOut, session });
  const left = cluster.open(near, { timeOut, session });
  left.send(...create('/left'));
  cluster.advance(10);
  left.disconnect();
  cluster.advance(10);
  elect();
  assert.equal(near.replica?.intake.counters.connectionRevalidations, 0);
  assert.equal(moved.call(...create('/left')).err, 0);
});

test('a session that the lost leader was asked about is resumed by the next one', () => {
  const { cluster, leader, near, loseLeader } = running();
  const { session } = cluster.open(leader, { timeOut });
  cluster.fabric.setBlocked(near.host, leader.host, true);
  const client = cluster.open(near, { timeOut, session });
  client.send(...create('/a'));
  const late = new ScriptedClient(cluster.server(near));
  cluster.advance(10);
  const elect = loseLeader();
  client.send(...create('/a/b'));
  late.sendHandshake({ timeOut });
  elect();
  assert.deepEqual(client.takeSummary(), ['session 30000', '#1', '#2']);
  assert.deepEqual(late.takeSummary(), ['session 30000']);
});

test('held handshakes are limited in number and size', () => {
  const limits = { ...defaultEnsembleLimits, heldHandshakesMax: 1 };
  const { cluster, near, loseLeader } = running({ ensemble: () => ({ limits }) });
  loseLeader();
  const isRefused = (passwd = new Uint8Array(16)) =>
    cluster.open(near, { timeOut, passwd }).isClosed;
  assert.deepEqual(
    [isRefused(new Uint8Array(1024)), isRefused(), isRefused()],
    [true, false, true],
  );
});

test('a member holds no handshake before its first role, or with electionHoldMs=0', () => {
  const { cluster, near, loseLeader } = running({ electionHoldMs: 0 });
  loseLeader();
  assert.equal(cluster.open(near, { timeOut }).isClosed, true);
  const fresh = new ScriptedCluster({ electionHoldMs: 2000 });
  fresh.member(1).start();
  fresh.advance(100);
  assert.equal(fresh.open(fresh.member(1), { timeOut }).isClosed, true);
});

test('read-only mode ends the hold of handshakes, and serves read-only clients', () => {
  const options = { electionHoldMs: 9000, localSessions: true };
  const { cluster, near, loseLeader } = running({
    ...options,
    config: { readOnlyModeEnabled: true },
  });
  loseLeader();
  const held = cluster.open(near, { timeOut });
  cluster.until(() => near.replica?.intake.isReadOnly === true);
  const reader = cluster.open(near, { timeOut, readOnly: true });
  assert.deepEqual([held.isClosed, reader.session?.readOnly], [true, true]);
});

test('a handshake that comes after all others have left is refused in time too', () => {
  const { cluster, near, far } = running({ voters: 5 });
  for (const member of cluster.members) if (member !== near && member !== far) member.crash('kill');
  cluster.until(() => near.role === 'looking');
  cluster.open(near, { timeOut }).disconnect();
  cluster.advance(1000);
  far.crash('kill');
  const late = cluster.open(near, { timeOut });
  assert.equal(late.isClosed, false);
  cluster.advance(1000);
  assert.equal(late.isClosed, true);
});

test('a leader that steps down leaves no half of a question about a session in a connection', () => {
  const { cluster, leader, near, far } = running();
  const { session } = cluster.open(near, { timeOut });
  for (const { host } of [near, far]) cluster.fabric.setSlow(host, leader.host, 100);
  const client = cluster.open(leader, { timeOut, session });
  client.send(...exists('/'));
  leader.replica?.member?.stepDown(null);
  cluster.advance(1500);
  assert.ok(client.isClosed || client.takeSummary().includes('#1'));
});

/** A member whose leader is silent, just after its lease has ended for the shortest sessions. */
function afterLease() {
  const state = running({ electionHoldMs: 5000 });
  const { cluster, leader, near, far } = state;
  const owner = cluster.open(far, { timeOut: 4000 });
  cluster.isolate(leader);
  // The election takes until after the end of the lease.
  cluster.fabric.setSlow(near.host, far.host, 80);
  cluster.fabric.setSlow(far.host, near.host, 80);
  cluster.until(() => owner.isClosed);
  assert.deepEqual([near.role, far.role], ['looking', 'looking']);
  return { ...state, session: owner.session };
}

test('a client that a lease has disconnected is taken by an election that ends in a round', () => {
  const { cluster, near, session } = afterLease();
  const client = cluster.open(near, { timeOut: 4000, session });
  cluster.until(() => client.isClosed || client.session !== null);
  assert.deepEqual(client.takeSummary(), ['session 4000']);
});

test('such a client is refused after a round if the election does not end', () => {
  const { cluster, near, session } = afterLease();
  cluster.isolate(near);
  const client = cluster.open(near, { timeOut: 4000, session });
  cluster.advance(400);
  assert.equal(client.isClosed, false);
  cluster.advance(100);
  assert.deepEqual([client.received, client.isClosed], [[], true]);
});
