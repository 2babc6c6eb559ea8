/** A client is disconnected before its session expires, and keeps it if it can move. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, OpCode, SpecialXid } from '@meerkat/protocol';
import { ScriptedClient } from '@meerkat/world';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import { type EnsembleMember, observerMasterPort, quorumPort } from '../members/ensemble-member.ts';
import { ephemeral, exists, setData } from '../model/operations.ts';
import { write } from '../testing/wrong-disks.ts';

const stepMs = 20;

/** A client that holds `/lock`, and pings after each third of its timeout. */
class Holder {
  readonly cluster: ScriptedCluster;
  client: ReturnType<ScriptedCluster['open']>;
  readonly #timeoutMs: number;
  #pingedMs: number;

  constructor(cluster: ScriptedCluster, member: EnsembleMember, timeoutMs: number) {
    this.cluster = cluster;
    this.#timeoutMs = timeoutMs;
    this.client = cluster.open(member, { timeOut: timeoutMs });
    assert.equal(this.client.call(...ephemeral('/lock')).err, ErrorCode.ok);
    this.#pingedMs = cluster.clock.monotonicMs();
  }

  /** Whether any member has committed the end of the session. */
  get isExpired(): boolean {
    const { sessionIdHi, sessionIdLo } = this.client.session ?? assert.fail();
    return this.cluster.members.some(
      ({ isServing, replica }) =>
        isServing && !replica?.state.sessions.get(sessionIdHi, sessionIdLo),
    );
  }

  /** Pings until a condition is true, and returns for how long. */
  run(msMax: number, isOver = (): boolean => false): number {
    let ms = 0;
    for (; ms < msMax && !isOver(); ms += stepMs) {
      const nowMs = this.cluster.clock.monotonicMs();
      if (nowMs - this.#pingedMs >= this.#timeoutMs / 3 && !this.client.isClosed) {
        this.#pingedMs = nowMs;
        this.client.send(OpCode.ping, undefined, SpecialXid.ping);
      }
      this.cluster.advance(stepMs);
    }
    return ms;
  }

