/** A former leader has lost files while it was cut off, and has to cut its last proposal. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listLogs, listSnapshots } from '@meerkat/engine';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import { checkTrusted, filesOf, missingOn, restart } from '../file-loss/file-steps.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { create } from '../model/operations.ts';
import { autocreate } from '../testing/wrong-disks.ts';

interface Outage {
  readonly cluster: ScriptedCluster;
  /** The former leader. It is still cut off, and has `/alone` as its last proposal. */
  readonly old: EnsembleMember;
  /** The writes that the ensemble has committed. */
  readonly paths: readonly string[];
}

const histories = ['a proposal stays', 'no proposal stays', 'its epoch has no commit'] as const;

/** Afterwards the third member is down, so that the other two need each other. */
function cutOff(history: (typeof histories)[number], options: ScriptedClusterOptions = {}): Outage {
  const cluster = new ScriptedCluster({ config: autocreate, ...options }).start();
  const old = cluster.leader;
  const client = cluster.open(old);
  const paths = ['/kept', '/later'];
  assert.equal(client.call(...create('/kept')).err, 0);
  if (history === 'its epoch has no commit') {
    for (const successor of [cluster.followers[0], old]) {
      const next = cluster.leader.epoch + 1;
      cluster.leader.replica?.member?.stepDown(successor.id);
      cluster.until(() => cluster.members.every((each) => each.isServing && each.epoch === next));
      cluster.advance(1000);
    }
  } else if (history === 'a proposal stays') {
    for (const { host } of cluster.followers) cluster.fabric.setBlocked(host, old.host, true);
    client.send(...create('/first'));
    paths.push('/first');
    cluster.advance(50);
  }
  cluster.isolate(old);
  client.send(...create('/alone'));
  cluster.until(() => cluster.others(old).every(({ epoch }) => epoch > old.epoch));
  cluster.untilServing(cluster.others(old));
  assert.equal(cluster.open(cluster.leader).call(...create('/later')).err, 0);
  cluster.crash(cluster.followers.filter((each) => each !== old));
  cluster.until(() => cluster.members.every(({ isServing }) => !isServing));
  cluster.markDamaged(old);
  cluster.takeNotices();
  return { cluster, old, paths };
}

function logsOf({ disk, logDirectory }: EnsembleMember): string[] {
  return listLogs(disk, logDirectory).map(({ path }) => path);
}

function remove({ disk }: EnsembleMember, paths: readonly string[]): void {
  for (const path of paths) disk.remove(path);
}

function rescue({ cluster, old }: Outage): void {
  for (let i = 0; i < 3; i++) {
    old.replica?.checkFiles();
    cluster.advance(100);
  }
}

/** Asserts that the two members serve, and that the files of the former leader are complete. */
function assertRejoins({ cluster, old, paths }: Outage): void {
  cluster.fabric.heal();
  cluster.untilServing(cluster.members.filter(({ isUp }) => isUp));
  assert.match(cluster.notices.join('\n'), new RegExp(`follower ${old.id} at \\w+ gets a TRUNC`));
  assert.deepEqual(missingOn(old, [...paths, '/alone']), ['/alone']);
  for (const path of logsOf(old)) assert.notEqual(old.disk.sizeBytes(path), 0);
  restart(cluster);
  checkTrusted(cluster);
  assert.deepEqual(missingOn(old, [...paths, '/alone']), ['/alone']);
}

const losses: Record<string, (member: EnsembleMember) => void> = {
  'its logs are deleted': (member) => remove(member, logsOf(member)),
  'its logs are emptied': (member) => {
    for (const path of logsOf(member)) member.disk.truncate(path, 0);
  },
  'its snapshots are deleted': (member) => {
    const snapshots = listSnapshots(member.disk, member.snapshotDirectory);
    for (const { path } of snapshots) member.disk.remove(path);
  },
  'all its files are deleted': (member) => remove(member, filesOf(member)),
};

for (const history of histories) {
  for (const [name, lose] of Object.entries(losses)) {
    for (const when of ['before', 'after']) {
      test(`a former leader keeps its tree and its vote in a cut ${when} the rescue, if ${name} and ${history}`, () => {
        const outage = cutOff(history, { separateLogs: when === 'after', electionHoldMs: 2000 });
        lose(outage.old);
        if (when === 'after') rescue(outage);
        assertRejoins(outage);
      });
    }
  }
}

test('a former leader with all its files writes no snapshot for a cut', () => {
  const outage = cutOff('a proposal stays');
  const { disk, snapshotDirectory } = outage.old;
  const before = listSnapshots(disk, snapshotDirectory);
  assertRejoins(outage);
  assert.deepEqual(listSnapshots(disk, snapshotDirectory), before);
});

test('a former leader keeps its tree while the snapshot before its cut fails', () => {
  const outage = cutOff('a proposal stays');
  const { cluster, old } = outage;
  remove(old, logsOf(old));
  old.diskFault = ({ path }) => (path.includes('unfinished-') ? 'ENOSPC' : null);
  cluster.fabric.heal();
  cluster.until(() => cluster.notices.some((text) => text.includes('historyNotWritten')));
  old.diskFault = () => null;
  assertRejoins(outage);
});

test('a former leader keeps its tree if its new leader fails during the snapshot before the cut', () => {
  const outage = cutOff('a proposal stays', { diskLatencyMs: 20, resetMs: 1 });
  const { cluster, old } = outage;
  remove(old, logsOf(old));
  cluster.fabric.heal();
  cluster.until(() => old.replica?.member?.context.storage.snapshots.isWriting === true);
  const leader = cluster.others(old).find(({ isUp }) => isUp) ?? assert.fail();
  cluster.crash([leader], 'kill');
  cluster.until(() => old.role === 'looking');
  cluster.world.start(leader);
  assertRejoins(outage);
});

for (const sync of ['TRUNC', 'SNAP']) {
  test(`no crash during a ${sync} lets a member with lost logs trust files that lack its proposals`, () => {
    // A leader with one transaction in memory, and no DIFF from its logs, sends a snapshot.
    const small = { commitLogCount: 1, snapshotSizeFactor: -1 };
    const options = sync === 'SNAP' ? { ensemble: () => small } : {};
    for (let operations = 1, hasCrashed = true; hasCrashed; operations++) {
      const outage = cutOff('a proposal stays', options);
      const { cluster, old } = outage;
      remove(old, logsOf(old));
      rescue(outage);
      old.crashAfter(operations, 'power');
      cluster.fabric.heal();
      cluster.until(() => !old.isUp || old.isServing);
      hasCrashed = !old.isUp;
      if (!hasCrashed) assert.match(cluster.notices.join('\n'), new RegExp(`gets a ${sync}`));
      else {
        old.start();
        const isDistrusted = old.replica?.member?.context.storage.isDistrusted;
        assert.ok(isDistrusted || missingOn(old, ['/first']).length === 0, `at ${operations}`);
      }
    }
  });
}
