/** Members whose tree contradicts the digests of their leader, and digests that are wrong. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listSetAside } from '@meerkat/engine';
import { ErrorCode, openAclUnsafe } from '@meerkat/protocol';
import { pick, SeededRandom } from '@meerkat/world';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create, exists, setAcl, setData } from '../model/operations.ts';
import { served, write } from '../testing/wrong-disks.ts';
import { ignoreDigests, mispredict, skipEpoch, spoilTree } from '../testing/wrong-trees.ts';

const skipped = { history: 'A member applies a changed transaction, or leaves some out.' };
const underZooKeeper = { javaIds: [3] };
const throughFollower = { ensemble: () => ({ observerMasterPort: 2191 }) };

/** Three voters, of which 3 leads, and an observer. */
function running(options: ScriptedClusterOptions = {}): ScriptedCluster {
  const settings = { skipped, observers: 1, electionHoldMs: 2000, resetMs: 1, ...options };
  const cluster = new ScriptedCluster(settings).start();
  cluster.expectRefusal(/snapshotNeeded|treeDifferent/);
  if (cluster.leader.isJava) {
    ignoreDigests(cluster.leader);
    // ZooKeeper admits a voter without a database without asking the others.
    const { trust } = cluster.leader.replica?.member?.context ?? assert.fail();
    trust.mayHaveForgotten = () => false;
  }
  write(cluster, '/first');
  cluster.takeNotices();
  return cluster;
}

/** Waits until all running members serve, and checks that none does so with a wrong tree. */
function settle(cluster: ScriptedCluster, leastMs = 100): void {
  const untilMs = cluster.clock.monotonicMs() + leastMs;
  cluster.until(() => {
    const up = cluster.members.filter(({ isUp }) => isUp);
    for (const { id, isServing, replica } of up)
      assert.ok(!(isServing && replica?.applier.isContradicted), `${id} serves a wrong tree`);
    return cluster.clock.monotonicMs() >= untilMs && up.every(({ isServing }) => isServing);
  });
}

function checkSameTrees(cluster: ScriptedCluster): void {
  cluster.advance(100);
  const serving = cluster.members.filter(({ isServing }) => isServing);
  assert.equal(new Set(serving.map(({ replica }) => replica?.state.tree.digest.lo)).size, 1);
}

function countOf({ notices }: ScriptedCluster, pattern: RegExp): number {
  return notices.filter((line) => pattern.test(line)).length;
}

function restart(cluster: ScriptedCluster, ...ids: number[]): void {
  for (const member of cluster.members) if (member.isUp) member.crash('kill');
  cluster.start(...ids);
}

for (const [leader, options] of [
  ['Meerkat', {}],
  ['Meerkat with early commits', { ensemble: () => ({ earlyCommits: true }) }],
  ['ZooKeeper', underZooKeeper],
] as const) {
  for (const role of ['following', 'observing'] as const) {
    test(`a member that is ${role} ${leader} answers nothing from a wrong tree, and takes a snapshot`, () => {
      const cluster = running(options);
      const member = cluster.first(role);
      const client = cluster.open(member);
      client.takeSummary();
      spoilTree(member);
      client.send(...create('/a'));
      client.send(...exists('/a'));
      settle(cluster);
      assert.deepEqual([client.takeSummary(), client.isClosed], [[], true]);
      assert.deepEqual(
        [countOf(cluster, /gets a SNAP/), countOf(cluster, /different tree/)],
        [1, 1],
      );
      assert.equal(listSetAside(member.disk, member.config).at(-1)?.kind, 'replaced');
      assert.equal(cluster.leader.epoch, 1);
      checkSameTrees(cluster);
      restart(cluster, 1, 2, 4);
      assert.deepEqual(served(cluster, '/a'), [1, 2, 4]);
      checkSameTrees(cluster);
    });
  }
}

test('an observer master with a wrong tree passes it to no observer', () => {
  const cluster = running(throughFollower);
  spoilTree(cluster.member(cluster.member(4).replica?.member?.learnerMasterId ?? 0));
  cluster.open(cluster.leader).send(...create('/a'));
  settle(cluster);
  assert.deepEqual(served(cluster, '/a'), [1, 2, 3, 4]);
  assert.equal(countOf(cluster, /gets a SNAP/), 1);
  checkSameTrees(cluster);
});

test('an observer with a wrong tree takes the snapshot of a follower', () => {
  const cluster = running(throughFollower);
  spoilTree(cluster.member(4));
  cluster.open(cluster.leader).send(...create('/a'));
  settle(cluster);
  assert.equal(countOf(cluster, /^[12]: .*observer 4 .* gets a SNAP/), 1);
  checkSameTrees(cluster);
});

