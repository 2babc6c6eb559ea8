import assert from 'node:assert/strict';
import { damageOf } from '../../support/doctor-findings.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { Load } from '../../support/load-client.ts';
import { peerTest } from '../../support/peers.ts';
import { replaceAll } from '../../support/replace-all.ts';
import type { Target } from '../../support/server-process.ts';
import { SlowDisk } from '../../support/slow-disk.ts';
import { assertSameTrees } from '../../support/trees.ts';

/*
 * Follows docs/guides/migrating.md: replaces three Java members by Meerkat one by one, and back, on
 * the same directories and ports while clients write. Member 1 has a slow disk. No acknowledged
 * write, session, ephemeral node or watch may be lost, also after a restart of all members.
 * ENSEMBLE_KINDS=java restarts Java members instead.
 */
const replacement: Target = process.env.ENSEMBLE_KINDS === 'java' ? 'java' : 'meerkat';

peerTest(
  'three Java members, one with a slow disk, are replaced by Meerkat and back under load',
  ['java', 'zookeeper.jar', 'gcc'],
  async (t) => {
    const disk = new SlowDisk();
    const ensemble = await Ensemble.of(t, {
      voters: ['java', 'java', 'java'],
      config: { tickTime: 2000 },
      memberOptions: disk.of(1),
    });
    await ensemble.start(3);
    const load = await Load.begin(ensemble.connectString, 6, 60_000);
    disk.delay(300);
    for (const kind of [replacement, 'java'] as const) {
      load.run();
      await load.untilProgress();
      await ensemble.untilHealthy();
      for (const member of ensemble.members) assert.deepEqual(await damageOf(member), []);
      const change = (member: { target: Target }): void => {
        member.target = kind;
      };
      await replaceAll(ensemble, load, change, () => ensemble.untilHealthy());
      await load.pauseAndCheck(ensemble.connectString);
      await assertSameTrees(ensemble);
      t.diagnostic(
        `all ${kind}: ${load.acknowledged} writes acknowledged, ${load.losses} answers lost, the slowest write took ${Math.round(load.slowestMs)} ms`,
      );
      // Only now does each tree come from the files. A leader would repair some of their gaps.
      await ensemble.stop();
      for (const member of ensemble.members) assert.deepEqual(await damageOf(member), []);
      await ensemble.start();
      await load.pauseAndCheck(ensemble.connectString);
      await assertSameTrees(ensemble);
    }
    await load.close();
    assert.ok(disk.isWaitedFor);
  },
  { timeoutMs: 600_000 },
);
