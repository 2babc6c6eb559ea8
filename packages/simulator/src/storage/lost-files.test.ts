/** Files that another program takes away from a running server. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type Disk,
  filesToPurge,
  listLogs,
  listSnapshots,
  readHistoryRecord,
} from '@meerkat/engine';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import { checkTrusted } from '../file-loss/file-steps.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import { autocreate, has, write } from '../testing/wrong-disks.ts';

/** Each server has a snapshot with `/a`, a closed log with `/b`, and an open one with `/c`. */
function running(options: ScriptedClusterOptions): ScriptedCluster {
  const cluster = new ScriptedCluster({ config: autocreate, ...options }).start();
  for (const path of ['/a', '/b', '/c']) {
    put(cluster, path);
    for (const { replica } of cluster.members) {
      if (path === '/a') replica?.beginSnapshot();
      if (path === '/b') replica?.log?.requestRoll();
    }
    cluster.advance(100);
  }
  return cluster;
}

function put(cluster: ScriptedCluster, path: string): void {
  assert.equal(cluster.open(cluster.member(1)).call(...create(path)).err, 0);
  cluster.advance(100);
}

function logs({ disk, logDirectory }: EnsembleMember): string[] {
  return listLogs(disk, logDirectory).map(({ path }) => path);
}

function snapshots({ disk, snapshotDirectory }: EnsembleMember): string[] {
  return listSnapshots(disk, snapshotDirectory).map(({ path }) => path);
}

function openLog({ replica }: EnsembleMember): string {
  return replica?.log?.path ?? '';
}

function remove({ disk }: EnsembleMember, paths: readonly string[]): void {
  for (const path of paths) disk.remove(path);
}

function check(cluster: ScriptedCluster, ms = 100): void {
  for (const { replica } of cluster.members) replica?.checkFiles();
  cluster.advance(ms);
}

/** Stops all servers in order, as the process does. */
function stop(cluster: ScriptedCluster): void {
  let count = cluster.members.length;
  for (const { replica } of cluster.members) replica?.close(() => replica.saveTree(() => count--));
  cluster.until(() => count === 0);
}

function warnings({ notices }: ScriptedCluster): string[] {
  return notices.filter((line) => line.includes('another program has deleted'));
}

function assertRestarts(cluster: ScriptedCluster, paths: readonly string[]): void {
  for (const member of cluster.members) member.crash('power');
  cluster.start();
  assert.doesNotMatch(cluster.notices.join('\n'), /not trusted/);
  for (const member of cluster.members)
    for (const path of paths) assert.ok(has(cluster, member, path), `${path} on ${member.id}`);
}

const losses: Record<string, (member: EnsembleMember) => void> = {
  'all logs are deleted': (member) => remove(member, logs(member)),
  'the closed logs are deleted': (member) => remove(member, logs(member).slice(0, -1)),
  'all snapshots are deleted': (member) => remove(member, snapshots(member)),
  'the newest snapshot is emptied': (member) =>
    member.disk.truncate(snapshots(member).at(-1) ?? '', 0),
  'the open log is moved away': (member) =>
    member.disk.rename(openLog(member), `${member.logDirectory}/.nfs0001`),
  'the open log is emptied': (member) => member.disk.truncate(openLog(member), 0),
  'the open log is replaced by a copy': (member) =>
    member.disk.place(openLog(member), member.disk.contentOf(openLog(member))),
};

for (const [name, lose] of Object.entries(losses)) {
  for (const voters of [1, 3]) {
    for (const when of ['a check', 'the stop']) {
      test(`${name} on ${voters} of ${voters} servers: ${when} writes the tree again`, () => {
        const cluster = running({ voters });
        cluster.markDamaged(...cluster.members);
        for (const member of cluster.members) lose(member);
        put(cluster, '/d');
        if (when === 'the stop') stop(cluster);
        else for (let i = 0; i < 3; i++) check(cluster);
        assert.equal(warnings(cluster).length, voters);
        assertRestarts(cluster, ['/a', '/b', '/c', '/d']);
      });
    }
  }
}