test('a follower that its leader needs is back within a tick', () => {
  const cluster = running({ observers: 0 });
  cluster.member(2).crash('kill');
  spoilTree(cluster.member(1));
  cluster.open(cluster.leader).send(...create('/a'));
  cluster.until(() => !cluster.member(1).isServing);
  assert.ok(cluster.until(() => cluster.member(1).isServing) < cluster.tickTimeMs);
  checkSameTrees(cluster);
});

test('a follower that loses its leader before the snapshot leads with its files, not that tree', () => {
  const cluster = running({ observers: 0 });
  const { leader } = cluster;
  spoilTree(cluster.member(2));
  cluster.open(leader).send(...create('/a'));
  cluster.until(() => !cluster.member(2).isServing);
  const digest = leader.replica?.state.tree.digest.lo;
  leader.crash('kill');
  settle(cluster);
  assert.deepEqual([cluster.leader.id, cluster.leader.replica?.state.tree.digest.lo], [2, digest]);
  checkSameTrees(cluster);
});

/** Member 1 returns, and gets a history without the last epoch but one. */
function withGap(options: ScriptedClusterOptions, sync: 'DIFF' | 'TRUNC'): ScriptedCluster {
  const cluster = running({ observers: 0, ...options });
  const member = cluster.member(1);
  if (sync === 'TRUNC') {
    // Only this member keeps its last proposal.
    cluster.leader.replica?.member?.stepDown(1);
    cluster.until(() => member.role === 'leading');
    const client = cluster.open(member);
    cluster.isolate(member);
    client.send(...create('/uncommitted'));
    cluster.advance(20);
    member.crash('kill');
    cluster.fabric.heal();
  }
  for (const path of ['/skipped', '/last']) {
    restart(cluster, 2, 3);
    write(cluster, path);
  }
  cluster.takeNotices();
  member.start();
  skipEpoch(member, cluster.leader.epoch - 1);
  cluster.until(() => countOf(cluster, /^1: different tree/) === 1);
  assert.equal(countOf(cluster, new RegExp(`follower 1 .* gets a ${sync}`)), 1);
  return cluster;
}

for (const [leader, options, sync] of [
  ['Meerkat', {}, 'DIFF'],
  ['Meerkat', {}, 'TRUNC'],
  ['ZooKeeper', underZooKeeper, 'DIFF'],
] as const) {
  test(`a ${sync} of ${leader} with a gap is replaced by a snapshot before the member serves`, () => {
    const cluster = withGap(options, sync);
    const { epochs } = cluster.member(1).replica?.member?.context ?? assert.fail();
    assert.equal(epochs.currentEpoch, cluster.leader.epoch - 2);
    settle(cluster);
    assert.equal(countOf(cluster, /^1: following/), 1);
    assert.deepEqual(served(cluster, '/skipped'), [1, 2, 3]);
    restart(cluster, 1, 2);
    assert.deepEqual(served(cluster, '/skipped'), [1, 2]);
  });

  test(`after a ${sync} of ${leader} with a gap, the member does not vote until it has a snapshot`, () => {
    const cluster = withGap(options, sync);
    cluster.markDamaged(cluster.member(1));
    cluster.leader.crash('kill');
    cluster.advanceTicks(30);
    assert.equal(countOf(cluster, /^1: history not trusted/), 1);
    assert.deepEqual(served(cluster, '/'), []);
    cluster.start(1, 2, 3);
    assert.deepEqual(served(cluster, '/skipped'), [1, 2, 3]);
  });
}

test('wrong predictions of ZooKeeper cost each member one snapshot in an epoch, and no election', () => {
  const cluster = running(underZooKeeper);
  const client = cluster.open(cluster.leader);
  for (let i = 0; i < 10; i++) {
    mispredict(cluster.leader);
    for (const name of ['wrong', 'right']) {
      assert.equal(client.call(...create(`/${name}${i}`)).err, ErrorCode.ok);
      cluster.advanceTicks(1);
    }
  }
  assert.deepEqual([countOf(cluster, /gets a SNAP/), cluster.leader.epoch], [3, 1]);
  assert.equal(countOf(cluster, /not trusted/), 0);
  assert.deepEqual(served(cluster, '/wrong9'), [1, 2, 3, 4]);
});

