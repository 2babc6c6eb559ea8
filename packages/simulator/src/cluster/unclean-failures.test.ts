/** Failures that leave a member running. The seeds of `--liveness` combine them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultEnsembleLimits } from '@meerkat/engine';
import type { Obstacles } from '@meerkat/world';
import { filesOf, replaceFiles } from '../ensemble/data-files.ts';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import { electionPort, quorumPort } from '../members/ensemble-member.ts';
import { create, exists } from '../model/operations.ts';
import { autocreate, decide, served, start, write } from '../testing/wrong-disks.ts';

const syncLimitMs = 10_000;

/**
 * Member 3 leads, or member 5 of five. `initLimit` is ten minutes, so that nothing waits for it.
 */
function started(options: ScriptedClusterOptions = {}): ScriptedCluster {
  const ensemble = (id: number) => ({ initLimitTicks: 300, ...options.ensemble?.(id) });
  const cluster = new ScriptedCluster({ electionHoldMs: 2000, resetMs: 5, ...options, ensemble });
  write(cluster.start(), '/before');
  assert.equal(cluster.leader.id, options.voters ?? 3);
  return cluster;
}

function obstruct(cluster: ScriptedCluster, obstacles: Partial<Obstacles>): void {
  cluster.fabric.obstacles = {
    onDial: () => 'open',
    onListen: () => null,
    passes: () => true,
    ...obstacles,
  };
}

/** Waits until these members serve in a later epoch. */
function untilElected(cluster: ScriptedCluster, ids: readonly number[], withinMs: number): void {
  const members = ids.map((id) => cluster.member(id));
  const before = Math.max(...members.map(({ epoch }) => epoch));
  cluster.until(
    () => members.every(({ isServing, epoch }) => isServing && epoch > before),
    withinMs,
  );
}

test('members elect although a firewall has forgotten their idle election links', () => {
  const cluster = started();
  const forgottenMs = cluster.clock.monotonicMs();
  obstruct(cluster, {
    passes: (_from, _to, port, _bytes, openedMs) => port !== electionPort || openedMs > forgottenMs,
  });
  cluster.leader.crash('kill');
  untilElected(cluster, [1, 2], 1000);
  assert.deepEqual(served(cluster, '/before'), [1, 2]);
});

test('members that have waited long replace a forgotten link as soon as a candidate returns', () => {
  const cluster = started({ voters: 5 });
  cluster.crash(
    [3, 4, 5].map((id) => cluster.member(id)),
    'kill',
  );
  cluster.advance(20_100);
  const forgottenMs = cluster.clock.monotonicMs();
  obstruct(cluster, {
    passes: (_from, _to, port, _bytes, openedMs) =>
      port !== electionPort || openedMs >= forgottenMs,
  });
  cluster.world.start(cluster.member(3));
  untilElected(cluster, [1, 2, 3], 1000);
  assert.deepEqual(served(cluster, '/before'), [1, 2, 3]);
});

test('a proxy that accepts in the place of a leader that does not listen yet costs no election', () => {
  const cluster = started();
  obstruct(cluster, { onDial: () => 'proxied' });
  // Member 2 learns late that it is elected.
  cluster.leader.crash('kill');
  cluster.until(() => cluster.member(1).replica?.member?.phase === 'discovery');
  cluster.member(2).pause(50);
  untilElected(cluster, [1, 2], 500);
  assert.equal(cluster.roles.filter((role) => role === '1 looking').length, 1);
});

test('a member with a closed quorum port is elected once, and then backs off', () => {
  const cluster = started();
  obstruct(cluster, {
    onDial: (_from, to, port) => (to === 'host2' && port === quorumPort ? 'lost' : 'open'),
  });
  cluster.member(3).crash('kill');
  cluster.advance(100);
  assert.equal(cluster.member(1).replica?.member?.leaderId, 2);
  cluster.member(3).start();
  untilElected(cluster, [1, 2, 3], syncLimitMs / 2 + 1000);
  assert.equal(cluster.leader.id, 3);
});

