import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode, SpecialXid } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import {
  create,
  ephemeral,
  exists,
  getChildren,
  getData,
  onPath,
  readStrings,
  readText,
  reconfig,
  sequential,
  setData,
} from '../model/operations.ts';

type Client = ReturnType<ScriptedCluster['open']>;

function running(options: ScriptedClusterOptions = {}) {
  const cluster = new ScriptedCluster({ electionHoldMs: 2000, resetMs: 1, ...options }).start();
  const followers = cluster.members.filter(({ role }) => role === 'following');
  const [near, far] = followers as [EnsembleMember, EnsembleMember];
  return { cluster, leader: cluster.leader, near, far };
}

function open(cluster: ScriptedCluster, member: EnsembleMember, timeOut = 30_000): Client {
  const client = cluster.open(member, { timeOut });
  assert.deepEqual(client.takeSummary(), [`session ${timeOut}`]);
  return client;
}

/** Kills a member. Its packets that are blocked never arrive. */
function killWithPackets(cluster: ScriptedCluster, member: EnsembleMember): void {
  cluster.fabric.cutAllOf(member.host);
  member.crash('kill');
}

/** The reasons for which a member has closed connections in elections, with their numbers. */
function notKept({ replica }: EnsembleMember): Record<string, number> {
  const all = Object.entries(replica?.member?.counters.connectionsNotKept ?? {});
  return Object.fromEntries(all.filter(([, count]) => count > 0));
}

function rootOf(client: Client): string[] {
  const names = readStrings(client.call(...getChildren('/')).body);
  return names.filter((name) => name !== 'zookeeper').sort();
}

test('a write in the history is answered from it, and a lost one is submitted again', () => {
  const { cluster, leader, near, far } = running();
  const client = open(cluster, near);
  const watcher = open(cluster, far);
  client.call(...create('/a'));
  watcher.call(...getData('/a', true));
  // The first write reaches only the other follower, and the second not even the leader.
  cluster.fabric.setBlocked(leader.host, near.host, true);
  client.send(...sequential('/s'));
  cluster.advance(20);
  cluster.fabric.setBlocked(near.host, leader.host, true);
  client.send(...getData('/a'));
  client.send(...setData('/a', 'new'));
  client.send(...getData('/a'));
  client.send(...sequential('/s'));
  cluster.advance(20);
  killWithPackets(cluster, leader);
  cluster.fabric.heal();
  cluster.advance(500);
  const replies = client.take().flatMap((each) => (each.kind === 'reply' ? [each.reply] : []));
  assert.deepEqual(
    replies.map(({ xid, err }) => [xid, err]),
    [2, 3, 4, 5, 6].map((xid) => [xid, 0]),
  );
  const values = [replies[1], replies[3]].map((reply) => reply && readText(reply.body));
  assert.deepEqual(values, ['x', 'new']);
  assert.deepEqual(rootOf(client), ['a', 's0000000001', 's0000000002']);
  assert.deepEqual(watcher.takeSummary(), ['event 3 /a']);
  assert.equal(near.replica?.member?.counters.connectionsKept, 1);
});

test('the events of the synchronisation come before the replies to later requests', () => {
  const { cluster, leader, near, far } = running();
  const watcher = open(cluster, near);
  watcher.call(...exists('/a', true));
  const writer = open(cluster, far);
  cluster.fabric.setBlocked(leader.host, near.host, true);
  assert.equal(writer.call(...create('/a')).err, ErrorCode.ok);
  killWithPackets(cluster, leader);
  cluster.fabric.heal();
  cluster.until(() => near.role === 'looking');
  watcher.send(...exists('/a'));
  cluster.advance(500);
  assert.deepEqual(watcher.takeSummary(), ['event 1 /a', '#2']);
});

test('writes with the same xid take effect once each, and a sync between them keeps its place', () => {
  const { cluster, leader, near } = running();
  const client = open(cluster, near);
  cluster.fabric.setBlocked(leader.host, near.host, true);
  client.send(...sequential('/s'), 7);
  client.send(...onPath(OpCode.sync, '/'), 8);
  client.send(...sequential('/s'), 7);
  cluster.advance(20);
  cluster.fabric.setBlocked(near.host, leader.host, true);
  client.send(...onPath(OpCode.sync, '/'), 9);
  client.send(...sequential('/s'), 7);
  cluster.advance(20);
  killWithPackets(cluster, leader);
  cluster.fabric.heal();
  cluster.advance(500);
  assert.deepEqual(client.takeSummary(), ['#7', '#8', '#7', '#9', '#7']);
  assert.equal(rootOf(client).length, 3);
});