for (const [part, change] of [
  ['data', setData('/', 'x')],
  ['ACL', setAcl('/', openAclUnsafe)],
] as const) {
  test(`a wrong prediction of ZooKeeper for the ${part} and a child of the root costs nothing`, () => {
    const cluster = running(underZooKeeper);
    const client = cluster.open(cluster.member(1));
    assert.equal(client.call(...change).err, ErrorCode.ok);
    mispredict(cluster.leader);
    assert.equal(client.call(...create('/a')).err, ErrorCode.ok);
    assert.equal(cluster.member(1).replica?.applier.isContradicted, true);
    cluster.advanceTicks(6);
    assert.equal(client.call(...create('/b')).err, ErrorCode.ok);
    assert.equal(countOf(cluster, /gets a|different tree/), 0);
  });
}

test('a difference that could be a wrong prediction ends with a snapshot if it lasts', () => {
  const cluster = running(underZooKeeper);
  const client = cluster.open(cluster.leader);
  assert.equal(client.call(...setData('/', 'x')).err, ErrorCode.ok);
  spoilTree(cluster.member(1));
  for (let i = 0; i < 7; i++) {
    assert.equal(client.call(...create(`/n${i}`)).err, ErrorCode.ok);
    cluster.advanceTicks(1);
  }
  assert.equal(countOf(cluster, /gets a SNAP/), 1);
  checkSameTrees(cluster);
});

for (const [leader, options] of [
  ['Meerkat', {}],
  ['ZooKeeper', underZooKeeper],
] as const) {
  test(`if the digests of ${leader} contradict its own snapshots, its learners take only one`, () => {
    const cluster = running(options);
    const { tree, outstanding } = cluster.leader.replica?.state ?? assert.fail();
    const node = tree.znodes.findString('/first');
    tree.digest.set(node, tree.digest.of(node) ^ 1);
    // The predictions begin again from the wrong sum.
    outstanding.clear();
    for (let i = 0; i < 10; i++) {
      cluster.open(cluster.leader).send(...create(`/n${i}`));
      cluster.advanceTicks(1);
    }
    assert.deepEqual(served(cluster, '/n9'), [1, 2, 3, 4]);
    assert.equal(countOf(cluster, /gets a SNAP/), 3);
    assert.equal(countOf(cluster, /different tree.*restart the leader/), 3);
  });
}

test('a wrong prediction of Meerkat makes no member distrust its files, also with early commits', () => {
  for (const earlyCommits of [false, true]) {
    const cluster = running({ observers: 0, ensemble: () => ({ earlyCommits }) });
    mispredict(cluster.leader);
    cluster.open(cluster.member(1)).send(...create('/a'));
    settle(cluster, 1000);
    assert.deepEqual(served(cluster, '/a'), [1, 2, 3]);
    assert.equal(countOf(cluster, /not trusted/), 0);
    assert.ok(countOf(cluster, /gets a SNAP/) <= 2);
    assert.ok(cluster.world.allowances.counts['snapshot-after-wrong-digest']);
  }
});

test('members with and without digests take no snapshot from each other', () => {
  for (const id of [1, 3]) {
    const cluster = new ScriptedCluster();
    const member = cluster.member(id);
    member.config = { ...member.config, digestEnabled: false };
    write(cluster.start(), '/a', '/b');
    cluster.takeNotices();
    restart(cluster, 1, 2, 3);
    write(cluster, '/c');
    assert.equal(countOf(cluster, /gets a SNAP|different tree/), 0);
  }
});

test('wrong trees at drawn moments, beside writes and crashes, are never served and lose no write', () => {
  for (let seed = 1; seed <= 6; seed++) {
    const random = new SeededRandom(seed);
    const earlyCommits = random.percent(30);
    const cluster = running({
      seed,
      latencyMs: [1, 1 + random.below(4)],
      diskLatencyMs: random.below(4),
      ensemble: () => ({ earlyCommits, observerMasterPort: seed % 2 === 0 ? 2191 : 0 }),
    });
    const paths: string[] = [];
    for (let round = 0; round < 4; round++) {
      const client = cluster.open(pick(random, cluster.members));
      client.takeSummary();
      const spoilt: EnsembleMember = pick(random, cluster.members);
      const sent = Array.from({ length: 12 }, (_, i) => `/n${round}-${i}`);
      const spoiltAt = random.below(6);
      for (const [i, path] of sent.entries()) {
        if (i === spoiltAt) spoilTree(spoilt);
        if (!client.isClosed) client.send(...create(path));
        cluster.advance(random.below(4));
      }
      const crashed = random.percent(60) ? pick(random, cluster.members) : null;
      crashed?.crash('power');
      settle(cluster);
      crashed?.start();
      settle(cluster);
      paths.push(...sent.slice(0, client.takeSummary().length));
      checkSameTrees(cluster);
    }
    for (const path of paths) assert.deepEqual(served(cluster, path), [1, 2, 3, 4], `${seed}`);
  }
});