  moveTo(member: EnsembleMember): void {
    const { session } = this.client;
    this.client = this.cluster.open(member, { timeOut: this.#timeoutMs, session });
    assert.equal(this.client.session?.timeOut, this.#timeoutMs);
  }
}

/** Member 3 leads, or member 5 of five. */
function started(options: ScriptedClusterOptions = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({ resetMs: 5, ...options }).start();
  write(cluster, '/data');
  assert.equal(cluster.leader.id, options.voters ?? 3);
  cluster.roles.length = 0;
  return cluster;
}

function hostsOf(cluster: ScriptedCluster): string[] {
  return cluster.members.map(({ host }) => host);
}

const withMasters = { observers: 1, ensemble: () => ({ observerMasterPort }) };
const masterOf = (cluster: ScriptedCluster) =>
  cluster.member(cluster.member(4).replica?.member?.learnerMasterId ?? 0);

/** The member of the client, and the member that is cut off. */
const places = {
  'a follower': { options: {}, at: 1, cut: (cluster: ScriptedCluster) => cluster.member(1) },
  'an observer': {
    options: { observers: 1 },
    at: 4,
    cut: (cluster: ScriptedCluster) => cluster.member(4),
  },
  'an observer behind a follower': {
    options: withMasters,
    at: 4,
    cut: (cluster: ScriptedCluster) => cluster.member(4),
  },
  'an observer whose master is cut off': { options: withMasters, at: 4, cut: masterOf },
};

for (const [name, { options, at, cut }] of Object.entries(places)) {
  test(`a client of ${name} is disconnected a third of its timeout before its session expires`, () => {
    // The cut comes at any time between two pings and two reports.
    for (const beforeMs of [3000, 3400, 3800, 4200]) {
      const cluster = started(options);
      const holder = new Holder(cluster, cluster.member(at), 4000);
      holder.run(beforeMs);
      cluster.isolate(cut(cluster));
      assert.ok(holder.run(10_000, () => holder.client.isClosed) <= 2700);
      assert.ok(holder.run(10_000, () => holder.isExpired) >= 1300);
      assert.ok(holder.isExpired);
    }
  });
}

test('a timeout that is shorter than a tick has a lease too', () => {
  const cluster = started({ config: { minSessionTimeoutMs: 600 } });
  const holder = new Holder(cluster, cluster.member(1), 600);
  holder.run(10_000);
  assert.ok(!holder.client.isClosed);
  cluster.isolate(cluster.member(1));
  assert.ok(holder.run(10_000, () => holder.client.isClosed) <= 420);
  assert.ok(!holder.isExpired);
});

for (const at of [4, 5]) {
  test(`member ${at} of a minority with the leader disconnects its client before another leader expires it`, () => {
    const cluster = started({ voters: 5 });
    const holder = new Holder(cluster, cluster.member(at), 4000);
    holder.run(3000);
    for (const inner of ['host4', 'host5']) {
      for (const outer of ['host1', 'host2', 'host3']) {
        cluster.fabric.setBlocked(inner, outer, true);
        cluster.fabric.setBlocked(outer, inner, true);
        // The majority notices at once.
        cluster.fabric.endFor(outer, inner);
      }
    }
    holder.run(20_000, () => holder.client.isClosed);
    assert.equal(cluster.leader.id, 3);
    assert.ok(!holder.isExpired);
  });
}

test('a leader that sends but hears nothing proposes no expiry that the next one would commit', () => {
  const cluster = started();
  const holder = new Holder(cluster, cluster.member(1), 4000);
  holder.run(3000);
  for (const host of ['host1', 'host2']) cluster.fabric.setBlocked(host, 'host3', true);
  cluster.until(() => cluster.world.leader?.id === 2 && cluster.member(1).epoch === 2);
  cluster.untilServing([cluster.member(1)]);
  holder.moveTo(cluster.member(1));
  assert.equal(holder.client.call(...exists('/lock')).err, ErrorCode.ok);
});

for (const direction of ['to', 'from']) {
  test(`a burst on the link ${direction} the leader costs another client neither session nor connection`, () => {
    const cluster = started();
    const [slow, other] = [cluster.member(1), cluster.member(2)];
    const holder = new Holder(cluster, slow, 4000);
    const writer = cluster.open(direction === 'to' ? slow : other, { timeOut: 40_000 });
    const [from, to] = direction === 'to' ? [slow, cluster.leader] : [cluster.leader, slow];
    cluster.fabric.throttle([from.host], [to.host], 100, 100);
    for (let i = 0; i < 8; i++) writer.send(...setData('/data', new Uint8Array(100_000)));
    holder.run(20_000);
    assert.equal(writer.take().filter(({ kind }) => kind === 'reply').length, 8);
    assert.deepEqual([holder.client.isClosed, holder.isExpired], [false, false]);
  });
}

test('a session does not expire while its handshake waits behind a burst', () => {
  const cluster = started();
  const [slow, writer] = [cluster.member(1), cluster.open(cluster.leader, { timeOut: 40_000 })];
  cluster.fabric.throttle([cluster.leader.host], [slow.host], 100);
  writer.send(...setData('/data', new Uint8Array(800_000)));
  cluster.advance(20);
  const client = new ScriptedClient(cluster.server(slow));
  client.sendHandshake({ timeOut: 4000 });
  assert.ok(cluster.until(() => client.session !== null) > 7000);
  assert.equal(client.call(...ephemeral('/lock')).err, ErrorCode.ok);
});

for (const id of [1, 3]) {
  test(`a session does not expire while its client tries member ${id} again and again`, () => {
    const cluster = started({ electionHoldMs: 2000 });
    const holder = new Holder(cluster, cluster.member(2), 4000);
    holder.client.disconnect();
    // A handshake waits for a quorum, whose answers now take longer than an attempt.
    for (const { host: from } of cluster.members)
      for (const { host: to } of cluster.members) cluster.fabric.setSlow(from, to, 700);
    for (let attempts = 0; attempts < 12; attempts++) {
      const client = new ScriptedClient(cluster.server(cluster.member(id)));
      client.sendHandshake({ timeOut: 4000, session: holder.client.session });
      cluster.advance(1300);
      assert.equal(client.session, null);
      client.disconnect();
    }
    assert.ok(!holder.isExpired);
  });
}

test('a late handshake at another member leaves a client its time to move', () => {
  for (const beforeMs of [9000, 10_000, 11_000, 12_000]) {
    const cluster = started({ voters: 5 });
    const holder = new Holder(cluster, cluster.member(1), 12_000);
    cluster.fabric.setSlow('host3', 'host5', 500);
    const abandoned = new ScriptedClient(cluster.server(cluster.member(3)));
    abandoned.sendHandshake({ timeOut: 12_000, session: holder.client.session });
    cluster.advance(20);
    abandoned.disconnect();
    holder.moveTo(cluster.member(2));
    holder.run(beforeMs);
    cluster.isolate(cluster.member(2));
    holder.run(10_000, () => holder.client.isClosed);
    assert.ok(holder.run(10_000, () => holder.isExpired) >= 4000);
  }
});

test('all observers of a master get their leases, although TLS counts a write as unsent at first', () => {
  const cluster = started({ ...withMasters, observers: 4 });
  for (const { replica } of cluster.members) {
    const { peers } = replica?.member?.context ?? assert.fail();
    peers.unsentBytes = () => 100;
  }
  cluster.advanceTicks(10);
  for (const { id, replica } of cluster.members) {
    const ageMs = cluster.clock.monotonicMs() - (replica?.member?.context.lease.startMs ?? 0);
    assert.ok(ageMs >= 0 && ageMs < 1100, `${id}: ${ageMs} ms`);
  }
});

test('a leader keeps its clients through a burst to followers that run ZooKeeper', () => {
  const cluster = started({ javaIds: [1, 2] });
  const { leader } = cluster;
  const holder = new Holder(cluster, leader, 4000);
  const writer = cluster.open(leader, { timeOut: 40_000 });
  cluster.fabric.throttle([leader.host], hostsOf(cluster), 1400);
  for (let i = 0; i < 8; i++) writer.send(...setData('/data', new Uint8Array(500_000)));
  holder.run(10_000);
  assert.ok(!holder.client.isClosed);
});

test('a learner whose second stream fails to open dials again, and joins only once', () => {
  const cluster = new ScriptedCluster().start(2, 3);
  let dials = 0;
  cluster.fabric.obstacles = {
    onDial: (from, _to, port) =>
      from === 'host1' && port === quorumPort && ++dials === 2 ? 'EAI_AGAIN' : 'open',
    onListen: () => null,
    passes: () => true,
  };
  const holder = new Holder(cluster.start(1), cluster.member(1), 4000);
  holder.run(20_000);
  assert.deepEqual([dials, holder.client.isClosed], [3, false]);
  assert.match(cluster.notices.join('\n'), /dials its leader again for its second connection/);
});

test('a tiny minSessionTimeout causes twenty rounds a second, and delays no expiry', () => {
  const cluster = started({ config: { minSessionTimeoutMs: 1 } });
  assert.equal(cluster.leader.replica?.member?.context.timeouts.roundMs, 50);
  const holder = new Holder(cluster, cluster.member(1), 4000);
  for (const host of hostsOf(cluster)) cluster.fabric.setSlow(host, 'host3', 30);
  assert.ok(cluster.until(() => holder.isExpired) <= 4000 + 1.5 * cluster.tickTimeMs);
});

test('a client that disconnects right after a ping is still reported', () => {
  const cluster = started();
  const holder = new Holder(cluster, cluster.member(1), 10_000);
  cluster.advance(7300);
  holder.client.send(OpCode.ping, undefined, SpecialXid.ping);
  holder.client.disconnect();
  assert.ok(cluster.until(() => holder.isExpired) >= 10_000);
});

test('a silent session expires in time although its member reports', () => {
  const cluster = started();
  const holder = new Holder(cluster, cluster.member(1), 10_000);
  assert.ok(cluster.until(() => holder.isExpired) <= 10_000 + 1.5 * cluster.tickTimeMs);
});

for (const count of [1, 60]) {
  test(`a leader whose slow link has ${count} writes in front of the next one gives way`, () => {
    const cluster = started();
    const { leader } = cluster;
    const writer = cluster.open(leader, { timeOut: 40_000 });
    cluster.fabric.throttle([leader.host], hostsOf(cluster), 12, 500);
    for (let i = 0; i < count; i++)
      writer.send(...setData('/data', new Uint8Array(300_000 / count)));
    assert.ok(cluster.until(() => cluster.world.leader?.id === 2) <= 12_000);
  });
}

test('a leader on a slow link gives way to a follower that waits for its history', () => {
  const cluster = started();
  const { leader } = cluster;
  cluster.crash([cluster.member(1)]);
  cluster.advanceTicks(6);
  const writer = cluster.open(leader, { timeOut: 40_000 });
  cluster.fabric.throttle([leader.host], hostsOf(cluster), 12);
  writer.send(...setData('/data', new Uint8Array(300_000)));
  cluster.world.start(cluster.member(1));
  assert.ok(cluster.until(() => cluster.world.leader?.id === 2) <= 12_000);
});

test('a leader on a slow link gives way as soon as a voter returns that can replace it', () => {
  const cluster = started();
  const { leader } = cluster;
  cluster.crash([cluster.member(1)]);
  cluster.advanceTicks(6);
  const writer = cluster.open(leader, { timeOut: 40_000 });
  cluster.fabric.throttle([leader.host], hostsOf(cluster), 12);
  writer.send(...setData('/data', new Uint8Array(400_000)));
  cluster.advanceTicks(6);
  cluster.world.start(cluster.member(1));
  assert.ok(cluster.until(() => cluster.world.leader?.id === 2) <= 5000);
});

test('a leader on a slow link stays if no quorum exists without it', () => {
  const cluster = started();
  const { leader } = cluster;
  cluster.crash([cluster.member(1)]);
  cluster.advanceTicks(6);
  const writer = cluster.open(leader, { timeOut: 40_000 });
  cluster.fabric.throttle([leader.host], hostsOf(cluster), 12);
  writer.send(...setData('/data', new Uint8Array(300_000)));
  assert.ok(cluster.until(() => writer.received.length === 2) > 20_000);
  assert.deepEqual(cluster.roles, []);
});

test('a leader does not give way to a slow follower and one that has just died', () => {
  const cluster = started();
  const writer = cluster.open(cluster.leader, { timeOut: 40_000 });
  cluster.fabric.throttle(['host3'], ['host1'], 12);
  cluster.crash([cluster.member(2)]);
  writer.send(...setData('/data', new Uint8Array(200_000)));
  assert.ok(cluster.until(() => writer.received.length === 2) > 12_000);
  assert.deepEqual(cluster.roles, []);
});

test('a leader that commits at a high rate stays, however long the queue is', () => {
  const cluster = started();
  const { leader } = cluster;
  const writer = cluster.open(leader, { timeOut: 40_000 });
  cluster.fabric.throttle([leader.host], hostsOf(cluster), 1400);
  for (let i = 0; i < 20; i++) writer.send(...setData('/data', new Uint8Array(500_000)));
  assert.ok(cluster.until(() => writer.received.length === 21) > 12_000);
  assert.deepEqual(cluster.roles, []);
});

test('followers leave a leader that runs only for a moment between long pauses', () => {
  const cluster = started();
  const { leader } = cluster;
  for (let pauses = 0; pauses < 2; pauses++) {
    leader.pause(6000);
    cluster.advance(6001);
  }
  assert.equal(cluster.world.members[1]?.role, 'leading');
});

/** Lets a member run only for a moment between pauses. */
function throttle({ clock }: ScriptedCluster, member: EnsembleMember, pauseMs: number): void {
  const pause = (): void => {
    member.pause(pauseMs);
    clock.after(pauseMs + 1, pause);
  };
  pause();
}

for (const [timeoutMs, epoch] of [
  [4000, 2],
  [30_000, 1],
] as const) {
  test(`a leader that runs once a second is replaced only if a session needs that: ${timeoutMs} ms`, () => {
    const cluster = started({ electionHoldMs: 2000 });
    const holder = new Holder(cluster, cluster.member(1), timeoutMs);
    throttle(cluster, cluster.leader, 1100);
    holder.run(30_000);
    assert.deepEqual([cluster.member(1).epoch, holder.client.isClosed], [epoch, false]);
  });
}

test('a leader that hardly runs is replaced although leaderTimeoutMs is above syncLimit', () => {
  const cluster = started({ ensemble: () => ({ leaderTimeoutMs: 60_000 }) });
  throttle(cluster, cluster.leader, 4000);
  assert.ok(cluster.until(() => cluster.member(2).role === 'leading') <= 12_000);
});

test('a member that is joining a leader which hardly runs leaves it with its last follower', () => {
  for (const hasHistory of [false, true]) {
    const cluster = started();
    const { leader } = cluster;
    cluster.crash([cluster.member(1)]);
    cluster.advance(100);
    cluster.world.start(cluster.member(1));
    cluster.fabric.setSlow('host1', leader.host, 50);
    cluster.takeNotices();
    cluster.until(() => leader.replica?.member?.learners.some(({ sid }) => sid === 1) === true);
    if (hasHistory) cluster.until(() => cluster.notices.join().includes('follower 1 at'));
    throttle(cluster, leader, hasHistory ? 3000 : 5600);
    assert.ok(cluster.until(() => cluster.member(2).role === 'leading') <= 12_000);
  }
});

test('short pauses do not keep a leader that hears nothing', () => {
  const cluster = started();
  const { leader } = cluster;
  for (const host of hostsOf(cluster)) cluster.fabric.setBlocked(host, leader.host, true);
  throttle(cluster, leader, 568);
  assert.ok(cluster.until(() => leader.role === 'looking') <= 10_600);
});

test('a faulty candidate gets no more time because the lost leader has sent now and then', () => {
  const cluster = started({ voters: 5 });
  cluster.fabric.obstacles = {
    onDial: () => 'open',
    onListen: () => null,
    passes: (_from, to, _port, bytes) => to !== 'host4' || bytes < 1400,
  };
  throttle(cluster, cluster.leader, 6369);
  const tookMs = cluster.until(() => cluster.member(3).role === 'leading');
  assert.ok(tookMs <= 11_300, `${tookMs} ms`);
});

test('with leaderTimeoutMs=0, followers stay with a leader that pauses for less than syncLimit', () => {
  const cluster = started({ ensemble: () => ({ leaderTimeoutMs: 0 }) });
  cluster.leader.pause(8500);
  cluster.advance(30_000);
  assert.deepEqual(cluster.roles, []);
});

test('followers stay with a leader that runs, although round trips leave them no lease', () => {
  const cluster = started();
  for (const host of ['host1', 'host2']) cluster.fabric.setSlow(host, 'host3', 6000);
  cluster.advance(60_000);
  assert.deepEqual(cluster.roles, []);
});

test('a follower stays with a leader that hardly runs if no quorum exists without it', () => {
  const cluster = started();
  const { leader } = cluster;
  cluster.crash([cluster.member(1)]);
  cluster.advanceTicks(6);
  for (let pauses = 0; pauses < 15; pauses++) {
    leader.pause(4000);
    cluster.advance(4001);
  }
  assert.deepEqual(cluster.roles, []);
});

for (const id of [1, 3]) {
  test(`a session does not expire while member ${id} reads none of its pings, because of a burst`, () => {
    const cluster = started();
    const member = cluster.member(id);
    const holder = new Holder(cluster, member, 4000);
    const writer = cluster.open(member, { timeOut: 40_000 });
    if (member === cluster.leader) for (const each of cluster.members) each.diskDelayMs = 3500;
    else cluster.fabric.throttle([member.host], [cluster.leader.host], 100, 100);
    for (let i = 0; i < 1500; i++) writer.send(...setData('/data', new Uint8Array(1000)));
    holder.run(600);
    holder.client.send(...setData('/lock', new Uint8Array(1)));
    holder.run(9000, () => holder.isExpired || holder.client.isClosed);
    assert.ok(!holder.isExpired);
    assert.ok(!cluster.notices.some((line) => line.includes('expire')), cluster.notices.join());
  });
}

test('a session that reconnects to a follower with a longer timeout has that one', () => {
  const cluster = started();
  const first = cluster.open(cluster.member(1), { timeOut: 4000 });
  first.disconnect();
  const client = cluster.open(cluster.member(2), { timeOut: 30_000, session: first.session });
  for (let pings = 0; pings < 5; pings++) {
    cluster.advance(10_000);
    assert.equal(client.call(...exists('/data')).err, ErrorCode.ok);
  }
});

test('a late report of its previous member leaves a client its time to move', () => {
  const cluster = started({ voters: 5 });
  const holder = new Holder(cluster, cluster.member(1), 15_000);
  cluster.advance(2000);
  cluster.fabric.setSlow('host1', 'host5', 1100);
  holder.client.call(...exists('/'));
  holder.client.disconnect();
  holder.moveTo(cluster.member(2));
  cluster.advance(4900);
  cluster.fabric.setBlocked('host2', 'host5', true);
  holder.run(30_000, () => holder.client.isClosed);
  assert.ok(holder.run(30_000, () => holder.isExpired) >= 5000);
});

test('a follower with a lower minSessionTimeout than its leader keeps such clients', () => {
  const cluster = new ScriptedCluster({ resetMs: 5 });
  const follower = cluster.member(1);
  follower.config = { ...follower.config, minSessionTimeoutMs: 1000 };
  const holder = new Holder(cluster.start(), follower, 1000);
  holder.run(10_000);
  assert.ok(!holder.client.isClosed && !holder.isExpired);
});

/** Member 3 leads. Only `id` has the bounds `own`, and all others have `others`. */
function withBounds(id: number, own: object, others: object, options = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({ resetMs: 5, electionHoldMs: 2000, ...options });
  for (const member of cluster.members) {
    member.config = { ...member.config, ...(member.id === id ? own : others) };
  }
  return cluster.start();
}

const [long, short] = [{ maxSessionTimeoutMs: 60_000 }, { maxSessionTimeoutMs: 10_000 }];

for (const [where, id, options] of [
  ['a follower', 1, {}],
  ['an observer', 4, { observers: 1 }],
  ['an observer behind a follower', 4, { observers: 1, observerMasters: true }],
] as const) {
  test(`a session of ${where} has a timeout above its leader's maxSessionTimeout`, () => {
    const cluster = withBounds(id, long, short, options);
    const holder = new Holder(cluster, cluster.member(id), 60_000);
    const silentMs = cluster.until(() => holder.isExpired);
    assert.ok(silentMs >= 59_000 && silentMs <= 65_000, `${silentMs}`);
  });
}

test('a session keeps the longer timeout of the member that it has moved to, also in an election', () => {
  const cluster = withBounds(1, long, short);
  const holder = new Holder(cluster, cluster.member(2), 60_000);
  holder.moveTo(cluster.member(1));
  holder.run(45_000);
  cluster.leader.replica?.member?.stepDown(2);
  holder.run(45_000);
  assert.deepEqual(
    [cluster.leader.id, holder.client.isClosed, holder.isExpired],
    [2, false, false],
  );
});

test("a leader's higher minSessionTimeout does not keep the lock of a dead client", () => {
  const cluster = withBounds(1, {}, { minSessionTimeoutMs: 30_000 });
  const holder = new Holder(cluster, cluster.member(1), 4000);
  assert.ok(cluster.until(() => holder.isExpired) <= 8000);
});

test('a new leader with a higher minSessionTimeout keeps the short sessions of others', () => {
  for (let delayMs = 0; delayMs < 2000; delayMs += 100) {
    const cluster = withBounds(1, { minSessionTimeoutMs: 600 }, {});
    const holder = new Holder(cluster, cluster.member(1), 600);
    holder.run(delayMs);
    cluster.leader.replica?.member?.stepDown(2);
    holder.run(100, () => holder.client.isClosed);
    cluster.untilServing();
    if (holder.client.isClosed) holder.moveTo(cluster.member(1));
    holder.run(5000);
    assert.ok(!holder.isExpired, `after ${delayMs} ms`);
  }
});

test('the end of a session does not excuse the pause of a leader that has come before it', () => {
  const cluster = started();
  const { leader } = cluster;
  const closers = Array.from({ length: 3 }, () => cluster.open(leader));
  cluster.open(cluster.member(1), { timeOut: 4000 });
  throttle(cluster, leader, 1400);
  for (const closer of closers) {
    closer.send(OpCode.closeSession);
    cluster.advance(1401);
  }
  assert.equal(cluster.member(1).epoch, 2);
});

test('answers that have waited through a pause do not revive the lease of a leader', () => {
  const cluster = started();
  const client = cluster.open(cluster.leader, { timeOut: 4000 });
  throttle(cluster, cluster.leader, 1400);
  cluster.advance(2900);
  assert.equal(client.isClosed, true);
});

/** Sends the handshake of a holder's session, and does not wait for the answer. */
function returnTo(holder: Holder, member: EnsembleMember, timeOut: number) {
  const client = new ScriptedClient(holder.cluster.server(member));
  client.sendHandshake({ timeOut, session: holder.client.session });
  return client;
}

for (const [place, { options, at, cut }] of Object.entries(places)) {
  test(`a client that returns to ${place} without a lease is refused in time to move`, () => {
    const cluster = started({ ...options, tickTimeMs: 2000 });
    const holder = new Holder(cluster, cluster.member(at), 9000);
    holder.run(1000);
    cluster.isolate(cut(cluster));
    holder.run(9000, () => holder.client.isClosed);
    for (let attempt = 0; attempt < 2; attempt++) {
      const client = returnTo(holder, cluster.member(at), 9000);
      cluster.until(() => client.isClosed, 1000);
      assert.equal(client.session, null);
    }
    holder.moveTo(cluster.leader);
    holder.run(20_000);
    assert.equal(holder.isExpired, false);
  });
}

test('a leader without a lease refuses a returning client too', () => {
  const cluster = started({ tickTimeMs: 2000 });
  const { leader } = cluster;
  const holder = new Holder(cluster, leader, 4000);
  cluster.isolate(leader);
  holder.run(4000, () => holder.client.isClosed);
  const client = returnTo(holder, leader, 4000);
  cluster.until(() => client.isClosed, 1000);
  assert.ok(leader.isServing);
});

test('a handshake waits for a member that is cut off, while its lease covers that timeout', () => {
  const cluster = started({ tickTimeMs: 2000 });
  const holder = new Holder(cluster, cluster.member(2), 30_000);
  cluster.isolate(cluster.member(1));
  const client = returnTo(holder, cluster.member(1), 30_000);
  cluster.advance(6000);
  cluster.fabric.heal();
  cluster.until(() => client.session !== null, 3000);
  assert.equal(client.isClosed, false);
});

test('the handshake of a returning client waits behind a burst, while the lease is renewed', () => {
  const cluster = started({ tickTimeMs: 2000 });
  const holder = new Holder(cluster, cluster.member(2), 4000);
  const [slow, writer] = [cluster.member(1), cluster.open(cluster.leader, { timeOut: 40_000 })];
  cluster.fabric.throttle([cluster.leader.host], [slow.host], 100);
  writer.send(...setData('/data', new Uint8Array(800_000)));
  cluster.advance(20);
  const client = returnTo(holder, slow, 4000);
  assert.ok(cluster.until(() => client.session !== null || client.isClosed) > 7000);
  assert.equal(client.call(...exists('/lock')).err, ErrorCode.ok);
});

test('a handshake waits at a member that has just joined, and has had no lease yet', () => {
  const cluster = started({ tickTimeMs: 2000 });
  const [holder, member] = [new Holder(cluster, cluster.member(2), 9000), cluster.member(1)];
  cluster.crash([member], 'kill');
  holder.run(10_000);
  cluster.start(member);
  cluster.isolate(member);
  const client = returnTo(holder, member, 9000);
  cluster.advance(2000);
  cluster.fabric.heal();
  cluster.until(() => client.session !== null, 3000);
});
