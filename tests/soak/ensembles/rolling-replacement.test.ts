import { Ensemble } from '../../harness/ensemble.ts';
import { peerTest } from '../../harness/peers.ts';
import type { ServerProcess, Target } from '../../harness/server-process.ts';
import { Load } from '../../support/load-client.ts';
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
      await replaceAll(ensemble, load, kind);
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

/**
 * Replaces the followers first, then the leader. Waits until the member serves and all clients have
 * written before the next one.
 */
async function replaceAll(ensemble: Ensemble, load: Load, kind: Target): Promise<void> {
  const leader = await ensemble.leader();
  const followers = ensemble.members.filter((member) => member !== leader);
  for (const member of [...followers, leader]) {
    await replace(member, kind);
    await ensemble.untilServing();
    await load.untilProgress();
  }
}

async function replace(member: ServerProcess, kind: Target): Promise<void> {
  await member.stop();
  member.target = kind;
  member.start();
  await member.untilServing();
}
