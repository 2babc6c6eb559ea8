import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { connect, RequestTimeoutError } from '@meerkat/client';
import { patientHold } from '../../support/counting-writers.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { assertSameTrees } from '../../support/trees.ts';

/* Tests what Meerkat's members do not take from a leader that runs ZooKeeper: syncs and digests. */

/** Two followers and an observer that run Meerkat. Member 3 leads. */
async function underZooKeeper(t: TestContext) {
  const ensemble = await Ensemble.of(t, {
    voters: ['meerkat', 'meerkat', 'java'],
    observers: ['meerkat'],
    config: patientHold,
  });
  await ensemble.start(3);
  const open = async (id: number) => {
    const zk = await connect(ensemble.member(id).connectString, { sessionTimeoutMs: 60_000 });
    t.after(() => zk.close());
    return zk;
  };
  return { ensemble, open };
}

peerTest(
  'a sync is current under ZooKeeper, needs no permission, and waits for a quorum',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const { ensemble, open } = await underZooKeeper(t);
    const [writer, follower, observer] = [await open(3), await open(1), await open(4)];
    await writer.create('/a');
    await writer.setAcl('/', [{ perms: 1, scheme: 'world', id: 'anyone' }]);
    for (let version = 1; version <= 100; version++) {
      await writer.setData('/a', 'x');
      for (const reader of [follower, observer]) {
        const [, stat] = await Promise.all([reader.sync('/'), reader.exists('/a')]);
        assert.equal(stat?.version, version);
      }
    }
    const beforeZxid = await ensemble.member(3).zxid();
    await Promise.all(Array.from({ length: 500 }, () => follower.sync('/')));
    const count = (await ensemble.untilEqual()) - beforeZxid;
    t.diagnostic(`500 syncs took ${count} transactions`);
    assert.ok(count > 0 && count < 250, `${count} transactions`);

    const followers = [ensemble.member(1), ensemble.member(2)];
    for (const member of followers) await member.pause();
    await assert.rejects(observer.sync('/', { timeoutMs: 2000 }), RequestTimeoutError);
    for (const member of followers) member.resume();
    await observer.sync('/');
  },
  { timeoutMs: 300_000 },
);

for (const part of ['data', 'ACL']) {
  peerTest(
    `ZooKeeper's wrong digests for the ${part} and a child of the root cost no connection`,
    ['java', 'zookeeper.jar'],
    async (t) => {
      const { ensemble, open } = await underZooKeeper(t);
      const zk = await open(3);
      const acl = [{ perms: 31, scheme: 'world', id: 'anyone' }];
      for (let i = 0; i < 20; i++) {
        const change = part === 'data' ? zk.setData('/', 'x') : zk.setAcl('/', acl);
        await Promise.all([change, zk.create(`/together${i}`)]);
        await zk.create(`/alone${i}`);
      }
      await ensemble.untilEqual();
      for (const member of ensemble.without(ensemble.member(3))) {
        assert.ok((await member.monitored('zk_digest_mismatches_count')) > 0);
        assert.doesNotMatch(member.log, /differs from the digests/);
      }
      await assertSameTrees(ensemble);
    },
    { timeoutMs: 300_000 },
  );
}
