import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listLogs, listSetAside, listSnapshots } from '@meerkat/engine';
import { leaveNoChain } from '../ensemble/data-files.ts';
import {
  ScriptedCluster,
  type ScriptedClusterOptions,
  withModel,
} from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import {
  autocreate,
  decide,
  hasBytes,
  served,
  start,
  waitText,
  write,
} from '../testing/wrong-disks.ts';
import { spoilTree } from '../testing/wrong-trees.ts';

/**
 * Three members with one log for `/first` and, in the next epoch, one for `later`. All are down.
 */
function twoEpochs(later = ['/second'], options: ScriptedClusterOptions = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({
    ...options,
    config: { ...autocreate, ...options.config },
  });
  for (const paths of [['/first'], later]) {
    cluster.start();
    if (paths.length > 0) write(cluster, ...paths);
    cluster.advance(100);
    for (const member of cluster.members) member.crash('kill');
  }
  return cluster;
}

function removeOldestLog(cluster: ScriptedCluster, member: EnsembleMember): void {
  const { disk, logDirectory } = member;
  cluster.markDamaged(member);
  disk.remove(listLogs(disk, logDirectory)[0]?.path ?? '');
}

/** Leaves only what ZooKeeper writes, so that nothing but a digest shows a gap. */
function removeIds({ members }: ScriptedCluster): void {
  for (const member of members) {
    member.disk.remove(`${member.snapshotDirectory}/historyId`);
    leaveNoChain(member);
  }
}

test('a member whose tree contradicts its log does not vote, and takes the state of the leader', () => {
  const cluster = twoEpochs();
  const member = cluster.member(3);
  removeIds(cluster);
  removeOldestLog(cluster, member);
  start(cluster, 3, 2);
  assert.deepEqual(served(cluster, '/'), []);
  assert.match(waitText(cluster, 3), /differs from the digests in the log since 0x200000001/);
  start(cluster, 1);
  assert.deepEqual(served(cluster, '/first'), [1, 2, 3]);
  assert.ok(hasBytes(member, 'version-2.replaced-1', '/second'));
  assert.match(cluster.notices.join('\n'), /^3: files replaced: .*version-2\.replaced-1/m);
});

test('a member with a lost log still distrusts its files when it cannot store a snapshot', () => {
  const ensemble = new ScriptedCluster({ ...withModel, snapCount: 1000 });
  const member = ensemble.members[0] as EnsembleMember;
  for (const id of [1, 2, 3]) {
    ensemble.start().write(ensemble.client(id, ensemble.leader), `epoch${id}-`, 3);
    if (id === 1) member.replica?.beginSnapshot();
    ensemble.advance(100);
    ensemble.crash(ensemble.members);
  }
  ensemble.world.damageDisk(member, ({ disk, logDirectory }) => {
    disk.remove(listLogs(disk, logDirectory).at(-2)?.path ?? '');
    leaveNoChain(member);
  });
  ensemble.world.start(member);
  const mismatches = member.mismatchesOnDamagedDisk;
  assert.ok(mismatches > 0);
  member.diskFault = ({ kind, path }) => {
    if (kind !== 'sync' || !path.includes('unfinished-')) return null;
    member.diskFault = () => null;
    return 'EIO';
  };
  ensemble.start();
  assert.equal(member.mismatchesOnDamagedDisk, 2 * mismatches);
  ensemble.finish();
  assert.ok(ensemble.world.allowances.counts['digest-mismatch-on-damaged-disk']);
});

for (const hasChain of [true, false]) {
  test(`a lost log is noticed without a digest after it, ${hasChain ? 'by' : 'without'} the chain`, () => {
    for (const cluster of [
      twoEpochs([]),
      twoEpochs(['/second'], { config: { digestEnabled: false } }),
    ]) {
      removeOldestLog(cluster, cluster.member(3));
      if (!hasChain) leaveNoChain(cluster.member(3));
      start(cluster, 1, 2, 3);
      const fault = hasChain
        ? /0x0 and 0x200000001 are missing|log.100000001 is missing/
        : /0x100000002, but it is gone/;
      assert.match(
        cluster.notices.find((line) => line.startsWith('3: history not trusted')) ?? '',
        fault,
      );
      assert.deepEqual(served(cluster, '/first'), [1, 2, 3]);
    }
  });
}

