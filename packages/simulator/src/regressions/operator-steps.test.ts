/** The rules of memory and lineage (`standings.ts`), against what operators do with disks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type DataFiles, filesOf, recordOf, replaceFiles } from '../ensemble/data-files.ts';
import { startAlone } from '../ensemble/made-disks.ts';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { behaveLikeJava } from '../members/java-member.ts';
import { create } from '../model/operations.ts';
import { foreignFiles } from '../testing/foreign-disk.ts';
import {
  acceptAnyLoss,
  autocreate,
  decide,
  hasBytes,
  served,
  start,
  waitText,
  withSecondHistory,
  write,
} from '../testing/wrong-disks.ts';

const withStandaloneHistory = {
  skipped: { history: 'The history begins with the transactions of one of several lone servers.' },
};

function kill(cluster: ScriptedCluster, ...ids: number[]): void {
  for (const id of ids) cluster.member(id).crash('kill');
}

/** Runs a member that is down as a standalone server, with one session that creates znodes. */
function runAlone(cluster: ScriptedCluster, member: EnsembleMember, ...paths: string[]): void {
  const { config } = member;
  cluster.markForeign(member);
  startAlone(member);
  cluster.advance(10);
  const client = cluster.open(member);
  for (const path of paths) assert.equal(client.call(...create(path)).err, 0);
  member.crash('kill');
  member.config = config;
}

/** The files that `meerkat init` puts into each folder. 0.3.0 has left the id in them. */
function firstData(hasId: boolean): DataFiles {
  const cluster = new ScriptedCluster({ seed: 7 });
  runAlone(cluster, cluster.member(1), '/first');
  return new Map([...filesOf(cluster.member(1))].filter(([name]) => hasId || name !== 'historyId'));
}

/** Three members with first data and `db.autocreate=false`. All are down. */
function initialised(files: DataFiles): ScriptedCluster {
  const cluster = new ScriptedCluster();
  for (const member of cluster.members) replaceFiles(member, files);
  return cluster;
}

/** Member 1 misses `/acknowledged`, and an election before it. All are down afterwards. */
function writeWithoutFirst(cluster: ScriptedCluster): void {
  kill(cluster, 1, 3);
  start(cluster, 3);
  write(cluster, '/acknowledged');
  kill(cluster, 2, 3);
}

/** Members 1 and 2 wait for member 3, and all have its write then. */
function assertWaitForThird(cluster: ScriptedCluster, reason: RegExp): void {
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
  assert.match(waitText(cluster, 1), reason);
  for (const id of [1, 2]) assert.match(waitText(cluster, id), /waits for server 3/);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/acknowledged'), [1, 2, 3]);
}

/** Member 1 has accepted the loss of `/acknowledged`, and has written `/after` with member 2. */
function forked(options: ScriptedClusterOptions = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({ ...options, config: autocreate }).start();
  write(cluster, '/before');
  writeWithoutFirst(cluster);
  cluster.member(2).wipe();
  start(cluster, 1, 2);
  cluster.giveUp(cluster.member(1).lastProcessedZxid + 1);
  decide(cluster, 1, 'accept');
  write(cluster, '/after');
  kill(cluster, 1, 2);
  return cluster;
}