test('the new log continues the snapshot, although writes were on their way to the deleted one', () => {
  for (const voters of [1, 3]) {
    for (const afterMs of [2, 7, 12]) {
      const cluster = running({ voters, diskLatencyMs: 3 });
      const client = cluster.open(cluster.member(1));
      cluster.markDamaged(...cluster.members);
      for (const member of cluster.members) remove(member, logs(member));
      for (let ms = 0; ms < 30; ms++) {
        client.send(...create(`/n${ms}`));
        if (ms === afterMs) check(cluster, 1);
        else cluster.advance(1);
      }
      cluster.advance(200);
      assertRestarts(cluster, ['/c', `/n${afterMs}`, '/n29']);
    }
  }
});

test('the logs of an earlier process are missed too', () => {
  const cluster = running({});
  assertRestarts(cluster, []);
  for (const member of cluster.members) remove(member, logs(member).slice(0, -1));
  check(cluster);
  assertRestarts(cluster, ['/b', '/c']);
});

test('a standalone server whose directories are deleted keeps its tree and its history id', () => {
  const cluster = running({ voters: 1, separateLogs: true });
  const member = cluster.member(1);
  const id = (): unknown => readHistoryRecord(member.disk, member.logDirectory)?.id;
  const before = id();
  for (const path of [member.logDirectory, member.snapshotDirectory])
    member.disk.removeDirectory(path);
  check(cluster);
  put(cluster, '/d');
  assertRestarts(cluster, ['/a', '/d']);
  assert.equal(id(), before);
});

test('without its dataDir, a server serves on, says so, and saves its tree when that is back', () => {
  const cluster = running({ voters: 1 });
  const { disk, config, snapshotDirectory } = cluster.member(1);
  cluster.markDamaged(cluster.member(1));
  for (const path of [snapshotDirectory, config.dataDir]) disk.removeDirectory(path);
  check(cluster);
  put(cluster, '/d');
  assert.match(cluster.notices.join('\n'), /a restart would lose data.*Cannot find the directory/);
  assert.equal(disk.sizeBytes(config.dataDir), -1);
  disk.makeDirectory(config.dataDir);
  check(cluster);
  assertRestarts(cluster, ['/a', '/d']);
});

test('a snapshot that fails is reported, and tried again at the next check only', () => {
  const cluster = running({ voters: 1 });
  const member = cluster.member(1);
  remove(member, logs(member));
  member.diskFault = ({ path }) => (path.includes('unfinished-') ? 'ENOSPC' : null);
  check(cluster);
  put(cluster, '/d');
  assert.equal(cluster.notices.filter((line) => line.includes('would lose data')).length, 1);
  member.diskFault = () => null;
  check(cluster);
  assertRestarts(cluster, ['/a', '/d']);
});

test('a member without a quorum saves its tree once, without its proposals', () => {
  const cluster = running({});
  const { leader } = cluster;
  const client = cluster.open(leader);
  cluster.isolate(leader);
  client.send(...create('/proposed'));
  cluster.advance(10);
  cluster.markDamaged(leader);
  remove(leader, [...logs(leader), ...snapshots(leader)]);
  cluster.takeNotices();
  for (let i = 0; i < 6; i++) check(cluster, 3000);
  const written = cluster.notices.filter((line) => line.startsWith(`${leader.id}: snapshot 0x`));
  assert.equal(written.length, 1);
  cluster.fabric.heal();
  write(cluster, '/d');
  check(cluster);
  assertRestarts(cluster, ['/a', '/c', '/d']);
});

test('a standalone server refuses its emptied dataLogDir until the snapshot is written', () => {
  const cluster = running({ voters: 1, separateLogs: true });
  const member = cluster.member(1);
  cluster.markDamaged(member);
  member.disk.removeDirectory(member.logDirectory);
  member.diskFault = ({ path }) => (path.includes('unfinished-') ? 'ENOSPC' : null);
  check(cluster);
  member.crash('kill');
  assert.equal(member.start(), false);
  cluster.advance(1);
  assert.match(cluster.notices.join('\n'), /The directory of the logs is new/);
});

