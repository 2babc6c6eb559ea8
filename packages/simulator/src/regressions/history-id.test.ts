import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type HistoryRecord, noRecord, writeHistoryRecord } from '@meerkat/engine';
import { filesOf, recordOf, replaceFiles } from '../ensemble/data-files.ts';
import { startAlone } from '../ensemble/made-disks.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { foreignFiles } from '../testing/foreign-disk.ts';
import {
  autocreate,
  decide,
  hasBytes,
  served,
  start,
  waitText,
  withSecondHistory,
  write,
} from '../testing/wrong-disks.ts';

/** Three members that have acknowledged `/kept`, and are down. */
function stopped(options = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({ config: autocreate, ...options }).start();
  write(cluster, '/kept');
  for (const member of cluster.members) member.crash('kill');
  return cluster;
}

/** Member 1 has missed `/acknowledged`. Member 2 had it, and is empty. All are down. */
function staleAndEmpty(voters = 3): ScriptedCluster {
  const cluster = new ScriptedCluster({ voters, config: autocreate }).start();
  write(cluster, '/before');
  cluster.member(1).crash('kill');
  write(cluster, '/acknowledged');
  for (const member of cluster.members.slice(1)) member.crash('kill');
  cluster.member(2).wipe();
  return cluster;
}

test('a quorum of new members serves at once, and all get one final id in both directories', () => {
  const cluster = new ScriptedCluster({ config: { ...autocreate, dataLogDir: '/logs' } });
  const beganMs = cluster.clock.monotonicMs();
  cluster.start(1, 2);
  assert.ok(cluster.clock.monotonicMs() - beganMs < 1000);
  assert.deepEqual(recordOf(cluster.member(1))?.joined, [1, 2]);
  cluster.start(3).advance(100);
  const { id } = recordOf(cluster.leader) ?? {};
  assert.match(id ?? '', /^[0-9a-f]{32}$/);
  for (const member of cluster.members) {
    assert.equal(member.replica?.member?.historyId, id);
    assert.deepEqual(recordOf(member)?.joined, [1, 2, 3]);
    const contentIn = (directory: string) => member.disk.contentOf(`${directory}/historyId`);
    assert.deepEqual(contentIn(member.logDirectory), contentIn(member.snapshotDirectory));
  }
});

test('no member of a new ensemble reports lost data while it is synchronised', () => {
  // With one slow link, a member hears that another has joined, and still has its claim to be
  // empty.
  for (const link of ['12', '13', '21', '23', '31', '32']) {
    const cluster = new ScriptedCluster({ config: autocreate });
    const hostAt = (index: number): string => cluster.member(Number(link[index])).host;
    cluster.fabric.setSlow(hostAt(0), hostAt(1), 20);
    for (const member of cluster.members) member.start();
    cluster.until(() => {
      for (const id of [1, 2, 3]) assert.equal(waitText(cluster, id), '');
      return cluster.members.every(({ isServing }) => isServing);
    });
  }
});

test('a crash at any step of the first epoch leaves one id', () => {
  for (let steps = 1; steps < 60; steps++) {
    const cluster = new ScriptedCluster({ config: autocreate, seed: steps });
    cluster.member(3).start();
    cluster.member(2).start();
    cluster.until(() => cluster.member(3).replica?.member?.phase === 'discovery');
    cluster.advance(steps / 4);
    for (const id of [2, 3]) cluster.member(id).crash('power');
    start(cluster, 1, 2);
    start(cluster, 3);
    const ids = new Set(cluster.members.map(({ replica }) => replica?.member?.historyId));
    assert.deepEqual([ids.size, served(cluster, '/')], [1, [1, 2, 3]], `step ${steps}`);
  }
});

test('files without an id open as they are, and get one', () => {
  const cluster = stopped();
  for (const member of cluster.members) {
    member.disk.remove(`${member.snapshotDirectory}/historyId`);
  }
  cluster.takeNotices();
  start(cluster, 1, 2);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
  assert.equal(recordOf(cluster.member(3))?.isFinal, true);
  assert.ok(!cluster.notices.some((line) => /SNAP|waiting/.test(line)));
});