for (const hasId of [true, false]) {
  const data = `first data ${hasId ? 'with' : 'without'} an id`;

  test(`${data} founds an ensemble only when all voters run`, () => {
    const cluster = initialised(firstData(hasId));
    start(cluster, 2, 3);
    assert.deepEqual(served(cluster, '/'), []);
    assert.equal(waitText(cluster, 2), 'this new ensemble waits for server 1');
    start(cluster, 1);
    assert.deepEqual(served(cluster, '/first'), [1, 2, 3]);
    assert.equal(cluster.leader.epoch, 1);
    assert.ok(!cluster.notices.some((line) => /SNAP|replaced/.test(line)));
  });

  test(`${data} founds an ensemble with a quorum when an operator says so`, () => {
    const cluster = initialised(firstData(hasId));
    start(cluster, 2, 3);
    decide(cluster, 2, 'accept');
    assert.deepEqual(served(cluster, '/first'), [2, 3]);
  });

  test(`${data} has no vote in the ensemble that it has founded`, () => {
    const files = firstData(hasId);
    const cluster = initialised(files).start();
    write(cluster, '/before');
    writeWithoutFirst(cluster);
    replaceFiles(cluster.member(2), files);
    assertWaitForThird(cluster, /server 2 has a copy/);
  });

  test(`a majority with ${data} does not found the ensemble again`, () => {
    const files = firstData(hasId);
    const cluster = initialised(files).start();
    write(cluster, '/kept');
    kill(cluster, 1, 2, 3);
    for (const id of [2, 3]) replaceFiles(cluster.member(id), files);
    start(cluster, 2, 3);
    start(cluster, 1);
    assert.deepEqual(served(cluster, '/'), []);
    decide(cluster, 1, 'accept');
    assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
  });
}

test('a copy from an earlier epoch than a voter remembers has no vote', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/before');
  const copy = filesOf(cluster.member(2));
  kill(cluster, 3);
  start(cluster, 3);
  writeWithoutFirst(cluster);
  replaceFiles(cluster.member(2), copy);
  assertWaitForThird(cluster, /server 2 has a copy instead of its latest data/);
});

test('a copy of another member has no vote', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/before');
  writeWithoutFirst(cluster);
  replaceFiles(cluster.member(2), filesOf(cluster.member(1)));
  assertWaitForThird(cluster, /server 2 has a copy/);
});

test('an empty voter has no vote beside a member that was down since it first joined', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start(1, 3);
  write(cluster, '/before');
  const stopped = filesOf(cluster.member(1));
  start(cluster, 2);
  // It has crashed before it could store that member 2 has joined.
  kill(cluster, 1);
  replaceFiles(cluster.member(1), stopped);
  write(cluster, '/acknowledged');
  kill(cluster, 2, 3);
  cluster.member(2).wipe();
  assertWaitForThird(cluster, /server 2 is not known to have joined/);
});

test('a member that was absent at an accepted loss does not win against the writes after it', () => {
  const cluster = forked();
  start(cluster, 3, 1);
  start(cluster, 2);
  assert.deepEqual([served(cluster, '/after'), served(cluster, '/acknowledged')], [[1, 2, 3], []]);
  assert.ok(hasBytes(cluster.member(3), 'version-2.cut-1', '/acknowledged'));
});

test('an accepted loss forks the history also if no voter shows a loss', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/before');
  const copy = filesOf(cluster.member(1));
  const copiedZxid = cluster.leader.lastProcessedZxid;
  kill(cluster, 3);
  start(cluster);
  write(cluster, '/a', '/b', '/c');
  kill(cluster, 1, 2);
  cluster.markDamaged(cluster.member(1));
  cluster.giveUp(copiedZxid + 1);
  replaceFiles(cluster.member(1), copy);
  acceptAnyLoss(cluster.member(1));
  start(cluster, 1, 3);
  write(cluster, '/after');
  kill(cluster, 1);
  start(cluster, 2);
  assert.deepEqual(served(cluster, '/after'), [2, 3]);
});

test('an observer with the data of another history keeps it during a founding', () => {
  const cluster = new ScriptedCluster({
    observers: 1,
    config: autocreate,
  });
  const files = firstData(false);
  for (const id of [1, 2, 3]) replaceFiles(cluster.member(id), files);
  runAlone(cluster, cluster.member(4), '/own');
  start(cluster, 4, 1, 2, 3);
  assert.deepEqual(served(cluster, '/first'), [1, 2, 3]);
  assert.ok(hasBytes(cluster.member(4), 'version-2', '/own'));
});