for (const [what, when] of [
  ['log', 'a check'],
  ['log', 'the stop'],
  ['version-2', 'a check'],
  ['version-2', 'the stop'],
]) {
  test(`a member whose deleted ${what} was ahead of its tree is not intact after ${when}`, () => {
    const cluster = running({ voters: 5, latencyMs: [2, 2] });
    const member = cluster.members.find(({ role }) => role === 'following') ?? assert.fail();
    const { context } = member.replica?.member ?? assert.fail();
    cluster.open(cluster.leader).send(...create('/acknowledged'));
    for (let ms = 0; context.durableZxid <= context.state.lastProcessedZxid; ms++) {
      assert.ok(ms < 100, 'the member logs a proposal before its commit');
      cluster.advance(1);
    }
    for (const other of cluster.members) if (other !== member) other.crash('kill');
    cluster.isolate(member);
    cluster.until(() => member.role === 'looking');
    cluster.markDamaged(member);
    if (what === 'log') remove(member, logs(member));
    else member.disk.removeDirectory(member.logDirectory);
    if (when === 'the stop') member.replica?.close(() => member.replica?.saveTree(() => {}));
    for (let i = 0; i < 3; i++) check(cluster);
    assert.equal(snapshots(member).length, what === 'log' ? 3 : 1);
    member.crash('power');
    member.start();
    assert.match(cluster.notices.join('\n'), /not trusted.*the files end at \w+, but have reached/);
  });
}

test('members whose directories of snapshots are deleted keep their epochs and their record', () => {
  const cluster = running({ separateLogs: true });
  const promises = ({ disk, snapshotDirectory }: EnsembleMember): unknown[] => [
    disk.durableContent(`${snapshotDirectory}/acceptedEpoch`),
    disk.durableContent(`${snapshotDirectory}/currentEpoch`),
    readHistoryRecord(disk, snapshotDirectory),
  ];
  const before = cluster.members.map(promises);
  for (const { disk, snapshotDirectory } of cluster.members)
    disk.removeDirectory(snapshotDirectory);
  check(cluster);
  assert.deepEqual(cluster.members.map(promises), before);
  assertRestarts(cluster, ['/a', '/c']);
});

test('a server writes nothing into the mount point of a volume that is gone', () => {
  const cluster = running({ voters: 1 });
  const member = cluster.member(1);
  member.crash('kill');
  const disk: Disk = member.disk;
  disk.deviceOf = () => 2;
  cluster.start();
  disk.removeDirectory(member.snapshotDirectory);
  disk.deviceOf = () => 1;
  check(cluster);
  stop(cluster);
  assert.match(cluster.notices.join('\n'), /a restart would lose data.*Cannot find the volume/);
  assert.equal(disk.sizeBytes(member.snapshotDirectory), -1);
});

test('a server that gives up its directories at the stop gives its snapshot no name', () => {
  for (const step of ['write', 'sync']) {
    const cluster = running({ voters: 1, diskLatencyMs: 2 });
    const member = cluster.member(1);
    const replica = member.replica ?? assert.fail();
    const before = snapshots(member);
    let hasEnded = false;
    remove(member, logs(member));
    member.diskFault = ({ kind, path }) => {
      if (kind === step && path.includes('unfinished-'))
        cluster.clock.after(0, () => replica.abandonTree());
      return null;
    };
    replica.close(() => replica.saveTree(() => (hasEnded = true)));
    cluster.advance(200);
    assert.deepEqual([hasEnded, snapshots(member)], [true, before]);
  }
});

test('a file that cannot be read for a moment is not lost', () => {
  const cluster = running({ voters: 1 });
  cluster.member(1).diskFault = ({ kind }) => (kind === 'read' ? 'ESTALE' : null);
  check(cluster);
  assert.deepEqual(warnings(cluster), []);
});

test('no check takes a snapshot, a purge, a cut or the snapshot of a leader for a loss', () => {
  for (const snapshotSizeFactor of [-1, 1e6]) {
    const cluster = running({
      snapCount: 6,
      commitLogCount: 2,
      diskLatencyMs: 2,
      snapshotSizeFactor,
    });
    const purgeAndCheck = (): void => {
      for (const { disk, replica, snapshotDirectory, logDirectory } of cluster.members) {
        if (!replica?.log) continue;
        for (const path of filesToPurge(disk, snapshotDirectory, logDirectory, 3))
          disk.remove(path);
        replica.checkFiles();
      }
      cluster.clock.after(
        cluster.members.every(({ role }) => role !== 'looking') ? 7 : 2,
        purgeAndCheck,
      );
    };
    purgeAndCheck();
    for (const count of [1, 12]) {
      const { leader } = cluster;
      const client = cluster.open(leader);
      leader.replica?.log?.requestRoll();
      cluster.isolate(leader);
      client.send(...create(`/cut${count}`));
      cluster.until(() => cluster.world.leader !== undefined && cluster.leader !== leader);
      const other = cluster.open(cluster.leader);
      for (let i = 0; i < count; i++) other.call(...create(`/n${count}-${i}`));
      cluster.fabric.heal();
      cluster.until(() => leader.role === 'following');
      cluster.advance(100);
    }
    stop(cluster);
    assert.match(
      cluster.notices.join('\n'),
      snapshotSizeFactor < 0 ? /gets a SNAP/ : /gets a TRUNC/,
    );
    assert.deepEqual(warnings(cluster), []);
  }
});

