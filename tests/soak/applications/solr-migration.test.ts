import assert from 'node:assert/strict';
import { applicationTest } from '../../support/applications/application-test.ts';
import { restartMembers } from '../../support/applications/disturbance.ts';
import { collection, withSolr } from '../../support/applications/solr.ts';
import { deleteAndRestore, ownersOf } from '../../support/applications/znodes.ts';

applicationTest(
  'a running Solr is migrated from ZooKeeper and back, and a deleted configset is restored',
  { application: 'solr', firstTarget: 'java' },
  (t, ensemble, target) =>
    withSolr(t, ensemble, async (_nodes, load) => {
      const sessions = await ownersOf(ensemble, '/live_nodes');
      await restartMembers(ensemble, load.untilProgress, target);
      await load.assertNothingLost();

      await deleteAndRestore(ensemble, `/configs/${collection}`, async () => {
        assert.equal(await load.ask('reload'), 'failed');
      });
      assert.equal(await load.ask('reload'), 'ok');
      await load.untilProgress();

      await restartMembers(ensemble, load.untilProgress, 'java');
      t.diagnostic(await load.assertNothingLost());
      assert.deepEqual(await ownersOf(ensemble, '/live_nodes'), sessions);
    }),
);