test('a foreign disk wins no start of the whole ensemble, in any order, with or without an id', () => {
  for (const hasId of [true, false]) {
    for (const order of ['123', '132', '213', '231', '312', '321']) {
      const cluster = stopped();
      replaceFiles(cluster.member(1), foreignFiles(5, 1, hasId));
      for (const id of order) {
        start(cluster, Number(id));
        assert.deepEqual(served(cluster, '/foreign'), []);
      }
      // Without an id it joins, if the others begin an epoch after its own.
      const hasJoined = !hasId && cluster.member(1).isServing;
      assert.deepEqual(served(cluster, '/kept'), hasJoined ? [1, 2, 3] : [2, 3], order);
      const directory = hasJoined ? 'version-2.replaced-1' : 'version-2';
      assert.ok(hasBytes(cluster.member(1), directory, '/foreign'));
      if (!hasJoined) assert.match(waitText(cluster, 1), /member discard-data <zoo.cfg>/);
    }
  }
});

test('a foreign disk of the same epoch keeps its files until an operator discards them', () => {
  const cluster = stopped();
  const member = cluster.member(1);
  cluster.markDamaged(member);
  replaceFiles(member, foreignFiles(0, 9, true));
  start(cluster, 1, 2, 3);
  assert.deepEqual(served(cluster, '/'), [2, 3]);
  decide(cluster, 1, 'discard');
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
  assert.ok(hasBytes(member, 'version-2.replaced-1', '/foreign'));
  assert.ok(!hasBytes(member, 'version-2', '/foreign'));
});

test('a member that has met a quorum with another history does not vote', () => {
  const cluster = stopped();
  replaceFiles(cluster.member(1), foreignFiles(5, 1, true));
  start(cluster, 2, 3, 1);
  assert.equal(cluster.member(1).replica?.member?.proposal?.zxid, -1);
});

test('an empty majority begins another history, and the last copy stays as it is', () => {
  const cluster = stopped(withSecondHistory);
  const files = filesOf(cluster.member(3));
  for (const id of [1, 2]) cluster.member(id).wipe();
  start(cluster, 1, 2);
  write(cluster, '/new');
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/'), [1, 2]);
  assert.deepEqual([...filesOf(cluster.member(3)).keys()].sort(), [...files.keys()].sort());
  // The operator brings the old history back.
  for (const id of [1, 2]) cluster.member(id).crash('kill');
  for (const id of [1, 2]) decide(cluster, id, 'discard');
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
  decide(cluster, 3, 'accept');
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
});

test('a voter that comes back empty does not count until it is synchronised', () => {
  const cluster = staleAndEmpty();
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
  assert.match(
    waitText(cluster, 1),
    /server 2 has lost.*waits for server 3.*start each.*Only if.*accept-loss.* here/,
  );
  assert.match(waitText(cluster, 2), /is empty.*waits for server 3.*accept-loss.* on server 1/);
  assert.equal(cluster.notices.filter((line) => line.includes('waiting')).length, 2);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/acknowledged'), [1, 2, 3]);
  cluster.member(3).crash('kill');
  cluster.advanceTicks(5);
  assert.deepEqual(served(cluster, '/acknowledged'), [1, 2]);
});

test('neither does a voter that has lost only its logs, its snapshots, or both', () => {
  for (const lost of [/^\/logs/, /^\/data/, /\/(log|snapshot)\./]) {
    const cluster = new ScriptedCluster({
      config: { ...autocreate, dataLogDir: '/logs' },
    }).start();
    cluster.member(1).crash('kill');
    write(cluster, '/acknowledged');
    for (const id of [2, 3]) cluster.member(id).crash('kill');
    cluster.markDamaged(cluster.member(2));
    const { disk, logDirectory, snapshotDirectory } = cluster.member(2);
    for (const directory of [logDirectory, snapshotDirectory]) {
      const paths = disk.list(directory).map((name) => `${directory}/${name}`);
      for (const path of paths) if (lost.test(path)) disk.remove(path);
    }
    start(cluster, 1, 2);
    assert.deepEqual(served(cluster, '/'), [], String(lost));
    start(cluster, 3);
    assert.deepEqual(served(cluster, '/acknowledged'), [1, 2, 3]);
  }
});

test('logs that were lost after ZooKeeper has run are still missed at the second start', () => {
  const cluster = new ScriptedCluster({
    config: { ...autocreate, dataLogDir: '/logs' },
  }).start();
  cluster.member(1).crash('kill');
  write(cluster, '/acknowledged');
  for (const id of [2, 3]) cluster.member(id).crash('kill');
  for (const id of [2, 3]) cluster.member(id).beginIn(7);
  const member = cluster.member(2);
  cluster.markDamaged(member);
  member.disk.removeDirectory(member.logDirectory);
  start(cluster, 2);
  member.crash('kill');
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/acknowledged'), [1, 2, 3]);
});

