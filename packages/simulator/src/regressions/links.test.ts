import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultEnsembleLimits, type EnsembleConfig, type EnsembleLimits } from '@meerkat/engine';
import { ErrorCode, OpCode } from '@meerkat/protocol';
import { ScriptedClient, type ScriptedConnection, SeededRandom } from '@meerkat/world';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, exists, multi, onPath } from '../model/operations.ts';
import { mutate } from '../testing/hostile-frames.ts';
import { requestCorpus } from '../testing/request-corpus.ts';

const sync = onPath(OpCode.sync, '/');

/** Three voters, an observer and the follower that it follows. */
function observed(limits: Partial<EnsembleLimits> = {}): {
  cluster: ScriptedCluster;
  observer: EnsembleMember;
  follower: EnsembleMember;
} {
  const ensemble = (): Partial<EnsembleConfig> => ({
    observerMasterPort: 2191,
    limits: { ...defaultEnsembleLimits, ...limits },
  });
  const cluster = new ScriptedCluster({ observers: 1, ensemble }).start();
  const observer = cluster.first('observing');
  const id = observer.replica?.member?.learnerMasterId ?? 0;
  return { cluster, observer, follower: cluster.member(id) };
}

/** No member has lost its link to another one. */
function assertNoLinkLost(cluster: ScriptedCluster): void {
  assert.deepEqual(
    cluster.notices.filter((text) => /learner lost|looking/.test(text)),
    [],
  );
}

test('a vote counts under the id of its sender, not under the id that was dialled', () => {
  const cluster = new ScriptedCluster({ voters: 5 });
  cluster.fabric.misdirect('host2', 'host1');
  for (const id of [1, 5]) cluster.member(id).start();
  for (let ms = 0; ms < 10_000; ms += 10) {
    cluster.advance(10);
    assert.equal(cluster.member(5).replica?.member?.phase, 'election');
  }
  assert.ok(cluster.notices.some((text) => text.includes('server 1 answers at host2:3888')));
  cluster.member(3).start();
  cluster.until(() => [1, 3, 5].every((id) => cluster.member(id).isServing), 2000);
});

test('a client that moves from an observer to its follower disconnects no other client', () => {
  const { cluster, observer, follower } = observed();
  cluster.notices.length = 0;
  const others = Array.from({ length: 5 }, () => cluster.open(observer));
  const client = cluster.open(observer);
  assert.equal(client.call(...create('/a')).err, ErrorCode.ok);
  // All kinds of requests are in flight when it moves.
  cluster.fabric.setSlow(observer.host, follower.host, 300);
  client.send(...create('/late'));
  client.send(...sync);
  client.send(...multi([create('/late2')]));
  client.send(OpCode.closeSession);
  for (const other of others) other.send(...create('/others/none'));
  cluster.advance(5);
  client.disconnect();
  const moved = cluster.open(follower, { session: client.session });
  assert.equal(moved.call(...create('/moved')).err, ErrorCode.ok);
  cluster.advance(1000);
  cluster.fabric.setSlow(observer.host, follower.host, 0);
  cluster.advance(1000);
  assertNoLinkLost(cluster);
  for (const other of others) {
    assert.equal(other.isClosed, false);
    assert.equal(other.call(...exists('/moved')).err, ErrorCode.ok);
    assert.equal(other.call(...exists('/late')).err, ErrorCode.noNode);
    assert.equal(other.call(...exists('/late2')).err, ErrorCode.noNode);
    assert.equal(other.call(...sync).err, ErrorCode.ok);
  }
});