test('after two accepted losses, neither fork erases the other', () => {
  const cluster = forked(withSecondHistory);
  cluster.member(2).wipe();
  start(cluster, 2, 3);
  decide(cluster, 3, 'accept');
  write(cluster, '/other');
  kill(cluster, 2, 3);
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/other'), [2, 3]);
  assert.match(waitText(cluster, 1), /branch .* is on servers 2, 3.*discard-data/);
  assert.ok(hasBytes(cluster.member(1), 'version-2', '/after'));
});

test('a member that has run as a standalone server keeps its writes, and erases no others', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/before');
  kill(cluster, 1);
  write(cluster, '/acknowledged');
  kill(cluster, 2, 3);
  runAlone(cluster, cluster.member(1), '/a', '/b', '/c', '/alone');
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/acknowledged'), [2, 3]);
  assert.ok(hasBytes(cluster.member(1), 'version-2', '/alone'));
});

test('nor does it erase any when a byte of its historyId is damaged, in either part or directory', () => {
  for (const config of [autocreate, { ...autocreate, dataLogDir: '/logs' }]) {
    for (const at of [0, 100, -100, -3, -1]) {
      const cluster = new ScriptedCluster({ config }).start();
      const member = cluster.member(1);
      write(cluster, '/before');
      kill(cluster, 1);
      write(cluster, '/acknowledged');
      kill(cluster, 2, 3);
      runAlone(cluster, member, '/a', '/b', '/c', '/alone');
      const path = `${member.snapshotDirectory}/historyId`;
      member.disk.corrupt(path, at < 0 ? member.disk.contentOf(path).length + at : at, 0x78);
      start(cluster, 1, 2);
      assert.deepEqual(served(cluster, '/'), [], `byte ${at}`);
      start(cluster, 3);
      assert.deepEqual(served(cluster, '/acknowledged').slice(-2), [2, 3], `byte ${at}`);
    }
  }
});

test("a standalone server does not replace the damaged historyId among a member's files", () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  const member = cluster.member(1);
  kill(cluster, 1, 2, 3);
  runAlone(cluster, member, '/alone');
  member.disk.corrupt(`${member.snapshotDirectory}/historyId`, 25, 0x78);
  member.config = { ...member.config, ensemble: null };
  assert.equal(member.start(), false);
  cluster.advance(1);
  assert.match(cluster.notices.at(-1) ?? '', /These are the files of a member.*accept-loss/);
  kill(cluster, 1);
  decide(cluster, 1, 'accept');
  assert.equal(member.start(), true);
});

test('a run as a standalone server after a run of ZooKeeper erases no writes either', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  const member = cluster.member(1);
  const path = `${member.snapshotDirectory}/historyId`;
  const record = member.disk.contentOf(path).slice();
  kill(cluster, 1, 2, 3);
  start(cluster, 1, 2, 3);
  write(cluster, '/before');
  kill(cluster, 1);
  // ZooKeeper enters an epoch, and leaves the record as it was.
  member.disk.place(path, record);
  write(cluster, '/acknowledged');
  kill(cluster, 2, 3);
  runAlone(cluster, member, '/a', '/b', '/c', '/alone');
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/acknowledged'), [2, 3]);
  assert.ok(hasBytes(member, 'version-2', '/alone'));
});

test('a standalone run on files that only ZooKeeper has had erases no writes', () => {
  const cluster = new ScriptedCluster({ config: autocreate });
  const member = cluster.member(1);
  member.java = behaveLikeJava;
  write(cluster.start(), '/before');
  kill(cluster, 1);
  member.java = null;
  assert.equal(recordOf(member), null);
  write(cluster, '/acknowledged');
  kill(cluster, 2, 3);
  runAlone(cluster, member, '/a', '/b', '/c', '/alone');
  start(cluster, 1, 2);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/acknowledged'), [2, 3]);
  assert.ok(hasBytes(member, 'version-2', '/alone'));
});