test('no caller can write a history record beside files that are not trusted', () => {
  const cluster = new ScriptedCluster({
    config: { ...autocreate, dataLogDir: '/logs' },
  }).start();
  write(cluster, '/acknowledged');
  for (const each of cluster.members) each.crash('kill');
  const member = cluster.member(2);
  cluster.markDamaged(member);
  member.disk.removeDirectory(member.logDirectory);
  start(cluster, 2);
  const storage = member.replica?.member?.context.storage;
  assert.equal(storage?.isDistrusted, true);
  storage.history.update({ epoch: 9 });
  assert.equal(member.disk.sizeBytes(`${member.logDirectory}/historyId`), -1);
});

test('an accepted loss ends one wait, and the lost writes are set aside when they return', () => {
  const cluster = staleAndEmpty();
  start(cluster, 1, 2);
  cluster.giveUp(cluster.member(1).lastProcessedZxid + 1);
  decide(cluster, 1, 'accept');
  assert.deepEqual(served(cluster, '/before'), [1, 2]);
  write(cluster, '/later');
  start(cluster, 3);
  assert.deepEqual([served(cluster, '/later'), served(cluster, '/acknowledged')], [[1, 2, 3], []]);
  assert.ok(hasBytes(cluster.member(3), 'version-2.cut-1', '/acknowledged'));
  assert.match(cluster.notices.join('\n'), /^3: files cut: .*\/data-3\/version-2\.cut-1/m);
  for (const member of cluster.members) member.crash('kill');
  cluster.member(2).wipe();
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
});

test('a voter that has never joined counts once all voters run', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start(1, 2);
  write(cluster, '/kept');
  cluster.member(2).crash('kill');
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/'), []);
  assert.match(waitText(cluster, 1), /server 3 is not known to have joined.*waits for server 2/);
  start(cluster, 2);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
});

test('a standalone server grows to three members, also after it has been one of them', () => {
  const cluster = stopped();
  const first = cluster.member(1);
  const { config } = first;
  assert.ok(startAlone(first));
  first.crash('kill');
  first.config = config;
  for (const id of [2, 3]) cluster.member(id).wipe();
  start(cluster, 1, 2, 3);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
});

test('of two voters, one may lose its disk: the other has every write', () => {
  const cluster = stopped({ voters: 2 });
  cluster.member(2).wipe();
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/kept'), [1, 2]);
});

test('a member serves no read-only client from files that may not be of its ensemble', () => {
  const isReadOnly = (cluster: ScriptedCluster) => cluster.member(1).replica?.isServing;
  const options = { config: { ...autocreate, readOnlyModeEnabled: true } };
  const own = stopped(options);
  start(own, 1);
  assert.equal(isReadOnly(own), true);
  // The last one has served at this very address, so only another voter shows that it is foreign.
  for (const [files, ids] of [
    [foreignFiles(5), [1]],
    [filesOf(own.member(2)), [1]],
    [foreignFiles(5, 1, true), [1, 2]],
  ] as const) {
    const cluster = stopped(options);
    replaceFiles(cluster.member(1), files);
    start(cluster, ...ids);
    assert.equal(isReadOnly(cluster), false);
  }
});

test('a damaged file historyId costs a snapshot, and one of a later format stops the start', () => {
  const cluster = stopped();
  const member = cluster.member(1);
  const path = `${member.snapshotDirectory}/historyId`;
  cluster.markDamaged(member);
  member.disk.corrupt(path, 25, 0x78);
  start(cluster, 1, 2, 3);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
  member.crash('kill');
  cluster.markDamaged(member);
  member.disk.place(path, Buffer.from('{"version":2}\n5a1dc9f0\n'));
  assert.equal(member.start(), false);
  cluster.advance(1);
  assert.match(cluster.notices.at(-1) ?? '', /has format 2, but this release reads format 1/);
});

test('voters whose files historyId are all damaged wait for accept-loss, and keep the tree', () => {
  const cluster = stopped();
  cluster.markDamaged(...cluster.members);
  for (const { disk, snapshotDirectory } of cluster.members)
    disk.corrupt(`${snapshotDirectory}/historyId`, 25, 0x78);
  start(cluster, 1, 2, 3);
  assert.deepEqual(served(cluster, '/'), []);
  assert.match(waitText(cluster, 1), /historyId is damaged.*accept-loss.* here/);
  decide(cluster, 1, 'accept');
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
});

