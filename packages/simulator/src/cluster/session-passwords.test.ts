import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defaultReplicaConfig,
  formatRules,
  passwordBytes,
  rulesPath,
  rulesRoot,
  sessionSecretFile,
  writePublicPassword,
} from '@meerkat/engine';
import { type ConnectResponse, ErrorCode, Secret, SpecialXid, utf8 } from '@meerkat/protocol';
import { SeededRandom } from '@meerkat/world';
import {
  ScriptedCluster,
  type ScriptedClusterOptions,
  withModel,
} from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { auth, create, exists } from '../model/operations.ts';
import { credentials, digestId } from '../model/random-requests.ts';
import { ackEpoch, HostilePeer, hello } from '../testing/hostile-peer.ts';

const timeOut = 20_000;
const throughFollower = { observers: 1, ensemble: () => ({ observerMasterPort: 2191 }) };

/** What anybody can compute from the id of a session. */
function computed(session: ConnectResponse | null): ConnectResponse {
  assert.ok(session !== null);
  const passwd = new Uint8Array(passwordBytes);
  writePublicPassword(session.sessionIdHi, session.sessionIdLo, passwd, 0);
  return { ...session, passwd };
}

function isPublic(session: ConnectResponse | null): boolean {
  return computed(session).passwd?.join() === session?.passwd?.join();
}

function resumes(
  cluster: ScriptedCluster,
  member: EnsembleMember,
  session: ConnectResponse | null,
): boolean {
  return (cluster.open(member, { session, timeOut }).session?.timeOut ?? 0) > 0;
}

/** Stops a member, and starts the other program on its files. */
function replace(cluster: ScriptedCluster, member: EnsembleMember, by: 'zookeeper' | 'meerkat') {
  member.stop(() => {});
  cluster.until(() => !member.isUp);
  cluster.advance(1000);
  member.java = by === 'zookeeper' ? behaveLikeJava : null;
  cluster.world.start(member);
}

function assertNobodyComputes(cluster: ScriptedCluster): void {
  const sessions = [...(cluster.members[0]?.replica?.state.sessions.all() ?? [])];
  assert.ok(sessions.length > 0);
  for (const member of cluster.members) {
    for (const { idHi: sessionIdHi, idLo: sessionIdLo } of sessions) {
      const id = { protocolVersion: 0, timeOut, sessionIdHi, sessionIdLo, readOnly: false };
      assert.ok(!resumes(cluster, member, computed({ ...id, passwd: null })), member.host);
    }
  }
}

for (const [name, options] of Object.entries<ScriptedClusterOptions>({
  'a standalone server': { voters: 1 },
  'an ensemble': { observers: 1 },
  'an ensemble with an observer master': throughFollower,
})) {
  test(`in ${name}, a computed password neither takes a session nor disturbs it`, () => {
    const cluster = new ScriptedCluster(options).start();
    const owners = cluster.members.map((member) => cluster.open(member, { timeOut }));
    assertNobodyComputes(cluster);
    for (const owner of owners) assert.equal(owner.call(...exists('/')).err, ErrorCode.ok);
  });

  test(`in ${name}, a secret password outlasts a power failure of all servers`, () => {
    const cluster = new ScriptedCluster(options).start();
    const owner = cluster.open(cluster.members.at(-1) as EnsembleMember, { timeOut });
    assert.equal(owner.call(...create('/a')).err, ErrorCode.ok);
    cluster.crash(cluster.members);
    cluster.start();
    assertNobodyComputes(cluster);
    for (const member of cluster.members) assert.ok(resumes(cluster, member, owner.session));
  });
}

for (const [name, disturb] of Object.entries<(cluster: ScriptedCluster) => void>({
  'a snapshot of an epoch without a write': (cluster) => {
    for (const { replica } of cluster.members) replica?.beginSnapshot();
    cluster.advance(1000);
  },
  'an epoch without a write': () => {},
})) {
  test(`a restart after ${name} opens no session to a computed password`, () => {
    const cluster = new ScriptedCluster().start();
    const owner = cluster.open(cluster.leader, { timeOut });
    assert.equal(owner.call(...create('/a')).err, ErrorCode.ok);
    cluster.crash(cluster.members);
    disturb(cluster.start());
    cluster.crash(cluster.members);
    assertNobodyComputes(cluster.start());
    assert.ok(resumes(cluster, cluster.leader, owner.session));
  });
}

