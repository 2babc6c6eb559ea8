import { Ensemble } from '../harness/ensemble.ts';
import { peerTest } from '../harness/peers.ts';
import { surviveFailover } from '../support/failover.ts';

/* Any member may lead. tests/soak/ensembles/ensemble.test.ts has each mix with a chosen leader. */

for (const third of ['meerkat', 'java'] as const) {
  peerTest(
    `two Meerkat members and a ${third} member lose no write when their leader is killed`,
    third === 'java' ? ['java', 'zookeeper.jar'] : [],
    async (t) => {
      const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', third] });
      await ensemble.start();
      t.diagnostic(await surviveFailover(ensemble));
    },
  );
}
