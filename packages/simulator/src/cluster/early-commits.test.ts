/** The rules of `early-commits.ts`, one at a time. The seeds with `earlyCommits` combine them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatQuorumConfig } from '@meerkat/engine';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, exists, onPath } from '../model/operations.ts';
import { create as modelCreate } from '../model/plain-requests.ts';
import { join, withSpare } from '../testing/membership-steps.ts';
import { served } from '../testing/wrong-disks.ts';

const oneWayMs = 10;

function running(options: ScriptedClusterOptions = {}) {
  const settings = { earlyCommits: true, electionHoldMs: 2000, resetMs: 1, ...options };
  const cluster = new ScriptedCluster(settings).start();
  const [near, far] = cluster.followers;
  const open = (member: EnsembleMember) => {
    const client = cluster.open(member, { timeOut: 30_000 });
    cluster.advance(200);
    client.takeSummary();
    return client;
  };
  return { cluster, leader: cluster.leader, near, far, open };
}

/** Lets `near` commit /a, while the leader gets no acknowledgement. */
function withFollowerAhead(options: ScriptedClusterOptions = {}) {
  const world = running(options);
  const { cluster, leader, near, far, open } = world;
  const [writer, reader] = [open(leader), open(leader)];
  far.syncMs = 5000;
  cluster.fabric.setBlocked(near.host, leader.host, true);
  writer.send(...create('/a'));
  cluster.advance(50);
  assert.equal(near.lastProcessedZxid, leader.lastProcessedZxid + 1);
  return { ...world, writer, reader };
}

/** Returns the packets between members that a write of a follower's client waits for in a row. */
function tripsOfWrite(options: ScriptedClusterOptions): number {
  const { cluster, near, open } = running(options);
  const client = open(near);
  for (const { host: from } of cluster.members) {
    for (const { host: to } of cluster.members) cluster.fabric.setSlow(from, to, oneWayMs);
  }
  client.send(...create('/a'));
  const tookMs = cluster.until(() => client.received.length > 0);
  assert.deepEqual(client.takeSummary(), ['#1']);
  return Math.floor(tookMs / oneWayMs);
}

test("a follower's write takes one round trip with earlyCommits, and two without", () => {
  assert.equal(tripsOfWrite({}), 2);
  assert.equal(tripsOfWrite({ earlyCommits: false }), 4);
});

test('a follower without the key, or of five voters, waits for the COMMIT', () => {
  assert.equal(tripsOfWrite({ ensemble: (id) => ({ earlyCommits: id !== 1 }) }), 4);
  assert.equal(tripsOfWrite({ voters: 5 }), 4);
});

test("a slow disk of the leader delays no write of a follower's client", () => {
  const { cluster, leader, near, open } = running();
  const client = open(near);
  leader.syncMs = 5000;
  client.send(...create('/a'));
  cluster.advance(50);
  assert.deepEqual(client.takeSummary(), ['#1']);
});

test('a voter gets no offer until the leader has stored that it has joined', () => {
  const cluster = new ScriptedCluster({ earlyCommits: true, dbAutocreate: true }).start(2, 3);
  const [{ leader }, late] = [cluster, cluster.member(1)];
  const client = cluster.open(leader);
  client.takeSummary();
  cluster.member(2).syncMs = 5000;
  client.send(...create('/a'));
  cluster.advance(50);
  leader.syncMs = 1000;
  cluster.start(late);
  cluster.advance(100);
  assert.equal(late.lastProcessedZxid, leader.lastProcessedZxid);
  assert.deepEqual(client.takeSummary(), []);
  cluster.until(() => client.received.length > 0, 4000);
});

test('a write behind a sync is answered behind it, also if the first write is committed early', () => {
  const { cluster, near, open } = running();
  const client = open(near);
  client.send(...create('/a'));
  client.send(...onPath(OpCode.sync, '/'));
  client.send(...create('/b'));
  cluster.advance(100);
  assert.deepEqual(client.takeSummary(), ['#1', '#2', '#3']);
});

test('an ordinary read on the leader misses an early commit, and one after a sync sees it', () => {
  const { cluster, leader, near, reader } = withFollowerAhead();
  reader.send(...exists('/a'));
  reader.send(...onPath(OpCode.sync, '/'));
  reader.send(...exists('/a'));
  cluster.advance(50);
  assert.deepEqual(reader.takeSummary(), [`#1!${ErrorCode.noNode}`]);
  cluster.fabric.setBlocked(near.host, leader.host, false);
  cluster.advance(50);
  assert.deepEqual(reader.takeSummary(), ['#2', '#3']);
});

test('a linearizable read on the leader waits for a write that a follower has committed early', () => {
  const { cluster, leader, near, reader } = withFollowerAhead({ linearizableReads: true });
  reader.send(...exists('/a'));
  cluster.advance(50);
  assert.deepEqual(reader.takeSummary(), []);
  cluster.fabric.setBlocked(near.host, leader.host, false);
  cluster.advance(50);
  assert.deepEqual(reader.takeSummary(), ['#1']);
});

test('a follower that restarts keeps its early commit, and the leader commits it', () => {
  const { cluster, leader, near, writer } = withFollowerAhead();
  const { epoch } = leader;
  cluster.crash([near]);
  cluster.fabric.endFor(leader.host, near.host);
  cluster.fabric.setBlocked(near.host, leader.host, false);
  cluster.takeNotices();
  cluster.start(near);
  assert.match(cluster.takeNotices().join('\n'), /follower 1 at \S+ gets a DIFF/);
  assert.deepEqual([writer.takeSummary(), leader.epoch], [['#1'], epoch]);
});