/** Returns a cluster with a snapshot at the end of an epoch, and the logs before it by member. */
function afterEpoch(): { cluster: ScriptedCluster; before: string[][] } {
  const cluster = running({});
  for (const { replica } of cluster.members) assert.ok(replica?.beginSnapshot());
  cluster.advance(100);
  const before = cluster.members.map(logs);
  assertRestarts(cluster, []);
  put(cluster, '/d');
  return { cluster, before };
}

for (const count of [1, 2]) {
  test(`${count} emptied of the logs before a snapshot at the end of an epoch are no loss and no gap`, () => {
    const { cluster, before } = afterEpoch();
    for (const [index, member] of cluster.members.entries())
      for (const path of before[index]?.slice(-count) ?? []) member.disk.truncate(path, 0);
    check(cluster);
    assert.deepEqual(warnings(cluster), []);
    assertRestarts(cluster, ['/a', '/b', '/c', '/d']);
  });
}

for (const how of ['emptied', 'deleted', 'deleted with the snapshot']) {
  test(`a leader sends no DIFF across a log that is ${how} at the end of an epoch`, () => {
    const cluster = running({
      digests: false,
      ensemble: () => ({ commitLogCount: 1, snapshotSizeFactor: 1000 }),
    });
    const [leader, late, other] = [cluster.member(3), cluster.member(2), cluster.member(1)];
    late.crash('kill');
    put(cluster, '/d');
    leader.replica?.log?.requestRoll();
    put(cluster, '/e');
    assert.ok(leader.replica?.beginSnapshot());
    cluster.advance(100);
    const path = logs(leader).at(-1) ?? '';
    other.crash('kill');
    cluster.until(() => leader.role === 'looking');
    cluster.start(other, leader);
    // A leader that has lost its quorum backs off once.
    cluster.leader.replica?.member?.stepDown(leader.id);
    cluster.until(() => leader.role === 'leading' && other.role === 'following');
    put(cluster, '/f');
    if (how === 'emptied') leader.disk.truncate(path, 0);
    else remove(leader, how === 'deleted' ? [path] : [path, ...snapshots(leader).slice(-1)]);
    check(cluster);
    cluster.takeNotices();
    cluster.start(late);
    assert.match(cluster.notices.join('\n'), /follower 2 at \w+ gets a SNAP/);
    assert.ok(has(cluster, late, '/e'));
  });
}

test('a log that a snapshot has replaced is no gap if it is emptied while the member is down', () => {
  const cluster = running({});
  const member = cluster.member(1);
  const path = openLog(member);
  member.replica?.beginSnapshot();
  cluster.advance(100);
  cluster.crash(cluster.members);
  write(cluster.start(), '/d');
  cluster.crash([member]);
  cluster.markDamaged(member);
  member.disk.truncate(path, 0);
  checkTrusted(cluster.start());
  assert.ok(has(cluster, member, '/c'));
});

for (const voters of [1, 3]) {
  for (const [when, notice] of Object.entries({ 'it runs': check, 'it stops': stop })) {
    test(`a server of ${voters} writes a deleted chain again while ${when}, and no snapshot`, () => {
      const cluster = running({ voters });
      const member = cluster.member(1);
      const [path, before] = [`${member.logDirectory}/chain`, snapshots(member)];
      assert.ok(member.replica?.neededFiles.some((file) => file.path === path));
      member.disk.remove(path);
      notice(cluster);
      assert.deepEqual(snapshots(member), before);
      assertRestarts(cluster, ['/a', '/b', '/c']);
    });
  }
}