test('a leader whose large packets are lost is not elected again, though its log is longer', () => {
  const cluster = started();
  const client = cluster.open(cluster.leader);
  obstruct(cluster, { passes: (from, _to, _port, bytes) => from !== 'host3' || bytes <= 1400 });
  client.send(...create('/large', { data: 'x'.repeat(4000) }));
  untilElected(cluster, [1, 2], syncLimitMs + 2000);
  assert.equal(cluster.leader.id, 2);
  // It follows once it has given up the padding of its handshake.
  cluster.until(() => cluster.member(3).role === 'following', 4 * syncLimitMs);
  assert.deepEqual([served(cluster, '/before'), served(cluster, '/large')], [[1, 2, 3], []]);
});

test('a candidate whose large packets are lost fails in the handshake, before it leads', () => {
  const cluster = started();
  obstruct(cluster, { passes: (from, _to, _port, bytes) => from !== 'host2' || bytes <= 1400 });
  cluster.member(3).crash('kill');
  cluster.advance(1000);
  cluster.member(3).start();
  untilElected(cluster, [1, 3], syncLimitMs + 2000);
  assert.ok(!cluster.roles.includes('2 leading'));
});

test('a voter with the history leaves a silent candidate that has lost its quorum', () => {
  const cluster = started({ voters: 4 });
  const [candidate, others] = [cluster.member(4), [1, 3].map((id) => cluster.member(id))];
  cluster.crash(cluster.members, 'kill');
  // Only member 2 gets the history.
  obstruct(cluster, {
    passes: (from, to, port) =>
      from !== 'host4' ||
      to === 'host2' ||
      port !== quorumPort ||
      candidate.replica?.member?.phase !== 'synchronization',
  });
  for (const member of cluster.members) cluster.world.start(member);
  cluster.until(() => candidate.replica?.member?.phase === 'synchronization');
  cluster.advance(100);
  assert.equal(cluster.member(2).replica?.member?.phase, 'synchronization');
  candidate.pause(2 * syncLimitMs);
  cluster.crash(others, 'kill');
  for (const member of others) cluster.world.start(member);
  untilElected(cluster, [1, 2, 3], 1000);
  assert.deepEqual(served(cluster, '/before'), [1, 2, 3]);
});

test('a member joins a leader whose other follower it cannot hear', () => {
  const cluster = started();
  cluster.member(1).crash('kill');
  cluster.fabric.setBlocked('host1', 'host2', true);
  cluster.fabric.setBlocked('host2', 'host1', true);
  cluster.member(1).start();
  cluster.until(() => cluster.member(1).role === 'following', 2000);
  assert.equal(cluster.leader.id, 3);
});

test('a follower gives the others time to leave a silent leader too, before it joins that again', () => {
  const cluster = started();
  const [member, forgottenMs] = [cluster.member(1), cluster.clock.monotonicMs()];
  obstruct(cluster, {
    passes: (_from, to, port, _bytes, openedMs) =>
      to !== 'host1' || port !== quorumPort || openedMs > forgottenMs,
  });
  cluster.until(() => member.role === 'looking');
  assert.ok(cluster.until(() => member.role === 'following') > 200);
  assert.equal(cluster.leader.id, 3);
});

test('a leader that has failed is elected again if no other running voter has its last commit', () => {
  const cluster = started();
  cluster.member(1).crash('kill');
  write(cluster, '/acknowledged');
  cluster.member(2).crash('kill');
  cluster.until(() => !cluster.member(3).isServing);
  cluster.member(1).start();
  untilElected(cluster, [1, 3], 1000);
  assert.equal(cluster.leader.id, 3);
  assert.deepEqual(served(cluster, '/acknowledged'), [1, 3]);
});

test('so is one that a voter with an empty disk needs as its witness', () => {
  const cluster = started({ config: autocreate });
  cluster.member(2).crash('kill');
  write(cluster, '/acknowledged');
  cluster.member(1).crash('kill');
  cluster.member(1).wipe();
  cluster.until(() => !cluster.member(3).isServing);
  for (const id of [1, 2]) cluster.member(id).start();
  untilElected(cluster, [1, 2, 3], syncLimitMs + 2000);
  assert.deepEqual(served(cluster, '/acknowledged'), [1, 2, 3]);
});

