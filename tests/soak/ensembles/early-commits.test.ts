import assert from 'node:assert/strict';
import { connect } from '@meerkat/client';
import { patientHold } from '../../support/counting-writers.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { assertSameTrees } from '../../support/trees.ts';

/* Tests `earlyCommits` with real processes, beside a member that runs ZooKeeper. */

for (const leaderId of [2, 3]) {
  peerTest(
    `with earlyCommits, a read after a sync sees each write under a ${leaderId === 2 ? 'meerkat' : 'java'} leader`,
    ['java', 'zookeeper.jar'],
    async (t) => {
      const ensemble = await Ensemble.of(t, {
        voters: ['meerkat', 'meerkat', 'java'],
        config: { ...patientHold, earlyCommits: 'true' },
      });
      await ensemble.start(leaderId);
      const open = async (id: number) => {
        const zk = await connect(ensemble.member(id).connectString, { sessionTimeoutMs: 60_000 });
        t.after(() => zk.close());
        return zk;
      };
      const [writer, ...readers] = [await open(1), await open(2), await open(3)];
      await writer.create('/a');
      for (let version = 2; version <= 200; version += 2) {
        await Promise.all([writer.setData('/a', 'x'), writer.sync('/'), writer.setData('/a', 'y')]);
        for (const [index, reader] of readers.entries()) {
          await reader.sync('/');
          assert.equal((await reader.exists('/a'))?.version, version, `server ${index + 2}`);
        }
      }
      await writer.setData('/a', 'last');
      await ensemble.kill();
      await ensemble.start();
      assert.equal((await (await open(3)).getData('/a')).text, 'last');
      await ensemble.untilEqual();
      await assertSameTrees(ensemble);
    },
    { timeoutMs: 300_000 },
  );
}