test('so is the log of an epoch that ZooKeeper has run, once Meerkat has served from it', () => {
  const cluster = twoEpochs(['/second'], { config: { digestEnabled: false } });
  removeIds(cluster);
  start(cluster, 1, 2, 3);
  cluster.member(3).crash('kill');
  removeOldestLog(cluster, cluster.member(3));
  start(cluster, 3);
  assert.match(
    cluster.notices.join('\n'),
    /^3: history not trusted: Transactions between 0x0 and 0x200000001 are missing/m,
  );
  assert.deepEqual(served(cluster, '/first'), [1, 2, 3]);
});

test('the newest log is missed after an orderly stop', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  cluster.member(1).crash('kill');
  write(cluster, '/acknowledged');
  for (const id of [2, 3]) cluster.member(id).stop(() => {});
  cluster.advanceTicks(5);
  removeOldestLog(cluster, cluster.member(2));
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
});

test('a gap after the snapshot of a leader is noticed', () => {
  const cluster = new ScriptedCluster({
    ensemble: () => ({ snapshotSizeFactor: -1 }),
  }).start(1, 2);
  write(cluster, '/before');
  for (const path of ['/first', '/second']) {
    for (const member of cluster.members) if (!member.isUp) member.start();
    write(cluster, path);
    for (const member of cluster.members) member.crash('kill');
  }
  removeIds(cluster);
  removeOldestLog(cluster, cluster.member(3));
  start(cluster, 1, 2, 3);
  assert.deepEqual(served(cluster, '/first'), [1, 2, 3]);
});

test('a snapshot of a wrong tree is found by the last record before it', () => {
  const cluster = twoEpochs();
  const member = cluster.member(3);
  removeIds(cluster);
  removeOldestLog(cluster, member);
  const { config } = member;
  // It runs alone on an accepted tree, and writes a snapshot, as ZooKeeper does without asking.
  member.config = { ...config, ensemble: null };
  cluster.markForeign(member);
  decide(cluster, 3, 'accept');
  start(cluster, 3);
  member.crash('kill');
  member.config = config;
  member.disk.remove(`${member.snapshotDirectory}/historyId`);
  const { disk, logDirectory, snapshotDirectory } = member;
  assert.equal(listSnapshots(disk, snapshotDirectory).at(-1)?.zxid, 0x2_0000_0002);
  for (const { path } of listLogs(disk, logDirectory).slice(1)) disk.remove(path);
  start(cluster, 1, 2, 3);
  assert.match(cluster.notices.join('\n'), /^3: history not trusted: The tree differs/m);
  assert.deepEqual(served(cluster, '/first'), [1, 2, 3]);
});

test('alone, such a server does not start, until an operator accepts its tree', () => {
  const cluster = twoEpochs();
  const member = cluster.member(1);
  removeOldestLog(cluster, member);
  // Only the digests are left to tell, and nothing shows that the files were a member's.
  for (const name of ['chain', 'historyId', 'currentEpoch', 'acceptedEpoch'])
    member.disk.remove(`${member.snapshotDirectory}/${name}`);
  member.config = { ...member.config, ensemble: null };
  assert.equal(member.start(), false);
  cluster.advance(1);
  assert.match(cluster.notices.at(-1) ?? '', /cannot start: The tree differs.*meerkat accept-loss/);
  member.crash('kill');
  decide(cluster, 1, 'accept');
  for (let life = 0; life < 2; life++) {
    assert.equal(member.start(), true);
    member.crash('kill');
  }
  assert.ok(!member.disk.list(member.config.dataDir).includes('accept-loss'));
});

test('when no member can prove its tree, an accepted one becomes that of all', () => {
  const cluster = twoEpochs();
  removeIds(cluster);
  for (const member of cluster.members) removeOldestLog(cluster, member);
  start(cluster, 1, 2, 3);
  assert.match(waitText(cluster, 2), /accept-loss.* here, unless another voter/);
  cluster.giveUp(0x1_0000_0001, 0x1_0000_0002);
  decide(cluster, 2, 'accept');
  assert.deepEqual([cluster.leader.id, served(cluster, '/second')], [2, [1, 2, 3]]);
  for (const member of cluster.members) member.crash('kill');
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/second'), [1, 2]);
});