test('a failed leader does not back off from a quorum in which a disk was set back', () => {
  const cluster = started();
  cluster.member(2).crash('kill');
  const copy = filesOf(cluster.member(1));
  write(cluster, '/acknowledged');
  cluster.member(1).crash('kill');
  replaceFiles(cluster.member(1), copy);
  cluster.until(() => !cluster.member(3).isServing);
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/acknowledged'), [1, 2, 3]);
});

test('nor from a member with less history that has accepted a loss', () => {
  const cluster = started({ voters: 5 });
  cluster.member(4).crash('kill');
  write(cluster, '/acknowledged');
  for (const member of cluster.members.slice(0, 3)) {
    member.crash('kill');
    member.wipe();
  }
  cluster.until(() => !cluster.member(5).isServing);
  decide(cluster, 4, 'accept');
  start(cluster, 1, 2, 3, 4);
  assert.deepEqual(served(cluster, '/acknowledged'), [1, 2, 3, 4, 5]);
});

test('a member whose dials take a second joins again after a silent leader', () => {
  const cluster = started();
  const { fabric, clock } = cluster;
  const connect = fabric.connect.bind(fabric);
  fabric.connect = (...dial) => clock.after(1000, () => connect(...dial));
  cluster.isolate(cluster.member(1));
  cluster.until(() => !cluster.member(1).isServing);
  fabric.heal();
  cluster.until(() => cluster.member(1).isServing, syncLimitMs);
  assert.equal(cluster.leader.epoch, 1);
});

test('a candidate that hears only one of five voters does not keep the others from electing', () => {
  const cluster = started({ voters: 5 });
  for (const host of ['host1', 'host2']) {
    cluster.fabric.setBlocked('host4', host, true);
    cluster.fabric.setBlocked(host, 'host4', true);
  }
  cluster.member(5).crash('kill');
  untilElected(cluster, [1, 2, 3], syncLimitMs);
  assert.equal(cluster.leader.id, 3);
});

test('members whose small files take longer than syncLimit elect a leader within initLimit', () => {
  const cluster = started();
  cluster.leader.crash('kill');
  for (const id of [1, 2]) cluster.member(id).diskDelayMs = syncLimitMs + 1000;
  untilElected(cluster, [1, 2], 40 * syncLimitMs);
  assert.equal(cluster.members.filter(({ role }) => role === 'leading').length, 1);
});

test('an observer stays connected while the PINGs wait behind a burst on its slow link', () => {
  const cluster = started({ observers: 1 });
  const client = cluster.open(cluster.leader);
  let allowedBytes = 0;
  obstruct(cluster, {
    passes: (_from, to, port, bytes) => {
      if (to !== 'host4' || port !== quorumPort) return true;
      if (bytes > allowedBytes) return false;
      allowedBytes -= bytes;
      return true;
    },
  });
  for (let i = 0; i < 40; i++) client.call(...create(`/${i}`, { data: 'x'.repeat(5000) }));
  for (let ms = 0; ms < 3 * syncLimitMs; ms += 500) {
    allowedBytes += 4000;
    cluster.fabric.heal();
    cluster.advance(500);
  }
  assert.ok(!cluster.roles.includes('4 looking'), cluster.notices.join('\n'));
  assert.equal(cluster.member(4).lastProcessedZxid, cluster.leader.lastProcessedZxid);
});

test('a leader whose disk hangs hands over, and the clients of its followers stay connected', () => {
  const cluster = started();
  const client = cluster.open(cluster.member(1), { timeOut: 40_000 });
  cluster.leader.diskDelayMs = 1e7;
  assert.equal(client.call(...create('/without-the-leader')).err, 0);
  untilElected(cluster, [1, 2], syncLimitMs + 2000);
  assert.match(cluster.notices.join('\n'), /^1: looking handedOver/m);
  cluster.advance(1000);
  assert.match(cluster.notices.join('\n'), /^3: looking diskStuck/m);
  assert.equal(client.call(...exists('/without-the-leader')).err, 0);
});