test('nor does it while no quorum has stored a history id', () => {
  const cluster = new ScriptedCluster({ config: autocreate });
  for (const member of cluster.members) member.java = behaveLikeJava;
  write(cluster.start(), '/before');
  kill(cluster, 1);
  write(cluster, '/acknowledged');
  kill(cluster, 2, 3);
  for (const member of cluster.members) member.java = null;
  runAlone(cluster, cluster.member(1), '/a', '/b', '/c', '/alone');
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/'), []);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/acknowledged').slice(-2), [2, 3]);
  assert.deepEqual(served(cluster, '/alone'), []);
});

test('a voter that has never joined does not win with the data of another ensemble', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start(1, 2);
  write(cluster, '/acknowledged');
  kill(cluster, 1, 2);
  cluster.markForeign(cluster.member(3));
  cluster.expectRefusal(/historyDifferent/);
  replaceFiles(cluster.member(3), foreignFiles(5, 1, false));
  start(cluster, 3, 1);
  assert.deepEqual(served(cluster, '/'), []);
  start(cluster, 2);
  assert.deepEqual(served(cluster, '/acknowledged'), [1, 2, 3]);
});

test('members of ZooKeeper that were started alone by mistake form their ensemble again', () => {
  const cluster = new ScriptedCluster({ config: autocreate });
  for (const member of cluster.members) member.java = behaveLikeJava;
  write(cluster.start(), '/kept');
  kill(cluster, 1, 2, 3);
  for (const member of cluster.members) {
    const { config } = member;
    member.java = null;
    assert.ok(startAlone(member));
    member.crash('kill');
    member.config = config;
  }
  start(cluster, 1, 2, 3);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
});

test('copies of a member that has run as a standalone server form an ensemble', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/before');
  kill(cluster, 1, 2, 3);
  runAlone(cluster, cluster.member(1), '/alone');
  for (const id of [2, 3]) replaceFiles(cluster.member(id), filesOf(cluster.member(1)));
  start(cluster, 1, 2, 3);
  assert.deepEqual(served(cluster, '/alone'), [1, 2, 3]);
});

test('the epoch of a founding that was cut short does not make an empty voter intact', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  kill(cluster, 3);
  start(cluster);
  write(cluster, '/acknowledged');
  kill(cluster, 1, 2);
  for (const id of [1, 2]) cluster.member(id).wipe();
  for (const id of [1, 2]) cluster.member(id).start();
  cluster.until(() => recordOf(cluster.member(2))?.epoch === 1);
  kill(cluster, 1, 2);
  assert.equal(recordOf(cluster.member(2))?.isFinal, false);
  start(cluster, 2, 3);
  assert.deepEqual(served(cluster, '/'), []);
});

test('a run as a standalone server does not keep the others from an election', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  kill(cluster, 3);
  start(cluster);
  write(cluster, '/kept');
  kill(cluster, 1, 2);
  runAlone(cluster, cluster.member(1), '/alone');
  start(cluster, 1, 2, 3);
  assert.deepEqual(served(cluster, '/kept'), [2, 3]);
});

test('a member is no longer outvoted when a voter of that quorum looks for a leader', () => {
  const cluster = new ScriptedCluster({ ...withSecondHistory, config: autocreate }).start();
  write(cluster, '/kept');
  kill(cluster, 1, 2, 3);
  for (const id of [1, 2]) cluster.member(id).wipe();
  start(cluster, 1, 2);
  start(cluster, 3);
  kill(cluster, 1, 2);
  decide(cluster, 1, 'discard');
  start(cluster, 1);
  decide(cluster, 3, 'accept');
  assert.deepEqual(served(cluster, '/kept'), [1, 3]);
});

test('of four voters, one may be down while another loses its disk', () => {
  const cluster = new ScriptedCluster({ voters: 4, config: autocreate }).start();
  write(cluster, '/kept');
  kill(cluster, 1, 2);
  cluster.member(2).wipe();
  cluster.advanceTicks(10);
  start(cluster, 2);
  assert.deepEqual(served(cluster, '/kept'), [2, 3, 4]);
  assert.equal(cluster.leader.epoch, 2);
});

