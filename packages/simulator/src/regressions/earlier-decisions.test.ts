/** An `accept-loss` on a member that is stopped. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listLogs } from '@meerkat/engine';
import { ScriptedCluster } from '../ensemble/scripted-cluster.ts';
import { acceptShownLoss } from '../ensemble/shown-loss.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { autocreate, served, start, waitText, write } from '../testing/wrong-disks.ts';

function stopped(): ScriptedCluster {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  for (const path of ['/a', '/b']) {
    for (const { replica } of cluster.members) replica?.log?.requestRoll();
    write(cluster, path);
    cluster.advance(100);
  }
  cluster.crash(cluster.members, 'kill');
  return cluster;
}

function loseNewestLog(cluster: ScriptedCluster, member: EnsembleMember): void {
  cluster.markDamaged(member);
  member.disk.remove(listLogs(member.disk, member.logDirectory).at(-1)?.path ?? '');
}

for (const files of ['intact', 'incomplete']) {
  for (const third of ['is down', 'has lost a log']) {
    test(`a forgotten accept-loss on ${files} files gives up no later write of a voter that ${third}`, () => {
      const cluster = stopped();
      if (files === 'incomplete') loseNewestLog(cluster, cluster.member(1));
      acceptShownLoss(cluster, cluster.member(1));
      start(cluster, 2, 3);
      write(cluster, '/later');
      const last = cluster.member(3);
      cluster.crash([cluster.member(2), last], 'kill');
      cluster.member(2).wipe();
      const path = listLogs(last.disk, last.logDirectory).at(-1)?.path ?? '';
      const content = last.disk.contentOf(path);
      if (third !== 'is down') loseNewestLog(cluster, last);
      start(cluster, 1, 2, ...(third === 'is down' ? [] : [3]));
      assert.deepEqual(served(cluster, '/'), []);
      last.crash('kill');
      last.disk.place(path, content);
      start(cluster, 3);
      // Two voters are not intact, so the operator has to choose.
      if (files === 'incomplete') acceptShownLoss(cluster, last);
      cluster.advanceTicks(30);
      assert.deepEqual(served(cluster, '/later'), [1, 2, 3]);
    });
  }
}

test('accept-loss before a start ends the wait once all voters run', () => {
  const cluster = stopped();
  cluster.giveUp(0x1_0000_0003);
  for (const member of cluster.members) loseNewestLog(cluster, member);
  acceptShownLoss(cluster, cluster.member(1));
  start(cluster, 1, 2, 3);
  assert.deepEqual([served(cluster, '/a'), served(cluster, '/b')], [[1, 2, 3], []]);
});

test('without one of the voters, the member asks for the command again, and then serves', () => {
  const cluster = stopped();
  cluster.member(2).wipe();
  acceptShownLoss(cluster, cluster.member(1));
  start(cluster, 1, 2);
  assert.match(waitText(cluster, 1), /waits for server 3.*accept-loss.* here/);
  acceptShownLoss(cluster, cluster.member(1));
  cluster.advanceTicks(10);
  assert.deepEqual(served(cluster, '/b'), [1, 2]);
});

test('a running member withdraws a decision that its files no longer fit, and takes the next', () => {
  const cluster = stopped();
  const member = cluster.member(1);
  cluster.giveUp(1);
  for (const each of cluster.members) loseNewestLog(cluster, each);
  start(cluster, 1, 2, 3);
  acceptShownLoss(cluster, member);
  loseNewestLog(cluster, member);
  cluster.advanceTicks(10);
  assert.deepEqual(served(cluster, '/'), []);
  acceptShownLoss(cluster, member);
  cluster.advanceTicks(10);
  assert.deepEqual(served(cluster, '/'), [1, 2, 3]);
});

test('an accept-loss that is forgotten while the others serve gives up no write of their epoch', () => {
  const cluster = new ScriptedCluster({ config: autocreate }).start();
  write(cluster, '/a');
  const [{ leader }, [first, wiped]] = [cluster, cluster.followers];
  first.crash('kill');
  acceptShownLoss(cluster, first);
  write(cluster, '/later');
  cluster.crash([leader, wiped], 'kill');
  wiped.wipe();
  cluster.markDamaged(leader);
  leader.disk.remove(`${leader.logDirectory}/chain`);
  start(cluster, 1, 2, 3);
  assert.deepEqual(served(cluster, '/'), []);
  acceptShownLoss(cluster, leader);
  cluster.advanceTicks(30);
  assert.deepEqual(served(cluster, '/later'), [1, 2, 3]);
});

test('accept-loss before a start ends the wait of empty voters that run already', () => {
  const cluster = stopped();
  for (const id of [2, 3]) cluster.member(id).wipe();
  start(cluster, 1, 2);
  cluster.member(1).crash('kill');
  acceptShownLoss(cluster, cluster.member(1));
  start(cluster, 1, 3);
  assert.deepEqual(served(cluster, '/b'), [1, 2, 3]);
});
