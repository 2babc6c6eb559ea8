import assert from 'node:assert/strict';
import { applicationTest } from '../../support/applications/application-test.ts';
import { restartMembers } from '../../support/applications/disturbance.ts';
import { Kafka, topic } from '../../support/applications/kafka.ts';
import { assertNamed, withAdminServers } from '../../support/applications/named-leaders.ts';
import { deleteAndRestore, ownersOf } from '../../support/applications/znodes.ts';

applicationTest(
  'a running Kafka is migrated from ZooKeeper and back, and a deleted topic is restored',
  { application: 'kafka', firstTarget: 'java', ensemble: withAdminServers },
  async (t, ensemble, target) => {
    const kafka = await Kafka.start(t, ensemble);
    await kafka.withLoad(100, async (load) => {
      const migrate = async (to: typeof target): Promise<void> => {
        const sessions = await ownersOf(ensemble, '/brokers/ids');
        await restartMembers(ensemble, load.untilProgress, to);
        assert.deepEqual(await ownersOf(ensemble, '/brokers/ids'), sessions);
        t.diagnostic(await load.assertNothingLost());
      };
      await migrate(target);
      // The partitions get later epochs and versions than those of a new topic.
      await kafka.changeController();
      await load.untilProgress();
      await load.assertNothingLost();
      const leader = `broker ${await kafka.controller()}`;
      await assertNamed(ensemble, { layout: 'kafka', leader, standbys: [] });

      await deleteAndRestore(ensemble, `/brokers/topics/${topic}`, () => kafka.killAll());
      await kafka.startAll();
      await load.untilProgress();
      await load.assertNothingLost();
      await migrate('java');
    });
  },
);