const withSpoiltTree = { skipped: { history: 'A member applies a changed transaction.' } };

test('a leader whose tree contradicts its own log steps down', () => {
  const cluster = new ScriptedCluster(withSpoiltTree).start();
  const { leader } = cluster;
  cluster.expectRefusal(/treeDifferent/);
  spoilTree(leader);
  cluster.open(leader).send(...create('/a'));
  cluster.advance(100);
  assert.match(cluster.notices.join('\n'), new RegExp(`^${leader.id}: looking treeDifferent`, 'm'));
  write(cluster, '/next');
  assert.deepEqual(served(cluster, '/next'), [1, 2, 3]);
  assert.ok(cluster.members.every(({ replica }) => replica?.applier.isContradicted === false));
});

test('a member without a database does not lead, even if the others still follow it', () => {
  for (let afterMs = 0; afterMs < 12; afterMs++) {
    const cluster = new ScriptedCluster();
    for (const member of cluster.members) member.start();
    const member = cluster.member(3);
    cluster.until(() => cluster.member(1).replica?.member?.phase === 'discovery');
    member.crash('kill');
    cluster.markDamaged(member);
    member.disk.place(`${member.logDirectory}/log.1`, Buffer.from('not a log, but long enough'));
    cluster.advance(afterMs);
    member.start();
    cluster.until(() => {
      assert.ok(member.replica?.member?.leaderId !== 3, `after ${afterMs} ms`);
      return cluster.members.every(({ isServing }) => isServing);
    });
  }
});

test('a cut to a transaction that only the snapshot of an epoch has needs no other snapshot', () => {
  const cluster = new ScriptedCluster({ voters: 5 }).start(1, 2, 3, 4);
  write(cluster, '/kept');
  cluster.leader.crash('kill');
  cluster.until(() => cluster.members.filter(({ role }) => role === 'looking').length === 5);
  cluster.until(() => cluster.members.filter(({ isServing }) => isServing).length === 3);
  // Member 5 gets a snapshot at the start of the epoch, and is the only one to log a proposal.
  const late = cluster.member(5);
  cluster.start(5);
  const { leader } = cluster;
  for (const other of cluster.members) {
    if (other !== late && other !== leader)
      cluster.fabric.setBlocked(leader.host, other.host, true);
  }
  assert.throws(() => write(cluster, '/unacknowledged'));
  for (const member of [leader, late]) member.crash('kill');
  cluster.fabric.heal();
  cluster.member(4).start();
  cluster.until(
    () => cluster.members.filter(({ isServing, epoch }) => isServing && epoch === 3).length === 3,
  );
  cluster.start(5);
  assert.match(cluster.notices.join('\n'), /follower 5 at 0x200000001 gets a TRUNC/);
  assert.ok(!cluster.notices.some((line) => line.includes('not trusted')));
  assert.ok(served(cluster, '/kept').includes(5));
  assert.deepEqual(
    listSetAside(late.disk, late.config).map(({ kind }) => kind),
    ['cut'],
  );
});

test('an ensemble that has never had a write reports no files of another history', () => {
  // Only a leader that runs ZooKeeper sends a snapshot for the same history.
  const cluster = new ScriptedCluster({ config: autocreate, javaIds: [2, 3] }).start(3, 2).start(1);
  cluster.crash([cluster.leader], 'kill');
  cluster.until(
    () => cluster.members.filter(({ epoch, isServing }) => isServing && epoch === 2).length === 2,
  );
  const { disk, config } = cluster.member(1);
  assert.ok(listSetAside(disk, config).some(({ kind }) => kind === 'replaced'));
  assert.doesNotMatch(cluster.notices.join('\n'), /another history/);
});

test('a member without a database writes no snapshot', () => {
  const member = new ScriptedCluster().member(1);
  member.wipe();
  member.start();
  assert.deepEqual([member.lastProcessedZxid, member.replica?.beginSnapshot()], [-1, false]);
});