test('a minority answers nothing, not even pings, and closes each connection in its time', () => {
  const { cluster, leader, near, far } = running({ electionHoldMs: 3500 });
  const short = open(cluster, near, 4500);
  const long = open(cluster, near);
  // Two thirds of a session count from the start of the lease.
  const { lease } = near.replica?.member?.context ?? assert.fail();
  cluster.advanceTicks(1);
  const before = lease.startMs;
  cluster.until(() => lease.startMs > before);
  far.crash('kill');
  leader.crash('kill');
  cluster.until(() => near.role === 'looking');
  for (const client of [short, long]) client.send(OpCode.ping, () => {}, SpecialXid.ping);
  cluster.advance(lease.startMs + 2995 - cluster.clock.monotonicMs());
  assert.deepEqual([short.isClosed, long.isClosed], [false, false]);
  cluster.advance(20);
  assert.deepEqual([short.isClosed, long.isClosed], [true, false]);
  const late = cluster.open(near, { timeOut: 4500 });
  assert.equal(late.isClosed, false, 'a handshake waits for a round');
  cluster.advance(500);
  assert.deepEqual([long.isClosed, late.isClosed, late.takeSummary()], [true, true, []]);
  assert.deepEqual([short.takeSummary(), long.takeSummary()], [[], []]);
  assert.deepEqual(notKept(near), { timeout: 2 });
});

test('a proposal that is cut from the history is neither answered nor reported, but submitted again', () => {
  const { cluster, leader, near } = running({ voters: 5 });
  const client = open(cluster, near);
  client.call(...exists('/a', true));
  const lostEpoch = leader.epoch;
  const others = cluster.members.filter((each) => each !== leader && each !== near);
  for (const { host } of others) cluster.fabric.setBlocked(leader.host, host, true);
  client.send(...create('/a'));
  cluster.advance(20);
  cluster.isolate(near);
  killWithPackets(cluster, leader);
  cluster.until(() => others.every(({ isServing, epoch }) => isServing && epoch > lostEpoch));
  assert.equal(open(cluster, cluster.leader).call(...create('/a')).err, ErrorCode.ok);
  assert.deepEqual(client.takeSummary(), []);
  cluster.fabric.heal();
  cluster.until(() => near.isServing);
  cluster.advance(20);
  const outcomes = client
    .take()
    .map((each) => (each.kind === 'reply' ? each.reply.err : each.kind));
  assert.deepEqual([client.isClosed, outcomes], [false, ['event', ErrorCode.nodeExists]]);
  assert.deepEqual(notKept(near), {});
});

for (const isNoticed of [false, true]) {
  const when = isNoticed ? 'its member has seen' : 'only the old leader has seen';
  test(`the write of a connection is dropped after a move that ${when}`, () => {
    const { cluster, leader, near, far } = running();
    const old = open(cluster, near);
    cluster.fabric.setBlocked(near.host, leader.host, true);
    cluster.fabric.setBlocked(leader.host, near.host, !isNoticed);
    old.send(...create('/late'));
    cluster.advance(20);
    // The client gives up, its FIN is lost, and it finds that the write has not happened.
    const moved = cluster.open(far, { session: old.session });
    assert.equal(moved.call(...exists('/late')).err, ErrorCode.noNode);
    killWithPackets(cluster, leader);
    cluster.fabric.heal();
    cluster.advance(500);
    assert.deepEqual([old.isClosed, moved.isClosed], [true, false]);
    assert.deepEqual(rootOf(moved), []);
    assert.deepEqual(notKept(near), { session: 1 });
  });
}

test('a member that returns to the same leader closes its connections', () => {
  const { cluster, near } = running();
  const client = open(cluster, near);
  const epoch = near.epoch;
  cluster.fabric.setBlocked(cluster.leader.host, near.host, true);
  cluster.until(() => near.role === 'looking');
  cluster.fabric.heal();
  cluster.until(() => near.isServing);
  cluster.advance(20);
  assert.deepEqual([near.epoch, client.isClosed], [epoch, true]);
});

for (const [name, options] of [
  ['runs ZooKeeper', { javaIds: [3] }],
  ['has no hold', { ensemble: (id: number) => ({ electionHoldMs: id === 3 ? 0 : 2000 }) }],
] as const) {
  test(`connections are closed at once when the lost leader ${name}`, () => {
    const cluster = new ScriptedCluster({ electionHoldMs: 2000, resetMs: 1, ...options });
    if ('javaIds' in options) cluster.member(3).java = behaveLikeJava;
    const { leader } = cluster.start();
    assert.equal(leader.id, 3);
    const client = open(cluster, cluster.member(1));
    leader.crash('kill');
    cluster.advance(5);
    assert.equal(client.isClosed, true);
    assert.deepEqual(notKept(cluster.member(1)), { leader: 1 });
  });
}