test("the password of one session is no other's, and each of its bytes counts", () => {
  const cluster = new ScriptedCluster({ voters: 1 }).start();
  const member = cluster.member(1);
  const [one, other] = [1, 2].map(() => cluster.open(member).session as ConnectResponse);
  assert.ok(one?.passwd && other);
  const { passwd } = one;
  const changed = [...passwd.keys()].map((at) => passwd.map((byte, i) => byte ^ Number(i === at)));
  for (const wrong of [...changed, other.passwd, passwd.subarray(0, 15), new Uint8Array(0)])
    assert.equal(cluster.open(member, { session: { ...one, passwd: wrong } }).session?.timeOut, 0);
  assert.ok(resumes(cluster, member, one));
});

test('a new ensemble has secret passwords before its last member runs, which then takes them', () => {
  const cluster = new ScriptedCluster().start(1, 2);
  const owner = cluster.open(cluster.member(1), { timeOut });
  cluster.start(3);
  assertNobodyComputes(cluster);
  assert.ok(!owner.isClosed);
  assert.ok(resumes(cluster, cluster.member(3), owner.session));
});

for (const [what, harm] of Object.entries<(cluster: ScriptedCluster, one: EnsembleMember) => void>({
  'an empty disk': (cluster, member) => cluster.wipe(member),
  'a damaged secret': (cluster, member) => {
    cluster.crash([member]);
    member.disk.place(`${member.snapshotDirectory}/${sessionSecretFile}`, utf8('{"sec'));
  },
})) {
  test(`a member with ${what} gets the secret of its leader`, () => {
    const cluster = new ScriptedCluster().start();
    const [member] = cluster.followers;
    const owner = cluster.open(cluster.leader, { timeOut });
    harm(cluster, member);
    cluster.start();
    assertNobodyComputes(cluster);
    assert.ok(resumes(cluster, member, owner.session));
  });
}

test('a damaged secret opens no session to a computed password', () => {
  const cluster = new ScriptedCluster({ voters: 1 }).start();
  const member = cluster.member(1);
  cluster.open(member, { timeOut });
  cluster.crash([member], 'kill');
  member.disk.place(`${member.snapshotDirectory}/${sessionSecretFile}`, utf8('{"sec'));
  cluster.start();
  assertNobodyComputes(cluster);
});

test('the damaged chains of members open no session to a computed password', () => {
  const cluster = new ScriptedCluster().start();
  const owner = cluster.open(cluster.leader, { timeOut });
  assert.equal(owner.call(...create('/a')).err, ErrorCode.ok);
  cluster.crash(cluster.members, 'kill');
  for (const { disk, snapshotDirectory } of cluster.members) {
    const path = `${snapshotDirectory}/chain`;
    disk.corrupt(path, disk.sizeBytes(path) - 2, 0x78);
  }
  assertNobodyComputes(cluster.start());
  assert.ok(resumes(cluster, cluster.leader, owner.session));
});

test('the secret that a removed member knows ends, and the sessions go on', () => {
  const { digestAuth } = defaultReplicaConfig;
  const config = { digestAuth: { ...digestAuth, superDigest: new Secret(digestId) } };
  const cluster = new ScriptedCluster({ config }).start();
  const [member] = cluster.followers;
  const owner = cluster.open(member, { timeOut });
  const data = formatRules([{ kind: 'block', client: 'member:4' }]);
  owner.call(...auth('digest', credentials), SpecialXid.auth);
  for (const operation of [create(rulesRoot), create(rulesPath, { data })])
    assert.equal(owner.call(...operation).err, ErrorCode.ok);
  cluster.until(() => owner.isClosed, 3 * cluster.tickTimeMs);
  // The change outlasts its leader.
  cluster.crash(cluster.members, 'kill');
  cluster.start();
  assertNobodyComputes(cluster);
  const { session } = cluster.open(member, { session: owner.session, timeOut });
  for (let i = 0; i < 3; i++) {
    cluster.advance(timeOut / 2);
    assert.ok(resumes(cluster, member, session));
  }
  for (const each of cluster.members) assert.ok(!resumes(cluster, each, owner.session));
  const last = cluster.open(member, { session, timeOut });
  cluster.advanceTicks(3);
  assert.deepEqual([last.isClosed, last.session?.passwd], [false, session?.passwd]);
});

test('a local session can return to its member for its new password', () => {
  const cluster = new ScriptedCluster({ javaIds: [1], localSessions: true }).start();
  const member = cluster.member(2);
  const owner = cluster.open(member, { timeOut });
  replace(cluster, cluster.member(1), 'meerkat');
  cluster.until(() => owner.isClosed);
  cluster.advance(timeOut / 4);
  const { session } = cluster.open(member, { session: owner.session, timeOut });
  assert.ok(session?.timeOut === timeOut && !isPublic(session));
});

