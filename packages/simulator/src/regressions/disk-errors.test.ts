import assert from 'node:assert/strict';
import test from 'node:test';
import { listSnapshots } from '@meerkat/engine';
import { purgeFiles } from '../faults/purge.ts';
import { create, getData, ScriptedEnsemble } from './scripted-ensemble.ts';

test('a member that restarts after a failed sync does not count on what that sync has lost', () => {
  for (const preAllocSizeKb of [0, 4]) {
    const ensemble = new ScriptedEnsemble({ preAllocSizeKb }).begin();
    const [member] = ensemble.theFollowers();
    const client = ensemble.client(1, ensemble.theLeader());
    member.diskFault = ({ kind }) => (kind === 'sync' ? 'EIO' : null);
    ensemble.ask(client, create('/lost-in-the-cache'));
    ensemble.runFor(100);
    assert.equal(member.isUp, false);
    member.diskFault = () => null;
    // The machine keeps running, so the next process can still read the bytes.
    ensemble.begin([member]);
    ensemble.write(client, 'later', 3);
    ensemble.crash(member, 'power');
    ensemble.begin([member]);
    ensemble.ask(ensemble.client(2, member), getData('/lost-in-the-cache'));
    ensemble.finish();
  }
});

test('a purge keeps the snapshot that a member has started from when all newer ones are damaged', () => {
  const ensemble = new ScriptedEnsemble({ snapCount: 10 }).begin();
  ensemble.write(ensemble.client(1, ensemble.theLeader()), 'n', 60);
  const [member] = ensemble.theFollowers();
  ensemble.loseDisk(member, ({ disk, snapshotDirectory }) => {
    for (const { path } of listSnapshots(disk, snapshotDirectory).slice(-3)) {
      disk.corrupt(path, 40, ~(disk.contentOf(path)[40] ?? 0));
    }
  });
  ensemble.begin();
  assert.equal(member.replica?.damagedSnapshots.length, 3);
  purgeFiles(member, 3, () => {});
  ensemble.runFor(100);
  ensemble.crash(member, 'kill');
  ensemble.start(member);
  assert.equal(member.lastProcessedZxid, ensemble.agreed.lastZxid);
});
