import assert from 'node:assert/strict';
import test from 'node:test';
import { Violation } from '@meerkat/world';
import { ScriptedCluster, withModel } from '../ensemble/scripted-cluster.ts';
import { fullDisk } from '../faults/disk-faults.ts';
import { create } from '../model/plain-requests.ts';

test('the election after a used-up epoch gets its time, however long the ensemble was quiet before', () => {
  const ensemble = quietEnsemble();
  const client = ensemble.client(1);
  const { epoch } = ensemble.leader;
  for (
    let i = 0;
    ensemble.world.leader === undefined || ensemble.world.leader.epoch === epoch;
    i++
  ) {
    assert.ok(i < 5000, 'the epoch ends');
    if (client.isConnected && client.underWay === 0) client.submit([create(`/${i}`)]);
    ensemble.advance(10);
  }
  ensemble.finish();
});

test('a member that needs a snapshot serves when its disk is no longer full', () => {
  // Logs are never sent, so a member more than 5 transactions behind needs a snapshot.
  const settings = { tickTimeMs: 500, commitLogCount: 5, snapshotSizeFactor: -1 };
  const ensemble = new ScriptedCluster({ ...withModel, ...settings }).start();
  const client = ensemble.client(1, ensemble.leader);
  const [follower] = ensemble.followers;
  ensemble.crash([follower]);
  ensemble.write(client, 'while-it-is-down', 200);
  follower.diskFault = fullDisk;
  ensemble.world.start(follower);
  ensemble.advance(40 * ensemble.tickTimeMs);
  assert.deepEqual([follower.isUp, follower.isServing], [true, false]);
  follower.diskFault = () => null;
  ensemble.untilServing();
  ensemble.finish();
});

test('a member that stays out is excused only if ten syncs outlast initLimit', () => {
  const stayOut = (syncMs: number) => {
    const ensemble = quietEnsemble();
    const [follower] = ensemble.followers;
    follower.syncMs = syncMs;
    Object.defineProperty(follower, 'isServing', { value: false });
    ensemble.advance(35 * ensemble.tickTimeMs);
  };
  stayOut(501);
  assert.throws(() => stayOut(500), /a member that reaches a quorum serves/);
});

test('the time of a member begins when the syncs from its slow disk have run', () => {
  const ensemble = quietEnsemble();
  const [follower] = ensemble.followers;
  follower.syncMs = 20 * ensemble.tickTimeMs;
  follower.disk.syncFile(
    `${follower.logDirectory}/${follower.disk.list(follower.logDirectory)?.[0]}`,
  );
  follower.syncMs = 0;
  follower.resume();
  Object.defineProperty(follower, 'isServing', { value: false });
  ensemble.advance(65 * ensemble.tickTimeMs);
  assert.throws(() => ensemble.advance(10 * ensemble.tickTimeMs), /reaches a quorum serves/);
});

test('a member that stays out of a healthy ensemble is a violation', () => {
  const ensemble = quietEnsemble();
  const [follower] = ensemble.followers;
  Object.defineProperty(follower, 'isServing', { value: false });
  assert.throws(() => ensemble.advance(35 * ensemble.tickTimeMs), {
    name: Violation.name,
    message: /a member that reaches a quorum serves/,
  });
});

/** Nothing has changed between the members for longer than an election may take. */
function quietEnsemble(): ScriptedCluster {
  // An election takes longer than half a tick: the checker runs during it.
  const latencyMs = [60, 80] as const;
  const ensemble = new ScriptedCluster({
    ...withModel,
    tickTimeMs: 500,
    latencyMs,
    epochTransactionsMax: 60,
  });
  ensemble.start();
  ensemble.advance(40 * ensemble.tickTimeMs);
  return ensemble;
}
