import assert from 'node:assert/strict';
import { applicationTest } from '../../support/applications/application-test.ts';
import { disturb } from '../../support/applications/disturbance.ts';
import { assertNamed, withAdminServers } from '../../support/applications/named-leaders.ts';
import { overseerOf, type SolrNode, withSolr } from '../../support/applications/solr.ts';
import { ownersOf } from '../../support/applications/znodes.ts';

applicationTest(
  'Solr keeps every document when its overseer and the members fail',
  {
    application: 'solr',
    ensemble: async (target) => ({ ...(await withAdminServers(target)), hasClientAddresses: true }),
  },
  (t, ensemble) =>
    withSolr(t, ensemble, async (nodes, load) => {
      await load.untilProgress();
      const overseer = await overseerOf(ensemble, nodes);
      await overseer.kill();
      const successor = await overseerOf(
        ensemble,
        nodes.filter((node) => node !== overseer),
      );
      await load.untilProgress();
      await overseer.start();
      const sessions = await ownersOf(ensemble, '/live_nodes');
      // The leader dies while the replicas of the returned node recover.
      await disturb(ensemble, load.untilProgress);
      t.diagnostic(await load.assertNothingLost());
      assert.deepEqual(await ownersOf(ensemble, '/live_nodes'), sessions);
      await assertGreen(successor);
      const standbys = [overseer.name];
      await assertNamed(ensemble, { layout: 'solr', leader: successor.name, standbys });
    }),
);

interface EnsembleStatus {
  readonly status: string;
  readonly mode: string;
  readonly errors?: readonly string[];
  readonly details: readonly { readonly zk_server_state: string }[];
}

/** Solr's page "ZK Status" reads /zookeeper/config, and parses `ruok`, `mntr` and `conf`. */
async function assertGreen(node: SolrNode): Promise<void> {
  const { zkStatus } = await node.get<{ zkStatus: EnsembleStatus }>('/admin/zookeeper/status');
  const { status, mode, errors, details } = zkStatus;
  assert.deepEqual(
    { status, mode, errors },
    { status: 'green', mode: 'ensemble', errors: undefined },
  );
  const states = details.map((member) => member.zk_server_state).sort();
  assert.deepEqual(states, ['follower', 'follower', 'leader']);
}
