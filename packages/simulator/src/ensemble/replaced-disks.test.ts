import assert from 'node:assert/strict';
import test from 'node:test';
import { ScriptedEnsemble } from '../regressions/scripted-ensemble.ts';
import { SeededRandom } from '../world/seeded-random.ts';
import { ReplacedDisks } from './replaced-disks.ts';

test('a disk is replaced only after a paused leader has resumed', () => {
  let replaced = 0;
  for (let seed = 1; seed <= 20; seed++) {
    const ensemble = new ScriptedEnsemble().begin();
    const disks = new ReplacedDisks(new SeededRandom(seed), ensemble);
    // The first call copies the disks that later ones bring back.
    disks.act();
    const leader = ensemble.theLeader();
    leader.pause(20 * ensemble.tickTimeMs);
    ensemble.runFor(ensemble.tickTimeMs);
    // Throws when the ensemble elects another leader when the disk appears.
    disks.act();
    if (disks.counts.size === 0) continue;
    replaced++;
    assert.equal(ensemble.theLeader().isPaused, false, `seed ${seed}`);
  }
  assert.ok(replaced > 0);
});
