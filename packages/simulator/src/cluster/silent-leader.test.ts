/** A quorum replaces a silent leader early, and nothing else does. `--harm` draws such faults. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import { electionPort, quorumPort } from '../members/ensemble-member.ts';
import { create, ephemeral, exists, multi } from '../model/operations.ts';

/** Member 3 leads, or member 5 of five. */
function started(options: ScriptedClusterOptions = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({ electionHoldMs: 2000, resetMs: 5, ...options }).start();
  cluster.advance(1200);
  assert.equal(cluster.leader.id, options.voters ?? 3);
  cluster.roles.length = 0;
  return cluster;
}

/** Lets the streams to a port swallow all bytes, if they are open by now. */
function forget({ fabric, clock }: ScriptedCluster, forgottenPort: number): void {
  const nowMs = clock.monotonicMs();
  fabric.obstacles = {
    onDial: () => 'open',
    onListen: () => null,
    passes: (_from, _to, port, _bytes, openedMs) => port !== forgottenPort || openedMs > nowMs,
  };
}

const isReplaced = (cluster: ScriptedCluster) => () =>
  cluster.member(1).isServing && cluster.member(1).epoch === 2;

for (const [where, id, options] of [
  ['a follower', 1, {}],
  ['one of four followers', 1, { voters: 5 }],
  ['an observer', 4, { observers: 1 }],
] as const) {
  test(`the shortest session of ${where} stays connected when the leader goes silent`, () => {
    const cluster = started(options);
    const client = cluster.open(cluster.member(id), { timeOut: 4000 });
    cluster.isolate(cluster.leader);
    client.take();
    client.send(...create('/during'));
    assert.ok(cluster.until(() => client.received.length > 0) < 2500);
    cluster.advance(1000);
    assert.equal(client.call(...exists('/during')).err, ErrorCode.ok);
    assert.match(cluster.notices.join('\n'), /^1: looking leaderSilentToQuorum/m);
  });
}

test('followers agree in time although a firewall has forgotten their election links', () => {
  const cluster = started();
  forget(cluster, electionPort);
  cluster.isolate(cluster.leader);
  assert.ok(cluster.until(isReplaced(cluster)) < 3000);
});

for (const earlierMs of [4000, 30_000]) {
  test(`a follower that has lost its leader ${earlierMs} ms earlier counts for the quorum`, () => {
    const cluster = started();
    cluster.fabric.setBlocked('host3', 'host1', true);
    cluster.advance(earlierMs);
    assert.deepEqual(
      cluster.roles.filter((role) => role !== '1 looking'),
      [],
    );
    cluster.isolate(cluster.leader);
    assert.ok(cluster.until(isReplaced(cluster)) < 3000);
  });
}

test('a leader that learns of its successor only from votes joins it, and keeps its clients', () => {
  const cluster = started();
  const { leader } = cluster;
  const client = cluster.open(leader, { timeOut: 4000 });
  forget(cluster, quorumPort);
  assert.ok(cluster.until(() => leader.role === 'following') < 2500);
  assert.equal(client.call(...create('/after')).err, ErrorCode.ok);
});

test('a follower that still hears a replaced leader joins the successor, and keeps its clients', () => {
  const cluster = started({ voters: 5 });
  const client = cluster.open(cluster.member(4), { timeOut: 10_000 });
  for (const host of ['host1', 'host2', 'host3']) {
    cluster.fabric.setBlocked(host, 'host5', true);
    cluster.fabric.setBlocked('host5', host, true);
  }
  assert.ok(cluster.until(() => cluster.member(4).epoch === 2) < 3000);
  assert.equal(client.call(...create('/after')).err, ErrorCode.ok);
});

test('followers that miss their leader in turns keep it', () => {
  const cluster = started();
  for (const host of ['host1', 'host2', 'host1']) {
    cluster.fabric.setBlocked('host3', host, true);
    cluster.advance(5000);
    cluster.fabric.heal();
  }
  assert.deepEqual(cluster.roles, []);
});

for (const [downMs, isOneAway] of [
  [1500, false],
  [4500, false],
  [3000, true],
] as const) {
  test(`after an outage of ${downMs} ms${isOneAway ? ' beside a voter without a leader' : ''}, followers wait as long again for their leader's packets`, () => {
    const cluster = started({ voters: 5 });
    cluster.fabric.setBlocked('host5', 'host1', isOneAway);
    cluster.advanceTicks(6);
    for (const member of cluster.members) cluster.isolate(member);
    cluster.advance(downMs);
    forget(cluster, quorumPort);
    cluster.fabric.heal();
    cluster.fabric.setBlocked('host5', 'host1', isOneAway);
    cluster.roles.length = 0;
    cluster.advance(downMs + 200);
    cluster.fabric.obstacles = null;
    cluster.fabric.heal();
    cluster.advanceTicks(6);
    assert.deepEqual(cluster.roles, isOneAway ? ['1 following'] : []);
  });
}

