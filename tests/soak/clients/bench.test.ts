import assert from 'node:assert/strict';
import { withClient } from '../../support/clients.ts';
import { Ensemble } from '../../support/ensemble.ts';
import { runMeerkatOk } from '../../support/meerkat.ts';
import { peerTest } from '../../support/peers.ts';
import { peersOf } from '../../support/server-process.ts';

for (const target of ['java', 'meerkat'] as const) {
  peerTest(
    `the workloads of meerkat bench leave no znode on three ${target} members`,
    peersOf([target]),
    async (t) => {
      const ensemble = await Ensemble.of(t, { voters: [target, target, target] });
      await ensemble.start();
      const applications = ['kafka', 'solr', 'dubbo'].map((name) => `-m ${name} -c 6 -d 10 -k 20`);
      for (const load of [...applications, '-m watchers -c 200']) {
        const args = `bench --json --server ${ensemble.connectString} -w 0 -t 1 ${load}`.split(' ');
        const { stdout: output } = await runMeerkatOk(args);
        assert.match(output, /"errorCount": 0,.*"connectionsLost": 0,/s);
        // Kafka's changes of watched znodes are too rare for one second.
        if (!load.includes('kafka')) assert.match(output, /"watchEvents": [1-9]/);
        await ensemble.untilEqual();
        assert.deepEqual(await withClient(ensemble, (zk) => zk.getChildren('/')), ['zookeeper']);
      }
    },
  );
}
