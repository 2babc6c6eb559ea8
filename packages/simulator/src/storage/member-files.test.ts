/** The files of a member under a zoo.cfg that has lost its `server.N` lines. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { historyIdFile, lossMarkerPath, writeAcceptance } from '@meerkat/engine';
import { filesOf } from '../ensemble/data-files.ts';
import { ScriptedCluster, type ScriptedClusterOptions } from '../ensemble/scripted-cluster.ts';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { autocreate, has, write } from '../testing/wrong-disks.ts';

/** Returns an ensemble that has `/a`, and its last member, which is down. */
function stopped(options: ScriptedClusterOptions = {}): [ScriptedCluster, EnsembleMember] {
  const cluster = new ScriptedCluster({ config: autocreate, ...options }).start();
  write(cluster, '/a');
  cluster.advance(100);
  for (const member of cluster.members) member.crash('kill');
  return [cluster, cluster.members.at(-1) ?? assert.fail()];
}

/** Returns the refusal; null if the server has started. It is down afterwards. */
function startAlone(cluster: ScriptedCluster, member: EnsembleMember): string | null {
  const { config } = member;
  member.config = { ...config, ensemble: null };
  cluster.takeNotices();
  cluster.markDamaged(member);
  const hasStarted = member.start();
  cluster.advance(1);
  member.crash('kill');
  member.config = config;
  return hasStarted ? null : cluster.notices.join('\n');
}

function accept({ disk, config }: EnsembleMember): void {
  disk.place(lossMarkerPath(config.dataDir, 'accept'), new Uint8Array(0));
}

const refusal = /fewer than two server\.N lines.*Put the lines back.*meerkat accept-loss/;

const origins: Record<string, () => [ScriptedCluster, EnsembleMember]> = {
  'a voter': () => stopped(),
  'a voter with a separate dataLogDir': () => stopped({ separateLogs: true }),
  'an observer': () => stopped({ observers: 1 }),
  'a member of ZooKeeper': () => {
    const [cluster, member] = stopped();
    member.disk.remove(`${member.snapshotDirectory}/${historyIdFile}`);
    return [cluster, member];
  },
};

for (const [name, make] of Object.entries(origins)) {
  test(`the files of ${name} are refused unchanged, and serve again with their lines`, () => {
    const [cluster, member] = make();
    const files = filesOf(member);
    assert.match(startAlone(cluster, member) ?? '', refusal);
    assert.deepEqual(filesOf(member), files);
    assert.ok(has(cluster.start(), member, '/a'));
  });

  test(`the files of ${name} start standalone after one accept-loss, and at each later start`, () => {
    const [cluster, member] = make();
    accept(member);
    assert.equal(startAlone(cluster, member), null);
    assert.equal(member.disk.sizeBytes(lossMarkerPath(member.config.dataDir, 'accept')), -1);
    assert.equal(startAlone(cluster, member), null);
  });
}

test('files that have returned to their ensemble need another accept-loss', () => {
  const [cluster, member] = stopped();
  accept(member);
  assert.equal(startAlone(cluster, member), null);
  assert.ok(has(cluster.start(), member, '/a'));
  member.crash('kill');
  assert.match(startAlone(cluster, member) ?? '', refusal);
});

test('acceptLossAutomatically does not let a member start standalone', () => {
  const [cluster, member] = stopped();
  writeAcceptance(member.disk, member.config.dataDir, 'automatic');
  assert.match(startAlone(cluster, member) ?? '', refusal);
});

test('a member that has never joined an epoch starts standalone without a command', () => {
  const cluster = new ScriptedCluster({ config: autocreate });
  const member = cluster.member(1);
  member.start();
  cluster.advanceTicks(2);
  member.crash('kill');
  assert.equal(startAlone(cluster, member), null);
});