test('a damaged file historyId costs an observer a snapshot too', () => {
  const cluster = new ScriptedCluster({ config: autocreate, observers: 1 }).start();
  write(cluster, '/kept');
  const observer = cluster.member(4);
  const syncAtNextStart = () => {
    cluster.takeNotices();
    start(cluster, 4);
    return cluster.notices.join('\n');
  };
  observer.crash('kill');
  assert.match(syncAtNextStart(), /observer 4 at \w+ gets a DIFF/);
  observer.crash('kill');
  cluster.markDamaged(observer);
  observer.disk.corrupt(`${observer.snapshotDirectory}/historyId`, 25, 0x78);
  assert.match(syncAtNextStart(), /observer 4 at \S+ gets a SNAP/);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3, 4]);
});

/** Changes the file `historyId` of a member that is down. */
function changeRecord(member: EnsembleMember, change: Partial<HistoryRecord>): void {
  const directories = { snapshots: member.snapshotDirectory, logs: member.logDirectory };
  writeHistoryRecord(member.disk, directories, { ...(recordOf(member) ?? noRecord), ...change });
}

test('a foreign disk with a provisional id, or a record without one, wins no election', () => {
  for (const id of [null, 'f'.repeat(32)]) {
    const cluster = stopped();
    replaceFiles(cluster.member(3), foreignFiles(5, 1, true));
    changeRecord(cluster.member(3), { id, isFinal: false });
    start(cluster, 3, 1);
    assert.deepEqual(served(cluster, '/'), []);
    start(cluster, 2);
    assert.deepEqual(served(cluster, '/kept').slice(0, 2), [1, 2]);
  }
});

test('a voter that a ZooKeeper leader has synchronised counts without the id', () => {
  const cluster = stopped();
  changeRecord(cluster.member(2), { id: null, isFinal: false, joined: [], keepers: [] });
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/kept'), [1, 2]);
});

test('an id that the others have lost while ZooKeeper ran yields to their new one', () => {
  const cluster = stopped();
  const [first, ...others] = cluster.members;
  assert.ok(first !== undefined);
  for (const member of cluster.members) member.beginIn(7);
  for (const member of others) member.disk.remove(`${member.snapshotDirectory}/historyId`);
  start(cluster, 2, 3);
  start(cluster, 1);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
  assert.equal(recordOf(first)?.id, recordOf(cluster.leader)?.id);
});

test('writes that an older copy has lost are set aside, however late their member returns', () => {
  for (const laterWrites of [0, 1, 10]) {
    const ensemble = () => ({ commitLogCount: 4, snapshotSizeFactor: -1 });
    const cluster = new ScriptedCluster({ config: autocreate, ensemble }).start();
    write(cluster, '/before');
    const copy = filesOf(cluster.member(2));
    const copiedZxid = cluster.leader.lastProcessedZxid;
    cluster.member(1).crash('kill');
    write(cluster, '/acknowledged');
    for (const id of [2, 3]) cluster.member(id).crash('kill');
    cluster.markDamaged(cluster.member(2));
    cluster.giveUp(copiedZxid + 1);
    replaceFiles(cluster.member(2), copy);
    start(cluster, 1, 2);
    if (laterWrites > 0) write(cluster, ...Array.from({ length: laterWrites }, (_, i) => `/${i}`));
    start(cluster, 3);
    assert.deepEqual(served(cluster, '/before'), [1, 2, 3]);
    assert.ok(hasBytes(cluster.member(3), 'version-2.cut-1', '/acknowledged'), `${laterWrites}`);
  }
});

test('a member with the logs of one history and the snapshots of another trusts neither', () => {
  const cluster = stopped({ config: { ...autocreate, dataLogDir: '/logs' } });
  const member = cluster.member(3);
  const ownId = recordOf(member)?.id;
  const record = member.disk.contentOf(`${member.logDirectory}/historyId`);
  cluster.markDamaged(member);
  changeRecord(member, { id: 'f'.repeat(32) });
  member.disk.place(`${member.logDirectory}/historyId`, record);
  start(cluster, 3, 1);
  assert.match(waitText(cluster, 3), /logs belong to history .* the snapshots to history f{32}/);
  start(cluster, 2);
  assert.deepEqual([served(cluster, '/kept'), recordOf(member)?.id], [[1, 2, 3], ownId]);
});
