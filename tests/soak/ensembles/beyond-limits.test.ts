import assert from 'node:assert/strict';
import { BadArgumentsError, connect } from '@meerkat/client';
import { Ensemble } from '../../support/ensemble.ts';
import { peerTest } from '../../support/peers.ts';
import { ServerProcess } from '../../support/server-process.ts';

peerTest(
  'a path and an ACL of Java above the limits are replicated, loaded and deleted',
  ['java', 'zookeeper.jar'],
  async (t) => {
    const config = { forceSync: 'no', syncLimit: 60 };
    const ensemble = await Ensemble.of(t, { voters: ['meerkat', 'java'], config });
    await ensemble.start(2);
    const member = ensemble.member(1);
    const deepest = '/a'.repeat(10_001);
    const acl = Array.from({ length: 10_001 }, (_, i) => ({
      perms: 31,
      scheme: 'ip',
      id: `127.0.${i >> 8}.${i & 255}`,
    }));
    const writer = await connect(ensemble.member(2).connectString);
    t.after(() => writer.close());
    for (let first = 1; first <= 10_000; first += 100) {
      await Promise.all(
        Array.from({ length: 100 }, (_, i) => writer.create('/a'.repeat(first + i))),
      );
    }
    await writer.create(deepest, '', { acl });
    await ensemble.untilEqual();
    await writer.close();
    await ensemble.stop();

    // Alone, Meerkat loads its own copy and checks the requests itself.
    member.allowStandalone();
    const alone = await ServerProcess.start({
      target: 'meerkat',
      dataDirectory: member.dataDirectory,
    });
    t.after(() => alone.kill());
    assert.doesNotMatch(alone.log, /gives up/);
    const zk = await connect(alone.connectString);
    t.after(() => zk.close());
    assert.equal((await zk.getAcl(deepest)).acl.length, 10_001);
    await zk.setData(deepest, 'changed');
    await zk.delete(deepest);
    await assert.rejects(zk.create(deepest), BadArgumentsError);
  },
  { timeoutMs: 300_000 },
);