test('a follower that has lost its disk gets its early commit back with its snapshot', () => {
  const { cluster, leader, near, far } = withFollowerAhead();
  cluster.wipe(near);
  cluster.fabric.endFor(leader.host, near.host);
  cluster.fabric.setBlocked(near.host, leader.host, false);
  cluster.world.start(near);
  cluster.until(() => near.lastProcessedZxid > 0);
  cluster.until(() => near.epoch === leader.epoch);
  cluster.crash(cluster.members);
  far.syncMs = 0;
  cluster.start(near, far);
  assert.deepEqual(served(cluster, '/a'), [near.id, far.id]);
});

test('a leader that steps down lets no follower cut its early commit', () => {
  const { cluster, leader, near, far } = withFollowerAhead();
  cluster.fabric.endFor(leader.host, near.host);
  cluster.fabric.endFor(near.host, leader.host);
  assert.equal(leader.replica?.member?.stepDown(null), null);
  cluster.fabric.setBlocked(near.host, leader.host, false);
  cluster.takeNotices();
  cluster.until(() => leader.role === 'looking');
  assert.doesNotMatch(cluster.takeNotices().join('\n'), /gets a/);
  far.syncMs = 0;
  cluster.untilServing();
  assert.deepEqual(served(cluster, '/a'), [1, 2, 3]);
});

test('a failed leader supports no candidate that lacks a write which it has offered', () => {
  const { cluster, leader, near, far, open } = running();
  const client = open(near);
  cluster.fabric.setBlocked(leader.host, far.host, true);
  client.send(...create('/a'));
  cluster.until(() => leader.replica?.member?.context.recent.outstandingCount === 1);
  cluster.fabric.setBlocked(near.host, leader.host, true);
  cluster.advance(50);
  assert.deepEqual(client.takeSummary(), ['#1']);
  cluster.crash([near]);
  cluster.until(() => leader.role === 'looking');
  cluster.fabric.heal();
  cluster.untilServing([leader, far]);
  assert.deepEqual(served(cluster, '/a'), [far.id, leader.id]);
});

test('an observer gets early commits from its master, and they survive the leader', () => {
  const { cluster, leader } = running({ observers: 1, observerMasters: true });
  const observer = cluster.first('observing');
  const master = cluster.member(observer.replica?.member?.learnerMasterId ?? 0);
  const [other] = cluster.followers.filter((each) => each !== master);
  const client = cluster.open(leader);
  cluster.advance(200);
  cluster.fabric.setBlocked(leader.host, other?.host ?? '', true);
  cluster.fabric.setBlocked(master.host, leader.host, true);
  client.send(...create('/a'));
  cluster.advance(50);
  assert.equal(observer.lastProcessedZxid, leader.lastProcessedZxid + 1);
  cluster.crash([leader]);
  cluster.until(() => cluster.world.leader !== undefined && observer.epoch > 1);
  cluster.untilServing([...cluster.others(leader), observer]);
  assert.deepEqual(served(cluster, '/a'), [1, 2, 4]);
});

/** Lets `near` commit a write that only the leader has too, and starts it again as an observer. */
function withRestartedObserver(isReconfigured: boolean) {
  const world = running({
    ...withSpare,
    spares: isReconfigured ? 1 : 0,
    observerMasters: true,
    // An observer master waits for the shorter of the two, and the leader for its quorum's disks.
    ensemble: (id) => ({ initLimitTicks: id === 1 ? 10 : 3, syncLimitTicks: 20 }),
  });
  const { cluster, leader, near, far } = world;
  if (isReconfigured) join(cluster, 'observer');
  const client = cluster.client(1, near, 30_000);
  const lines = formatQuorumConfig(contextOf(near).membership.current);
  far.syncMs = 8 * cluster.tickTimeMs;
  client.submit([modelCreate('/a')]);
  cluster.until(() => contextOf(leader).recent.outstandingCount === 1);
  cluster.fabric.setBlocked(near.host, leader.host, true);
  cluster.advance(50);
  assert.equal(client.successes, 1);
  const zxid = near.lastProcessedZxid;
  cluster.crash([near]);
  cluster.fabric.endFor(leader.host, near.host);
  cluster.fabric.setBlocked(near.host, leader.host, false);
  const edited = lines.replace(new RegExp(`(${near.host}:\\S+):participant`), '$1:observer');
  cluster.giveLines(near, edited);
  if (isReconfigured) near.files.write(near.disk, edited);
  cluster.world.start(near);
  return { ...world, zxid };
}

function contextOf({ replica }: EnsembleMember) {
  return replica?.member?.context ?? assert.fail('the member runs');
}

for (const when of ['', ' after a reconfiguration']) {
  test(`a follower that restarts as an observer${when} takes its early commit to the leader`, () => {
    const { cluster, leader, near, zxid } = withRestartedObserver(when !== '');
    cluster.untilServing([near]);
    assert.equal(near.replica?.member?.learnerMasterId, leader.id);
    assert.deepEqual([near.lastProcessedZxid, leader.lastProcessedZxid], [zxid, zxid]);
  });
}

test('an observer master lets a voter that observes wait until it has its early commit', () => {
  const { cluster, near, far, zxid } = withRestartedObserver(false);
  // ZooKeeper knows no former voters, and so connects to an observer master.
  contextOf(near).trust.isFormerVoter = () => false;
  cluster.untilServing([near]);
  assert.equal(near.replica?.member?.learnerMasterId, far.id);
  assert.equal(near.lastProcessedZxid, zxid);
});