test('a wait names a voter that was heard and is gone', () => {
  const cluster = new ScriptedCluster({ voters: 5, config: autocreate }).start();
  write(cluster, '/kept');
  kill(cluster, 1, 2, 3, 4, 5);
  cluster.member(2).wipe();
  start(cluster, 1, 3);
  kill(cluster, 3);
  start(cluster, 2, 4);
  assert.match(waitText(cluster, 1), /server 2 has lost the data.*waits for servers 3, 5/);
});

test('servers that were only tried alone form an ensemble, but not after a write', () => {
  for (const paths of [[], ['/written']]) {
    const cluster = new ScriptedCluster({ ...withStandaloneHistory, config: autocreate });
    for (const member of cluster.members) runAlone(cluster, member, ...paths);
    start(cluster, 1, 2, 3);
    assert.deepEqual(served(cluster, '/'), paths.length === 0 ? [1, 2, 3] : []);
  }
});

test('empty voters say that they wait for the member whose data they have heard of', () => {
  const cluster = new ScriptedCluster({ voters: 5, config: autocreate });
  runAlone(cluster, cluster.member(1), '/kept');
  start(cluster, 1, 2);
  kill(cluster, 1);
  start(cluster);
  assert.match(waitText(cluster, 2), /no running voter has the history.*waits for servers 1, 3/);
});

test('a server that was only tried alone does not win against one with data', () => {
  const cluster = new ScriptedCluster({ ...withStandaloneHistory, config: autocreate });
  runAlone(cluster, cluster.member(1), '/kept');
  for (let sessions = 0; sessions < 5; sessions++) runAlone(cluster, cluster.member(2));
  start(cluster, 1, 2);
  start(cluster, 3);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
});

test('members that were started alone by mistake serve again if no client has come', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/kept');
  kill(cluster, 1, 2, 3);
  for (const member of cluster.members) {
    const { config } = member;
    assert.ok(startAlone(member));
    member.crash('kill');
    member.config = config;
  }
  start(cluster, 1, 2);
  assert.deepEqual(served(cluster, '/kept'), [1, 2]);
});

test('an older copy gets the whole history, because a part could make it pass for intact', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/before');
  const copy = filesOf(cluster.member(2));
  kill(cluster, 3);
  start(cluster, 3);
  kill(cluster, 2);
  write(cluster, '/after');
  replaceFiles(cluster.member(2), copy);
  start(cluster, 2);
  assert.deepEqual(served(cluster, '/after'), [1, 2, 3]);
  assert.ok(hasBytes(cluster.member(2), 'version-2.replaced-1', '/before'));
});

test('a member stays outvoted while the other history looks for its next leader', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/kept');
  kill(cluster, 1);
  replaceFiles(cluster.member(1), foreignFiles(5, 1, true));
  start(cluster, 1);
  kill(cluster, 3);
  start(cluster);
  assert.equal(cluster.member(1).replica?.member?.proposal?.zxid, -1);
});

test('files that 0.3.0 has written open, and get a lineage at the next election', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/kept');
  kill(cluster, 1, 2, 3);
  for (const { disk, snapshotDirectory } of cluster.members.slice(1)) {
    const path = `${snapshotDirectory}/historyId`;
    const lines = Buffer.from(disk.contentOf(path)).toString().split('\n');
    disk.place(path, Buffer.from(`${lines.slice(0, 2).join('\n')}\n`));
  }
  start(cluster, 2, 3);
  start(cluster, 1);
  assert.deepEqual(served(cluster, '/kept'), [1, 2, 3]);
  assert.deepEqual(recordOf(cluster.member(1))?.memory, { 1: 2, 2: 2, 3: 2 });
  assert.equal(recordOf(cluster.member(1))?.marks.length, 1);
});
