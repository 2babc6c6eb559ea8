import assert from 'node:assert/strict';
import { connect, RequestTimeoutError, UnimplementedError } from '@meerkat/client';
import { patientHold } from '../../support/counting-writers.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { assertSameTrees } from '../../support/trees.ts';

/* Tests linearizable reads with real processes, also under a leader that runs ZooKeeper. */

for (const kind of ['meerkat', 'java'] as const) {
  peerTest(
    `an observer answers linearizable reads only while its ${kind} leader has a quorum`,
    kind === 'java' ? ['java', 'zookeeper.jar'] : [],
    async (t) => {
      const ensemble = await Ensemble.of(t, {
        voters: ['meerkat', 'meerkat', kind],
        observers: ['meerkat', 'meerkat'],
        config: patientHold,
        memberOptions: (id) => ({ config: id === 5 ? { linearizableReads: 'true' } : {} }),
      });
      await ensemble.start(3);
      const open = async (id: number) => {
        const zk = await connect(ensemble.member(id).connectString, { sessionTimeoutMs: 60_000 });
        t.after(() => zk.close());
        return zk;
      };
      const [writer, withoutKey, withKey] = [await open(3), await open(4), await open(5)];
      const linearizable = true;
      await writer.create('/a');
      for (let version = 1; version <= 100; version++) {
        await writer.setData('/a', 'x');
        const stats = [withKey.exists('/a'), withoutKey.exists('/a', { linearizable })];
        for (const stat of await Promise.all(stats)) assert.equal(stat?.version, version);
      }
      if (kind === 'java') {
        await assert.rejects(writer.exists('/a', { linearizable }), UnimplementedError);
      }

      const followers = [ensemble.member(1), ensemble.member(2)];
      for (const follower of followers) await follower.pause();
      const timeoutMs = 2000;
      assert.equal((await withoutKey.exists('/a'))?.version, 100);
      await assert.rejects(withKey.exists('/a', { timeoutMs }), RequestTimeoutError);
      await assert.rejects(
        withoutKey.exists('/a', { linearizable, timeoutMs }),
        RequestTimeoutError,
      );
      for (const follower of followers) follower.resume();
      assert.equal((await withKey.exists('/a'))?.version, 100);
      await ensemble.untilEqual();
      await assertSameTrees(ensemble);
    },
    { timeoutMs: 300_000 },
  );
}