/** Lets a client of each member write all the time, and checks that none notices `change`. */
function assertUnnoticed(cluster: ScriptedCluster, change: () => void): void {
  const clients = cluster.members.map((member) => open(cluster, member));
  const rounds = 60;
  for (let round = 0; round < rounds; round++) {
    if (round === 20) change();
    for (const client of clients) client.send(...sequential('/s'));
    for (const client of clients) client.send(...exists('/'));
    cluster.advance(1);
  }
  cluster.advance(1500);
  const expected = Array.from({ length: 2 * rounds }, (_, i) => `#${i + 1}`);
  for (const client of clients) assert.deepEqual(client.takeSummary(), expected);
  assert.equal(rootOf(clients[0] as Client).length, rounds * clients.length);
}

for (const [name, options] of [
  ['voters and observers', { observers: 1 }],
  ['observers behind followers', { observers: 2, observerMasters: true }],
  ['local sessions', { localSessions: true }],
] as const) {
  test(`no client of ${name} notices that the leader steps down`, () => {
    const { cluster, leader, near } = running(options);
    assertUnnoticed(cluster, () => assert.equal(leader.replica?.member?.stepDown(near.id), null));
    assert.equal(cluster.leader, near);
  });
}

test('no client notices the rollover of zxids', () => {
  const { cluster, leader } = running({ epochTransactionsMax: 120 });
  const { epoch } = leader;
  assertUnnoticed(cluster, () => {});
  assert.ok(cluster.leader.epoch > epoch);
});

test('no client notices a reconfiguration that makes the leader an observer', () => {
  const { cluster, leader, near } = running({ config: { reconfigEnabled: true, skipAcl: true } });
  const admin = open(cluster, near);
  const joining = `server.${leader.id}=${leader.host}:2888:3888:observer;0.0.0.0:2181`;
  assertUnnoticed(cluster, () => {
    admin.send(...reconfig({ joining, leaving: null, newMembers: null, fromConfig: -1 }));
  });
  assert.deepEqual([admin.takeSummary(), leader.role], [['#1'], 'observing']);
});

test('a local session is upgraded once, although the leader dies in between', () => {
  const { cluster, leader, near } = running({ localSessions: true, localSessionsUpgrading: true });
  const client = open(cluster, near);
  // Without any transaction, the next leader would send a snapshot.
  client.call(...setData('/', 'x'));
  cluster.fabric.setBlocked(near.host, leader.host, true);
  client.send(...ephemeral('/e'));
  cluster.advance(20);
  killWithPackets(cluster, leader);
  cluster.fabric.heal();
  cluster.advance(500);
  assert.deepEqual(client.takeSummary(), ['#2']);
  client.call(OpCode.closeSession);
  assert.deepEqual(rootOf(open(cluster, near)), []);
});

test('a stopping leader answers the writes of its clients, and names its successor', () => {
  const { cluster, leader, near } = running();
  const [own, other] = [open(cluster, leader), open(cluster, near)];
  own.send(...create('/a'));
  cluster.advance(1);
  let isStopped = false;
  leader.stop(() => {
    isStopped = true;
  });
  other.send(...create('/b'));
  cluster.advance(50);
  assert.deepEqual([isStopped, own.takeSummary(), own.isClosed], [true, ['#1'], true]);
  assert.deepEqual([other.takeSummary(), other.isClosed], [['#1'], false]);
  assert.match(cluster.notices.join('\n'), /looking handedOver/);
});

test('a leader reports no lost quorum when its followers leave during a handover', () => {
  const { cluster, leader, near } = running({ voters: 5, config: { tickTimeMs: 50 } });
  cluster.takeNotices();
  assert.equal(leader.replica?.member?.stepDown(near.id), null);
  cluster.until(() => near.role !== 'following', 50);
  // The leader does not learn that its successor has left too, and waits for more than syncLimit.
  cluster.fabric.setBlocked(near.host, leader.host, true);
  cluster.until(() => leader.role !== 'leading', 600);
  assert.match(cluster.notices.join('\n'), /looking steppedDown/);
});

test('a stopping leader keeps its clients across a tick until its successor serves', () => {
  for (let ms = 0; ms < 200; ms += 10) {
    const { cluster, leader, near, far } = running({
      diskLatencyMs: 10,
      config: { tickTimeMs: 200 },
    });
    const client = cluster.open(leader);
    cluster.advance(ms);
    leader.stop(() => {});
    cluster.until(() => client.isClosed, 600);
    assert.ok([near.role, far.role].includes('leading'), `after ${ms} ms`);
  }
});

