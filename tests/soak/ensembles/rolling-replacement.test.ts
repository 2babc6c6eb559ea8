import { Ensemble } from '../../harness/ensemble.ts';
import { peerTest } from '../../harness/peers.ts';
import type { Target } from '../../harness/server-process.ts';
import { Load } from '../../support/load-client.ts';
import { replaceAll } from '../../support/replace-all.ts';
import { assertSameTrees } from '../../support/trees.ts';

/*
 * Replaces three Java members by Meerkat one by one, and back, on the same directories and ports
 * while clients write. No acknowledged write, session, ephemeral node or watch may be lost. The
 * leader is replaced last, as described in docs/running-an-ensemble.md. ENSEMBLE_KINDS=java
 * restarts Java members instead.
 */
const replacement: Target = process.env.ENSEMBLE_KINDS === 'java' ? 'java' : 'meerkat';

peerTest(
  'three Java members are replaced by Meerkat and back under load',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, { voters: ['java', 'java', 'java'] });
    await ensemble.start(3);
    const load = await Load.begin(ensemble.connectString, 6);
    load.run();
    await load.untilProgress();
    for (const kind of [replacement, 'java'] as const) {
      await replaceAll(ensemble, load, (member) => {
        member.target = kind;
      });
      await load.pauseAndCheck(ensemble.connectString);
      await assertSameTrees(ensemble);
      t.diagnostic(
        `all ${kind}: ${load.acknowledged} writes acknowledged, ${load.losses} answers lost, the slowest write took ${Math.round(load.slowestMs)} ms`,
      );
      load.run();
    }
    await load.untilProgress();
    await load.pauseAndCheck(ensemble.connectString);
    await load.close();
    await ensemble.untilEqual();
    await assertSameTrees(ensemble);
  },
  { timeoutMs: 300_000 },
);
