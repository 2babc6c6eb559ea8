/** The cases that need the allowances for disks. */
import assert from 'node:assert/strict';
import { fileHeaderBytes, listLogs, recordHeadBytes } from '@meerkat/engine';
import { SeededRandom } from '@meerkat/world';
import { Allowances } from '../allowances/allowances.ts';
import { checkLinkLoss } from '../deadlines/link-losses.ts';
import { LostFiles } from '../ensemble/lost-files.ts';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import { pin } from '../testing/pin.ts';
import { write } from '../testing/wrong-disks.ts';

/** A member that lacks more than five transactions gets a snapshot. */
const withoutLongDiffs = { commitLogCount: 5, snapshotSizeFactor: -1 };
const sixPaths = ['/a', '/b', '/c', '/d', '/e', '/f'];

/** Flips bits in the first record of a member's oldest log. */
function corruptFirstRecord({ disk, logDirectory }: EnsembleMember, offset: number): void {
  const { path } = listLogs(disk, logDirectory)[0] ?? assert.fail();
  disk.corrupt(path, fileHeaderBytes + offset, 0x01);
}

pin('damaged-disk-in-quorum', 'an ACK that outlives its disk', (withheld) => {
  const cluster = new ScriptedCluster({ withheld }).start();
  const { leader } = cluster;
  const [first, second] = cluster.followers;
  const client = cluster.open(leader);
  cluster.isolate(first);
  cluster.fabric.setSlow(second.host, leader.host, 100);
  client.send(...create('/a'));
  cluster.advance(50);
  cluster.markDamaged(second);
  for (const { path } of listLogs(second.disk, second.logDirectory)) second.disk.remove(path);
  cluster.advance(100);
});

pin('damaged-record-hides-history', 'a vote behind a damaged length', (withheld) => {
  const cluster = new ScriptedCluster({ withheld }).start();
  const [follower] = cluster.followers;
  write(cluster, '/a');
  cluster.markDamaged(follower);
  corruptFirstRecord(follower, lengthInRecord);
  cluster.crash([cluster.leader], 'kill');
  cluster.advanceTicks(2);
});

pin('damaged-history-id', 'a start with only the copy of historyId', (withheld) => {
  const cluster = new ScriptedCluster({ withheld, separateLogs: true }).start();
  const [follower] = cluster.followers;
  write(cluster, '/a');
  cluster.world.damageDisk(follower, ({ disk, snapshotDirectory }) => {
    disk.corrupt(`${snapshotDirectory}/historyId`, 30, 0x40);
  });
  cluster.start();
});

pin('damaged-log-after-cut', 'a snapshot beside an old log with a damaged zxid', (withheld) => {
  const cluster = new ScriptedCluster({ withheld, ...withoutLongDiffs }).start();
  const [follower] = cluster.followers;
  write(cluster);
  follower.replica?.member?.context.storage.snapshots.begin();
  write(cluster, '/next');
  cluster.isolate(follower);
  cluster.markDamaged(follower);
  corruptFirstRecord(follower, epochInRecord);
  cluster.until(() => !follower.isServing);
  const client = cluster.open(cluster.leader);
  for (const path of sixPaths) client.call(...create(path));
  cluster.fabric.heal();
  cluster.untilServing();
});

pin('trunc-into-snapshot', 'a snapshot from a leader that gets no quorum', (withheld) => {
  const ensemble = (id: number) => (id === 5 ? withoutLongDiffs : {});
  const cluster = new ScriptedCluster({ withheld, voters: 5, ensemble }).start();
  const [learner, voter, leader] = [cluster.member(1), cluster.member(2), cluster.member(5)];
  cluster.crash([learner]);
  write(cluster, ...sixPaths);
  const client = cluster.open(leader);
  cluster.isolate(leader);
  client.send(...create('/uncommitted'));
  cluster.advance(20);
  cluster.crash(cluster.members);
  cluster.fabric.heal();
  cluster.world.onMoment = (member, moment) => {
    if (member === voter && moment === 'accepted epoch')
      cluster.fabric.setBlocked(leader.host, voter.host, true);
  };
  for (const member of [learner, voter, leader]) cluster.world.start(member);
  cluster.advanceTicks(1);
  cluster.crash([learner, voter, leader]);
  cluster.start(2, 3, 4);
  cluster.start(learner);
});

pin('zookeeper-names-its-tree', 'a vote of ZooKeeper with a slow disk', (withheld) => {
  const cluster = new ScriptedCluster({ withheld, javaIds: [1], resetMs: 1 }).start();
  cluster.member(1).diskDelayMs = 1000;
  write(cluster, '/a', '/b');
  cluster.crash([cluster.leader], 'kill');
  cluster.advanceTicks(2);
});

pin('fork-beside-zookeeper', 'the report of another tree after a TRUNC', (withheld) => {
  checkLinkLoss('1: historyDifferent 25769803780', true, new Allowances(withheld));
});

/** The offsets of the highest bytes of a record's length, and of the epoch in its zxid. */
const lengthInRecord = 8;
const epochInRecord = recordHeadBytes + 14;

pin('damaged-chain', 'a member that loses its log and its line in the chain', (withheld) => {
  const cluster = new ScriptedCluster({ withheld }).start();
  write(cluster, '/a');
  cluster.advance(100);
  const [member] = cluster.followers;
  const lostFiles = new LostFiles(new SeededRandom(1), cluster.world);
  lostFiles.lose(member, (paths) => paths.at(-1) ?? '');
  const chain = `${member.logDirectory}/chain`;
  member.disk.corrupt(chain, member.disk.sizeBytes(chain) - 2, 0x78);
  lostFiles.beforeStart(member);
  cluster.world.start(member);
  lostFiles.onStarted(member);
});
