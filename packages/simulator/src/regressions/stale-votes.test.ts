import assert from 'node:assert/strict';
import test from 'node:test';
import type { EnsembleMember } from '../members/ensemble-member.ts';
import { ScriptedEnsemble } from './scripted-ensemble.ts';

/**
 * Five voters. The first has a disk with a later epoch, which all others but `misled` know to be
 * foreign. `misled` has voted for it, and the last voter is down.
 */
function misledEnsemble() {
  const ensemble = new ScriptedEnsemble({ voters: 5 }).begin();
  const { members } = ensemble;
  const [foreign, misled, ...others] = members as [EnsembleMember, EnsembleMember];
  const knowing: readonly EnsembleMember[] = others.slice(0, 2);
  ensemble.loseDisk(foreign, () => foreign.beginIn(50));
  ensemble.start(foreign);
  ensemble.runFor(3 * ensemble.tickTimeMs);
  ensemble.crashAll(members);
  misled.disk.place(`${misled.snapshotDirectory}/foreignVoters`, new Uint8Array(1));
  for (const member of [foreign, misled, ...knowing]) {
    ensemble.start(member);
    ensemble.runFor(100);
  }
  assert.equal(misled.replica?.member?.proposal?.leader, foreign.id);
  return { ensemble, foreign, quorum: [misled, ...knowing] };
}

function assertServesSoon(ensemble: ScriptedEnsemble, members: readonly EnsembleMember[]): void {
  const beganMs = ensemble.nowMs();
  ensemble.untilServing(members);
  assert.ok(ensemble.nowMs() - beganMs < 10 * ensemble.tickTimeMs);
}

test('a vote for a foreign disk ends when its member returns with an empty one', () => {
  const { ensemble, foreign, quorum } = misledEnsemble();
  ensemble.crash(foreign, 'kill');
  foreign.wipe();
  ensemble.start(foreign);
  assertServesSoon(ensemble, quorum);
  ensemble.finish();
});

test('a vote for a foreign disk ends when its member stays down', () => {
  const { ensemble, foreign, quorum } = misledEnsemble();
  ensemble.crash(foreign, 'kill');
  assertServesSoon(ensemble, quorum);
  foreign.wipe();
  ensemble.finish();
});

test('a member does not repeat a vote for a history that it no longer has', () => {
  const { ensemble, foreign, quorum } = misledEnsemble();
  ensemble.crash(foreign, 'kill');
  foreign.beginIn(1);
  ensemble.start(foreign);
  assertServesSoon(ensemble, quorum);
  ensemble.finish();
});
