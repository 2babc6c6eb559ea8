import { Ensemble } from '../support/ensemble.ts';
import { surviveFailover } from '../support/failover.ts';
import { peerTest } from '../support/peers.ts';

/* Any member may lead. tests/soak/ensembles/ensemble.test.ts has each mix with a chosen leader. */

peerTest(
  'two Meerkat members and a java member lose no write when their leader is killed',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'meerkat', 'java'] });
    await ensemble.start();
    t.diagnostic(await surviveFailover(ensemble));
  },
);
