import { Journey } from '../../support/journey/journey.ts';
import { peerTest } from '../../support/peers.ts';

peerTest(
  'an ensemble is set up, watched, backed up and restarted as the guides say',
  ['network-namespaces', 'util-linux', 'curl', 'bash'],
  async (t) => {
    const journey = new Journey([1, 2, 3]);
    t.after(journey.machines.close);
    await journey.setUp();
    await journey.watch();
    await journey.backUp([1]);
    await journey.restart([1, 2, 3]);
    await journey.checkWrites(1);
  },
  { timeoutMs: 300_000 },
);