test('an observer stays connected when syncs, writes and reconnecting clients exceed its limits', () => {
  const { cluster, observer } = observed({ forwardedQuestionsMax: 5, forwardedBytesMax: 1000 });
  cluster.notices.length = 0;
  const other = cluster.open(observer);
  const clients = Array.from({ length: 20 }, () => cluster.open(observer));
  for (const client of clients) {
    for (let i = 0; i < 20; i++) client.send(...(i % 2 === 0 ? sync : create(`/n${i}`)));
  }
  cluster.advance(1000);
  for (const client of clients) {
    assert.equal(client.take().filter(({ kind }) => kind === 'reply').length, 20);
    client.disconnect();
  }
  const back = clients.map(({ session }) => {
    const client = new ScriptedClient(cluster.server(observer));
    client.sendHandshake({ session });
    return client;
  });
  cluster.advance(100);
  for (const client of back) assert.notEqual(client.session?.timeOut ?? 0, 0);
  assert.equal(other.call(...exists('/')).err, ErrorCode.ok);
  assertNoLinkLost(cluster);
});

test('no client request or session move makes a member lose its link', () => {
  const { requests } = requestCorpus();
  for (let seed = 1; seed <= seedCount; seed++) {
    const random = new SeededRandom(seed);
    const isLocal = random.percent(50);
    const observerMasterPort = random.percent(70) ? 2191 : 0;
    const cluster = new ScriptedCluster({
      observers: 2,
      seed,
      ensemble: () => ({
        observerMasterPort,
        limits: { ...defaultEnsembleLimits, ...(random.percent(50) ? smallLimits : {}) },
        localSessionsEnabled: isLocal,
        localSessionsUpgradingEnabled: isLocal,
      }),
    }).start();
    cluster.notices.length = 0;
    const { members, fabric } = cluster;
    const pick = <T>(from: readonly T[]): T => from[random.below(from.length)] as T;
    let clients: ScriptedClient<ScriptedConnection>[] = [];
    for (let step = 0; step < 150; step++) {
      if (clients.length < 8 || random.percent(15)) {
        // Half of them take over the session of another client, which may be connected still.
        const session = random.percent(50) ? (clients[random.below(9)]?.session ?? null) : null;
        const client = new ScriptedClient(cluster.server(pick(members)));
        client.knowsEvents = false;
        client.sendHandshake({ session, timeOut: 4000 });
        clients.push(client);
      }
      const client = pick(clients);
      for (let i = random.below(6); i > 0; i--) {
        const request = pick(requests);
        client.sendBytes(random.percent(20) ? mutate(random, request) : request);
      }
      if (random.percent(15)) client.disconnect();
      if (random.percent(10))
        fabric.setSlow(pick(members).host, pick(members).host, random.below(400));
      clients = clients.filter(({ isClosed }) => !isClosed).slice(-12);
      cluster.advance(random.below(50));
    }
    for (const from of members) for (const to of members) fabric.setSlow(from.host, to.host, 0);
    cluster.advance(1000);
    assertNoLinkLost(cluster);
    for (const member of members) {
      const client = cluster.open(member);
      // The result does not matter: a client may have changed the ACL of the root.
      client.call(...create(`/by${member.id}`));
      assert.equal(client.call(...sync).err, ErrorCode.ok);
    }
  }
});

const seedCount = 15;
/** Bounds that a dozen clients reach all the time. */
const smallLimits: Partial<EnsembleLimits> = {
  forwardedQuestionsMax: 3,
  forwardedBytesMax: 500,
  outstandingBytesMax: 2000,
  uncommittedBytesMax: 1_000_000,
};

test('a replaced leader that asks for an election link does not wait for an earlier dial', () => {
  const cluster = new ScriptedCluster({ backsOff: true, tickTimeMs: 2000 }).start();
  const former = cluster.member(1);
  cluster.leader.replica?.member?.stepDown(former.id);
  cluster.advance(cluster.tickTimeMs);
  assert.equal(cluster.leader, former);
  cluster.isolate(former);
  // The others dial it meanwhile, and TCP repeats that less and less often.
  cluster.until(() => former.role !== 'leading');
  cluster.fabric.heal();
  cluster.until(() => former.role === 'following', 500);
});