test('no member collects more transactions for a hung disk than its limit', () => {
  const limits = { ...defaultEnsembleLimits, unloggedBytesMax: 50_000 };
  for (const id of [3, 4]) {
    const cluster = started({ observers: 1, ensemble: () => ({ limits }) });
    const client = cluster.open(cluster.member(1));
    cluster.member(id).diskDelayMs = 1e7;
    for (let i = 0; i < 50; i++) {
      client.send(...create(`/${i}`, { data: 'x'.repeat(5000) }));
      cluster.advance(100);
    }
    // The limit, and the writes of half a tick.
    assert.ok((cluster.member(id).replica?.log?.pendingBytes ?? 0) < 110_000);
    assert.equal(client.call(...exists('/49')).err, 0);
  }
});

test('a stopping leader closes its clients only when its successor serves', () => {
  const cluster = started();
  const old = cluster.leader;
  const client = cluster.open(old);
  cluster.member(1).diskDelayMs = cluster.member(2).diskDelayMs = 20;
  old.stop(() => {});
  cluster.until(() => client.isClosed, 500);
  assert.ok(cluster.members.some((each) => each !== old && each.role === 'leading'));
});

test("a follower whose dial has timed out with the system's code does not return to that leader at once", () => {
  const cluster = started({ ensemble: () => ({ redialDelayMs: 1 }) });
  obstruct(cluster, { onDial: (_from, _to, port) => (port === quorumPort ? 'ETIMEDOUT' : 'open') });
  cluster.crash([cluster.member(1)], 'kill');
  cluster.world.start(cluster.member(1));
  cluster.advance(500);
  assert.equal(cluster.notices.filter((line) => line.includes('leaderUnreachable 3')).length, 1);
});

for (const outcome of ['lost', 'ECONNREFUSED'] as const) {
  test(`all dials together take no longer than connectToLearnerMasterLimit: ${outcome}`, () => {
    const cluster = started({ ensemble: () => ({ connectLimitTicks: 1, redialDelayMs: 1500 }) });
    const member = cluster.member(1);
    obstruct(cluster, { onDial: (_from, _to, port) => (port === quorumPort ? outcome : 'open') });
    cluster.crash([member], 'kill');
    cluster.world.start(member);
    cluster.until(() => member.replica?.member?.phase === 'discovery');
    const tookMs = cluster.until(() => cluster.notices.join().includes('leaderUnreachable 3'));
    assert.equal(tookMs, cluster.tickTimeMs);
  });
}

test('a voter that pauses between its attempts to join does not delay an election', () => {
  const cluster = started();
  obstruct(cluster, {
    onDial: (_from, to, port) => (to === 'host3' && port === quorumPort ? 'ECONNREFUSED' : 'open'),
  });
  cluster.member(1).crash('kill');
  cluster.member(1).start();
  const failures = () => cluster.roles.filter((role) => role === '1 looking').length;
  cluster.until(() => failures() === 12, 120_000);
  cluster.leader.crash('kill');
  untilElected(cluster, [1, 2], 500);
});

test('a leader whose slow link is full from its start gives way in time', () => {
  const cluster = started();
  const slow = cluster.member(2);
  const client = cluster.open(slow);
  cluster.fabric.throttle(['host2'], ['host1', 'host3'], 50, 100);
  cluster.leader.replica?.member?.stepDown(2);
  cluster.until(() => slow.role === 'looking');
  client.send(...create('/large', { data: 'x'.repeat(400_000) }));
  cluster.until(() => slow.role === 'leading');
  const tookMs = cluster.until(() => slow.role === 'looking');
  assert.ok(tookMs < 0.9 * syncLimitMs, `${tookMs} ms`);
});

test('a failed leader votes for a candidate that lacks only its uncommitted proposals', () => {
  const cluster = started({ voters: 5 });
  const client = cluster.open(cluster.leader);
  cluster.crash([cluster.member(3), cluster.member(4)], 'kill');
  obstruct(cluster, { passes: (from, _to, _port, bytes) => from !== 'host5' || bytes <= 3000 });
  client.send(...create('/large', { data: 'x'.repeat(4000) }));
  untilElected(cluster, [1, 2, 5], syncLimitMs + 2000);
  assert.equal(cluster.leader.id, 2);
});