for (const [name, ids, pauseMs, options] of [
  ['of the leader for 1.4 s', [3], 1400, {}],
  ['of all members', [1, 2, 3], 30_000, {}],
  [
    'of the leader below leaderTimeoutMs',
    [3],
    4500,
    { ensemble: () => ({ leaderTimeoutMs: 6000 }) },
  ],
  ['of a leader whose voter runs ZooKeeper', [5], 8000, { voters: 5, javaIds: [1] }],
  ['of a leader whose observer runs ZooKeeper', [3], 8000, { observers: 1, javaIds: [4] }],
  [
    'of a leader whose follower serves an observer of ZooKeeper',
    [3],
    8000,
    { observers: 1, observerMasters: true, javaIds: [4] },
  ],
] as const) {
  test(`a pause ${name} causes no election`, () => {
    const cluster = started(options);
    for (const id of ids) cluster.member(id).pause(pauseMs);
    cluster.advance(pauseMs + 12_000);
    assert.deepEqual(cluster.roles, []);
  });
}

for (const [outcome, epoch] of [
  ['is replaced', 2],
  ['stays', 1],
] as const) {
  test(`a paused leader that ${outcome} answers the requests that have waited, each once`, () => {
    const cluster = started();
    const { leader } = cluster;
    const [writer, closer] = [cluster.open(leader), cluster.open(leader)];
    const other = cluster.open(cluster.member(1));
    assert.equal(closer.call(...ephemeral('/lock')).err, ErrorCode.ok);
    if (outcome === 'stays') cluster.crash([cluster.member(2)]);
    leader.pause(3000);
    for (const client of [writer, closer, other]) client.take();
    writer.send(...create('/own'));
    other.send(...create('/forwarded'));
    closer.send(OpCode.closeSession);
    cluster.advance(3200);
    const answers = [writer, closer, other].flatMap((client) => client.take());
    assert.deepEqual(
      answers.map((each) => each.kind === 'reply' && each.reply.err),
      [0, 0, 0],
    );
    assert.equal(writer.call(...exists('/lock')).err, ErrorCode.noNode);
    assert.equal(leader.epoch, epoch);
    cluster.crash(cluster.members.filter(({ isUp }) => isUp));
    assert.equal(
      cluster
        .start(2, 3)
        .open(leader)
        .call(...exists('/own')).err,
      ErrorCode.ok,
    );
  });
}

test('a leader that ends a large session is not taken for silent, but is afterwards', (t) => {
  const cluster = started();
  const { leader } = cluster;
  const client = cluster.open(leader);
  const { ephemerals } = leader.replica?.state.tree ?? assert.fail();
  const counting = t.mock.method(ephemerals, 'countOf', () => 250_000);
  client.send(OpCode.closeSession);
  cluster.until(() => counting.mock.callCount() > 0);
  leader.pause(6000);
  cluster.advance(7000);
  assert.deepEqual(cluster.roles, []);
  cluster.isolate(leader);
  assert.ok(cluster.until(isReplaced(cluster)) < 3000);
});

test('neither is one that prepares a large multi', () => {
  const cluster = started();
  const { leader } = cluster;
  const proposed = () => leader.replica?.member?.proposalSizes.max ?? 0;
  cluster.open(leader).send(...multi([create('/large', { data: new Uint8Array(300_000) })]));
  cluster.until(() => proposed() > 300_000);
  leader.pause(3000);
  cluster.advanceTicks(3);
  assert.deepEqual(cluster.roles, []);
});

test('a handover needs no election beside a voter that the leader does not reach', () => {
  const cluster = started();
  cluster.fabric.setBlocked('host3', 'host1', true);
  cluster.until(() => cluster.member(1).role === 'looking');
  // Its next vote reaches the successor before the former leader does.
  cluster.fabric.setSlow('host3', 'host2', 60);
  cluster.fabric.setSlow('host2', 'host1', 300);
  cluster.leader.replica?.member?.stepDown(2);
  cluster.advance(3000);
  assert.deepEqual(
    cluster.roles.filter((role) => role.startsWith('2')),
    ['2 looking', '2 leading'],
  );
});

test('a voter that still receives the history of a frozen leader counts for the quorum', () => {
  const cluster = started();
  const { leader } = cluster;
  cluster.crash([cluster.member(1)]);
  cluster.open(leader).call(...create('/large', { data: new Uint8Array(90_000) }));
  cluster.fabric.throttle(['host3'], ['host1'], 8, 100);
  cluster.member(1).start();
  cluster.advance(3000);
  assert.equal(cluster.member(1).replica?.member?.phase, 'synchronization');
  leader.pause(60_000);
  assert.ok(cluster.until(isReplaced(cluster)) < 3000);
});

test('one short pause of a distant leader causes no election, wherever in a round it begins', () => {
  for (let offsetMs = 0; offsetMs < 500; offsetMs += 100) {
    const cluster = new ScriptedCluster({ latencyMs: [100, 100], clients: 1 }).start();
    cluster.client(1, cluster.followers[0], 4000);
    cluster.advance(1200 + offsetMs);
    cluster.roles.length = 0;
    cluster.leader.pause(1450);
    cluster.advance(5000);
    assert.deepEqual(cluster.roles, []);
  }
});
