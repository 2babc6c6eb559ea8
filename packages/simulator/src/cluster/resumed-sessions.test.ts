import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultReplicaConfig } from '@meerkat/engine';
import { ErrorCode, OpCode, SpecialXid } from '@meerkat/protocol';
import { saslStepMs } from '@meerkat/world';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { auth, create, ephemeral, exists, sasl, setData, setWatches } from '../model/operations.ts';

type Client = ReturnType<ScriptedCluster['open']>;

const syncMs = 3000;
const timeOut = 4000;
const welcome = `session ${timeOut}`;

/** Returns a cluster with slow disks, and a client that has connected before they became slow. */
function slowCluster(
  options: ScriptedClusterOptions = {},
  firstMember = (cluster: ScriptedCluster): EnsembleMember => cluster.followers[0],
) {
  const cluster = new ScriptedCluster({ electionHoldMs: 2000, resetMs: 1, ...options }).start();
  const old = cluster.open(firstMember(cluster), { timeOut });
  old.call(...create('/a'));
  cluster.advance(20);
  old.take();
  for (const member of cluster.members) member.syncMs = syncMs;
  const resume = (member: EnsembleMember): Client =>
    cluster.open(member, { session: old.session, timeOut });
  return { cluster, old, resume };
}

/** Asserts that a ping is answered at once, and returns the zxid of that reply. */
function ping(cluster: ScriptedCluster, client: Client): number {
  const startMs = cluster.clock.monotonicMs();
  const { zxid } = client.call(OpCode.ping, undefined, SpecialXid.ping);
  assert.ok(cluster.clock.monotonicMs() - startMs < 10);
  return zxid;
}

/** Pings until the client has so many other packets, and returns those. */
function pingUntil(cluster: ScriptedCluster, client: Client, count: number): string[] {
  for (let i = 0; i < 40 && client.received.length < count; i++) {
    ping(cluster, client);
    cluster.advance(500);
  }
  return client.takeSummary();
}

const leader = (cluster: ScriptedCluster): EnsembleMember => cluster.leader;
const follower = (cluster: ScriptedCluster): EnsembleMember => cluster.followers[1];
const observer = (cluster: ScriptedCluster): EnsembleMember => cluster.first('observing');
const only = (cluster: ScriptedCluster): EnsembleMember => cluster.members[0] as EnsembleMember;
const behindFollower = { observers: 1, ensemble: () => ({ observerMasterPort: 2191 }) };

for (const [name, options, target, first] of [
  ['another follower', {}, follower],
  ['the same follower', {}, follower, follower],
  ['the leader', {}, leader],
  ['one of five voters', { voters: 5 }, follower],
  ['an observer', { observers: 1 }, observer],
  ['an observer behind a follower', behindFollower, observer],
  ['a follower with early commits', { earlyCommits: true }, follower],
  ['a member without holds', { electionHoldMs: 0 }, follower],
  ['a standalone server', { voters: 1 }, only, only],
] as const) {
  test(`only requests wait for the disks when a session resumes at ${name}`, () => {
    const { cluster, old, resume } = slowCluster(options, first);
    old.send(...create('/pending'));
    cluster.advance(20);
    const client = resume(target(cluster));
    assert.deepEqual(client.takeSummary(), [welcome]);
    client.send(...exists('/pending'));
    client.send(...create('/pending'));
    cluster.advance(syncMs / 2);
    assert.deepEqual(client.takeSummary(), []);
    assert.deepEqual(pingUntil(cluster, client, 2), ['#1', `#2!${ErrorCode.nodeExists}`]);
    assert.ok(!cluster.notices.some((notice) => notice.endsWith('expires')));
  });
}

test('the old connection cannot write while the move waits for the disks', () => {
  const { cluster, old, resume } = slowCluster();
  const client = resume(follower(cluster));
  assert.deepEqual(client.takeSummary(), [welcome]);
  old.send(...create('/late'));
  client.send(...create('/late'));
  assert.deepEqual(pingUntil(cluster, client, 1), ['#1']);
  assert.deepEqual([old.isClosed, old.takeSummary()], [true, []]);
});