test('a member that runs ZooKeeper serves only when the clients have its passwords', () => {
  const cluster = new ScriptedCluster().start();
  const [replaced, other] = cluster.followers;
  const owner = cluster.open(other, { timeOut });
  replace(cluster, replaced, 'zookeeper');
  cluster.until(() => owner.isClosed);
  cluster.advance(10_000);
  assert.ok(!replaced.isServing);
  const { session } = cluster.open(other, { session: owner.session, timeOut });
  assert.ok(isPublic(session));
  assert.ok(cluster.until(() => replaced.isServing) < 2 * cluster.tickTimeMs + 2000);
  assert.ok(resumes(cluster, replaced, session));
});

function handOver(cluster: ScriptedCluster): void {
  const { leader } = cluster;
  assert.equal(leader.replica?.member?.stepDown(null), null);
  cluster.until(() => leader.role === 'following');
}

/** Cuts the members off from each other until the leader gives up. */
function outage(cluster: ScriptedCluster): void {
  const { leader } = cluster;
  for (const member of cluster.members) cluster.isolate(member);
  cluster.until(() => leader.role === 'looking');
  cluster.fabric.heal();
  cluster.untilServing(cluster.members.filter(({ isVoter }) => isVoter));
}

/** Ways to end a leadership, and to wait for the next one. */
const elections: Record<string, (cluster: ScriptedCluster) => void> = {
  handovers: handOver,
  'crashes of the leader': (cluster) => {
    const { leader } = cluster;
    cluster.crash([leader], 'kill');
    cluster.until(() => cluster.world.leader !== undefined);
    cluster.start(leader);
  },
  'outages of the network': outage,
};

/**
 * Lets each leader serve for a tick. Returns the sum of these ticks until `isSo` is true, ms. The
 * members also serve for a part of each `elect`.
 */
function servedUntil(
  cluster: ScriptedCluster,
  elect: (cluster: ScriptedCluster) => void,
  isSo: () => boolean,
): number {
  for (let servedMs = cluster.tickTimeMs; ; servedMs += cluster.tickTimeMs) {
    cluster.advanceTicks(1);
    if (isSo()) return servedMs;
    assert.ok(servedMs < 2 * timeOut, 'the change of the passwords ends');
    elect(cluster);
  }
}

for (const [name, elect] of Object.entries(elections)) {
  test(`${name} in quick succession keep no member that runs ZooKeeper out`, () => {
    const cluster = new ScriptedCluster({ observers: 1, resetMs: 1 }).start();
    const observer = cluster.member(4);
    // Its client never returns, and each election gives the session its whole timeout again.
    cluster.open(cluster.leader, { timeOut });
    replace(cluster, observer, 'zookeeper');
    assert.ok(servedUntil(cluster, elect, () => observer.isServing) > timeOut / 2);
  });

  test(`${name} in quick succession keep no computed password valid`, () => {
    const cluster = new ScriptedCluster({ observers: 1, javaIds: [4], resetMs: 1 }).start();
    assert.equal(cluster.open(cluster.leader, { timeOut }).call(...create('/a')).err, ErrorCode.ok);
    replace(cluster, cluster.member(4), 'meerkat');
    const hasEnded = (): boolean => {
      const state = cluster.leader.replica?.state.passwords.state;
      return state?.isPublic === false && !state.isChanging;
    };
    assert.ok(servedUntil(cluster, elect, hasEnded) > timeOut / 2);
    assertNobodyComputes(cluster.start());
  });
}

test('epochs that run out of zxids keep no member that runs ZooKeeper out', () => {
  const cluster = new ScriptedCluster({ observers: 1, epochTransactionsMax: 20 }).start();
  const observer = cluster.member(4);
  cluster.open(cluster.leader, { timeOut });
  replace(cluster, observer, 'zookeeper');
  const exhaust = (): void => {
    const { leader } = cluster;
    const { epoch } = leader;
    // Each session is a transaction.
    while (leader.isServing && leader.epoch === epoch) cluster.open(leader, { timeOut });
    cluster.untilServing(cluster.members.filter(({ isVoter }) => isVoter));
  };
  assert.ok(servedUntil(cluster, exhaust, () => observer.isServing) > timeOut / 2);
});