test('a stopping member does not wait long for a leader that does not answer', () => {
  const { cluster, near } = running();
  const client = open(cluster, near);
  cluster.isolate(near);
  client.send(...create('/a'));
  cluster.advance(5);
  near.stop(() => {});
  cluster.until(() => !near.isUp, 600);
  assert.deepEqual(client.takeSummary(), []);
});

test('a leader refuses to step down without a successor, and goes on serving', () => {
  const { cluster, leader, near, far } = running({ observers: 1 });
  const client = open(cluster, leader);
  const stepDown = (member: EnsembleMember, to: number | null) => {
    return member.replica?.member?.stepDown(to);
  };
  assert.equal(stepDown(near, null), 'notLeader');
  far.crash('kill');
  cluster.advance(20);
  for (const to of [leader.id, far.id, 4, 99]) assert.equal(stepDown(leader, to), 'noSuccessor');
  assert.equal(client.call(...create('/a')).err, ErrorCode.ok);
  assert.equal(stepDown(leader, null), null);
  assert.equal(client.call(...create('/b')).err, ErrorCode.ok);
  assert.equal(cluster.leader, near);
});

test('if the successor does not get the proposals, the members elect a leader', () => {
  const { cluster, leader, near, far } = running();
  const client = open(cluster, far);
  cluster.fabric.setBlocked(leader.host, near.host, true);
  client.call(...create('/a'));
  assert.equal(leader.replica?.member?.stepDown(near.id), null);
  assert.equal(client.call(...create('/b')).err, ErrorCode.ok);
  assert.notEqual(cluster.leader, near);
});

test('a follower that is cut off does not become the successor', () => {
  for (const index of [0, 1, 2, 3]) {
    const { cluster, leader } = running({ voters: 5 });
    const client = open(cluster, leader);
    cluster.isolate(cluster.members.filter((each) => each !== leader)[index] as EnsembleMember);
    assert.equal(leader.replica?.member?.stepDown(null), null);
    client.send(...create('/a'));
    cluster.advance(50);
    assert.deepEqual([client.takeSummary(), leader.role], [['#1'], 'following']);
  }
});

test("an observer's held write does not follow its client's move to the observer's follower", () => {
  const afterStepDown = () => {
    const { cluster, leader } = running({ observers: 1, observerMasters: true, diskLatencyMs: 3 });
    const observer = cluster.first('observing');
    const old = cluster.open(observer);
    cluster.advance(50);
    const master = cluster.member(observer.replica?.member?.learnerMasterId ?? 0);
    cluster.fabric.setBlocked(observer.host, master.host, true);
    old.send(...create('/late'));
    cluster.advance(10);
    const { epoch } = leader;
    leader.replica?.member?.stepDown(null);
    cluster.advance(5);
    cluster.fabric.heal();
    return { cluster, observer, old, epoch };
  };
  const first = afterStepDown();
  let servesAfterMs = 0;
  for (; !first.observer.isServing || first.observer.epoch === first.epoch; servesAfterMs++) {
    first.cluster.advance(1);
  }
  const masterId = first.observer.replica?.member?.learnerMasterId ?? 0;
  const outcomes = new Set<number | undefined>();
  // The client moves at each moment around the one at which the observer submits the write again.
  for (let ms = servesAfterMs - 10; ms <= servesAfterMs + 2; ms++) {
    const { cluster, old } = afterStepDown();
    cluster.advance(ms);
    const moved = new ScriptedClient(cluster.server(cluster.member(masterId)));
    moved.sendHandshake({ session: old.session });
    const { err } = moved.call(...exists('/late'));
    cluster.advance(200);
    assert.equal(moved.call(...exists('/late')).err, err, `after ${ms} ms`);
    outcomes.add(err);
  }
  assert.deepEqual(outcomes, new Set([ErrorCode.noNode, ErrorCode.ok]));
});

test('the leaders of epochs without writes keep their clients, and warn of no lost learner', () => {
  const { cluster } = running();
  const clients = cluster.members.map((member) => open(cluster, member));
  cluster.takeNotices();
  for (const id of [1, 2, 3, 1, 3]) {
    assert.equal(cluster.leader.replica?.member?.stepDown(id), null);
    cluster.advance(100);
    assert.equal(cluster.leader.id, id);
  }
  for (const client of clients) assert.equal(client.call(...sequential('/s')).err, ErrorCode.ok);
  assert.doesNotMatch(cluster.notices.join('\n'), /SNAP|learner lost/);
});