test('a session can move again before its first move is logged', () => {
  const { cluster, resume } = slowCluster();
  const clients = [follower, follower, leader, follower].map((target, index) => {
    const client = resume(target(cluster));
    assert.deepEqual(client.takeSummary(), [welcome]);
    client.send(...create('/once', { data: `${index}` }));
    cluster.advance(5);
    return client;
  });
  assert.deepEqual(pingUntil(cluster, clients.pop() as Client, 1), ['#1']);
  assert.ok(clients.every(({ isClosed, received }) => isClosed && received.length === 0));
});

test('a handshake at the leader does not take the session back from a later one', () => {
  const { cluster, resume } = slowCluster();
  const links = cluster.followers.map(({ host }) => [cluster.leader.host, host] as const);
  for (const link of links) cluster.fabric.setBlocked(...link, true);
  const [earlier, later] = [resume(cluster.leader), resume(follower(cluster))];
  earlier.send(...create('/once', { data: 'earlier' }));
  for (const link of links) cluster.fabric.setBlocked(...link, false);
  cluster.until(() => later.received.length > 0);
  assert.deepEqual(later.takeSummary(), [welcome]);
  later.send(...create('/once', { data: 'later' }));
  assert.deepEqual(pingUntil(cluster, later, 1), ['#1']);
  assert.deepEqual([earlier.isClosed, earlier.takeSummary()], [true, []]);
});

test('a ping names no zxid before the watches are restored', () => {
  const { cluster, old, resume } = slowCluster();
  const seenZxid = ping(cluster, old);
  old.send(...setData('/a', 'new'));
  cluster.advance(20);
  const client = resume(follower(cluster));
  client.take();
  client.send(...setWatches(seenZxid, { data: ['/a'] }));
  assert.equal(ping(cluster, client), 0);
  assert.deepEqual(pingUntil(cluster, client, 2), ['event 3 /a', '#1']);
  assert.ok(ping(cluster, client) > seenZxid);
});

for (const [name, target] of Object.entries({ leader, follower })) {
  test(`a client signs in at the ${name} while its move waits for the disks`, () => {
    const access = { ...defaultReplicaConfig.access, saslEnabled: true };
    const { cluster, resume } = slowCluster({ config: { access } });
    const client = resume(target(cluster));
    client.take();
    client.send(...auth('digest', 'bob:secret'));
    client.send(...sasl('user=bob'));
    client.send(...exists('/a'));
    // An identity must not count for the request before it.
    client.send(...auth('digest', 'eve:secret'));
    cluster.advance(2 * saslStepMs);
    assert.deepEqual(client.takeSummary(), ['#1', '#2']);
    assert.deepEqual(pingUntil(cluster, client, 2), ['#3', '#4']);
  });

  test(`the ${name} reads the pings of a moving session beyond globalOutstandingLimit`, () => {
    const { cluster, resume } = slowCluster({ limits: { outstandingRequestsMax: 1 } });
    const client = resume(target(cluster));
    client.take();
    client.send(...exists('/a'));
    client.send(...exists('/a'));
    assert.deepEqual(pingUntil(cluster, client, 2), ['#1', '#2']);
  });

  test(`the ${name} answers no handshake without a quorum`, () => {
    const { cluster, resume } = slowCluster({ voters: 5 });
    for (const member of cluster.followers) {
      if (member !== follower(cluster)) cluster.isolate(member);
    }
    const client = resume(target(cluster));
    cluster.advance(1000);
    assert.deepEqual(client.takeSummary(), []);
  });

  test(`the ${name} tells of the end of a session only when that is committed`, () => {
    const { cluster, old, resume } = slowCluster();
    old.send(OpCode.closeSession);
    cluster.advance(20);
    const client = resume(target(cluster));
    cluster.advance(syncMs / 2);
    assert.deepEqual(client.takeSummary(), []);
    cluster.advance(syncMs);
    assert.deepEqual(client.takeSummary(), ['session 0']);
  });

  test(`the ${name} closes an answered connection whose session ends before it has moved`, () => {
    const { cluster, old, resume } = slowCluster();
    const client = resume(target(cluster));
    assert.deepEqual(client.takeSummary(), [welcome]);
    old.send(OpCode.closeSession);
    cluster.until(() => client.isClosed);
    assert.deepEqual(client.takeSummary(), []);
  });
}