test('the time in which no leader has a quorum does not shorten a change of the passwords', () => {
  const cluster = new ScriptedCluster({ observers: 1, javaIds: [4] }).start();
  const owner = cluster.open(cluster.leader, { timeOut });
  assert.equal(owner.call(...create('/a')).err, ErrorCode.ok);
  replace(cluster, cluster.member(4), 'meerkat');
  cluster.until(() => owner.isClosed);
  for (let outages = 0; outages < 4; outages++) outage(cluster);
  assert.ok(resumes(cluster, cluster.leader, owner.session));
});

test('a member that runs ZooKeeper waits neither without sessions, nor if the quorum needs it', () => {
  for (const hasSession of [false, true]) {
    const cluster = new ScriptedCluster().start();
    const [replaced, other] = cluster.followers;
    if (hasSession) cluster.open(cluster.leader, { timeOut });
    replace(cluster, replaced, 'zookeeper');
    if (hasSession) {
      cluster.advance(1000);
      assert.ok(!replaced.isServing);
      cluster.crash([other], 'kill');
    }
    assert.ok(cluster.until(() => replaced.isServing) < 2 * cluster.tickTimeMs);
  }
});

test('an observer that runs ZooKeeper outside the configuration gets public passwords too', () => {
  const cluster = new ScriptedCluster({ ensemble: throughFollower.ensemble }).start();
  const [master] = cluster.followers;
  const owner = cluster.open(cluster.leader, { timeOut });
  const observer = new HostilePeer(cluster, 'observer');
  const epoch = ackEpoch(master.lastProcessedZxid, 0);
  observer.dialPort({ host: master.host, port: 2191 }, hello(8, { isObserver: true }), epoch);
  const hasHistory = (): boolean =>
    cluster.notices.some((text) => /observer 8 .* gets a/.test(text));
  cluster.until(() => owner.isClosed);
  assert.ok(!hasHistory());
  assert.ok(isPublic(cluster.open(master, { session: owner.session, timeOut }).session));
  cluster.until(hasHistory, 4 * cluster.tickTimeMs);
});

/** An ensemble with public passwords, for an observer of ZooKeeper outside its configuration. */
function withOutsider() {
  const cluster = new ScriptedCluster({ ensemble: throughFollower.ensemble, resetMs: 1 }).start();
  /** Lets the observer join through a follower. Returns how long it waits for its history, ms. */
  const join = (): number => {
    const [master] = cluster.followers;
    const epoch = ackEpoch(master.lastProcessedZxid, 0);
    cluster.takeNotices();
    const address = { host: master.host, port: 2191 };
    new HostilePeer(cluster, 'observer').dialPort(address, hello(8, { isObserver: true }), epoch);
    return cluster.until(() => cluster.notices.some((text) => /observer 8 .* gets a/.test(text)));
  };
  join();
  assert.ok(isPublic(cluster.open(cluster.leader, { timeOut }).session));
  return { cluster, join };
}

for (const [name, elect] of Object.entries(elections)) {
  test(`${name} do not make an observer outside the configuration wait for passwords`, () => {
    const { cluster, join } = withOutsider();
    for (let count = 0; count < 3; count++) {
      elect(cluster);
      cluster.advanceTicks(1);
      assert.ok(join() < 100);
      cluster.advanceTicks(1);
    }
  });
}

test('passwords become secret after such an observer has left, in spite of elections', () => {
  const { cluster } = withOutsider();
  handOver(cluster);
  const isSecret = () => cluster.leader.replica?.state.passwords.state.isPublic === false;
  assert.ok(servedUntil(cluster, handOver, isSecret) < timeOut);
});

test('a restart of the member that runs ZooKeeper costs the other clients no connection', () => {
  const cluster = new ScriptedCluster({ ...withModel, javaIds: [1] }).start();
  const owner = cluster.open(cluster.leader, { timeOut: 40_000 });
  assert.ok(isPublic(owner.session));
  cluster.crash([cluster.member(1)], 'kill');
  cluster.advanceTicks(5);
  cluster.start();
  assert.ok(!owner.isClosed);
});

