import assert from 'node:assert/strict';
import { applicationTest } from '../../support/applications/application-test.ts';
import { disturb } from '../../support/applications/disturbance.ts';
import { Kafka } from '../../support/applications/kafka.ts';
import { ownersOf } from '../../support/applications/znodes.ts';
import { assertSameTrees } from '../../support/trees.ts';

applicationTest(
  'Kafka keeps the records of 1,000 partitions when its controller and the members fail',
  { application: 'kafka' },
  async (t, ensemble) => {
    const kafka = await Kafka.start(t, ensemble);
    await kafka.withLoad(1000, async (load) => {
      await load.untilProgress();
      await kafka.changeController();
      const sessions = await ownersOf(ensemble, '/brokers/ids');
      // The leader dies while the new controller moves the partitions of the old one.
      await disturb(ensemble, load.untilProgress);
      t.diagnostic(await load.assertNothingLost());
      const later = await ownersOf(ensemble, '/brokers/ids');
      for (const [id, session] of sessions) assert.equal(later.get(id), session);
    });
    await kafka.killAll();
    t.diagnostic(`${(await assertSameTrees(ensemble)).length} znodes`);
  },
);
