/** Members whose history equals that of their leader, although their last zxids differ. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listSetAside, listSnapshots } from '@meerkat/engine';
import { recordOf } from '../ensemble/data-files.ts';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import { pin } from '../testing/pin.ts';
import { served, write } from '../testing/wrong-disks.ts';

/** Three members that serve `/kept`. Member 3 leads. */
function running(options: ScriptedClusterOptions): ScriptedCluster {
  const cluster = new ScriptedCluster(options).start();
  write(cluster, '/kept');
  cluster.advance(100);
  return cluster;
}

function snapshot(cluster: ScriptedCluster, ...ids: number[]): void {
  for (const id of ids) assert.ok(cluster.member(id).replica?.beginSnapshot());
  cluster.advance(100);
}

/** Kills all members, starts these, and returns the leader. */
function restart(cluster: ScriptedCluster, ...ids: number[]): number {
  const up = cluster.members.filter(({ isUp }) => isUp);
  cluster.crash(up, 'kill');
  cluster.start(...ids).advance(100);
  return cluster.leader.id;
}

/** Checks that no member has set a file aside, and that all of them get the next write. */
function checkKept(cluster: ScriptedCluster): void {
  for (const { disk, config } of cluster.members) assert.deepEqual(listSetAside(disk, config), []);
  write(cluster.start(), '/next');
  restart(cluster, 1, 2, 3);
  for (const path of ['/kept', '/next']) assert.deepEqual(served(cluster, path), [1, 2, 3]);
}

const histories: Record<string, (cluster: ScriptedCluster) => void> = {
  'joins an idle leader that has started from a snapshot': (cluster) => {
    snapshot(cluster, 1, 2, 3);
    restart(cluster, 2, 3);
    cluster.start(1);
  },
  'has a snapshot of an idle epoch, and its leader an older one without a log': (cluster) => {
    snapshot(cluster, 1, 2, 3);
    assert.equal(restart(cluster, 1, 2, 3), 3);
    snapshot(cluster, 3);
    restart(cluster, 1, 2);
    assert.equal(restart(cluster, 2, 3), 2);
  },
  'has a snapshot of an idle epoch, and its leader the log': (cluster) => {
    assert.equal(restart(cluster, 1, 2, 3), 3);
    snapshot(cluster, 3);
    restart(cluster, 1, 2);
    assert.equal(restart(cluster, 2, 3), 2);
  },
  'has followed in the idle epoch of which its leader has a snapshot': (cluster) => {
    assert.equal(restart(cluster, 1, 2, 3), 3);
    snapshot(cluster, 3);
    assert.equal(restart(cluster, 2, 3), 3);
    cluster.start(1);
  },
};

for (const [history, steps] of Object.entries(histories)) {
  test(`a member that ${history} takes no snapshot`, () => {
    for (const options of [{}, { electionHoldMs: 2000 }, { config: { digestEnabled: false } }]) {
      const cluster = running(options);
      cluster.takeNotices();
      steps(cluster);
      assert.doesNotMatch(cluster.notices.join('\n'), /gets a (SNAP|TRUNC)|: files /);
      checkKept(cluster);
    }
  });
}

for (const [name, paths] of [
  ['a write', ['/missed']],
  ['nothing', []],
] as const) {
  test(`a member that has missed ${name} and the epoch of its leader's snapshot gets that`, () => {
    const cluster = running({ config: { digestEnabled: false } });
    cluster.crash([cluster.member(1)], 'kill');
    if (paths.length > 0) write(cluster, ...paths);
    assert.equal(restart(cluster, 2, 3), 3);
    snapshot(cluster, 3);
    assert.equal(restart(cluster, 1, 3), 3);
    assert.match(cluster.notices.join('\n'), /follower 1 at 0x100000002 gets a SNAP/);
    assert.equal(
      cluster.world.allowances.counts['snapshot-of-missed-epoch'] ?? 0,
      1 - paths.length,
    );
    for (const path of paths) assert.deepEqual(served(cluster, path), [1, 3]);
    checkKept(cluster);
  });
}

test('an observer whose files are from ZooKeeper keeps them if it has the tree of its leader', () => {
  const cluster = running({ observers: 1, javaIds: [4] });
  const observer = cluster.member(4);
  cluster.crash([observer], 'kill');
  observer.java = null;
  cluster.takeNotices();
  cluster.start(observer);
  assert.match(cluster.notices.join('\n'), /observer 4 at 0x100000002 gets a DIFF/);
  assert.doesNotMatch(cluster.notices.join('\n'), /: files /);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3, 4]);
});

pin('snapshot-without-digests', 'such an observer without digests', (withheld) => {
  const cluster = running({ observers: 1, javaIds: [4], digests: false, withheld });
  const observer = cluster.member(4);
  cluster.crash([observer], 'kill');
  observer.java = null;
  cluster.start(observer);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3, 4]);
});

test('an emptied member that crashes right after its first snapshot knows whose it is', () => {
  const cluster = running({ diskLatencyMs: 5 });
  const [emptied, { marks }] = [cluster.member(1), recordOf(cluster.leader) ?? assert.fail()];
  cluster.crash([emptied], 'kill');
  cluster.markDamaged(emptied);
  emptied.wipe();
  cluster.world.start(emptied);
  const { disk, snapshotDirectory } = emptied;
  cluster.until(() => listSnapshots(disk, snapshotDirectory).some(({ zxid }) => zxid > 0));
  cluster.crash([emptied], 'kill');
  assert.equal(recordOf(emptied)?.epoch, 0);
  cluster.world.start(emptied);
  assert.equal(marks.length, 1);
  assert.deepEqual(recordOf(emptied)?.marks, marks);
});

test('a member that crashes right after a snapshot, and then leads, begins no fork', () => {
  const cluster = running({ diskLatencyMs: 5, snapshotSizeFactor: -1, commitLogCount: 1 });
  const [behind, { marks }] = [cluster.member(3), recordOf(cluster.leader) ?? assert.fail()];
  cluster.crash([behind], 'kill');
  cluster.until(() => cluster.member(2).role === 'leading');
  write(cluster, '/missed');
  restart(cluster, 1, 2);
  snapshot(cluster, 1, 2);
  restart(cluster, 1, 2);
  cluster.world.start(behind);
  const { disk, snapshotDirectory } = behind;
  cluster.until(() => listSnapshots(disk, snapshotDirectory).some(({ zxid }) => zxid > 2 ** 33));
  assert.equal(restart(cluster, 1, 3), 3);
  assert.deepEqual(recordOf(behind)?.marks, marks);
});