for (const hasVoted of [true, false]) {
  test(`a dead member that has ${hasVoted ? '' : 'never '}voted keeps no password public`, () => {
    const cluster = new ScriptedCluster({ javaIds: [1, 2, 3] }).start();
    const [dead, ...others] = cluster.members as [EnsembleMember, ...EnsembleMember[]];
    cluster.open(cluster.leader, { timeOut: 40_000 });
    if (!hasVoted) cluster.crash([dead], 'kill');
    for (const member of others) {
      replace(cluster, member, 'meerkat');
      cluster.untilServing(others);
    }
    if (hasVoted) cluster.crash([dead], 'kill');
    cluster.untilServing(others);
    const isNewPublic = () => isPublic(cluster.open(cluster.leader, { timeOut }).session);
    assert.ok(isNewPublic());
    cluster.advance(dead.config.maxSessionTimeoutMs + 2 * cluster.tickTimeMs);
    assert.ok(!isNewPublic());
    handOver(cluster);
    cluster.untilServing(others);
    assert.ok(!isNewPublic());
    cluster.start(dead);
    assert.ok(isNewPublic());
  });
}

test('while old sessions change their passwords, a new one is already protected', () => {
  const cluster = new ScriptedCluster({ javaIds: [1] }).start();
  const old = cluster.open(cluster.leader, { timeOut });
  replace(cluster, cluster.member(1), 'meerkat');
  cluster.untilServing();
  cluster.until(() => old.isClosed);
  const { session } = cluster.open(cluster.leader, { timeOut });
  for (const member of cluster.members) {
    assert.ok(!resumes(cluster, member, computed(session)));
    // As after an answer that was lost.
    assert.ok(resumes(cluster, member, old.session));
  }
});

test('a member closes few connections at a time for their passwords', () => {
  const cluster = new ScriptedCluster({ javaIds: [1] }).start();
  const server = cluster.server(cluster.leader);
  const clients = Array.from({ length: 150 }, () => cluster.open(cluster.leader, { timeOut }));
  replace(cluster, cluster.member(1), 'meerkat');
  cluster.until(() => clients.some(({ isClosed }) => isClosed));
  server.advance(900);
  assert.ok(clients.filter(({ isClosed }) => isClosed).length <= 100);
  server.advance(1000);
  assert.ok(clients.every(({ isClosed }) => isClosed));
});

test('publicSessionPasswords lets the sessions of a standalone server go back and return', () => {
  const cluster = new ScriptedCluster({ voters: 1 }).start();
  const member = cluster.member(1);
  let { session } = cluster.open(member, { timeOut });
  for (const publicSessionPasswords of [true, false]) {
    member.crash('kill');
    member.config = { ...member.config, publicSessionPasswords };
    cluster.start();
    ({ session } = cluster.open(member, { session, timeOut }));
    assert.equal(isPublic(session), publicSessionPasswords);
  }
  for (let i = 0; i < 3; i++) {
    cluster.advance(timeOut / 2);
    assert.ok(resumes(cluster, member, session));
  }
  assertNobodyComputes(cluster);
});

test('sessions that ZooKeeper has opened beside an old secret survive the return', () => {
  const cluster = new ScriptedCluster().start();
  assert.equal(cluster.open(cluster.leader).call(...create('/a')).err, ErrorCode.ok);
  const restartAll = (java: EnsembleMember['java']): void => {
    cluster.crash(cluster.members, 'kill');
    for (const member of cluster.members) member.java = java;
    cluster.start();
  };
  restartAll(behaveLikeJava);
  const { session } = cluster.open(cluster.leader, { timeOut });
  restartAll(null);
  const renewed = cluster.open(cluster.followers[0], { session, timeOut }).session;
  assert.ok(renewed?.timeOut === timeOut && !isPublic(renewed));
});

test('all sessions survive the way back and a new migration, in any order of the members', () => {
  for (let seed = 1; seed <= 4; seed++) {
    const random = new SeededRandom(seed);
    const shape = [{}, { observers: 1 }, throughFollower, { voters: 5 }][seed % 4];
    const electionHoldMs = random.percent(50) ? 5000 : 0;
    const cluster = new ScriptedCluster({ ...withModel, ...shape, seed, electionHoldMs }).start();
    const clients = [1, 2, 3].map((number) => cluster.client(number));
    const names = clients.map(({ record }) => record.name);
    for (const program of ['zookeeper', 'meerkat'] as const) {
      const left = [...cluster.members];
      while (left.length > 0) {
        replace(cluster, left.splice(random.below(left.length), 1)[0] as EnsembleMember, program);
        cluster.untilServing();
        cluster.advance(random.below(3000));
      }
    }
    cluster.advance(2 * timeOut);
    assertNobodyComputes(cluster);
    for (const [at, client] of clients.entries()) {
      assert.ok(client.isConnected && client.record.name === names[at], `seed ${seed}`);
      cluster.write(client, `after${at}-`);
    }
    cluster.finish();
  }
});