test('a ping waits for the move unless its client has a required identity', () => {
  const access = { ...defaultReplicaConfig.access, requiredSchemes: ['digest'] };
  const cluster = new ScriptedCluster({ electionHoldMs: 2000, config: { access } }).start();
  const { session } = cluster.open(cluster.followers[0], { timeOut });
  for (const member of cluster.members) member.syncMs = 1000;
  const known = cluster.open(follower(cluster), { session, timeOut });
  known.call(...auth('digest', 'bob:secret'));
  known.send(...exists('/'));
  assert.equal(ping(cluster, known), 0);
  const unknown = cluster.open(follower(cluster), { session, timeOut });
  unknown.send(OpCode.ping, undefined, SpecialXid.ping);
  cluster.advance(500);
  assert.deepEqual(unknown.takeSummary(), [welcome]);
  cluster.until(() => unknown.isClosed);
  assert.deepEqual(unknown.takeSummary(), [`#-2!${ErrorCode.sessionClosedRequireSaslAuth}`]);
});

test('a handshake that is held through an election waits for no disk of the next leader', () => {
  const { cluster, resume } = slowCluster({}, leader);
  const [near, far] = cluster.followers;
  for (const member of cluster.members) member.syncMs = 200;
  cluster.crash([cluster.leader], 'kill');
  cluster.until(() => near.role === 'looking');
  const client = resume(near);
  client.send(...exists('/a'));
  assert.deepEqual(client.takeSummary(), []);
  cluster.until(() => near.isServing && far.isServing);
  cluster.advance(20);
  assert.deepEqual(client.takeSummary(), [welcome]);
  assert.deepEqual(pingUntil(cluster, client, 1), ['#1']);
});

test('no request has run if the leader is lost before the move is committed', () => {
  const { cluster, old, resume } = slowCluster();
  const [lost, near, far] = [cluster.leader, ...cluster.followers];
  cluster.fabric.setBlocked(near.host, lost.host, true);
  cluster.fabric.setBlocked(lost.host, near.host, true);
  old.send(...create('/old'));
  for (const member of cluster.members) member.syncMs = 200;
  const client = resume(far);
  assert.deepEqual(client.takeSummary(), [welcome]);
  client.send(...create('/new'));
  cluster.advance(5);
  cluster.fabric.cutAllOf(lost.host);
  cluster.crash([lost], 'kill');
  for (const member of cluster.members) member.syncMs = 0;
  cluster.fabric.heal();
  cluster.advance(1000);
  assert.deepEqual([client.isClosed, client.takeSummary()], [true, []]);
  // The quorum that has confirmed the move has brought it into the next epoch.
  assert.equal(old.isClosed, true);
  const next = resume(far);
  for (const path of ['/old', '/new'])
    assert.equal(next.call(...exists(path)).err, ErrorCode.noNode);
});

test('a learner that would run requests at once gets its answer only after the commit', () => {
  const { cluster, old, resume } = slowCluster({ javaIds: [1] }, leader);
  assert.equal(cluster.member(1).role, 'following');
  old.send(...create('/pending'));
  cluster.advance(20);
  const client = resume(cluster.member(1));
  client.send(...exists('/pending'));
  cluster.advance(syncMs / 2);
  assert.deepEqual(client.takeSummary(), []);
  cluster.until(() => client.received.length > 1);
  assert.deepEqual(client.takeSummary(), [welcome, '#1']);
});

test('an upgraded session resumes without a disk once its upgrade is committed', () => {
  const ensemble = () => ({ localSessionsEnabled: true, localSessionsUpgradingEnabled: true });
  const { cluster, old, resume } = slowCluster({ ensemble });
  for (const member of cluster.members) member.syncMs = 500;
  old.send(...ephemeral('/own'));
  cluster.advance(20);
  const early = resume(follower(cluster));
  cluster.advance(250);
  assert.deepEqual(early.takeSummary(), []);
  cluster.until(() => early.received.length > 0);
  assert.deepEqual(early.takeSummary(), [welcome]);
  const client = resume(cluster.leader);
  assert.deepEqual(client.takeSummary(), [welcome]);
  client.send(...exists('/own'));
  assert.deepEqual(pingUntil(cluster, client, 1), ['#1']);
});
